/** Tells the user of `greenwave import` that the district skips phases without a call. */
import type { DistrictFile } from '../../protocol/district/district.ts';
import { skipsWhileTrusted } from '../../protocol/district/signal-rules.ts';
import type { Warning } from './imported-district.ts';

/** Returns one warning about `source` if any signal group is skipped without a call. */
export const warnAboutSkippedPhases = (
  { intersections }: DistrictFile,
  source: string,
): Warning[] => {
  const count = intersections.filter(({ groups }) => groups.some(skipsWhileTrusted)).length;
  if (count === 0) return [];
  const message =
    `at ${count === 1 ? '1 signal' : `${count} signals`}, phases without recall are skipped ` +
    'until a detector calls them, so an undetected cyclist waits for a vehicle, as under the old ' +
    'controller; to serve a phase anyway, delete "skipWithoutCall" from its signal group (green ' +
    'within the waiting limit), or add "recall": "minimum" (green in every cycle)';
  return [{ place: source, message, code: 'skipped-phases' }];
};
