/** What the Timing and History views receive from the server. Times are texts in the district's zone. */
import { Type } from '../../protocol/schema.ts';
import { nameSchema } from './actions.ts';

/** When the server read the district. */
export interface Reading {
  readonly time: string;
  /** Without one, times are those of the server's host. */
  readonly timeZone?: string | undefined;
  /** True if no leader confirms the state. */
  readonly mayBeOld: boolean;
}

export interface EntryRow {
  readonly number: number | null;
  readonly atMs?: number;
  readonly time?: string;
  readonly author: string;
  readonly text: string;
  readonly reason: string | null;
  readonly changes: readonly string[];
  /** What an undo would change now, and where it needs the permission `plan`. */
  readonly undo?: { readonly changes: readonly string[]; readonly intersections: string[] };
  /** True if a later change prevents an undo. */
  readonly isOutdated?: boolean;
}

export interface EndedAlarmRow {
  readonly start: string;
  readonly end: string;
  readonly text: string;
  readonly details: readonly string[];
}

/** The most recent rows of a list, oldest first. */
export interface Listing<Row> {
  readonly reading: Reading;
  readonly rows: readonly Row[];
  readonly hasOlder: boolean;
}

export const ROWS_MAX = 5_000;

export const listingSchema = Type.Object({
  intersection: Type.Optional(nameSchema),
  last: Type.Integer({ minimum: 1, maximum: ROWS_MAX }),
});

/** The limit of `greenwave plan --split` and `--offset`. */
export const EDITED_S_MAX = 600;
const seconds = Type.Number({ minimum: 0, maximum: EDITED_S_MAX });

/** A `TimingEdit`. It has no field for a safety time. */
export const timingEditSchema = Type.Object({
  intersection: nameSchema,
  plan: Type.Optional(nameSchema),
  basedOn: nameSchema,
  offsetS: Type.Optional(seconds),
  splits: Type.Array(Type.Object({ phase: nameSchema, splitS: seconds }), { maxItems: 100 }),
});
