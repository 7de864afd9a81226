/**
 * Compares the description that a node runs with its file and with the replicated state. Pure helper
 * functions for `description.ts`.
 */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { listDifferences } from '../../../protocol/district/change/differences.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';
import { suggestCommand } from '../../../protocol/suggested-command.ts';
import { isSuperseded } from '../../cluster/consensus/stored-log.ts';
import {
  type AgreedDescription,
  bindingOf,
  type Conditions,
  type DescriptionChoice,
  findAssignment,
  isConfirmedIn,
  readConditions,
  selectDescription,
} from './description-choice.ts';

/**
 * Why the district does not allow greens under the running description:
 * - `differs`: it has another description, which the node can run after a restart.
 * - `reassigned`: it has other nodes for the intersection, or another intersection for the node.
 * - `retired`: an operator has removed the node.
 * - `disputed`: a merge found several files, or several descriptions of a shared intersection.
 */
type Objection = 'retired' | 'disputed' | 'differs' | 'reassigned';

export interface Descriptions extends Voter {
  readonly file: Intersection;
  /** The agreed description with which this incarnation started, and with which it enrols. */
  readonly initial: AgreedDescription;
  readonly choice: DescriptionChoice;
  readonly agreed: AgreedDescription;
  /** The description in the latest replicated state that was compared. */
  readonly compared: Intersection | null;
  readonly objection: Objection | null;
  /** True while a peer has another description, in a log that the node has not applied. */
  readonly isContradicted: boolean;
  /** True if another cluster, or the revocation of its key, says that the node is retired. */
  readonly isRetiredElsewhere: boolean;
  /** True if the objection is to a file that the node may have followed unverified. */
  readonly isWrongFile: boolean;
  /** The reason why the leader refused to enrol this incarnation. */
  readonly refusal: string | null;
}

const isSameDescription = (a: Intersection, b: Intersection): boolean =>
  a === b || digestOf(a) === digestOf(b);

/** True if a node would enrol with, and be bound by, the same descriptions under both. */
export const isSameAgreement = (a: AgreedDescription, b: AgreedDescription): boolean =>
  isSameDescription(a.intersection, b.intersection) &&
  isSameDescription(bindingOf(a), bindingOf(b));

const hasSameConditions = (a: Conditions, b: Conditions): boolean =>
  a.isRetired === b.isRetired &&
  a.isChangingOver === b.isChangingOver &&
  a.isDisputed === b.isDisputed &&
  a.isUndecided === b.isUndecided &&
  a.kept === b.kept;

const findExclusion = (agreed: AgreedDescription): Objection | null => {
  if (agreed.isRetired) return 'retired';
  if (agreed.isUndecided) return 'disputed';
  return agreed.isDisputed && [agreed.intersection, bindingOf(agreed)].some(isShared)
    ? 'disputed'
    : null;
};

export const createDescriptions = (
  self: Voter,
  file: Intersection,
  agreed: AgreedDescription,
): Descriptions => ({
  ...self,
  file,
  initial: agreed,
  choice: selectDescription(file, bindingOf(agreed)),
  agreed,
  compared: null,
  objection: findExclusion(agreed),
  isContradicted: false,
  isRetiredElsewhere: false,
  isWrongFile: false,
  refusal: null,
});

const findMismatch = (
  { node, choice: { running } }: Descriptions,
  binding: Intersection,
): Objection | null => {
  if (binding.id !== running.id || !nodesOf(binding).includes(node)) return 'reassigned';
  if (isSameDescription(running, binding)) return null;
  const choice = selectDescription(running, binding);
  return !isShared(running) && choice.allowsGreen && choice.running === running ? null : 'differs';
};

/** A replayed state is outdated, but its leases are valid only under its own description. */
const compareWithReplayed = (
  before: Descriptions,
  described: Intersection | null,
): Descriptions => {
  if (!isShared(before.choice.running)) return before;
  const objection =
    findExclusion(before.agreed) ?? (described && findMismatch(before, described) && 'differs');
  return objection === before.objection ? before : { ...before, objection };
};

