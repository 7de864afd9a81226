/**
 * Converts between untrusted bytes and the validated events that machines receive. On the wire, a
 * message is an object with header fields and a `payload`; inside a node it is a flat object.
 *
 * Only declared message types are accepted, because XState reserves some event types: for example,
 * `xstate.stop` would stop a machine.
 */

import { type TSchema, Type } from '../schema.ts';
import { type SchemaCheck, schemaCheck } from '../schema-check.ts';
import type { InboundMessage } from './event.ts';
import { nameSchema } from './log-commands.ts';
import { type AnyMessage, type Message, type MessageTable, messages } from './messages.ts';

export const PROTOCOL_VERSION = 1;

/**
 * Maximum nesting depth of a message. Valid messages are at most half as deep. The limit bounds the
 * recursion depth of all code that processes a message.
 */
export const DEPTH_MAX = 32;

/**
 * Invalid messages above this size are rejected without a detailed validation error. TypeBox needs
 * about 3 µs per byte to locate an error, so the largest frame would block a node for almost a
 * second.
 */
const DIAGNOSED_BYTES_MAX = 4_096;

const nonNegativeInteger = (description: string) =>
  Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER, description });

export const headerSchema = Type.Object(
  {
    type: Type.String({ minLength: 1, maxLength: 64 }),
    sender_id: nameSchema,
    timestamp: Type.Number({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description: 'Unix time in seconds. Nodes compare their clocks with it.',
    }),
    group: Type.String({
      maxLength: 64,
      description: 'Name of the sender’s cluster. Empty until the sender has joined one.',
    }),
    incarnation: nonNegativeInteger(
      'Incarnation number of the sender. The number increases every time the node starts.',
    ),
    counter: nonNegativeInteger('Sequence number of the message within the sender’s incarnation.'),
    grant: Type.Optional(
      Type.String({
        maxLength: 8192,
        description:
          'Certificate that lists the permissions of the signing key. The main operator key needs no certificate.',
      }),
    ),
    sign: Type.Optional(
      Type.String({ maxLength: 128, description: 'Signature of an operator command.' }),
    ),
    holder: Type.Optional(
      Type.String({
        maxLength: 128,
        description:
          'The ids of the root and of the sender’s key, and its signature of all preceding bytes, if the sender has a key of its own. Only the MAC may follow.',
      }),
    ),
    mac: Type.Optional(
      Type.String({
        maxLength: 128,
        description:
          'Message authentication code (MAC) over all preceding bytes, if keys are configured. The MAC is always the last field.',
      }),
    ),
    payload: Type.Object({}),
  },
  { title: 'Message' },
);

/** Returns the id of a message, which is unique among all messages of its sender. */
export const messageId = (incarnation: number, counter: number): string =>
  `${incarnation}.${counter}`;

/** The sender's fields in a message header. */
export interface Sender {
  readonly id: string;
  readonly group: string;
  readonly incarnation: number;
  readonly counter: number;
  /** Unix time in seconds. */
  readonly timestamp: number;
}

const headerValidator = schemaCheck(headerSchema);
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

/** Encodes a message as UTF-8 JSON, without a trailing newline. */
export const encode = <M extends AnyMessage>(message: M, sender: Sender): Uint8Array => {
  const { type, ...payload } = message;
  const { id: sender_id, timestamp, group, incarnation, counter } = sender;
  return encoder.encode(
    JSON.stringify({ type, sender_id, timestamp, group, incarnation, counter, payload }),
  );
};

export type Decoded<M extends AnyMessage = Message> =
  | {
      readonly message: Omit<InboundMessage<M>, 'at'>;
      readonly counter: number;
      /** The sender's time of day, in Unix seconds. */
      readonly timestamp?: number;
      /**
       * Returns a key that identifies the sender by its id and incarnation. The sequence numbers of
       * two messages are comparable only if both messages have the same key.
       */
      readonly life: string;
    }
  | Malformed;

/** Reasons why a message is invalid. Protocol constants: do not reword. */
export type DecodeFault = 'not JSON' | 'too deep' | 'prototype' | 'header' | 'type' | 'payload';

export interface Malformed {
  readonly fault: DecodeFault;
  /**
   * Human-readable description of the error. The description is computed lazily, because building
   * it takes longer than validating the message.
   */
  readonly refused: string;
}

