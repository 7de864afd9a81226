/**
 * Selects the description of its intersection that a node runs when its district file differs from
 * the description that the district has agreed on. A file alone never weakens a rule:
 *
 * | The file                                  | The node runs                              |
 * |-------------------------------------------|--------------------------------------------|
 * | has other signal groups, wiring or nodes  | the file, but only flash and dark overrides |
 * | only tightens rules, and has a single node | the file                                   |
 * | differs in any other way                  | the agreed description                     |
 *
 * With other wiring, neither description can be trusted: the file is not approved, and the lamps
 * may already have been rewired. At a shared intersection, all cabinets must run one description.
 */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { isRetired, isSameVoter } from '../../../protocol/cluster/roster.ts';
import { listDifferences } from '../../../protocol/district/change/differences.ts';
import { hasSameNodes, hasSameWiring } from '../../../protocol/district/change/wiring.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { CommandRecord, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { findStoredEnd } from '../../cluster/consensus/stored-log.ts';
import { findChangeover } from '../commands/changeovers.ts';
import { isDisputed, isUndecided, keptDescriptionOf } from '../commands/merge-records.ts';
import { apply, initialState } from '../replicated-state/apply-command.ts';

/** What a district says about a node and its intersection, apart from the agreed description. */
export interface Conditions {
  readonly isRetired?: boolean;
  readonly isChangingOver?: boolean;
  /** True from a merge that found several descriptions until the next change. */
  readonly isDisputed?: boolean;
  /** True if all of the disputed descriptions came only from files. */
  readonly isUndecided?: boolean;
  /** The approved description that this node keeps during a dispute, instead of the agreed one. */
  readonly kept?: Intersection;
}

export const readConditions = (state: State, self: Voter, intersection: string): Conditions => {
  const kept = keptDescriptionOf(state, intersection, self.node);
  return {
    ...(isRetired(state, self) && { isRetired: true }),
    ...(findChangeover(state, intersection) && { isChangingOver: true }),
    ...(isDisputed(state, intersection) && { isDisputed: true }),
    ...(isUndecided(state, intersection) && { isUndecided: true }),
    ...(kept && { kept }),
  };
};

/** The description that a district has agreed on, and a log position at which it was in effect. */
export interface AgreedDescription extends Conditions {
  readonly intersection: Intersection;
  readonly index: number;
  readonly term: number;
  /**
   * Absent if the description was found in a log that the node shares with others. `reassigned` means
   * that the district was last known to assign the intersection or the node differently.
   */
  readonly doubt?: 'unverified' | 'reassigned';
}

/** Returns the description that binds this node. */
export const bindingOf = ({ kept, intersection }: AgreedDescription): Intersection =>
  kept ?? intersection;

export interface DescriptionChoice {
  readonly running: Intersection;
  /** False if the node must not show steady signals. */
  readonly allowsGreen: boolean;
}

export const selectDescription = (file: Intersection, agreed: Intersection): DescriptionChoice => {
  if (!hasSameNodes(file, agreed) || !hasSameWiring(file, agreed)) {
    return { running: file, allowsGreen: false };
  }
  const differences = listDifferences(agreed, file);
  const isTighter = !isShared(file) && differences.every(({ effect }) => effect === 'tightening');
  return { running: isTighter || differences.length === 0 ? file : agreed, allowsGreen: true };
};

const findServed = ({ members }: State, node: string): Intersection | undefined =>
  members.find((member) => member.node === node)?.intersection;

/** Returns the description to which a node is bound if its file names this intersection. */
export const findAssignment = (
  state: State,
  node: string,
  intersection: string,
): Intersection | undefined => findServed(state, node) ?? descriptionOf(state, intersection);

/**
 * True if a log *confirms* a node's description: it has registered the node's store, which comes
 * after all earlier overrides, and it is shared with another node or contains an operator's description.
 * This decides only whether a starting node listens for its district first, and never which
 * description prevails.
 */
export const isConfirmedIn = (state: State, self: Voter): boolean => {
  const served = findServed(state, self.node);
  if (!served || ![...state.members, ...state.voters].some((one) => isSameVoter(one, self)))
    return false;
  const isChanged = ({ command }: CommandRecord) =>
    command.kind === 'district.admit' && command.intersection?.id === served.id;
  return state.members.length > 1 || state.registers?.records.some(isChanged) === true;
};

/**
 * Returns the last description of the file's intersection in a stored log, even if the district has
 * since removed the intersection. If the log has none with the file's nodes, returns the file as an
 * unconfirmed description.
 *
 * The last entries may never be committed. A change among them was signed by an operator and
 * validated by a leader, and the node returns to the committed description once it knows it.
 */
export const recoverDescription = (
  log: StoredLog,
  file: Intersection,
  self: Voter,
): AgreedDescription => {
  const { base, first, entries } = log;
  const { node } = self;
  let state = base?.state ?? initialState([]);
  let stored = descriptionOf(state, file.id);
  let isConfirmed = isConfirmedIn(state, self);
  for (const { command } of entries.slice(Math.max(0, (base?.index ?? 0) + 1 - first))) {
    state = apply(state, command);
    stored = descriptionOf(state, file.id) ?? stored;
    isConfirmed ||= isConfirmedIn(state, self);
  }
  const conditions = readConditions(state, self, file.id);
  const own = stored && hasSameNodes(conditions.kept ?? stored, file) ? stored : undefined;
  const isAssignedToOthers =
    !own &&
    findAssignment(state, node, file.id) !== undefined &&
    state.members.some((member) => member.node !== node);
  return {
    ...conditions,
    intersection: own ?? file,
    ...(!(own && isConfirmed) && { doubt: isAssignedToOthers ? 'reassigned' : 'unverified' }),
    ...findStoredEnd(log),
  };
};
