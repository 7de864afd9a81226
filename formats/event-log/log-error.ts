/**
 * Thrown when a log or detector file cannot be parsed. The message gives the location and the
 * remedy.
 */
export class LogError extends Error {
  override readonly name = 'LogError';
}
