/**
 * Commits an operator's timing plan, and measures when each node received it and when it took
 * effect at the node's lamps.
 */

import { isAutomaticPlan } from '../../../machines/district/commands/plan-ids.ts';
import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Control, Group, Intersection } from '../../../protocol/district/district.ts';
import { agreedPlansOf } from '../../../protocol/district/log/agreed-plans.ts';
import { findUnableMembers } from '../../../protocol/district/log/features.ts';
import { createAdoptCommand, planOf } from '../../../protocol/district/log/free-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { type Plan, runsFree } from '../../../protocol/district/plan.ts';
import { listUncoordinated } from '../../../protocol/district/schedule-status.ts';
import type { SuggestedCommand } from '../../../protocol/suggested-command.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Dispatch } from './command-runner.ts';
import { listServingNodes } from './command-targets.ts';
import type { DistrictClient } from './district-client.ts';
import type { DistrictSession } from './district-session.ts';
import type { Problems } from './plan-file.ts';
import { Stopwatch } from './stopwatch.ts';

/**
 * Number of signal cycles to wait, plus a margin, for a new plan to take effect. The controller
 * switches plans at its next stage change, so a green that started under the old plan can delay the
 * switch. At a shared intersection, greens that are already scheduled can also delay the switch.
 */
const WAIT_CYCLES = 2;
const WAIT_MARGIN_MS = 60_000;
/** A node that has sent no status for this long after the commit is not waited for. */
const SILENCE_TIMEOUT_MS = 10_000;

/**
 * Latencies of a plan change at one node, measured from the operator's command: until the node
 * received the plan (`takenMs`), and until the plan took effect at its lamps (`litMs`).
 */
interface NodeResult {
  readonly node: string;
  readonly intersection: string;
  readonly takenMs: number | null;
  readonly litMs: number | null;
  readonly stage: string | null;
  /**
   * True if all of the node's signal groups are demand-actuated, so the node may show no green
   * until a vehicle or pedestrian is detected.
   */
  readonly onCall: boolean;
  /** True if the node's control mode ignores the plan, so that it can confirm only the receipt. */
  readonly ignoresPlan: boolean;
  /** Set if the plan lets the intersection run free. Its greens belong to no cycle, so the receipt counts. */
  readonly runsFree?: true;
}

export interface PlanResult {
  readonly plan: string;
  readonly index: number;
  readonly term: number;
  readonly commitMs: number;
  readonly nodes: readonly NodeResult[];
  /** The plan's intersections whose control mode takes precedence over it. */
  readonly uncoordinated: readonly { readonly intersection: string; readonly control: Control }[];
  /**
   * The id of another operator's plan that has taken the place of this one. If the ids are equal, no
   * node has confirmed this plan, because nodes report only the id.
   */
  readonly replacedBy?: string;
  /** Set if there was nothing to commit. `index` is then 0. */
  readonly unchanged?: true;
  /** Set if the plan runs by hand, which suspends the schedule: for `forS` seconds, if that is set. */
  readonly byHand?: { readonly forS?: number };
}

const isConfirmed = ({ takenMs, litMs, onCall, ...node }: NodeResult): boolean =>
  onCall || litMs !== null || ((node.ignoresPlan || !!node.runsFree) && takenMs !== null);

/** Returns the intersections at which a committed plan has not been seen to take effect. */
export const findUnconfirmed = ({ plan, nodes, replacedBy }: PlanResult): string[] => [
  ...new Set(
    nodes.filter((one) => replacedBy === plan || !isConfirmed(one)).map((one) => one.intersection),
  ),
];

/** Compares plans as the log holds them, where `"free": false` is omitted. */
const isIdentical = (a: Plan | undefined, b: Plan): boolean =>
  !!a && canonicalJson(createAdoptCommand(a)) === canonicalJson(createAdoptCommand(b));

type Adoption = Omit<Extract<Command, { kind: 'plan.adopt' }>, 'kind'>;

/** Runs a plan by hand, and waits until it has taken effect at all lamps that follow plans. */
export const adoptPlan = (
  session: DistrictSession,
  adoption: Adoption,
  createError: (problems: Problems) => Error,
): Dispatch<PlanResult> => {
  const { plan, forS } = adoption;
  const state = session.client.state();
  const knownIntersections = intersectionsOf(state);
  const problems = [
    ...checkPlan(plan, knownIntersections),
    ...checkNotEmpty(knownIntersections, plan),
    ...checkIdIsNew(state, adoption),
  ];
  if (problems.length > 0) throw createError(problems);
  const dispatch = commitAndWatch(session, {
    commands: [{ ...adoption, ...createAdoptCommand(plan) }],
    plan,
    ids: new Set(plan.intersections.map(({ id }) => id)),
    findReplacement: watchReplacement(session.client, plan),
  });
  const byHand = forS === undefined ? {} : { forS };
  return {
    ...dispatch,
    result: () => ({ ...dispatch.result(), byHand }),
    undo: listPlanUndo(session, state.plan),
  };
};

interface PlanCommit {
  readonly commands: readonly Command[];
  /** The plan that runs once the commands are committed. */
  readonly plan: Plan;
  /** The intersections whose timing they set in that plan. */
  readonly ids: ReadonlySet<string>;
  /** Returns the id of the plan that has taken its place, if any. */
  readonly findReplacement: () => string | undefined;
}

