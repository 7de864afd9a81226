/**
 * Changes the description of an intersection in a running district, on behalf of an operator:
 * compares it with the agreed one, checks that the cabinets are prepared, commits the change and
 * waits until every cabinet runs it.
 *
 * The checks of the cabinets only avoid needless flashing. Safety does not depend on them (see
 * `machines/district/commands/intersection-change.ts`).
 */

import { randomUUID } from 'node:crypto';
import { computeChangeoverRedMs } from '../../../cabinet/rules/timing-rules.ts';
import { findChangeover } from '../../../machines/district/commands/changeovers.ts';
import {
  computeLongestClearanceMs,
  doesPlanFit,
} from '../../../machines/district/commands/intersection-change.ts';
import { isDisputed, mergesOf } from '../../../machines/district/commands/merge-records.ts';
import { validateCommand } from '../../../machines/district/replicated-state/apply-command.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { type Difference, listDifferences } from '../../../protocol/district/change/differences.ts';
import { hasSameWiring } from '../../../protocol/district/change/wiring.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Dispatch } from './command-runner.ts';
import type { DistrictSession } from './district-session.ts';
import { tolerate } from './obstacles.ts';
import { listUnfitEdits } from './unfit-edits.ts';

/** Time for the nodes to answer, and to notice a file that has just been copied. */
const PREPARATION_TIMEOUT_MS = 5_000;
/** Time for the greens to end and the cabinets to change over, in addition to their all-red. */
const CHANGEOVER_TIMEOUT_MS = 120_000;
/** Exceeds the all-red of any changeover. */
const RED_MS_MAX = 600_000;
const CONFIRMATION_CHARS = 8;

/** What a change would do. */
export interface ChangeProposal {
  readonly intersection: string;
  /** Digests of the agreed and the new description. */
  readonly from: string;
  readonly to: string;
  readonly differences: readonly Difference[];
  /** The code that confirms exactly this change, if it removes a rule or shortens a time. */
  readonly confirmation?: string;
  /** True if signal groups or their wiring change. */
  readonly changesWiring: boolean;
  /** The least time for which all signals stay red in the changeover, after their greens have ended. */
  readonly allRedS: number;
  /** The id of the active plan, if it does not fit the new description. */
  readonly replacedPlan?: string;
  /** The edits of plans that the new description would not fit. The change is then refused. */
  readonly unfitEdits?: readonly string[];
}

export interface ChangeResult {
  readonly outcome: 'done' | 'pending';
  /** The log index of the change. Absent if the district had already agreed on the description. */
  readonly index?: number;
  /** For each node that does not run the description yet, the reason. */
  readonly waiting: readonly string[];
}

/** Compares a description with the agreed one. Throws if the district lacks the intersection. */
export const proposeChange = (state: State, next: Intersection): ChangeProposal => {
  const agreed = descriptionOf(state, next.id);
  if (!agreed) {
    throw new OperatorError(
      `${next.id} is not in the running district; start ${nodesOf(next).join(', ')}, then run this command again`,
    );
  }
  const [from, to] = [digestOf(agreed), digestOf(next)];
  // After a merge, cabinets may run other descriptions, whose rules the change may also relax.
  const disputed = mergesOf(state).disputes.map(({ description }) => description);
  const differences = [agreed, ...disputed.filter(({ id }) => id === next.id)].flatMap((one) =>
    listDifferences(one, next),
  );
  const isRelaxing = differences.some(({ effect }) => effect === 'relaxing');
  const { plan } = state;
  // The nodes and the lamp driver each wait for the time that they compute.
  const redsMs = [agreed, next].flatMap((one) => [
    computeLongestClearanceMs(one),
    computeChangeoverRedMs(one),
  ]);
  const unfitEdits = listUnfitEdits(state, agreed, next);
  return {
    intersection: next.id,
    from,
    to,
    differences,
    ...(isRelaxing && { confirmation: digestOf([from, to]).slice(0, CONFIRMATION_CHARS) }),
    changesWiring: !hasSameWiring(agreed, next),
    allRedS: Math.max(...redsMs) / 1000,
    ...(plan && !doesPlanFit(plan, agreed, next) && { replacedPlan: plan.id }),
    ...(unfitEdits.length > 0 && { unfitEdits }),
  };
};

interface ChangeRequest {
  readonly next: Intersection;
  readonly proposal: ChangeProposal;
  /** The confirmation code that the operator gave. */
  readonly confirm: string | undefined;
}

