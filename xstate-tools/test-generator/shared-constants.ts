/**
 * Extracts large values that a test file would repeat, such as timing settings or an intersection,
 * into named constants. This keeps the event table readable, and a changed value changes only one
 * definition.
 */
import { Reference, Variation } from './source-layout.ts';

/**
 * Minimum JSON length at which a repeated value is extracted into a named constant. Shorter values
 * are repeated inline.
 */
const CONSTANT_CHARS_MIN = 160;

const RESERVED_WORDS = new Set(
  `arguments await break case catch class const continue debugger default delete else enum eval
  export extends false finally for function implements import instanceof interface let new null
  package private protected public return static super switch this throw true try typeof undefined
  var void while with yield`.split(/\s+/),
);

export interface ExtractedConstants {
  /**
   * The constants as name and value pairs. Each constant precedes the constants that refer to it.
   */
  readonly constants: readonly (readonly [name: string, value: unknown])[];
  /** The input values, with repeated parts replaced by references to the constants. */
  readonly values: readonly unknown[];
}

type Visitor = (key: string, value: unknown) => unknown;

const mapChildren = (value: unknown, visit: Visitor, key: string): unknown => {
  if (Array.isArray(value)) return value.map((child) => visit(key, child));
  if (typeof value !== 'object' || value === null || value instanceof Reference) return value;
  if (value instanceof Variation) {
    const fields = mapChildren(value.fields, visit, key) as Variation['fields'];
    return new Variation(value.of, fields);
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, child]) => [name, visit(name, child)]),
  );
};

const canBeConstant = (key: string, value: unknown, text: string): boolean =>
  /^[a-z][A-Za-z]{2,}$/.test(key) &&
  !RESERVED_WORDS.has(key) &&
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  !(value instanceof Variation || value instanceof Reference) &&
  text.length > CONSTANT_CHARS_MIN;

/**
 * Replaces repeated values with references to constants. `reservedNames` lists the identifiers that
 * the test file already uses.
 */
export const extractConstants = (
  values: readonly unknown[],
  reservedNames: readonly string[],
): ExtractedConstants => {
  const counts = new Map<string, number>();
  const count: Visitor = (key, value) => {
    const text = JSON.stringify(value) ?? '';
    const previousCount = counts.get(text) ?? 0;
    if (canBeConstant(key, value, text)) counts.set(text, previousCount + 1);
    // Do not count the nested values of a repeated value again. They appear only once in the
    // output, inside the constant for that value.
    return previousCount > 0 ? value : mapChildren(value, count, key);
  };
  for (const value of values) mapChildren(value, count, '');
  const names = new Map<string, string>();
  const used = new Set(reservedNames);
  const constants: [string, unknown][] = [];
  const replaceWithReference: Visitor = (key, value) => {
    const text = JSON.stringify(value) ?? '';
    if (!canBeConstant(key, value, text) || (counts.get(text) ?? 0) < 2) {
      return mapChildren(value, replaceWithReference, key);
    }
    const existingName = names.get(text);
    if (existingName !== undefined) return new Reference(existingName);
    const definition = mapChildren(value, replaceWithReference, key);
    const name = unusedName(key, used);
    used.add(name);
    names.set(text, name);
    constants.push([name, definition]);
    return new Reference(name);
  };
  const replaced = values.map((value) => mapChildren(value, replaceWithReference, ''));
  return { constants, values: replaced };
};

const unusedName = (key: string, used: ReadonlySet<string>): string => {
  if (!used.has(key)) return key;
  let number = 2;
  while (used.has(`${key}${number}`)) number += 1;
  return `${key}${number}`;
};
