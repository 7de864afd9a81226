/**
 * The error type of the TraCI connection, with its kind and location. The kind lets callers
 * distinguish a rejected command, after which the simulation continues, from a broken stream, which
 * is fatal.
 */

/**
 * The kind of a `TraciError`:
 * - `malformed`: a response violates the protocol, and the rest of the stream cannot be parsed.
 * - `tooLong`: a message exceeds this client's size limit, or too many messages are pending.
 * - `refused`: SUMO rejected a command; the connection remains usable.
 * - `late`: SUMO did not respond in time.
 * - `closed`: the connection is closed.
 * - `version`: SUMO uses an unsupported TraCI version.
 */
export type TraciFault = 'malformed' | 'tooLong' | 'refused' | 'late' | 'closed' | 'version';

/** The location of an error within a response. */
export interface TraciErrorLocation {
  /** A description of the command. */
  readonly command?: string;
  readonly variable?: string;
  /** Byte offset from the start of the message, excluding the length header. */
  readonly offset?: number;
}

/** The only error type that the TraCI client throws or rejects with. */
export class TraciError extends Error {
  override readonly name = 'TraciError';
  readonly fault: TraciFault;
  readonly location: TraciErrorLocation;

  constructor(fault: TraciFault, message: string, location: TraciErrorLocation = {}) {
    super(formatMessage(message, location));
    this.fault = fault;
    this.location = location;
  }
}

const formatMessage = (
  message: string,
  { command, variable, offset }: TraciErrorLocation,
): string => {
  const prefix = [command, variable].filter(Boolean).join(', ');
  const suffix = offset === undefined ? '' : ` (byte ${offset})`;
  return `${prefix && `${prefix}: `}${message}${suffix}`;
};
