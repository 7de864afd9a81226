/**
 * Tracks intersections whose nodes recently left the cluster, so that the plan of the other
 * intersections does not change when those nodes rejoin.
 *
 * When the last node of an intersection stops, a leader of an earlier release removes it and its
 * timings from the replicated state, as happens during a rolling upgrade. When the node rejoins, the
 * intersection's previous timings are restored to the active plan.
 *
 * An intersection is treated as permanently removed after ten minutes offline, counted by the
 * leader's periodic check of the plan. That is longer than a host takes to reboot, yet short enough
 * for the other intersections to get an updated plan promptly. Until then, they keep the active
 * plan, because every plan change disrupts their coordination for one or two cycles.
 */

import { decodeCommand } from '../../../protocol/cluster/decoded-command.ts';
import type { Emitted, InboundMessage } from '../../../protocol/cluster/event.ts';
import { planOf } from '../../../protocol/cluster/free-plans.ts';
import { MEMBERS_MAX, type Member, type State } from '../../../protocol/cluster/log-commands.ts';
import { intersectionsOf } from '../../../protocol/cluster/roster.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import { applyEventToState } from '../../district/replicated-state/apply-command.ts';

/**
 * A member that has left the cluster. It may have rejoined since, but its intersection has not been
 * restored to the plan yet.
 */
export interface Absence {
  readonly member: Member;
  /**
   * The timings that the active plan had for the departed member's intersection. Null if other
   * nodes still control that intersection.
   */
  readonly planned: IntersectionPlan | null;
  /**
   * Minutes since the member left the cluster, counted by the leader's periodic check of the plan.
   */
  readonly reviews: number;
}

/**
 * An intersection that has been offline for this many minutes is treated as permanently removed.
 * The leader updates the elapsed time at each plan check.
 */
const ABSENCE_REVIEWS_MAX = 10;

const intersectionPlanOf = (state: State, intersection: string) =>
  planOf(state)?.intersections.find(({ id }) => id === intersection);

/**
 * Updates the list of members that recently left the cluster, in response to an event. The list is
 * cleared when a plan with a new id is adopted.
 */
export const updateAbsences = (
  absences: readonly Absence[],
  state: State,
  event: Emitted | InboundMessage,
): readonly Absence[] => {
  if (event.type === 'replica.restored') return [];
  if (event.type !== 'replica.committed') return absences;
  const command = decodeCommand(event.command);
  if (command.kind === 'plan.adopt') {
    if (command.plan.id !== state.plan?.id) return [];
    const planned = new Set(command.plan.intersections.map(({ id }) => id));
    return absences.filter(({ member }) => !planned.has(member.intersection?.id ?? ''));
  }
  if (command.kind !== 'member.dismiss') return absences;
  const member = state.members.find(({ node }) => node === command.node);
  if (!member?.intersection) return absences;
  const { id } = member.intersection;
  const others = absences.filter((one) => one.member.node !== command.node);
  const before = absences.find((one) => one.member.node === command.node);
  const isServed = intersectionPlanOf(applyEventToState(state, event), id) !== undefined;
  const planned = isServed ? null : (intersectionPlanOf(state, id) ?? before?.planned ?? null);
  return [...others, { member, planned, reviews: 0 }].slice(-MEMBERS_MAX);
};

/**
 * Called once a minute. Increments the age of each record of a departed member, and removes the
 * records that have expired.
 */
export const reviewAbsences = (absences: readonly Absence[]): readonly Absence[] =>
  absences
    .map((absence) => ({ ...absence, reviews: absence.reviews + 1 }))
    .filter(({ reviews }) => reviews < ABSENCE_REVIEWS_MAX);

/** True if a member that left recently, and is expected to return, has not rejoined yet. */
export const hasAbsentMember = (absences: readonly Absence[], { members }: State): boolean =>
  absences.some(({ member }) => !members.some(({ node }) => node === member.node));

/**
 * Returns the active plan after restoring the previous timings of each intersection that has
 * rejoined with an unchanged configuration. Returns undefined if an intersection would still have
 * no timings.
 */
export const restoreReturnedIntersections = (
  state: State,
  absences: readonly Absence[],
): Plan | undefined => {
  const plan = planOf(state);
  const served = intersectionsOf(state);
  const unplanned = served.filter(({ id }) => !intersectionPlanOf(state, id));
  if (!plan || unplanned.length === 0) return plan;
  const restored = unplanned.flatMap(({ id }) => {
    const hasReturned = ({ member, planned }: Absence) =>
      planned?.id === id && isUnchanged(member, state);
    return absences.find(hasReturned)?.planned ?? [];
  });
  if (restored.length < unplanned.length) return undefined;
  return { ...plan, intersections: [...plan.intersections, ...restored] };
};

/**
 * True if a member has rejoined with the same intersection description and links as before it left.
 * Its store id may differ.
 */
const isUnchanged = (member: Member, { members }: State): boolean => {
  const current = members.find(({ node }) => node === member.node);
  return canonicalJson({ ...current, store: '' }) === canonicalJson({ ...member, store: '' });
};