/** Returns the same object if the state changes nothing for this intersection. */
export const compareWithState = (
  before: Descriptions,
  { state, index, term }: { readonly state: State; readonly index: number; readonly term: number },
): Descriptions => {
  const { node, file, initial, agreed: known } = before;
  const described = findAssignment(state, node, file.id) ?? null;
  if (isSuperseded({ index, term }, initial)) return compareWithReplayed(before, described);
  const conditions = readConditions(state, before, file.id);
  const wasUnverified = known.doubt !== undefined;
  const isNewlyVerified = wasUnverified && isConfirmedIn(state, before);
  if (described === before.compared && hasSameConditions(known, conditions) && !isNewlyVerified)
    return before;
  const hasPeers = state.members.some((member) => member.node !== node);
  const mismatch = described && findMismatch(before, conditions.kept ?? described);
  const agreed: AgreedDescription = {
    ...conditions,
    intersection: described && mismatch !== 'reassigned' ? described : known.intersection,
    index,
    term,
    ...(wasUnverified && !isNewlyVerified && { doubt: 'unverified' }),
    ...(mismatch === 'reassigned' && { doubt: mismatch }),
  };
  return {
    ...before,
    agreed,
    compared: described,
    objection: findExclusion(agreed) ?? mismatch,
    isWrongFile:
      conditions.isUndecided === true || (mismatch !== null && wasUnverified && hasPeers),
  };
};

/** True if a new incarnation would run or enrol differently. */
export const isOutdated = ({ file, initial, choice, agreed }: Descriptions): boolean => {
  if (!isSameAgreement(agreed, initial)) return true;
  const { running, allowsGreen } = selectDescription(file, bindingOf(agreed));
  return !isSameDescription(running, choice.running) || allowsGreen !== choice.allowsGreen;
};

/** Returns the reason for the alarm `descriptionDiffers`, or null if there is none. */
export const describeDifference = (descriptions: Descriptions): string | null => {
  const { node, file, choice, agreed, compared, objection, refusal } = descriptions;
  // A retired node has an alarm of its own.
  if (objection === 'retired' || descriptions.isRetiredElsewhere) return null;
  const change = suggestCommand({ name: 'change', operands: [file.id, 'FILE'] });
  if (agreed.isUndecided) {
    return (
      `merged clusters had different files for ${file.id}, so ${node} shows no green; ` +
      `choose one with ${change}`
    );
  }
  if (agreed.isDisputed) {
    return (
      `merged clusters had approved different descriptions of ${file.id}, so ${node} ` +
      `${objection === null ? 'keeps its own' : 'shows no green'}; choose one with ${change}`
    );
  }
  // The remedy comes before the difference, because long reasons are truncated.
  const describe = (effect: string, difference: string) =>
    `the file of ${node} differs from the district, so ${effect}. Run ` +
    `${change} or restore the file: ${difference}`;
  if (objection === 'reassigned' && compared) {
    return describe(
      'it shows no green',
      `${compared.id} is served by ${nodesOf(compared).join(', ')}`,
    );
  }
  if (refusal !== null) {
    return `the district refused this node: ${refusal}; correct its district file and restart it`;
  }
  if (descriptions.isContradicted) {
    return (
      `the file of ${node} differs from the district, so it shows no green; ` +
      'restore the file, and restart the node with an empty data directory'
    );
  }
  const [first, ...more] = listDifferences(agreed.intersection, file);
  if (!first) return null;
  const difference = first.text + (more.length > 0 ? `, and ${more.length} more` : '');
  if (!choice.allowsGreen || objection !== null) return describe('it shows no green', difference);
  const runsFile = isSameDescription(choice.running, file);
  return describe(runsFile ? 'it runs the stricter file' : 'it does not use the file', difference);
};
