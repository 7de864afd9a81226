/**
 * The optional features that the description of an intersection can need. The log holds every
 * description, and a node rejects one with a field that it does not know. `features.ts` therefore
 * treats a new field like a new kind of command.
 */
import type { Intersection } from '../district/district.ts';

interface DescriptionFeature {
  readonly name: string;
  /** A plural noun for refusals. */
  readonly description: string;
  readonly isUsedBy: (intersection: Intersection) => boolean;
}

export const DESCRIPTION_FEATURES: readonly DescriptionFeature[] = [
  {
    name: 'ringSettings',
    description: 'the fields hasRings, singleEntry, stopLineDetector and advanceDetector',
    isUsedBy: ({ hasRings, groups, lanes = [] }) =>
      hasRings !== undefined ||
      groups.some(({ singleEntry }) => singleEntry !== undefined) ||
      lanes.some((lane) => lane.stopLineDetector ?? lane.advanceDetector),
  },
];
