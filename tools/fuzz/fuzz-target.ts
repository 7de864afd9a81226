/**
 * A fuzz target accepts arbitrary bytes. It throws only if its parser has a bug, that is, if the
 * parser throws an unexpected error or returns an invalid result.
 */
export interface FuzzTarget {
  readonly name: string;
  /** Seed corpus of valid inputs. */
  readonly corpus: readonly Uint8Array[];
  readonly run: (bytes: Uint8Array) => void;
}