/**
 * A class rather than an object literal, because V8 allocates the getter of each literal in the old
 * generation. That keeps every rejected message alive until the next full garbage collection.
 */
class DecodeFailure implements Malformed {
  readonly fault: DecodeFault;
  readonly #describe: () => string;

  constructor(fault: DecodeFault, describe: () => string) {
    this.fault = fault;
    this.#describe = describe;
  }

  get refused(): string {
    return this.#describe();
  }
}

const malformed = (fault: DecodeFault, describe: () => string): Malformed =>
  new DecodeFailure(fault, describe);

/** Matches if the first character of a text can start a JSON value. */
const JSON_START = /^[ \t\n\r]*[{["\-\dtfn]/;

/**
 * Parses UTF-8 JSON, and returns undefined if it is invalid. An exception costs several times as
 * much as decoding a valid message, so obvious garbage is rejected without one, and stack trace
 * capture is disabled for the rest.
 */
const parseJson = (bytes: Uint8Array): unknown => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    const text = decoder.decode(bytes);
    return JSON_START.test(text) ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
};

const describeFirstError = (validator: SchemaCheck, value: unknown, sizeBytes: number): string => {
  if (sizeBytes > DIAGNOSED_BYTES_MAX) return `${sizeBytes} bytes, too large to locate the error`;
  const [first] = validator.errors(value, 1);
  return first ? `${first.instancePath || 'value'} ${first.message}` : 'invalid value';
};

/**
 * Returns a function that decodes and validates the messages of `table`. It returns the message or
 * the reason why it is invalid, and never throws.
 */
export const createDecoder = <M extends AnyMessage>(table: MessageTable) => {
  const validators = new Map<string, SchemaCheck>(
    Object.entries(table).map(([type, { payload }]) => [type, schemaCheck<TSchema>(payload)]),
  );
  return (bytes: Uint8Array) => decodeWith<M>(validators, bytes);
};

/** Decodes the cluster's messages, which are all that an application's members exchange. */
export const decode = createDecoder<Message>(messages);

const decodeWith = <M extends AnyMessage>(
  payloadValidators: ReadonlyMap<string, SchemaCheck>,
  bytes: Uint8Array,
): Decoded<M> => {
  const value = parseJson(bytes);
  if (value === undefined) return malformed('not JSON', () => 'not JSON');
  const unsafe = findUnsafeStructure(value, DEPTH_MAX);
  if (unsafe) return malformed(unsafe, () => UNSAFE_STRUCTURES[unsafe]);
  if (!headerValidator.isValid(value)) {
    const cause = () => describeFirstError(headerValidator, value, bytes.length);
    return malformed('header', () => `malformed header: ${cause()}`);
  }
  const { type, sender_id, group, incarnation, counter, timestamp, payload } = value;
  const validator = payloadValidators.get(type);
  if (!validator) return malformed('type', () => `unknown type ${JSON.stringify(type)}`);
  if (!validator.isValid(payload)) {
    const cause = () => describeFirstError(validator, payload, bytes.length);
    return malformed('payload', () => `malformed ${type}: ${cause()}`);
  }
  const header = { type, from: sender_id, group, incarnation, bytes: bytes.length };
  // This function parsed the payload and holds the only reference, so it can safely add the header
  // fields to the same object.
  const message = Object.assign(payload, header) as Omit<InboundMessage<M>, 'at'>;
  return { message, counter, timestamp, life: `${sender_id} ${incarnation}` };
};

export const UNSAFE_STRUCTURES = {
  'too deep': `nested deeper than ${DEPTH_MAX} levels`,
  prototype: 'contains a __proto__ key',
};
type UnsafeStructure = keyof typeof UNSAFE_STRUCTURES;

/**
 * Detects nesting deeper than `levels`, or a `__proto__` key. `JSON.parse` creates `__proto__` as
 * an own property, but copying the object would turn its value into a prototype with unvalidated
 * fields.
 */
export const findUnsafeStructure = (
  value: unknown,
  levels: number,
): UnsafeStructure | undefined => {
  if (value === null || typeof value !== 'object') return undefined;
  if (levels === 0) return 'too deep';
  if (Object.hasOwn(value, '__proto__')) return 'prototype';
  for (const child of Object.values(value)) {
    const found = findUnsafeStructure(child, levels - 1);
    if (found) return found;
  }
  return undefined;
};
