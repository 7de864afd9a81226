/**
 * Removes nodes and intersections from the roster on behalf of an operator, and waits until the
 * nodes have lost their votes. `machines/district/commands/roster.ts` contains the rules.
 */

import { listRetirableNodes } from '../../../machines/cluster/commands/roster.ts';
import {
  apply,
  validateCommand,
} from '../../../machines/district/replicated-state/apply-command.ts';
import { isRetired } from '../../../protocol/cluster/roster.ts';
import type { Retirement, State } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { buildRetireCommand, intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Dispatch } from './command-runner.ts';
import type { DistrictSession } from './district-session.ts';
import { refuseIfAny } from './intersection-change.ts';
import { withObstacleSurvey } from './obstacle-survey.ts';

/** Time for a leadership transfer and the voter changes. */
const VOTERS_TIMEOUT_MS = 15_000;

/** How long a running node has to report that it knows of its retirement. */
const INFORMED_TIMEOUT_MS = 3_000;

/** What a retirement removes. */
export interface RetirementEffect extends Retirement {
  readonly endedOrders: readonly Order[];
  /** The intersections that stay on the roster, but lose a node. */
  readonly vacated: readonly string[];
}

export interface RetirementResult {
  readonly outcome: 'done' | 'pending';
  readonly index: number;
  /** The retired nodes that still vote, because the majority depends on them. */
  readonly voting: readonly string[];
}

/** Sorts ids into intersections and nodes. An id that names both needs `kind`. */
export const resolveRetirement = (
  state: State,
  ids: readonly string[],
  kind?: 'node' | 'intersection',
): Retirement => {
  const allNodes = listRetirableNodes(state);
  const allIntersections = intersectionsOf(state).map(({ id }) => id);
  const nodes = allNodes.filter((id) => kind !== 'intersection' && ids.includes(id));
  const intersections = allIntersections.filter((id) => kind !== 'node' && ids.includes(id));
  for (const id of ids) {
    if (nodes.includes(id) && intersections.includes(id)) {
      throw new OperatorError(
        `${id} is both a node and an intersection; add --kind node or --kind intersection`,
      );
    }
    if (nodes.includes(id) || intersections.includes(id)) continue;
    throw new OperatorError(
      `the roster has no ${kind ?? 'node or intersection'} ${id}; it has the intersections ` +
        `${allIntersections.join(', ')} and the nodes ${allNodes.join(', ')}`,
    );
  }
  return { nodes, intersections };
};

/** Computes the effect of a retirement. Throws an `OperatorError` if it would be refused. */
export const previewRetirement = (state: State, retirement: Retirement): RetirementEffect => {
  const command = buildRetireCommand(state, retirement);
  refuseIfAny(validateCommand(state, command));
  const after = apply(state, command);
  const remaining = listRetirableNodes(after);
  const nodes = listRetirableNodes(state).filter((node) => !remaining.includes(node));
  return {
    nodes,
    intersections: retirement.intersections,
    endedOrders: (state.orders ?? []).filter((order) => !after.orders?.includes(order)),
    vacated: intersectionsOf(after)
      .filter((intersection) => nodesOf(intersection).some((node) => nodes.includes(node)))
      .map(({ id }) => id),
  };
};

export const commitRetirement = async (
  session: DistrictSession,
  retirement: Retirement,
): Promise<Dispatch<RetirementResult>> => {
  const { client } = session;
  const command = buildRetireCommand(client.state(), retirement);
  const { send, readCommit } = session.prepareEntries(command);
  const listVoting = () => {
    const state = client.state();
    return state.voters.filter((voter) => isRetired(state, voter)).map(({ node }) => node);
  };
  const dispatch: Dispatch<RetirementResult> = {
    send,
    targets: ['voters'],
    limitMs: VOTERS_TIMEOUT_MS,
    observe: () => ({ status: listVoting().length === 0 ? 'done' : 'waiting' }),
    result: () => {
      const voting = listVoting();
      const outcome = voting.length === 0 ? 'done' : 'pending';
      return { outcome, index: readCommit().index, voting };
    },
  };
  // Only a node that the retirement does not reach goes on as before.
  const find = (id: string) => {
    const obstacle = session.findObstacle(id);
    return obstacle?.kind === 'nodeLost' ? obstacle : undefined;
  };
  return withObstacleSurvey(session, dispatch, { intersections: retirement.intersections, find });
};

/**
 * Waits until those of the retired nodes that run know of their retirement. Once its key is revoked,
 * a node can no longer report that.
 */
export const waitUntilInformed = async (
  session: DistrictSession,
  nodes: readonly string[],
): Promise<void> => {
  const isInformed = (node: string) => session.reports.findAlarm(node, 'nodeRetired');
  await session.waitUntil(() => nodes.every(isInformed), INFORMED_TIMEOUT_MS);
};