/** Commits commands that set timings, and measures when each node has them and when its lamps do. */
export const commitAndWatch = (
  session: DistrictSession,
  { commands, plan, ids, findReplacement }: PlanCommit,
): Dispatch<PlanResult> => {
  const { client } = session;
  const state = client.state();
  // A leader of the previous release could not even refuse such a command.
  const [unable] = commands.flatMap((command) => findUnableMembers(state, command));
  if (unable !== undefined) throw new OperatorError(unable);
  const planned = intersectionsOf(state).filter(({ id }) => ids.has(id));
  const nodes = planned
    .flatMap((site) => listServingNodes(state, site.id).map((node) => ({ node, site })))
    .sort((a, b) => (a.node < b.node ? -1 : 1));
  const times = new Stopwatch<'taken' | 'lit'>();
  const firstStages = new Map<string, string | undefined>();
  const modes = new Map<string, string | undefined>();
  client.onLampStatus(({ from: node, mode, moment, stage, plan: id }) => {
    modes.set(node, mode);
    if (id !== plan.id || moment === 'asked') return;
    // If the id stays, only the order of the reports tells the new timing from the old one.
    if (moment === 'lit' && id === state.plan?.id && times.read('taken', node) === null) return;
    times.record(moment, node);
    if (moment === 'lit' && !firstStages.has(node)) firstStages.set(node, stage);
  });
  const ownCyclesS = [plan, state.plan].flatMap(
    (one) => one?.intersections.map(({ cycleS = one.cycleS }) => cycleS) ?? [],
  );
  const cycleS = Math.max(plan.cycleS, ...ownCyclesS);
  const uncoordinated = listUncoordinated(planned);
  const resultOf = ({ node, site }: (typeof nodes)[number]): NodeResult => ({
    node,
    intersection: site.id,
    takenMs: times.read('taken', node),
    litMs: times.read('lit', node),
    stage: firstStages.get(node) ?? null,
    onCall: isOnCall(site, node),
    ignoresPlan: listUncoordinated([site]).some(
      ({ control }) => control !== 'adaptive' || modes.get(node) === 'adaptive',
    ),
    ...(runsFree(plan, site.id) && { runsFree: true }),
  });
  const { send, readCommit } = session.prepareEntries(...commands);
  return {
    send,
    targets: [...new Set(nodes.map(({ site }) => site.id))],
    limitMs: WAIT_CYCLES * cycleS * 1000 + WAIT_MARGIN_MS,
    observe: (id, elapsedMs) => {
      const open = nodes
        .filter((one) => one.site.id === id && !isConfirmed(resultOf(one)))
        .map(({ node }) => node);
      if (open.length === 0 && findReplacement() !== plan.id) return { status: 'done' };
      const isSilent =
        elapsedMs >= SILENCE_TIMEOUT_MS &&
        !open.some((node) => modes.has(node)) &&
        !session.awaitsReport(open);
      const status = isSilent || findReplacement() !== undefined ? 'failed' : 'waiting';
      return { status, obstacle: session.findObstacle(id) };
    },
    result: () => {
      const replacedBy = findReplacement();
      const result = { plan: plan.id, ...readCommit(), nodes: nodes.map(resultOf), uncoordinated };
      return { ...result, ...(replacedBy !== undefined && { replacedBy }) };
    },
  };
};

/** Returns the command that restores a plan. For a plan from another file, none is known. */
export const listPlanUndo = (
  session: DistrictSession,
  former: Plan | undefined,
): SuggestedCommand[] => {
  if (!former || isAutomaticPlan(former))
    return [{ name: 'plan', options: { '--automatic': true } }];
  return agreedPlansOf(session.state(), session.district).plans.some(({ id }) => id === former.id)
    ? [{ name: 'plan', options: { '--plan': former.id } }]
    : [];
};

/** Returns a function that gives the id of the plan with which another operator has replaced `plan`. */
const watchReplacement = (client: DistrictClient, plan: Plan) => {
  let replacedBy: string | undefined;
  client.onCommit((command, before) => {
    // The leader's own plans have no request id.
    if (command.kind !== 'plan.adopt' || requestIdOf(command) === undefined) return;
    if (isIdentical(planOf(before), plan) && !isIdentical(planOf(command), plan))
      replacedBy ??= command.plan.id;
  });
  return () => replacedBy;
};

/**
 * Returns true if the node shows green only on demand. This is the case if all of its signal groups
 * are demand-actuated and another node at the intersection has a group that is not. (If every group
 * at an intersection is demand-actuated, the groups are served in rotation even without demand.)
 */
const isOnCall = ({ groups, nodes }: Intersection, node: string): boolean => {
  if (!nodes) return false;
  const isGroupOnCall = ({ onCall }: Group) => onCall === true;
  return (
    groups.filter(({ id }) => nodes[id] === node).every(isGroupOnCall) &&
    !groups.every(isGroupOnCall)
  );
};

/**
 * Rejects a plan without intersections, which would control nothing but still replace the active
 * plan.
 */
const checkNotEmpty = (knownIntersections: readonly Intersection[], { intersections }: Plan) => {
  if (intersections.length > 0) return [];
  const message = `contains no intersections; the district has ${knownIntersections.map(({ id }) => id).join(', ')}`;
  return [{ path: ['intersections'], message }];
};

/**
 * Rejects a new plan that reuses the id of the active plan, because nodes distinguish plans only by
 * id.
 */
const checkIdIsNew = (state: State, { plan, forS }: Adoption) => {
  const active = planOf(state);
  if (active?.id !== plan.id) return [];
  const isSame = isIdentical(active, plan);
  // Running the active plan again changes how long it stays.
  if (isSame && (forS !== undefined || state.planExpiry)) return [];
  const message = isSame
    ? `${plan.id} is already active`
    : `${plan.id} is the id of the active plan, which has different contents: choose another id`;
  return [{ path: ['id'], message }];
};
