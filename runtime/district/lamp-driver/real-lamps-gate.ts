/** Decides whether a starting driver may switch real lamps under a description. */
import { assertReviewed } from '../../../cabinet/hardware/review-gate.ts';
import { CabinetError } from '../../../cabinet/host/address.ts';
import { hasSameNodes, hasSameWiring } from '../../../protocol/district/change/wiring.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { describeHazards, type ListProblems } from '../../../protocol/district/hazard-text.ts';
import { findRefusedHazards } from '../../../protocol/district/hazards.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readInstalled } from './driver-descriptions.ts';

interface GateOptions {
  readonly district: District;
  /** The directory of the latch files. */
  readonly latch: string;
  readonly list?: ListProblems;
}

const findRefusal = (intersection: Intersection, { district, latch, list }: GateOptions) => {
  const { id } = intersection;
  const hazards = findRefusedHazards(intersection, district, () => readInstalled(latch, id));
  return describeHazards(hazards, { id, district, list });
};

/** Throws a `CabinetError` if the intersection is unreviewed, or has a hazard that stops this cabinet. */
export const assertAccepted = (intersection: Intersection, options: GateOptions): void => {
  assertReviewed(intersection, options.district);
  const refusal = findRefusal(intersection, options);
  if (refusal !== undefined) throw new CabinetError(refusal);
};

/**
 * Returns the description with which a driver starts: that of its file, or the installed one if the
 * file has a new hazard. The driver is then in the same state as one that kept running while the file
 * was copied. Throws a `CabinetError` if it may run neither.
 */
export const selectAccepted = (
  intersection: Intersection,
  options: GateOptions,
): { intersection: Intersection; fileProblem?: string } => {
  const { district, latch } = options;
  assertReviewed(intersection, district);
  const refusal = findRefusal(intersection, options);
  if (refusal === undefined) return { intersection };
  const installed = readInstalled(latch, intersection.id);
  const fits =
    installed && hasSameNodes(installed, intersection) && hasSameWiring(installed, intersection);
  if (!fits || findRefusal(installed, options) !== undefined) throw new CabinetError(refusal);
  return {
    intersection: installed,
    fileProblem: `the stored description stays in use, because ${refusal}`,
  };
};
