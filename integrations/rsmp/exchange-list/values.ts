/** How values stand in messages: texts, but for lists. */

/** Null: the value is not known. */
export type Value = string | readonly Readonly<Record<string, string>>[] | null;

/** What a status may be read as. */
export type Raw =
  | string
  | number
  | boolean
  | readonly Readonly<Record<string, string>>[]
  | undefined;

export const toValue = (raw: Raw): Value => {
  if (raw === undefined) return null;
  if (typeof raw === 'boolean') return raw ? 'True' : 'False';
  return typeof raw === 'number' ? `${Math.round(raw)}` : raw;
};

/** `2026-12-24T12:00:00.000Z` */
export const timestampOf = (ms: number): string => new Date(ms).toISOString();

interface Numbered {
  readonly number: number;
}

/**
 * One character for each number from 1 to the highest; `gap` stands for numbers that nothing has.
 */
export const charactersOf = <T extends Numbered>(
  things: readonly T[],
  of: (thing: T) => string,
  gap: string,
): string => {
  const byNumber = new Map(things.map((thing) => [thing.number, thing]));
  const highest = Math.max(0, ...byNumber.keys());
  return Array.from({ length: highest }, (_, k) => {
    const thing = byNumber.get(k + 1);
    return thing ? of(thing) : gap;
  }).join('');
};
