/**
 * The form in which a message is declared, and the fields that many messages share. A declaration
 * provides the message's validation, its TypeScript type, its published JSON Schema and its section
 * of the protocol reference.
 */

import { count, type TSchema, Type } from '../schema.ts';
import { addressFields } from './event-fields.ts';
import { nameSchema } from './log-commands.ts';

export interface MessageDefinition {
  /**
   * An `open` message is accepted from any cluster of the district, because nodes must discover
   * each other before they share a cluster. A `group` message is accepted only from the node's own
   * cluster.
   */
  readonly scope: 'open' | 'group';
  readonly from: string;
  readonly to: string;
  /** Multicast (`all`), TCP (`one`), or either one depending on the situation (`both`). */
  readonly via: 'all' | 'one' | 'both';
  readonly when: string;
  /** Who reads the message from the bus, if no machine or I/O actor handles it. */
  readonly readBy?: string;
  /** A field without a description is a type error. Use `required` and `optional`. */
  readonly payload: {
    readonly properties: Readonly<Record<string, { readonly description: string }>>;
  };
}

/** Declares a field that every message of its type has. */
export const required = <S extends TSchema>(schema: S, description: string) =>
  Type.With(schema, { description });

/** Declares a field that a message may omit. */
export const optional = <S extends TSchema>(schema: S, description: string) =>
  Type.Optional(required(schema, description));

export const addressSchema = Type.Object(addressFields);

export const district = required(
  nameSchema,
  'Name of the district. Messages from other districts are ignored.',
);
export const store = required(
  nameSchema,
  'Store id of the sender. The node id and the store id together identify a voter.',
);
export const term = required(count, 'Current term of the sender.');
export const lastTerm = required(
  count,
  'Term of the last entry in the sender’s log; 0 if the log is empty.',
);
export const lastIndex = required(
  count,
  'Index of the last entry in the sender’s log; 0 if the log is empty.',
);
export const host = required(
  addressFields.host,
  'IP address at which the sender accepts TCP connections.',
);
export const port = required(addressFields.port, 'TCP port of the sender.');
export const reply = required(addressSchema, 'Address to which the response is sent.');
