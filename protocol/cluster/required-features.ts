/**
 * The features that every member has, which are those of release 0.11.0. The leader refuses the
 * admission of a node that lacks one, so no other rule asks for them. Nodes still announce their
 * names, because 0.11.0 reads them. A node that lacks one is *outdated*. It can be on the roster only
 * if an earlier release admitted it.
 */

import { formatList } from '../list-text.ts';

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
  'ringSettings',
  'quiet',
] as const;

/** An announcement, an admission or a member. */
interface FeatureList {
  readonly features?: readonly string[] | undefined;
}

export const listMissingFeatures = ({ features = [] }: FeatureList): string[] =>
  REQUIRED_FEATURES.filter((feature) => !features.includes(feature));

export const isOutdatedNode = (node: FeatureList): boolean => listMissingFeatures(node).length > 0;

export const OUTDATED_REMEDY =
  'upgrade to Greenwave 0.11.0 or later; another implementation must list the features, as docs/reference/protocol.md describes';

/** Returns the reason to refuse the admission of an outdated node. */
export const findMissingFeatures = (joining: FeatureList & { readonly node: string }): string[] => {
  const missing = listMissingFeatures(joining);
  if (missing.length === 0) return [];
  return [
    `${joining.node} lacks required features (${formatList(missing, REQUIRED_FEATURES.length)}): ${OUTDATED_REMEDY}`,
  ];
};
