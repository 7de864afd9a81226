/**
 * Assertions and configuration errors. Assertions stay enabled in production and are only for bugs
 * in Greenwave; network errors and invalid operator input are handled without them. A failed
 * assertion puts the lamps into their fail-safe state, because a wrong green is worse than no
 * green.
 */

/**
 * Indicates a bug in Greenwave. The content of a message, a file or a disk never causes this error.
 */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/** Throws `AssertionError` with `message` unless `condition` holds. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/**
 * A validation error in a district file, a plan or other configuration. `path` locates the invalid
 * value, starting at the root of the file, and `message` describes the error.
 */
export interface Problem {
  readonly path: readonly (string | number)[];
  readonly message: string;
}

/**
 * Thrown by `createNode` and `runNode` if the configuration is invalid, before the node starts.
 * `problems` lists all validation errors, and the message has one line for each.
 */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(problems.map(({ path, message }) => `${formatProblemPath(path)}: ${message}`).join('\n'));
    this.problems = problems;
  }
}

/** Formats a path in JavaScript notation: `['a', 2, 'b']` becomes `a[2].b`. */
export const formatProblemPath = (path: readonly (string | number)[]): string =>
  path.reduce<string>(
    (text, key) => (typeof key === 'number' ? `${text}[${key}]` : text ? `${text}.${key}` : key),
    '',
  ) || '(whole file)';
