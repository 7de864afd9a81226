/**
 * Removes nodes and intersections from the roster.
 *
 * Only an operator removes anything: a node that stops stays a member, like one that crashed.
 * - Retiring an intersection removes its nodes, description, overrides and part of the plan.
 * - Retiring a node leaves its intersection as it is, so that a replacement is held to the agreed
 *   description. If no other member serves the intersection, a placeholder holds the description.
 *
 * Right-of-way leases are irrevocable, and stay. `machines/cluster/commands/roster.ts` has the rules
 * that every cluster follows.
 */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { byNode, isSameVoter, VACANT } from '../../../protocol/cluster/roster.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Member, Retirement, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf, listRetiring } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import {
  retireStores,
  validateDismissal,
  validateRetirement,
  withRetired,
} from '../../cluster/commands/roster.ts';
import type { Register } from '../registers/register-definition.ts';
import {
  type KnownTarget,
  rankValues,
  registerKeyOf,
  type Value,
} from '../registers/register-values.ts';
import type { CommandHandlers } from './command-handler.ts';
import { toDescription } from './file-values.ts';
import { endDispute } from './merge-records.ts';
import { orderTargetOf, withOrders } from './overrides.ts';
import { REGISTERS } from './register-table.ts';
import { removeRegistration } from './right-of-way.ts';

/** Replaces the members, and drops the data of intersections that have none left. */
export const withMembers = (state: State, members: Member[]): State => {
  const served = new Set(members.flatMap(({ intersection }) => intersection?.id ?? []));
  return Object.values(REGISTERS).reduce<State>(
    (next, { retire }) => retire?.(next, served) ?? next,
    { ...state, members },
  );
};

const unregister = (state: State, { node }: Pick<Voter, 'node'>): State => {
  const entered = removeRegistration(state, node);
  return entered ? { ...state, entered } : state;
};

/** Removes members and records their stores. Only the `dropped` intersections go with them. */
const removeMembers = (
  state: State,
  removed: readonly Member[],
  dropped: readonly string[] = [],
): State => {
  const members = state.members.filter((member) => !removed.includes(member));
  for (const member of removed) {
    const { intersection } = member;
    if (!intersection || dropped.includes(intersection.id)) continue;
    if (members.some((other) => other.intersection?.id === intersection.id)) continue;
    members.push({ ...member, node: nodesOf(intersection)[0] ?? member.node, store: VACANT });
  }
  const next = withMembers(removed.reduce(unregister, state), members.sort(byNode));
  return retireStores(next, removed);
};

/** Retires one store, which another cluster of the district has retired. */
const retireStore = (state: State, voter: Voter): State => {
  const removed = state.members.filter((member) => isSameVoter(member, voter));
  return withRetired(removeMembers(state, removed), [voter]);
};

const validateDistrictRetirement = (state: State, retire: Retirement): string[] =>
  validateRetirement(state, retire.nodes, {
    removed: listRetiring(state, retire),
    unknown: retire.intersections.filter((id) => !descriptionOf(state, id)),
  });

const applyRetirement = (state: State, retire: Retirement): State => {
  const { nodes, intersections } = retire;
  const next = withRetired(
    removeMembers(state, listRetiring(state, retire), intersections),
    state.voters.filter(({ node }) => nodes.includes(node)),
  );
  const orders = state.orders?.filter(({ intersection }) => !intersections.includes(intersection));
  return withOrders(next, orders ?? []);
};

/** Checks that no node of a new description already has another task in the district. */
export const validateNodeChange = ({ members }: State, to: Intersection): string[] =>
  members.flatMap(({ node, intersection }) => {
    if (intersection?.id === to.id) return [];
    return (intersection ? nodesOf(intersection) : [node])
      .filter((taken) => nodesOf(to).includes(taken))
      .map((taken) => `${taken} already serves ${intersection?.id ?? 'the district'}`);
  });

/** Retires the members that a new description no longer names, and lets the added nodes join. */
export const applyNodeChange = (state: State, from: Intersection, to: Intersection): State => {
  const nodes = nodesOf(to);
  const added = nodes.filter((node) => !nodesOf(from).includes(node));
  const retired = (state.retired ?? []).filter(({ node }) => !added.includes(node));
  const removed = state.members.filter(
    ({ node, intersection }) => intersection?.id === to.id && !nodes.includes(node),
  );
  return removeMembers({ ...state, retired }, removed);
};

const nodeTargetOf = ({ node, store }: Voter): KnownTarget => ['node', node, store];

/** Returns the retired stores that `state` has and `other` lacks. */
export const listRetiredOnlyIn = (state: State, other: State): KnownTarget[] => {
  if (state.retired === other.retired) return [];
  const keys = new Set(other.retired?.map((one) => registerKeyOf({ target: nodeTargetOf(one) })));
  return (state.retired ?? [])
    .map(nodeTargetOf)
    .filter((target) => !keys.has(registerKeyOf({ target })));
};

export const rosterHandlers: CommandHandlers<'roster.retire' | 'member.dismiss'> = {
  'roster.retire': {
    validate: (state, { retire }) => validateDistrictRetirement(state, retire),
    apply: (state, { retire }) =>
      applyRetirement(retire.intersections.reduce(endDispute, state), retire),
    writes: {
      listTargets: ({ retire: { intersections } }, { before, after }) => [
        ...intersections.map((id): KnownTarget => ['description', id]),
        ...(before.orders ?? [])
          .filter((one) => intersections.includes(one.intersection))
          .map(orderTargetOf),
        ...listRetiredOnlyIn(after, before),
      ],
      contentOf: () => undefined,
    },
  },
  'member.dismiss': {
    validate: validateDismissal,
    // Overrides stay, because crews may still be working in the intersection.
    apply: (state, { node }) =>
      withMembers(
        unregister(state, { node }),
        state.members.filter((member) => member.node !== node),
      ),
    // It retires no store.
    writes: null,
  },
};

/** A retirement, or a change that drops a node, retires its store. A change that names it undoes that. */
export const isRetiring = (value: Value): boolean => {
  const description = toDescription(value);
  return !description || !nodesOf(description).includes(value.target[1] ?? '');
};

export const putRetirementInForce = (state: State, { target, values }: Register): State => {
  const [, node = '', store = ''] = target;
  const [first] = rankValues(values);
  if (!first) return state;
  if (isRetiring(first)) return retireStore(state, { node, store });
  const retired = (state.retired ?? []).filter((one) => !isSameVoter(one, { node, store }));
  return { ...state, retired };
};
