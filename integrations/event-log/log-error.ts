/** A log or a file of detectors cannot be read. The message names the place and the remedy. */
export class LogError extends Error {
  override readonly name = 'LogError';
}
