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

export class SourceValues {
  /** True if a converted value refers to `alphabets`, which the test file must then import. */
  usesAlphabets = false;
  readonly #paths: ReadonlyMap<unknown, string>;
  readonly #ancestors = new Set<unknown>();

  constructor(alphabets: unknown) {
    this.#paths = indexPaths(alphabets, 'alphabets', new Map());
  }

  convert(value: unknown): unknown {
    if (typeof value === 'bigint') return new Reference(`${value}n`);
    if (Object.is(value, -0)) return new Reference('-0');
    if (value === null || !['object', 'function', 'symbol'].includes(typeof value)) return value;
    if (this.#ancestors.has(value)) return this.#refer(value);
    this.#ancestors.add(value);
    const converted = this.#convertObject(value);
    this.#ancestors.delete(value);
    return converted;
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
