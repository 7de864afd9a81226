/**
 * The features that every member has, which are those of release 0.11.0. The leader refuses the
 * admission of a node that lacks one, so no other rule asks for them. Nodes still announce their
 * names, because 0.11.0 reads them. A node that lacks one is *outdated*. It can be on the roster only
 * if an earlier release admitted it.
 */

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
