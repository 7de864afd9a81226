/**
 * Converts between bytes, which anybody may send, and events, which machines may trust. On the wire
 * a message is an object with a header and a `payload`; inside a node it is flat.
 *
 * Only the declared types are accepted, because XState gives others a meaning of its own:
 * `xstate.stop` would stop a machine.
 */

import type { TSchema } from '../schema.ts';
import { Type } from '../schema.ts';
import { schemaCheck, schemaTest } from '../schema-check.ts';
import { entriesText } from './entries-text.ts';
import { type Heard, type Message, type MessageType, messages } from './event.ts';
import { findJsonFault } from './json-check.ts';
import { nameSchema } from './log-commands.ts';
import { isUtf8 } from './utf8-check.ts';

export const PROTOCOL_VERSION = 1;

/**
 * The deepest nesting of a message. Ours reach half of it. The limit bounds the recursion of
 * everything that processes a message.
 */
const DEPTH_MAX = 32;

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

const isHeader = schemaTest(headerSchema);
/** Events get their type from here, because the engine compares that text faster than a parsed one. */
const declared = new Map(
  Object.entries(messages).map(([type, { payload }]) => [
    type,
    { type, isPayload: schemaTest(payload as TSchema) },
  ]),
);
/**
 * Replaces invalid bytes instead of throwing, because an exception costs more than the whole
 * decoding.
 */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

/**
 * Small messages share buffers of this size, because allocating a buffer costs more than filling
 * it. No part is written twice, so callers may keep the bytes.
 */
const SHARED_BYTES = 65_536;
/**
 * Longer messages get a buffer of their own. In characters, each of which takes at most three
 * bytes.
 */
const SHARED_CHARACTERS_MAX = 2_048;
let shared = new Uint8Array(SHARED_BYTES);
let used = 0;

const bytesOf = (text: string): Uint8Array => {
  if (text.length > SHARED_CHARACTERS_MAX) return encoder.encode(text);
  if (used + text.length * 3 > SHARED_BYTES) [shared, used] = [new Uint8Array(SHARED_BYTES), 0];
  const begin = used;
  used += encoder.encodeInto(text, shared.subarray(begin)).written;
  return shared.subarray(begin, used);
};

/** The bytes of a message, without a newline. */
export const encode = (message: Message, sender: Sender): Uint8Array => {
  const { type, ...payload } = message;
  const { id: sender_id, timestamp, group, incarnation, counter } = sender;
  const entries = type === 'replica.prepare' && entriesText(message.entries);
  if (entries) Object.assign(payload, { entries: 0 });
  const text = JSON.stringify({ type, sender_id, timestamp, group, incarnation, counter, payload });
  // Within a name these quotes would be escaped.
  return bytesOf(entries ? text.replace('"entries":0', () => `"entries":${entries}`) : text);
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

/** Says what is wrong with a value; nothing where nobody reads it. */
type Complain = (schema: TSchema, value: unknown) => string;

const complain: Complain = (schema, value) => {
  const [first] = schemaCheck(schema).errors(value);
  return `: ${first ? `${first.instancePath || 'it'} ${first.message}` : 'it'}`;
};

/** The message, or why it is invalid. Never throws, whatever the bytes are. */
export const decode = (bytes: Uint8Array): Decoded => decodeWith(bytes, complain, parseWarily);

/**
 * The same for simulated networks, where no stranger sends: it refuses the same messages, but not as
 * cheaply, and without place and reason. The page loads less for it.
 */
export const decodeBriefly = (bytes: Uint8Array): Decoded => decodeWith(bytes, () => '', parseText);

const decodeWith = (bytes: Uint8Array, why: Complain, parse: (text: string) => Parsed): Decoded => {
  const text = decoder.decode(bytes);
  const parsed: Parsed = isUtf8(text, bytes) ? parse(text) : { strange: 'not JSON' };
  if ('strange' in parsed) return malformed(parsed.strange, () => STRANGE[parsed.strange]);
  const { value } = parsed;
  if (!isHeader(value)) {
    return malformed('header', () => `malformed header${why(headerSchema, value)}`);
  }
  const { type, sender_id, group, incarnation, counter, payload } = value;
  const kind = declared.get(type);
  if (!kind) return malformed('type', () => `unknown type ${JSON.stringify(type)}`);
  if (!kind.isPayload(payload)) {
    const schema = messages[type as MessageType].payload as TSchema;
    return malformed('payload', () => `malformed ${type}${why(schema, payload)}`);
  }
  const known = { type: kind.type, from: sender_id, group, incarnation, bytes: bytes.length };
  // The parsed object is ours, so it is extended in place. Copying it with more keys costs ten
  // times the parsing (Node 20).
  const message = Object.assign(payload as object, known);
  const life = `${sender_id} ${incarnation}`;
  return { message: message as Omit<Heard, 'at'>, counter, life };
};

/** Whether messages of this type may come from another group of the district. */
export const isOpen = (type: MessageType): boolean => messages[type].scope === 'open';

/**
 * After an invalid or too deeply nested text, this many texts are checked before they are parsed.
 * The check costs a third of an exception, and a sender of one such text usually sends many.
 * Without such senders nothing is checked twice. The result is the same either way.
 */
const WARY_COUNT = 8;
let wary = 0;

type Parsed = { readonly value: unknown } | { readonly strange: Strange };

const parseWarily = (text: string): Parsed => {
  const strange = wary > 0 ? findJsonFault(text, DEPTH_MAX) : undefined;
  if (wary > 0) wary -= 1;
  const parsed = strange === undefined ? parseText(text, findJsonFault) : { strange };
  if ('strange' in parsed && parsed.strange !== 'prototype') wary = WARY_COUNT;
  return parsed;
};

const parseText = (text: string, findFault?: typeof findJsonFault): Parsed => {
  // Without this the engine would record a stack trace.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    const value: unknown = JSON.parse(text);
    const strange = strangeness(value, DEPTH_MAX);
    return strange === undefined ? { value } : { strange };
  } catch {
    // The same result as when the text is checked first.
    return { strange: findFault?.(text, DEPTH_MAX) ?? 'not JSON' };
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
};

const STRANGE = {
  'not JSON': 'not JSON',
  'too deep': `deeper than ${DEPTH_MAX} levels`,
  prototype: 'has a key that would be taken for a prototype',
};
type Strange = keyof typeof STRANGE;

/**
 * A parsed object has only its own properties. But a copy of an object with the key `__proto__`
 * would get a prototype, with fields that no schema has checked.
 */
const strangeness = (value: unknown, levels: number): Strange | undefined => {
  if (value === null || typeof value !== 'object') return undefined;
  if (levels === 0) return 'too deep';
  let found: Strange | undefined;
  if (Array.isArray(value)) {
    // `in` would make a text of each index.
    for (const item of value) {
      found = strangeness(item, levels - 1) ?? found;
      if (found === 'too deep') break;
    }
    return found;
  }
  for (const key in value) {
    const inner = strangeness((value as Record<string, unknown>)[key], levels - 1);
    // The same precedence as in the check of the text.
    if (inner === 'too deep') return inner;
    if (inner !== undefined || key === '__proto__') found = 'prototype';
  }
  return found;
};
