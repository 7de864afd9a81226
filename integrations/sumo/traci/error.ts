/**
 * The one error type for the connection to SUMO, with its kind and its place. Callers can tell a
 * rejected command, after which the simulation goes on, from a broken stream, after which it
 * cannot.
 */

/**
 * - `malformed`: an answer violates the protocol; nothing after it can be read.
 * - `tooLong`: a message is longer than this client sends or accepts.
 * - `refused`: SUMO understood a command and rejected it; everything else goes on.
 * - `late`: SUMO did not answer in time.
 * - `closed`: the connection has ended.
 * - `version`: SUMO speaks another version of TraCI.
 */
export type TraciFault = 'malformed' | 'tooLong' | 'refused' | 'late' | 'closed' | 'version';

/** Where in an answer the error is. */
export interface TraciPlace {
  /** The command, in words. */
  readonly command?: string;
  readonly variable?: string;
  /** In bytes, from the start of the message after its length. */
  readonly offset?: number;
}

/** The only error that this client throws and rejects with. */
export class TraciError extends Error {
  override readonly name = 'TraciError';
  readonly fault: TraciFault;
  readonly place: TraciPlace;

  constructor(fault: TraciFault, message: string, place: TraciPlace = {}) {
    super(placed(message, place));
    this.fault = fault;
    this.place = place;
  }
}

const placed = (message: string, { command, variable, offset }: TraciPlace): string => {
  const what = [command, variable].filter(Boolean).join(', ');
  const where = offset === undefined ? '' : ` (byte ${offset})`;
  return `${what && `${what}: `}${message}${where}`;
};
