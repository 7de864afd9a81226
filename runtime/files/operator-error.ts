/**
 * Error classes for problems that the user can fix. Using dedicated classes distinguishes these
 * problems from bugs.
 */

/**
 * An error that the user can fix, such as an invalid file, an unusable key or a socket that is
 * already in use. `message` is suitable for printing without a stack trace. The command line exits
 * with code 2 on this error.
 *
 * @example
 * ```ts
 * try {
 *   readDistrict('district.json');
 * } catch (error) {
 *   if (!(error instanceof OperatorError)) throw error;
 *   console.error(error.message);
 * }
 * ```
 */
export class OperatorError extends Error {
  override readonly name: string = 'OperatorError';
}

/** Thrown when the district has refused a command. */
export class RefusalError extends OperatorError {
  /** The code of the refusal, if it has one. */
  readonly code: string | undefined;

  constructor(message: string, code?: string) {
    super(message);
    this.code = code;
  }
}

/**
 * Thrown when something that a process needs at its start is late or unreadable, which may pass
 * without an edit. The node and the lamp driver try again (`start-up-retry.ts`).
 */
export class UnavailableError extends OperatorError {}

/**
 * Thrown when a command was sent but neither committed nor refused in time, so it may still take
 * effect. The command line exits with code 5 on this error.
 */
export class UnknownOutcomeError extends OperatorError {
  override readonly name = 'UnknownOutcomeError';
}
