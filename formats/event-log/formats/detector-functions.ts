/** Translates the detector functions of Oregon's and Utah's ATSPM to those that the measures use. */
import { normaliseName } from '../../csv/column-names.ts';
import { PURPOSES, type Purpose } from '../detectors.ts';
import { formatCell } from './cells.ts';

/**
 * Utah computes arrivals on green from “Advanced Count” detectors, split failures from “Stop Bar
 * Presence”, and yellow and red actuations from “Lane-by-lane with Speed Restriction”.
 */
const ALIASES: Readonly<Record<Purpose, readonly string[]>> = {
  Advance: ['Advanced', 'Advance Count', 'Advanced Count', 'AC'],
  Presence: ['Stop Bar Presence', 'Stop Line Presence', 'SBP'],
  Yellow_Red: ['Lane-by-lane with Speed Restriction', 'LLS', 'Yellow and Red Actuations', 'YRA'],
};

const PURPOSES_BY_NAME = new Map(
  PURPOSES.flatMap((purpose) =>
    [purpose, ...ALIASES[purpose]].map((name) => [normaliseName(name), purpose] as const),
  ),
);

/**
 * Returns the functions in a cell that the measures use. A cell can list several, as text or as a
 * JSON array of names or of Utah's objects.
 */
export const parsePurposes = (cell: unknown): Purpose[] => {
  const text = formatCell(cell);
  const names = [text, ...text.split(/[,;|/+\n"]/)];
  return [...new Set(names.flatMap((name) => PURPOSES_BY_NAME.get(normaliseName(name)) ?? []))];
};
