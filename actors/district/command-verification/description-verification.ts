/**
 * Decides which description a cabinet follows, and whether it is retired. Pure helper functions for
 * `command-verifier.ts`.
 */

import {
  endDispute,
  isUndecided,
  keptDescriptionOf,
} from '../../../machines/district/commands/merge-records.ts';
import {
  type AgreedDescription,
  bindingOf,
  findAssignment,
  isConfirmedIn,
} from '../../../machines/district/description/description-choice.ts';
import type {
  Followed,
  FollowedDescription,
} from '../../../machines/district/orders/followed-commands.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { isRetired, isSameVoter, VACANT } from '../../../protocol/cluster/roster.ts';
import { canonicalJson, digestOf } from '../../../protocol/digest.ts';
import { hasSameNodes } from '../../../protocol/district/change/wiring.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import type { Command, Member, State } from '../../../protocol/district/log/log-commands.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { type Evidence, selectCommand, withEnded } from './evidence.ts';

/** A node, and the id of the intersection in its file. */
export interface Cabinet extends Voter {
  readonly intersection: string;
}

export interface DescriptionVerdict {
  /** The state without what was refused. */
  readonly state: State;
  /** The description that the cabinet follows in this state, if the state decides one. */
  readonly entry: FollowedDescription | undefined;
  readonly refused: readonly ('description' | 'retirement')[];
}

const changeOf = (written: Command): Intersection | undefined => {
  const command = decodeCommand(written);
  return command.kind === 'description.change' ? command.intersection : undefined;
};

/** Compares the texts, because a liar can find another description with the same digest. */
const isSame = (a: Intersection | undefined, b: Intersection): boolean =>
  a === b || (a?.id === b.id && canonicalJson(a) === canonicalJson(b));

const idOf = (command: Command): string => digestOf({ ...command, by: undefined });

/**
 * Returns undefined if the description is refused. Until a log has confirmed one, a cabinet takes any,
 * because its own file may be the wrong one. Its driver loads only what is in that file.
 */
export const admitDescription = (
  intersection: Intersection,
  cabinet: Cabinet,
  { description: known, ended }: Followed,
  evidence: Evidence,
): FollowedDescription | undefined => {
  const same = isSame(known?.intersection, intersection) ? known : undefined;
  const isRelevant =
    intersection.id === cabinet.intersection || nodesOf(intersection).includes(cabinet.node);
  // A change that no register records, such as one from before an upgrade, counts as a file. No
  // revocation could list it.
  const counts = (one: Command) =>
    evidence.isEnforced || evidence.records.some(({ command }) => command === one);
  const candidates = evidence.commands
    .filter(counts)
    .filter(
      (one) => isRelevant && isSame(changeOf(one), intersection) && !ended.includes(idOf(one)),
    );
  // The latest command for the description is the one that a revocation lists.
  const command =
    candidates.find(evidence.isAuthorised) ?? selectCommand(candidates, same?.command, evidence);
  if (evidence.isEnforced && known && !same && !command) return undefined;
  return { intersection, ...same, ...(command && { command }) };
};

const retires = (command: Command, { node, intersection }: Cabinet): boolean => {
  const changed = changeOf(command);
  if (changed) return changed.id === intersection && !nodesOf(changed).includes(node);
  const decoded = decodeCommand(command);
  if (decoded.kind !== 'roster.retire') return false;
  const { nodes, intersections } = decoded.retire;
  return nodes.includes(node) || intersections.includes(intersection);
};

const admitsRetirement = (cabinet: Cabinet, followed: Followed, evidence: Evidence) =>
  !evidence.isEnforced ||
  followed.isRetired === true ||
  evidence.commands.some((one) => retires(one, cabinet) && evidence.isAuthorised(one));

const withDescription = (state: State, node: string, intersection: Intersection): State => {
  const { id } = intersection;
  const replace = (member: Member) =>
    member.node === node || member.intersection?.id === id ? { ...member, intersection } : member;
  return {
    ...endDispute(state, id),
    members: state.members.map(replace),
    changeovers: (state.changeovers ?? []).filter((one) => one.intersection !== id),
  };
};

const withoutRetirement = (state: State, self: Voter): State => ({
  ...state,
  retired: (state.retired ?? []).filter((one) => !isSameVoter(one, self)),
});

export const verifyDescription = (
  received: State,
  cabinet: Cabinet,
  followed: Followed,
  evidence: Evidence,
): DescriptionVerdict => {
  const { node, intersection: id } = cabinet;
  const isFalselyRetired =
    isRetired(received, cabinet) && !admitsRetirement(cabinet, followed, evidence);
  const state = isFalselyRetired ? withoutRetirement(received, cabinet) : received;
  const refused = isFalselyRetired ? (['retirement'] as const) : [];
  const binding = keptDescriptionOf(state, id, node) ?? findAssignment(state, node, id);
  // While files disagree, the cabinet shows no green under any description.
  if (isUndecided(state, id)) return { state, entry: undefined, refused };
  if (!binding) {
    // Otherwise the node would go on with the description of a dispute that has disappeared.
    const intersection = followed.description?.intersection;
    const own = intersection ? [{ node: VACANT, store: VACANT, intersection, links: [] }] : [];
    return { state: { ...state, members: [...state.members, ...own] }, entry: undefined, refused };
  }
  const entry = admitDescription(binding, cabinet, followed, evidence);
  if (entry || !followed.description) return { state, entry, refused };
  return {
    state: withDescription(state, node, followed.description.intersection),
    entry: undefined,
    refused: [...refused, 'description'],
  };
};

/** Judges the description with which an incarnation starts. */
export const verifyStart = (
  { cabinet, agreed, file }: { cabinet: Cabinet; agreed: AgreedDescription; file: Intersection },
  before: Followed,
  evidence: Evidence,
): { readonly followed: Followed; readonly agreed: AgreedDescription } => {
  const { description: known, ...rest } = before;
  const { isRetired: _, ...active } = agreed;
  const isRetired = agreed.isRetired && admitsRetirement(cabinet, before, evidence);
  const entry = admitDescription(bindingOf(agreed), cabinet, before, evidence);
  const isOwn = known?.intersection.id === file.id && hasSameNodes(known.intersection, file);
  // A file for another intersection starts anew.
  const description = known?.intersection.id === file.id ? known : undefined;
  const first = description ?? (agreed.doubt || agreed.isUndecided ? undefined : entry);
  const retirement = isRetired && { isRetired };
  const followed = { ...rest, ...(first && { description: first }), ...retirement };
  if (entry || !isOwn || agreed.isUndecided)
    return { followed, agreed: isRetired ? agreed : active };
  const { index, term } = agreed;
  return { followed, agreed: { intersection: known.intersection, index, term, ...retirement } };
};

/** Records the description of a committed state, and the end of the change that it replaces. */
export const followDescription = (
  followed: Followed,
  cabinet: Cabinet,
  { state, entry }: DescriptionVerdict,
): Followed => {
  const { description: known, isRetired: _, ...rest } = followed;
  const isConfirmed = known !== undefined || isConfirmedIn(state, cabinet);
  const description = (isConfirmed && entry) || known;
  const [before, after] = [known, description].map((one) => one?.command && idOf(one.command));
  return {
    ...rest,
    ...(description && { description }),
    ...(isRetired(state, cabinet) && { isRetired: true }),
    ended: withEnded(followed.ended, before !== undefined && before !== after ? [before] : []),
  };
};
