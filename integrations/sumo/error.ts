/** An error of SUMO or its scenario. The message is ready to print and says what helps. */
export class SumoError extends Error {
  override readonly name = 'SumoError';
}

/** The system did not let a file of a scenario be read; `cause` has its error. */
export class UnreadableFileError extends SumoError {
  readonly file: string;

  constructor(file: string, cause: NodeJS.ErrnoException) {
    super(`${file}: cannot be read (${cause.code})`, { cause });
    this.file = file;
  }
}
