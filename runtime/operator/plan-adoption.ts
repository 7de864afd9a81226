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
 * Lamps follow the plan from the next decision on. A green of the old plan may delay that, and at a
 * shared intersection so may greens that are already granted.
 */
const WAIT_CYCLES = 2;
const WAIT_MS = 60_000;

/** How long after the command a node knew of the plan, and how long after it its lamps followed. */
interface NodeResult {
  readonly node: string;
  readonly intersection: string;
  readonly takenMs: number | null;
  readonly litMs: number | null;
  readonly stage: string | null;
  /**
   * All groups of the node are served on call only, so it may have no green until somebody calls.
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
 * Commits the plan, and waits until all lamps follow it, the time is over, or `onStop` calls back.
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

/** Where all groups are served on call and nobody calls, all have their turns. */
const isOnCall = (
  known: readonly Intersection[],
  { node, intersection }: { node: string; intersection: string },
): boolean => {
  const { groups = [], nodes } = known.find(({ id }) => id === intersection) ?? {};
  if (!nodes) return false;
  const isWaiting = ({ onCall }: Group) => onCall === true;
  return groups.filter(({ id }) => nodes[id] === node).every(isWaiting) && !groups.every(isWaiting);
};

/** A plan without intersections would change nothing, and would replace the one in force. */
const isEmpty = (known: readonly Intersection[], { intersections }: Plan) => {
  if (intersections.length > 0) return [];
  const message = `names no intersection; the district has ${known.map(({ id }) => id).join(', ')}`;
  return [{ path: ['intersections'], message }];
};

/** Nodes report the plan that they follow by its id, so a new plan needs a new one. */
const sameName = ({ plan: present }: State, plan: Plan) => {
  if (present?.id !== plan.id) return [];
  const isSame = canonicalJson(present) === canonicalJson(plan);
  const message = isSame
    ? `${plan.id} is in force already`
    : `${plan.id} is the name of the plan in force, which is another: give this one its own`;
  return [{ path: ['id'], message }];
};
