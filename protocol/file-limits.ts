/** The limits of the files that are read whole. `district/file-limits.ts` adds a district's files. */

export const MEGABYTE = 1024 ** 2;

/** Maximum nesting of a JSON file. A district file has nine levels. */
export const JSON_LEVELS_MAX = 64;
/** Maximum number of entries of one list or object. The longest list holds the links of a city. */
export const JSON_ENTRIES_MAX = 200_000;
/** Maximum size of a certificate, a secret or a MAP message. A system's CA bundle has 200 kB. */
export const SMALL_FILE_BYTES_MAX = 4 * MEGABYTE;

/** The limits of one kind of JSON file. */
export interface JsonLimits {
  /** The name of the kind in messages, as in "a key file". */
  readonly kind: string;
  readonly bytes: number;
  /** Values and comments. A parsed value takes up to 64 bytes, although its text may have two. */
  readonly values: number;
  /** What to do with a file that is too large, if it may be the right file. */
  readonly remedy?: string;
  /** A list at the top level that has a lower limit than `JSON_ENTRIES_MAX`. */
  readonly list?: { readonly key: string; readonly entriesMax: number; readonly remedy: string };
}

/** Enough for the records of 2,000 holders. */
export const KEY_FILE_LIMITS: JsonLimits = { kind: 'key', bytes: MEGABYTE, values: 500_000 };
