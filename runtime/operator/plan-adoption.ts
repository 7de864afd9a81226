/**
 * Commits an operator's plan, and measures when each node received it and when its lamps followed
 * it.
 */

import type { State } from '../../protocol/cluster/log-commands.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { checkPlan } from '../../protocol/district/check-intersection.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { onStopSignal } from '../io/process-io.ts';
import { servingNodes } from './command-targets.ts';
import type { Committed, DistrictClient } from './district-client.ts';
import type { Problems } from './plan-file.ts';

/**
 * The wait for the lamps lasts this many cycles plus a margin. A new plan applies from the next
 * decision, which a running green of the old plan can delay. At a shared intersection, greens that
 * are already granted can delay it too.
 */
const WAIT_CYCLES = 2;
const WAIT_MS = 60_000;

/**
 * The time from the command until a node received the plan (`takenMs`), and until its lamps
 * followed the plan (`litMs`).
 */
interface NodeResult {
  readonly node: string;
  readonly intersection: string;
  readonly takenMs: number | null;
  readonly litMs: number | null;
  readonly stage: string | null;
  /**
   * True if all of the node's signal groups are served only on call, so it may show no green until
   * there is demand.
   */
  readonly onCall: boolean;
}

export interface PlanResult {
  readonly plan: string;
  readonly index: number;
  readonly term: number;
  readonly commitMs: number;
  readonly nodes: readonly NodeResult[];
}

/**
 * Commits the plan. Waits until all lamps follow it, the timeout expires, or `onStop` invokes its
 * callback.
 */
export const adopt = async (
  observer: DistrictClient,
  plan: Plan,
  refusal: (problems: Problems) => Error,
  onStop: (stop: () => void) => void = onStopSignal,
): Promise<PlanResult> => {
  const state = observer.state();
  const known = [...new Map(intersectionsOf(state)).values()];
  const problems = [...checkPlan(plan, known), ...isEmpty(known, plan), ...sameName(state, plan)];
  if (problems.length > 0) throw refusal(problems);
  const planned = new Set(plan.intersections.map(({ id }) => id));
  const nodes = servingNodes(state)
    .filter(({ intersection }) => planned.has(intersection))
    .map((server) => ({ ...server, onCall: isOnCall(known, server) }));
  const taken = new Map<string, number>();
  const lit = new Map<string, { atMs: number; stage: string | undefined }>();
  let look: () => void = () => {};
  observer.onLampStatus((tell) => {
    if (tell.plan !== plan.id || tell.moment === 'asked') return;
    const atMs = performance.now();
    if (tell.moment === 'taken' && !taken.has(tell.from)) taken.set(tell.from, atMs);
    if (tell.moment === 'lit' && !lit.has(tell.from)) {
      lit.set(tell.from, { atMs, stage: tell.stage });
    }
    look();
  });
  const sinceMs = performance.now();
  const committed: Committed = await observer.commit({ kind: 'plan.adopt', plan });
  const cycleS = Math.max(plan.cycleS, state.plan?.cycleS ?? 0);
  await new Promise<void>((resolve) => {
    setTimeout(resolve, WAIT_CYCLES * cycleS * 1000 + WAIT_MS);
    onStop(resolve);
    look = () => nodes.every(({ node, onCall }) => onCall || lit.has(node)) && resolve();
    look();
  });
  const since = (atMs: number | undefined) => (atMs === undefined ? null : atMs - sinceMs);
  return {
    plan: plan.id,
    index: committed.index,
    term: committed.term,
    commitMs: committed.ms,
    nodes: nodes.map(({ node, intersection, onCall }) => ({
      node,
      intersection,
      takenMs: since(taken.get(node)),
      litMs: since(lit.get(node)?.atMs),
      stage: lit.get(node)?.stage ?? null,
      onCall,
    })),
  };
};

const intersectionsOf = ({ members }: State) =>
  members.flatMap(({ intersection }) =>
    intersection ? [[intersection.id, intersection] as const] : [],
  );

/**
 * Returns true if all of the node's signal groups are served only on call. Returns false if that
 * applies to the whole intersection, because its groups are then served in turn even without calls.
 */
const isOnCall = (
  known: readonly Intersection[],
  { node, intersection }: { node: string; intersection: string },
): boolean => {
  const { groups = [], nodes } = known.find(({ id }) => id === intersection) ?? {};
  if (!nodes) return false;
  const isWaiting = ({ onCall }: Group) => onCall === true;
  return groups.filter(({ id }) => nodes[id] === node).every(isWaiting) && !groups.every(isWaiting);
};

/**
 * Rejects a plan without intersections, which would control nothing but still replace the active
 * plan.
 */
const isEmpty = (known: readonly Intersection[], { intersections }: Plan) => {
  if (intersections.length > 0) return [];
  const message = `contains no intersections; the district has ${known.map(({ id }) => id).join(', ')}`;
  return [{ path: ['intersections'], message }];
};

/**
 * Rejects a plan with the same id as the active plan, because nodes identify the plan that they
 * follow by its id.
 */
const sameName = ({ plan: present }: State, plan: Plan) => {
  if (present?.id !== plan.id) return [];
  const isSame = canonicalJson(present) === canonicalJson(plan);
  const message = isSame
    ? `${plan.id} is already active`
    : `${plan.id} is the id of the active plan, which has different contents: choose another id`;
  return [{ path: ['id'], message }];
};
