/**
 * The limits of the files that are read whole. A streaming reader keeps its limits beside its code.
 * `tools/docs/limit-table.ts` generates the manual's table from both.
 */
import { CITY_INTERSECTIONS_MAX, INTERSECTIONS_MAX } from './district.ts';

export const MEGABYTE = 1024 ** 2;

/** Maximum size of a district file: three times that of a file with 1,000 intersections. */
export const JSON_BYTES_MAX = 64 * MEGABYTE;
/** Maximum nesting of a JSON file. A district file has nine levels. */
export const JSON_LEVELS_MAX = 64;
/** Maximum number of entries of one list or object. The longest list holds the links of a city. */
export const JSON_ENTRIES_MAX = 200_000;
/** Maximum size of a certificate, a secret or a MAP message. A system's CA bundle has 200 kB. */
export const SMALL_FILE_BYTES_MAX = 4 * MEGABYTE;

interface JsonLimits {
  readonly bytes: number;
  /** Values and comments. A parsed value takes up to 64 bytes, although its text may have two. */
  readonly values: number;
  /** Entries of the top-level list `intersections`. */
  readonly intersections?: number;
}

const ordinary: JsonLimits = { bytes: JSON_BYTES_MAX, values: 10_000_000 };
const small: JsonLimits = { bytes: SMALL_FILE_BYTES_MAX, values: 500_000 };

const limitsByKind = {
  district: { ...ordinary, intersections: INTERSECTIONS_MAX },
  plan: { ...ordinary, intersections: INTERSECTIONS_MAX },
  // Twice the size of a file with 20,000 intersections, and the longest string of Node.js.
  city: { bytes: 512 * MEGABYTE - 32, values: 80_000_000, intersections: CITY_INTERSECTIONS_MAX },
  status: ordinary,
  wiring: ordinary,
  places: small,
  // Enough for the records of 2,000 holders.
  key: { ...small, bytes: MEGABYTE },
};

export type JsonKind = keyof typeof limitsByKind;

export const JSON_LIMITS: Readonly<Record<JsonKind, JsonLimits>> = limitsByKind;
