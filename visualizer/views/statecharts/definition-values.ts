/** Reads the values of a machine definition, which may come from any program, as JSON. */
import { isRecord } from '../../../protocol/json.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** What `@statelyai/inspect` sends instead of a value below its `serializationDepthLimit`. */
export const isCut = (value: unknown): boolean => value === '[Object]' || value === '[Array]';

export const toFields = (value: unknown): Fields => (isRecord(value) ? value : {});

export const toText = (value: unknown): string | undefined =>
  typeof value === 'string' && !isCut(value) ? value : undefined;

/** XState accepts a single value wherever it accepts a list. */
export const toList = (value: unknown): readonly unknown[] =>
  [value].flat().filter((item) => item !== undefined && item !== null);
