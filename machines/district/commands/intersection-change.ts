/**
 * Changes the description of an intersection, by a command or by a merge.
 *
 * One log entry, `description.change`, replaces the description. It names the digest of the
 * description that it replaces, so the operator has seen and confirmed exactly this difference.
 * Overrides stay as they are, and a change that would invalidate one is rejected. If the active
 * plan no longer fits, the intersection is removed from it. The leader then replaces any plan but
 * an operator's.
 *
 * Safety at an intersection with one node rests on its lamp driver (`cabinet/driver.ts`). At a
 * shared intersection, greens of the old and the new description never meet:
 * - The change deletes all right-of-way leases, and none is granted while the changeover is
 *   pending. A partitioned node may still use its leases, but only beside other old leases.
 * - A node uses leases only while it runs the description of the state that contains them
 *   (`description/description.ts`).
 * - The changeover ends when *every* node has confirmed (`changeover.ready`) that its driver has
 *   loaded the new description and has then shown red for the longer of the old and the new
 *   clearance. No cabinet shows green between its confirmation and the last one, so all cabinets
 *   are red together while the last node waits. A cabinet that loses power after its confirmation
 *   is dark instead, as it would be at any other time.
 * - Loading a description discards the driver's sequences. If a change replaces a pending one, a
 *   driver may already have the new description and still hold sequences, so the nodes also wait
 *   until every earlier lease has expired.
 * - A node that the change removes confirms nothing, and may be partitioned. The others then also
 *   wait until its leases have expired, even if only one node remains.
 *
 * Rejected alternative: switching at an agreed time. A partitioned cabinet would miss that time.
 */

import { formatProblemPath } from '../../../protocol/assert.ts';
import { byNode, VACANT } from '../../../protocol/cluster/roster.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { createFlashOrderCommand } from '../../../protocol/district/alarms/alarm-advice.ts';
import { hasSameNodes, hasSameWiring } from '../../../protocol/district/change/wiring.ts';
import { checkIntersection, checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Decoded } from '../../../protocol/district/log/decoded-command.ts';
import type { Changeover } from '../../../protocol/district/log/intersection-change.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { formatOverride } from '../../../protocol/district/log/order-text.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { greenGroupsOf, isShared, nodesOf } from '../../../protocol/district/queries.ts';
import { suggestCommand } from '../../../protocol/suggested-command.ts';
import type { Problems, Register } from '../registers/register-definition.ts';
import { includesVersion, isFile, rankValues, type Value } from '../registers/register-values.ts';
import { findChangeover, withChangeovers } from './changeovers.ts';
import type { CommandHandlers } from './command-handler.ts';
import { digestDescription, toDescription } from './file-values.ts';
import { findFlashOrder } from './flash-intervals.ts';
import { endDispute, mergesOf } from './merge-records.ts';
import { computeSettlingTimeMs } from './right-of-way.ts';
import { applyNodeChange, listRetiredOnlyIn, validateNodeChange, withMembers } from './roster.ts';

type ChangeCommand = Pick<Decoded<'description.change'>, 'change' | 'intersection'>;

/** Returns the longest time from the end of a green until any green may start. */
export const computeLongestClearanceMs = ({ groups, intergreensS = {} }: Intersection): number =>
  1000 *
  Math.max(
    ...groups.map(
      ({ amberS, redClearanceS, minRedS = 0 }) => amberS + Math.max(redClearanceS, minRedS),
    ),
    ...Object.values(intergreensS).flatMap((row) => Object.values(row)),
  );

