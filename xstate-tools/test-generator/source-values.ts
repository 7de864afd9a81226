/**
 * Prepares inputs and events for a test file: each value that has no plain literal is replaced by
 * an expression. A function, an actor or a class instance is referenced in the module's `alphabets`
 * export.
 */
import { isPlainObject } from './plain-value.ts';
import { formatInline, quote, Reference } from './source-layout.ts';

/** Returns the expression that reaches each object and function inside `value`. */
const indexPaths = (value: unknown, path: string, paths: Map<unknown, string>): typeof paths => {
  if (paths.has(value)) return paths;
  if (['object', 'function', 'symbol'].includes(typeof value)) paths.set(value, path);
  if (Array.isArray(value) || isPlainObject(value)) {
    for (const [key, child] of Object.entries(value))
      indexPaths(child, `${path}[${Array.isArray(value) ? key : quote(key)}]`, paths);
  }
  return paths;
};

const isSimpleError = (value: unknown): value is Error =>
  value instanceof Error &&
  value.constructor === Error &&
  Object.keys(value).length === 0 &&
  value.cause === undefined;

/** True if `target` can be reached from the fields or elements of `value`. */
const leadsTo = (value: unknown, target: unknown, seen = new Set<unknown>()): boolean => {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false;
  if (seen.has(value)) return false;
  seen.add(value);
  const children = value instanceof Set || value instanceof Map ? [...value] : Object.values(value);
  return children.some((child) => child === target || leadsTo(child, target, seen));
};

export class SourceValues {
  /** True if a converted value refers to `alphabets`, which the test file must then import. */
  usesAlphabets = false;
  readonly #paths: ReadonlyMap<unknown, string>;
  /** The variable names of the values in cycles that are being converted. */
  readonly #variables = new Map<unknown, string>();

  constructor(alphabets: unknown) {
    // `Object()` returns its argument untyped. The declared type may not allow a path that exists,
    // for example with `noUncheckedIndexedAccess` or a union of events.
    this.#paths = indexPaths(alphabets, 'Object(alphabets)', new Map());
  }

  convert(value: unknown): unknown {
    if (typeof value === 'bigint') return new Reference(`${value}n`);
    if (Object.is(value, -0)) return new Reference('-0');
    if (value === null || !['object', 'function', 'symbol'].includes(typeof value)) return value;
    return leadsTo(value, value) ? this.#convertCycle(value) : this.#convertObject(value);
  }

  /** A literal would be a copy that leads into the cycle, instead of being part of it. */
  #convertCycle(value: unknown): Reference {
    const variable = this.#variables.get(value);
    if (variable) return new Reference(variable);
    if (this.#paths.has(value) || !(Array.isArray(value) || isPlainObject(value)))
      return this.#refer(value);
    const name = `cycle${this.#variables.size + 1}`;
    this.#variables.set(value, name);
    const content = formatInline(this.#convertObject(value));
    this.#variables.delete(value);
    const empty = Array.isArray(value) ? '[]' : '{}';
    return new Reference(`((${name}) => Object.assign(${name}, ${content}))(${empty})`);
  }

  #convertObject(value: unknown): unknown {
    const construct = (name: string, argument: unknown) =>
      new Reference(`new ${name}(${formatInline(this.convert(argument))})`);
    if (Array.isArray(value)) return value.map((child) => this.convert(child));
    if (isPlainObject(value)) {
      const entries = Object.entries(value).map(([key, child]) => [key, this.convert(child)]);
      return Object.fromEntries(entries);
    }
    if (value instanceof Set) return construct('Set', [...value]);
    if (value instanceof Map) return construct('Map', [...value]);
    if (value instanceof Date) return construct('Date', value.toJSON() ?? Number.NaN);
    return isSimpleError(value) ? construct('Error', value.message) : this.#refer(value);
  }

  #refer(value: unknown): Reference {
    const path = this.#paths.get(value);
    if (path === undefined) {
      const kind = Object(value).constructor?.name ?? 'object';
      throw new Error(
        `an input or event contains a value of type ${kind}, which a test file cannot express; ` +
          'list it directly in the `starts` or `events` of the `alphabets` export',
      );
    }
    this.usesAlphabets = true;
    return new Reference(path);
  }
}
