/** The error of the readers that all file formats share. */

/**
 * Thrown when a file is too long or cannot be decoded. The message is printed after the file name.
 */
export class TextFileError extends Error {
  override readonly name = 'TextFileError';
}