const validateChange = (state: State, { change, intersection: to }: ChangeCommand): string[] => {
  if (!to) return ['a change needs the new description of the intersection'];
  const { id } = to;
  const agreed = descriptionOf(state, id);
  if (!agreed) return [`${id} is not in the running district; start its node first`];
  // Clients retry, so a change that has already been applied is valid and has no effect.
  if (digestOf(agreed) === digestOf(to)) return [];
  if (digestOf(agreed) !== change.from)
    return [`${id} was changed meanwhile; run the command again`];
  const problems = checkIntersection(to).map(
    ({ path, message }) => `${id}.${formatProblemPath(path)}: ${message}`,
  );
  if (!hasSameNodes(agreed, to)) problems.push(...new Set(validateNodeChange(state, to)));
  if (!hasSameWiring(agreed, to) && !change.isMerge && !findFlashOrder(state, id)) {
    problems.push(
      `the signal groups or their wiring change, so ${id} must flash or be dark first: ` +
        suggestCommand(createFlashOrderCommand(id)),
    );
  }
  return [...problems, ...findOrphanedOrders(state, to)];
};

const findOrphanedOrders = ({ orders = [] }: State, { id, stages, groups }: Intersection) => {
  const targets: Readonly<Record<string, readonly string[]>> = {
    stage: stages.map((stage) => stage.id),
    input: groups.flatMap((group) => [`preempt:${group.id}`, `call:${group.id}`]),
  };
  return orders
    .filter(({ intersection }) => intersection === id)
    .flatMap((order) => [order, ...(order.suspended ?? [])])
    .filter(({ order, of = '' }) => targets[order]?.includes(of) === false)
    .map(
      (order) =>
        `the change removes the target of an override; cancel it first: ${formatOverride(order)}`,
    );
};

/** True if a plan is valid for the new description and serves its new signal groups. */
export const doesPlanFit = (plan: Plan, before: Intersection, after: Intersection): boolean => {
  const own = plan.intersections.filter(({ id }) => id === after.id);
  if (own.length === 0) return true;
  const served = after.stages
    .filter(({ id }) => own.some(({ splits }) => splits.some(({ stage }) => stage === id)))
    .flatMap(greenGroupsOf);
  const isNew = (group: string) => !before.groups.some(({ id }) => id === group);
  return (
    after.groups.every(({ id }) => !isNew(id) || served.includes(id)) &&
    checkPlan({ ...plan, intersections: own }, [after]).length === 0
  );
};

const applyChange = (state: State, { change, intersection: to }: ChangeCommand): State => {
  const agreed = to && descriptionOf(state, to.id);
  if (!agreed || digestOf(agreed) === digestOf(to)) return state;
  const { plan, preemptions = [], rights, ...rest } = state;
  const calls = preemptions.filter(
    ({ intersection, group }) => intersection !== to.id || to.groups.some(({ id }) => id === group),
  );
  const described: State = {
    ...rest,
    members: state.members.map((member) =>
      member.intersection?.id === to.id ? { ...member, intersection: to } : member,
    ),
    ...(plan && { plan: doesPlanFit(plan, agreed, to) ? plan : withoutTimings(plan, to.id) }),
    ...(calls.length > 0 && { preemptions: calls }),
    ...(rights && { rights: rights.filter(({ intersection }) => intersection !== to.id) }),
  };
  const next = hasSameNodes(agreed, to) ? described : applyNodeChange(described, agreed, to);
  const mayHaveLeases = isShared(agreed) || findChangeover(state, to.id) !== undefined;
  if (!isShared(to) && !mayHaveLeases) return next;
  const others = state.changeovers?.filter(({ intersection }) => intersection !== to.id) ?? [];
  return withChangeovers(next, [...others, createChangeover(state, agreed, { id: change.id, to })]);
};

const withoutTimings = (plan: Plan, intersection: string): Plan => ({
  ...plan,
  intersections: plan.intersections.filter(({ id }) => id !== intersection),
});

const createChangeover = (
  state: State,
  agreed: Intersection,
  { id, to }: { readonly id: string; readonly to: Intersection },
): Changeover => {
  const pending = findChangeover(state, to.id);
  const clearanceMs = Math.max(pending?.redMs ?? 0, ...[agreed, to].map(computeLongestClearanceMs));
  const removesNode = nodesOf(agreed).some((node) => !nodesOf(to).includes(node));
  const redMs = clearanceMs + (pending || removesNode ? computeLeaseExpiryMs(state) : 0);
  return { id, intersection: to.id, redMs, waiting: nodesOf(to) };
};

