/**
 * The features that a node announces, and the features that log commands need.
 *
 * Every member has the *required* features, which are those of release 0.10.0: the leader refuses
 * the admission of a node that lacks one, so no other rule asks for them. Nodes still announce their
 * names, because 0.10.0 reads them. A node that lacks one is *outdated*. It can be on the roster
 * only if an earlier release admitted it.
 *
 * A member may lack an *optional* feature. A member that cannot decode an entry blocks its own log,
 * so a new kind of command names a new optional feature, and is refused while a member lacks it.
 * Members register their features in the replicated state, which also covers members that are down.
 * Observers are not members, so they must be upgraded before such a command is used.
 *
 * All of this is checked when a command is proposed, and never when it is applied.
 */

import { formatList } from '../list-text.ts';
import type { Command, Member, State } from './log-commands.ts';
import { orderedLamps, targetsOf } from './operator-orders.ts';
import { isVacant } from './roster.ts';

export const REQUIRED_FEATURES = [
  'orders',
  'timetables',
  'groupTiming',
  'intersectionChanges',
  'flashDisplays',
  'turnHeads',
  'stageAfterFlash',
  'adaptiveSettings',
  'mainStreetPriority',
  'skipWithoutCall',
  'roster',
  'registers',
  'freePlans',
  'stretchedTimetables',
  'timeBase',
  'callCountdowns',
] as const;

/** Each optional feature, with the description that refusals use. */
const OPTIONAL_FEATURES = {
  lampOverrides: 'flash and dark orders',
  controlOverrides: 'stage, fixed, input and output orders',
  calls: 'preemption and priority calls',
} as const;

export type OptionalFeature = keyof typeof OPTIONAL_FEATURES;
export type NodeFeature = (typeof REQUIRED_FEATURES)[number] | OptionalFeature;

/** The features of this release. */
export const NODE_FEATURES: readonly NodeFeature[] = [
  ...REQUIRED_FEATURES,
  ...(Object.keys(OPTIONAL_FEATURES) as OptionalFeature[]),
];

/** Maximum number of nodes or features that one message names. */
const NAMES_MAX = 20;

/** An announcement, an admission or a member. */
interface FeatureList {
  readonly features?: readonly string[] | undefined;
}

export const listMissingFeatures = ({ features = [] }: FeatureList): string[] =>
  REQUIRED_FEATURES.filter((feature) => !features.includes(feature));

export const isOutdatedNode = (node: FeatureList): boolean => listMissingFeatures(node).length > 0;

/** Returns the ids of the outdated members, running or not. */
export const listOutdatedNodes = ({ members }: State): string[] =>
  members.filter((member) => !isVacant(member) && isOutdatedNode(member)).map(({ node }) => node);

export const OUTDATED_REMEDY =
  'upgrade to Greenwave 0.10.0 or later; another implementation must list the features, as docs/reference/protocol.md describes';

/** Returns the reason to refuse the admission of an outdated node. */
export const findMissingFeatures = (joining: Member): string[] => {
  const missing = listMissingFeatures(joining);
  if (missing.length === 0) return [];
  return [
    `${joining.node} lacks required features (${formatList(missing, NAMES_MAX)}): ${OUTDATED_REMEDY}`,
  ];
};

const lacks = (member: Member, feature: NodeFeature) =>
  !isVacant(member) && !member.features?.includes(feature);

/**
 * True if every member, running or not, has a feature. The reducer asks this about required
 * features, because a stored log can admit members that lack them.
 */
export const isCommonFeature = ({ members }: State, feature: NodeFeature): boolean =>
  !members.some((member) => lacks(member, feature));

/** The optional feature that a command needs. */
export interface FeatureNeed {
  readonly feature: OptionalFeature;
  /** The intersections whose cabinets need it. Without this field, every member needs it. */
  readonly targets?: readonly string[];
}

const findNeededFeature = (command: Command): FeatureNeed | undefined => {
  if (command.kind === 'preempt.call' || command.kind === 'priority.call')
    return { feature: 'calls', targets: [command.intersection] };
  if (command.kind !== 'order.give') return undefined;
  if (command.order === 'sensor' || command.order === 'sensitivity') return undefined;
  const feature = orderedLamps([command]) ? 'lampOverrides' : 'controlOverrides';
  return { feature, targets: targetsOf(command) };
};

/** Returns the reason why a need is not met, with the names of the members that lack the feature. */
export const findUnmetNeed = ({ members }: State, { feature, targets }: FeatureNeed): string[] => {
  const lacking = members.filter((member) => lacks(member, feature));
  if (lacking.length === 0) return [];
  const description = OPTIONAL_FEATURES[feature];
  if (!targets) {
    const nodes = lacking.map(({ node }) => node);
    return [
      `${description} need a newer release on ${formatList(nodes, NAMES_MAX)}: upgrade first`,
    ];
  }
  // A member without a list comes from an old store, which says nothing about its cabinet.
  const unable = lacking.flatMap(({ node, intersection, features }) =>
    features && intersection && targets.includes(intersection.id)
      ? `${intersection.id} (${node})`
      : [],
  );
  if (unable.length === 0) return [];
  return [
    `${description} cannot be carried out at ${formatList(unable, NAMES_MAX)}: ` +
      'the lamp driver is too old, or the signals belong to an external controller',
  ];
};

/** Returns the reason why members could not apply `command`, with the members' names. */
export const findUnsupported = (state: State, command: Command): string[] => {
  const need = findNeededFeature(command);
  return need ? findUnmetNeed(state, need) : [];
};
