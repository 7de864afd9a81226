/** Decides whether a starting driver may switch real lamps under a description. */
import { assertReviewed } from '../../cabinet/hardware/review-gate.ts';
import { CabinetError } from '../../cabinet/host/address.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { describeHazards, type ListProblems } from '../../protocol/district/hazard-text.ts';
import { findRefusedHazards } from '../../protocol/district/hazards.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { readInstalled } from './driver-descriptions.ts';

interface GateOptions {
  readonly district: District;
  /** The directory of the latch files. */
  readonly latch: string;
  readonly list?: ListProblems;
}

/** Throws a `CabinetError` if the intersection is unreviewed, or has a hazard that stops this cabinet. */
export const assertAccepted = (
  intersection: Intersection,
  { district, latch, list }: GateOptions,
): void => {
  const { id } = intersection;
  assertReviewed(intersection, district);
  const hazards = findRefusedHazards(intersection, district, () => readInstalled(latch, id));
  const refusal = describeHazards(hazards, { id, district, list });
  if (refusal !== undefined) throw new CabinetError(refusal);
};
