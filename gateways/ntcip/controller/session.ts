/**
 * The interface to a controller's SNMP agent. Everything above it runs unchanged in virtual time.
 * A session sends each request once: a repeated write could carry an outdated command.
 */
export type Value = number | Uint8Array;

export interface Assignment {
  readonly oid: string;
  readonly value: number;
}

export interface Failure {
  /** `refused` covers every other error, such as a wrong password or a read-only community. */
  readonly error: 'timeout' | 'tooBig' | 'noSuchName' | 'refused';
  readonly message: string;
}

export interface Session {
  /** Resolves with one value for each OID. A missing object has none. Never rejects. */
  get(oids: readonly string[]): Promise<readonly (Value | undefined)[] | Failure>;
  /** Resolves with undefined once the agent has confirmed the write. Never rejects. */
  set(assignments: readonly Assignment[]): Promise<Failure | undefined>;
  close(): void;
}

/** Splits a list into parts of at most `size` items. */
export const splitIntoBatches = <T>(items: readonly T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, k) =>
    items.slice(k * size, (k + 1) * size),
  );
