/** Prepares a controller for polling. */
import {
  type Configuration,
  ControllerError,
  readAll,
  readConfiguration,
} from './configuration.ts';
import { ObjectReader } from './object-reader.ts';
import type { Session } from './session.ts';
import { createStatusLayout, type StatusLayout } from './status.ts';

export interface Connection {
  /** The number of objects that fit into one request. */
  readonly batchSize: number;
  readonly configuration: Configuration;
  readonly layout: StatusLayout;
}

/**
 * Reads the configuration, and finds the status objects that exist: a missing one would cost
 * further requests in every poll. Throws a `ControllerError`.
 */
export const connect = async (
  session: Pick<Session, 'get'>,
  options: { readonly hasControls: boolean },
): Promise<Connection> => {
  const reader = new ObjectReader(session);
  const configuration = await readConfiguration(reader, options);
  const all = createStatusLayout(configuration, options);
  const values = await readAll(reader, [...all.oids, ...all.slowOids]);
  const exists = (oid: string) => typeof values.get(oid) === 'number';
  if (!all.lampOids.every(exists)) {
    throw new ControllerError({ error: 'noSuchName', message: 'no NTCIP 1202 phase status' });
  }
  const layout = { ...all, oids: all.oids.filter(exists), slowOids: all.slowOids.filter(exists) };
  return { batchSize: reader.batchSize, configuration, layout };
};

/** True if two connections describe the same configuration and status objects. */
export const isSameController = (one: Connection, other: Connection): boolean =>
  JSON.stringify([one.configuration, one.layout.oids, one.layout.slowOids]) ===
  JSON.stringify([other.configuration, other.layout.oids, other.layout.slowOids]);
