/**
 * Selects the timing warnings that `greenwave up` prints. The bundled intersections have warnings
 * that cannot be corrected, because existing stores contain their digests. They are printed only
 * on request. The example is recognised by its content, so any edit brings the usual warnings back.
 */
import { digestOf } from '../../protocol/digest.ts';
import type { TimingWarningOptions } from '../options/timing-warnings.ts';
import { readDistrictWithWarnings } from '../output/timing-warning-text.ts';

/** The digest of the intersections and plans in districts/arterial.json. */
const EXAMPLE_DIGEST = '460f4e4a4de9563b';

/** Returns the lines to print on standard error. Throws if the district file is invalid. */
export const listStartUpWarnings = (file: string, options: TimingWarningOptions): string[] => {
  const { district, warnings } = readDistrictWithWarnings(file, options);
  const isExample = digestOf([district.intersections, district.plans]) === EXAMPLE_DIGEST;
  return isExample && options.timingWarnings !== 'all' ? [] : warnings;
};