const computeLeaseExpiryMs = ({ timescales = [] }: State): number =>
  Math.max(
    0,
    ...timescales.map(({ horizonMs, clockBoundMs, driftPpm }) =>
      computeSettlingTimeMs({
        rightHorizonMs: horizonMs,
        clockBoundMsMax: clockBoundMs,
        clockDriftPpmMax: driftPpm,
      }),
    ),
  );

export const changeHandlers: CommandHandlers<'description.change'> = {
  'description.change': {
    validate: validateChange,
    apply: (state, command) => applyChange(endDispute(state, command.intersection?.id), command),
    writes: {
      listTargets: ({ intersection }, { before, after }) => [
        ['description', intersection?.id ?? ''],
        ...listRetiredOnlyIn(after, before),
        ...listRetiredOnlyIn(before, after),
      ],
      contentOf: ({ intersection }) => intersection && digestDescription(intersection),
    },
  },
};

/** Returns the values that may describe an intersection. There is none if it is retired. */
export const listCandidates = (values: readonly Value[]): Value[] => {
  const commands = rankValues(values.filter((value) => !isFile(value)));
  const [first] = commands;
  if (first && toDescription(first)) return commands.filter(toDescription);
  const hasSeenAll = ({ version }: Value) =>
    commands.every((one) => includesVersion(version, one.version));
  return values.filter((one) => isFile(one) && hasSeenAll(one));
};

const withDisputes = (state: State, id: string, rivals: Intersection[], isFile: boolean): State => {
  const merges = mergesOf(state);
  const others = merges.disputes.filter(({ description }) => description.id !== id);
  const disputes = rivals.map((description) => {
    const digest = digestDescription(description);
    const known = merges.disputes.find((one) => digestDescription(one.description) === digest);
    return { group: VACANT, description, nodes: known?.nodes ?? [], ...(isFile && { isFile }) };
  });
  return { ...state, merges: { ...merges, disputes: [...others, ...disputes] } };
};

const withDescription = (state: State, intersection: Intersection): State => {
  const placeholder = {
    node: nodesOf(intersection)[0] ?? '',
    store: VACANT,
    intersection,
    links: [],
  };
  const present = descriptionOf(state, intersection.id);
  if (!present) return { ...state, members: [...state.members, placeholder].sort(byNode) };
  const change = { id: `merge.${mergesOf(state).records}`, from: digestDescription(present) };
  return applyChange(state, { intersection, change });
};

/**
 * Returns the state with the description that a register's values select, or why that is invalid.
 *
 * | An intersection's register holds  | Result                                             |
 * |-----------------------------------|----------------------------------------------------|
 * | an operator's description         | it is agreed, whatever the files say               |
 * | several of them, which differ     | a dispute: each cabinet keeps its own              |
 * | only files, which differ          | a dispute: the intersection shows no green         |
 * | a retirement, and a description   | the one with the higher command id                 |
 */
export const putDescriptionInForce = (
  state: State,
  { target: [, id = ''], values }: Register,
): State | Problems => {
  const candidates = listCandidates(values);
  const descriptions = new Map(
    candidates
      .flatMap((value) => toDescription(value) ?? [])
      .map((one) => [digestDescription(one), one]),
  );
  const present = descriptionOf(state, id);
  const kept = present && descriptions.get(digestDescription(present));
  const [agreed] = kept ? [kept] : descriptions.values();
  const rivals = [...descriptions.values()].filter((one) => one !== agreed);
  const disputed = withDisputes(state, id, rivals, candidates.some(isFile));
  if (!agreed) {
    const members = state.members.filter(({ intersection }) => intersection?.id !== id);
    return withMembers(disputed, members);
  }
  if (kept) return disputed;
  const problems = [
    ...checkIntersection(agreed).map(
      ({ path, message }) => `${formatProblemPath(path)}: ${message}`,
    ),
    ...new Set(validateNodeChange(state, agreed)),
  ].map((problem) => `${id}: ${problem}`);
  return problems.length > 0 ? { problems } : withDescription(disputed, agreed);
};
