/**
 * Adds nodes to the roster, and removes them. A node that stops stays a member, like one that crashed.
 *
 * Joining is automatic, so the state remembers the stores of retired nodes and refuses them. The same
 * id joins again with an empty store.
 */

import {
  type ClusterCommand,
  type Command,
  isKind,
  MEMBERS_MAX,
  type Member,
  type State,
  type Voter,
} from '../../../protocol/cluster/log-commands.ts';
import { byNode, isRetired, isSameVoter, isVacant } from '../../../protocol/cluster/roster.ts';

type Admission = Extract<ClusterCommand, { kind: 'district.admit' }>;
type Dismissal = Extract<ClusterCommand, { kind: 'district.dismiss' }>;
/** A state machine may give a command another `kind` in memory. */
type Fields<C> = Omit<C, 'kind'> & { readonly kind: string };

/** With the field `change`, the command registers no node, and belongs to the state machine. */
export const isAdmission = (command: Command): command is Admission =>
  !command['change'] && isKind(command, 'district.admit');

export const validateAdmission = (state: State, { node, store }: Voter): string[] => {
  if (isRetired(state, { node, store }))
    return [`${node} was retired; to add it again, start it with an empty data directory`];
  const isNew = state.members.every((member) => member.node !== node);
  return isNew && state.members.length >= MEMBERS_MAX
    ? ['the district already has the maximum number of members']
    : [];
};

/** The member keeps every field of the command that the state machine has added. */
export const admitMember = <S extends State>(
  state: S,
  { kind: _, by: _by, requestId: _requestId, ...member }: Fields<Admission>,
): S => {
  const others = state.members.filter(({ node }) => node !== member.node);
  return { ...state, members: [...others, member].sort(byNode) };
};

export const withRetired = <S extends State>(state: S, added: readonly Voter[]): S => {
  const retired = [...(state.retired ?? [])];
  for (const { node, store } of added.filter((one) => !isVacant(one))) {
    if (!retired.some((one) => isSameVoter(one, { node, store }))) retired.push({ node, store });
  }
  return { ...state, retired: retired.slice(-MEMBERS_MAX) };
};

/** Retires the stores of removed members. One that has lost a disk may also vote under an earlier store. */
export const retireStores = <S extends State>(state: S, removed: readonly Voter[]): S => {
  const votes = state.voters.filter(({ node }) => removed.some((one) => one.node === node));
  return withRetired(state, [...removed, ...votes]);
};

/** Returns the nodes that can be retired. An initial voter may never have become a member. */
export const listRetirableNodes = (state: State): string[] => {
  const all = [...state.members, ...state.voters];
  const current = all.filter((one) => !isVacant(one) && !isRetired(state, one));
  return [...new Set(current.map(({ node }) => node))].sort();
};

interface Removal {
  /** The members that the retirement removes, which a state machine may add to. */
  readonly removed: readonly Member[];
  /** What else the retirement names, and the roster lacks. */
  readonly unknown?: readonly string[];
}

export const validateRetirement = (
  state: State,
  nodes: readonly string[],
  { removed, unknown = [] }: Removal,
): string[] => {
  const retirable = listRetirableNodes(state);
  const missing = [...nodes.filter((node) => !retirable.includes(node)), ...unknown];
  if (missing.length > 0) return [`${missing.join(', ')} is not on the roster`];
  return state.members.every((member) => isVacant(member) || removed.includes(member))
    ? ['the district would have no node left; to shut it down, stop its services']
    : [];
};

const listRemoved = ({ members }: State, { node, retire }: Fields<Dismissal>): Member[] =>
  members.filter((member) => (retire?.nodes ?? [node]).includes(member.node));

export const validateDismissal = (state: State, command: Fields<Dismissal>): string[] => {
  const removed = listRemoved(state, command);
  if (command.retire) return validateRetirement(state, command.retire.nodes, { removed });
  return removed.length > 0 ? [] : [`${command.node} is not a member`];
};

export const applyDismissal = <S extends State>(state: S, command: Dismissal): S => {
  const removed = listRemoved(state, command);
  const next = { ...state, members: state.members.filter((one) => !removed.includes(one)) };
  if (!command.retire) return next;
  const { nodes } = command.retire;
  const votes = state.voters.filter(({ node }) => nodes.includes(node));
  return withRetired(retireStores(next, removed), votes);
};
