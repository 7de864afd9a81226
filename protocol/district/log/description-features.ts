/**
 * The optional features that the description of an intersection can need. The log holds every
 * description, and a node rejects one with a field that it does not know. `features.ts` therefore
 * treats a new field like a new kind of command.
 */
import type { Intersection } from '../district.ts';

interface DescriptionFeature {
  readonly name: string;
  /** A plural noun for refusals. */
  readonly description: string;
  readonly isUsedBy: (intersection: Intersection) => boolean;
}

/** Every field of this release is covered by the required features. */
export const DESCRIPTION_FEATURES: readonly DescriptionFeature[] = [];
