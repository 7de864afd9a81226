/**
 * The limits of a district's files that are read whole. A streaming reader keeps its limits beside
 * its code. `tools/docs/limit-table.ts` generates the manual's table from both.
 */
import {
  type JsonLimits,
  KEY_FILE_LIMITS,
  MEGABYTE,
  SMALL_FILE_BYTES_MAX,
} from '../file-limits.ts';
import { CITY_INTERSECTIONS_MAX, INTERSECTIONS_MAX } from './district.ts';

/**
 * The CLI command that the error message suggests if a file has too many intersections for one
 * district.
 */
export const SPLIT_COMMAND = 'greenwave split CITY.json -o FOLDER';

/** Maximum size of a district file: three times that of a file with 1,000 intersections. */
export const JSON_BYTES_MAX = 64 * MEGABYTE;

const ordinary = { bytes: JSON_BYTES_MAX, values: 10_000_000 };

const limitIntersections = (entriesMax: number, remedy = `split the city: ${SPLIT_COMMAND}`) => ({
  key: 'intersections',
  entriesMax,
  remedy,
});

const limitsByKind = {
  district: {
    kind: 'district',
    ...ordinary,
    remedy: `if it describes a city, split it first: ${SPLIT_COMMAND}`,
    list: limitIntersections(INTERSECTIONS_MAX),
  },
  plan: { kind: 'plan', ...ordinary, list: limitIntersections(INTERSECTIONS_MAX) },
  city: {
    kind: 'city',
    // Twice the size of a file with 20,000 intersections, and the longest string of Node.js.
    bytes: 512 * MEGABYTE - 32,
    values: 80_000_000,
    list: limitIntersections(CITY_INTERSECTIONS_MAX, 'divide the file'),
  },
  status: { kind: 'status', ...ordinary },
  wiring: { kind: 'wiring', ...ordinary },
  places: { kind: 'places', bytes: SMALL_FILE_BYTES_MAX, values: 500_000 },
  key: KEY_FILE_LIMITS,
};

export type JsonKind = keyof typeof limitsByKind;

export const JSON_LIMITS: Readonly<Record<JsonKind, JsonLimits>> = limitsByKind;