/** Commits a change and waits for the cabinets. Throws an `OperatorError` if it is refused. */
export const changeIntersection = async (
  session: DistrictSession,
  request: ChangeRequest,
): Promise<Dispatch<ChangeResult>> => {
  const { client, reports } = session;
  const { next, proposal } = request;
  const isAgreed = proposal.from === proposal.to && !isDisputed(client.state(), next.id);
  const isAnswering = () => nodesOf(next).every((node) => reports.byNode.has(node));
  if (isAgreed) await session.waitAt(next.id, isAnswering, PREPARATION_TIMEOUT_MS);
  // The same description, signed with a valid key, ends this alarm without a changeover.
  const isNeeded =
    !isAgreed || nodesOf(next).some((node) => reports.findAlarm(node, 'commandRevoked'));
  const command = isNeeded ? await buildChange(session, request) : undefined;
  let index: number | undefined;
  const send = async () => {
    if (command) ({ index } = await client.commit(command));
  };
  let redMs = 0;
  return {
    send,
    targets: [next.id],
    limitMs: CHANGEOVER_TIMEOUT_MS + RED_MS_MAX,
    observe: (id, elapsedMs) => {
      if (listWaitingNodes(session, next).length === 0) return { status: 'done' };
      redMs ||= findChangeover(client.state(), id)?.redMs ?? 0;
      const limitMs = isAnswering() ? CHANGEOVER_TIMEOUT_MS + redMs : PREPARATION_TIMEOUT_MS;
      const isOver = elapsedMs >= limitMs || isStuck(session, next);
      // A changeover includes a start-up, and does not need greens.
      const ignores = ['order', 'preemption', 'startUp'] as const;
      const obstacle = session.findObstacle(id, { ignores, nodes: nodesOf(next) });
      // It also restarts the nodes, which their peers report as lost for a moment.
      if (!isOver && obstacle?.kind === 'nodeLost' && !obstacle.needsPerson)
        return { status: 'waiting' };
      return {
        status: isOver ? 'failed' : 'waiting',
        obstacle: obstacle?.kind === 'latched' ? tolerate(obstacle) : obstacle,
      };
    },
    result: () => {
      const waiting = listWaitingNodes(session, next);
      const outcome = waiting.length === 0 ? 'done' : 'pending';
      return { outcome, ...(index !== undefined && { index }), waiting };
    },
  };
};

const buildChange = async (session: DistrictSession, request: ChangeRequest): Promise<Command> => {
  const { client, reports } = session;
  const { next, proposal, confirm } = request;
  const member = client.state().members.find(({ intersection }) => intersection?.id === next.id);
  const command: Command = {
    kind: 'district.admit',
    node: member?.node ?? '',
    store: member?.store ?? '',
    intersection: next,
    links: [],
    change: { id: randomUUID(), from: proposal.from },
  };
  refuseIfAny([
    ...validateCommand(client.state(), command),
    ...(proposal.unfitEdits ?? []),
    ...checkConfirmation(proposal, confirm),
  ]);
  const isPrepared = () =>
    nodesOf(next).every((node) => reports.byNode.has(node)) &&
    listUnpreparedNodes(session, request).length === 0;
  await session.waitAt(next.id, isPrepared, PREPARATION_TIMEOUT_MS);
  refuseIfAny(listUnpreparedNodes(session, request));
  return command;
};

export const refuseIfAny = (problems: readonly string[]): void => {
  if (problems.length === 0) return;
  throw new OperatorError(`nothing was changed:\n${problems.map((one) => `  ${one}`).join('\n')}`);
};

const checkConfirmation = ({ confirmation }: ChangeProposal, given: string | undefined) => {
  if (confirmation === undefined || given?.toLowerCase() === confirmation) return [];
  const cause =
    given === undefined
      ? 'the change removes a rule or shortens a time'
      : 'the confirmation code belongs to another change';
  return [`${cause}; check the differences, then add --confirm ${confirmation}`];
};

/** A node that is down changes over when it returns, but would stop a shared intersection. */
const listUnpreparedNodes = ({ reports }: DistrictSession, { next, proposal }: ChangeRequest) =>
  nodesOf(next).flatMap((node) => {
    const report = reports.byNode.get(node);
    if (!report) {
      return isShared(next) ? [`${node} does not respond, and every cabinet must change over`] : [];
    }
    const { description } = report;
    if (!description) return [`${node} reports no description, so it cannot change over`];
    if (description.file !== proposal.to) return [`${node} has another file; copy this one to it`];
    if (description.running === proposal.to) return [];
    if (proposal.changesWiring) return [`restart the lamp driver of ${node} with the new file`];
    return description.driver === 'static'
      ? [`the lamp driver of ${node} cannot load a description; restart it with the new file`]
      : [];
  });

const findDriverAlarm = ({ reports }: DistrictSession, node: string) =>
  reports.findAlarm(node, 'lampsMismatched', 'lampsLost');

/** True if a node runs the new description, but its driver cannot without an operator's help. */
const isStuck = (session: DistrictSession, next: Intersection): boolean =>
  nodesOf(next).some(
    (node) =>
      session.reports.byNode.get(node)?.description?.running === digestOf(next) &&
      findDriverAlarm(session, node) !== undefined,
  );

const listWaitingNodes = (session: DistrictSession, next: Intersection): string[] => {
  const unconfirmed = findChangeover(session.client.state(), next.id)?.waiting ?? [];
  return nodesOf(next).flatMap((node) => {
    const description = session.reports.byNode.get(node)?.description;
    if (!description) return [`${node} does not respond; it changes over when it returns`];
    if (description.running !== digestOf(next) || description.agreed !== digestOf(next)) {
      return [`${node} does not run the new description yet`];
    }
    if (description.driver === 'absent') {
      const reason = findDriverAlarm(session, node)?.reason ?? 'its lamp driver is changing over';
      return [`${node}: ${reason}`];
    }
    return unconfirmed.includes(node) ? [`${node} has not completed the all-red interval`] : [];
  });
};
