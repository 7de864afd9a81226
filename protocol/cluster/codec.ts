/**
 * Converts between bytes, which anybody may send, and events, which machines may trust. On the wire
 * a message is an object with a header and a `payload`; inside a node it is flat.
 *
 * Only the declared types are accepted, because XState gives others a meaning of its own:
 * `xstate.stop` would stop a machine.
 */

import { type TSchema, Type } from '../schema.ts';
import { type SchemaCheck, schemaCheck } from '../schema-check.ts';
import { type Heard, type Message, type MessageType, messages } from './event.ts';
import { nameSchema } from './log-commands.ts';

export const PROTOCOL_VERSION = 1;

/**
 * The deepest nesting of a message. Ours reach half of it. The limit bounds the recursion of
 * everything that processes a message.
 */
const DEPTH_MAX = 32;

/**
 * Larger invalid messages are rejected without locating the error. TypeBox needs about 3 µs a byte
 * for that, so the largest frame would block a node for most of a second.
 */
const DIAGNOSED_BYTES_MAX = 4_096;

const whole = (description: string) =>
  Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER, description });

export const headerSchema = Type.Object(
  {
    type: Type.String({ minLength: 1, maxLength: 64 }),
    sender_id: nameSchema,
    timestamp: Type.Number({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description: 'Unix time in seconds, for people. No decision depends on it.',
    }),
    group: Type.String({
      maxLength: 64,
      description: 'Name of the sender’s group. Empty until it has one.',
    }),
    incarnation: whole('Incarnation of the sender. It grows with every start.'),
    counter: whole('Number of the message within this incarnation of the sender.'),
    grant: Type.Optional(
      Type.String({
        maxLength: 8192,
        description: 'What the operators allow the key that signs, if it is not theirs.',
      }),
    ),
    sign: Type.Optional(
      Type.String({ maxLength: 128, description: 'Signature of an operator’s command.' }),
    ),
    mac: Type.Optional(
      Type.String({
        maxLength: 128,
        description: 'With keys: authenticates all bytes before it. Always the last field.',
      }),
    ),
    payload: Type.Object({}),
  },
  { title: 'Message' },
);

/** What the header says about the sender. */
export interface Sender {
  readonly id: string;
  readonly group: string;
  readonly incarnation: number;
  readonly counter: number;
  /** Unix seconds. */
  readonly timestamp: number;
}

const headerCheck = schemaCheck(headerSchema);
const payloadChecks = new Map<string, SchemaCheck>(
  Object.entries(messages).map(([type, { payload }]) => [type, schemaCheck<TSchema>(payload)]),
);
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

/** The bytes of a message, without a newline. */
export const encode = (message: Message, sender: Sender): Uint8Array => {
  const { type, ...payload } = message;
  const { id: sender_id, timestamp, group, incarnation, counter } = sender;
  return encoder.encode(
    JSON.stringify({ type, sender_id, timestamp, group, incarnation, counter, payload }),
  );
};

export type Decoded =
  | {
      readonly message: Omit<Heard, 'at'>;
      readonly counter: number;
      /** The sender and its incarnation. Counters are compared within it. */
      readonly life: string;
    }
  | Malformed;

/** The kinds of invalid messages. */
export type Fault = 'not JSON' | 'too deep' | 'prototype' | 'header' | 'type' | 'payload';

export interface Malformed {
  readonly fault: Fault;
  /** A text for people. It is computed when it is read, because it costs more than the rest. */
  readonly refused: string;
}

const malformed = (fault: Fault, text: () => string): Malformed => ({
  fault,
  get refused() {
    return text();
  },
});

const describeFirstError = (check: SchemaCheck, value: unknown, sizeBytes: number): string => {
  if (sizeBytes > DIAGNOSED_BYTES_MAX) return `${sizeBytes} bytes, too large to locate the error`;
  const [first] = check.errors(value, 1);
  return first ? `${first.instancePath || 'it'} ${first.message}` : 'it';
};

/** The message, or why it is invalid. Never throws, whatever the bytes are. */
export const decode = (bytes: Uint8Array): Decoded => {
  let value: unknown;
  try {
    value = JSON.parse(decoder.decode(bytes));
  } catch {
    return malformed('not JSON', () => 'not JSON');
  }
  const unsafe = findUnsafeStructure(value, DEPTH_MAX);
  if (unsafe) return malformed(unsafe, () => UNSAFE_STRUCTURES[unsafe]);
  if (!headerCheck.isValid(value)) {
    const cause = () => describeFirstError(headerCheck, value, bytes.length);
    return malformed('header', () => `malformed header: ${cause()}`);
  }
  const { type, sender_id, group, incarnation, counter, payload } = value;
  const check = payloadChecks.get(type);
  if (!check) return malformed('type', () => `unknown type ${JSON.stringify(type)}`);
  if (!check.isValid(payload)) {
    const cause = () => describeFirstError(check, payload, bytes.length);
    return malformed('payload', () => `malformed ${type}: ${cause()}`);
  }
  const header = { type, from: sender_id, group, incarnation, bytes: bytes.length };
  // The payload was parsed here and is not shared, so it can be extended in place.
  const message = Object.assign(payload, header) as Omit<Heard, 'at'>;
  return { message, counter, life: `${sender_id} ${incarnation}` };
};

/** Whether messages of this type may come from another group of the district. */
export const isOpen = (type: MessageType): boolean => messages[type].scope === 'open';

const UNSAFE_STRUCTURES = {
  'too deep': `deeper than ${DEPTH_MAX} levels`,
  prototype: 'has a key that would be taken for a prototype',
};
type UnsafeStructure = keyof typeof UNSAFE_STRUCTURES;

/**
 * Finds nesting deeper than `levels`, or a `__proto__` key. `JSON.parse` makes that key an own
 * property, but a copy of the object would get a prototype with fields that no schema has checked.
 */
const findUnsafeStructure = (value: unknown, levels: number): UnsafeStructure | undefined => {
  if (value === null || typeof value !== 'object') return undefined;
  if (levels === 0) return 'too deep';
  if (Object.hasOwn(value, '__proto__')) return 'prototype';
  for (const child of Object.values(value)) {
    const found = findUnsafeStructure(child, levels - 1);
    if (found) return found;
  }
  return undefined;
};
