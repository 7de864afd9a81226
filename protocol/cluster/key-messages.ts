/** The messages that protect against replays, and that distribute grants and revocations. */

import { Type } from '../schema.ts';
import { hashSchema, keyStatusSchema, RECORD_CHARS_MAX, RECORDS_MAX } from './key-records.ts';
import { nameSchema } from './log-commands.ts';
import {
  district,
  host,
  type MessageDefinition,
  optional,
  port,
  reply,
  required,
} from './message-definition.ts';

/** Maximum number of senders that one `wire.challenge` names. */
export const CHALLENGED_MAX = 8;

/**
 * Maximum number of anti-replay challenges that a node can answer in one response (`wire.proof`).
 */
export const NONCES_MAX = 16;
const nonceSchema = Type.String({ pattern: '^[A-Za-z0-9_-]{22}$' });

export const keyMessages = {
  /**
   * Challenges an unknown sender to prove that its messages are not replays. Challenges are
   * multicast, and are used only if authentication keys are configured. The network actor handles
   * challenges itself, without involving a state machine.
   */
  'wire.challenge': {
    scope: 'open',
    from: 'any node that has authentication keys',
    to: 'every node',
    via: 'all',
    when: 'Sent when a node receives a message from a sender incarnation that it has not verified yet, and repeated with a backoff from 1 to 5 s.',
    payload: Type.Object({
      district,
      nonce: required(
        nonceSchema,
        'Unpredictable random string that the challenged node must echo.',
      ),
      of: optional(
        Type.Array(nameSchema, { maxItems: CHALLENGED_MAX }),
        'Ids of the nodes that must respond. If absent, every node responds.',
      ),
    }),
  },
  /**
   * Multicast response to `wire.challenge`. The response proves that the sender is currently
   * running.
   */
  'wire.proof': {
    scope: 'open',
    from: 'any node that has authentication keys',
    to: 'every node',
    via: 'all',
    when: 'Sent within 100 ms of a node’s first `wire.challenge`, and within 2 s of a repeated one. One response covers all challenges received in that time. The node then repeats its announcement. With seed peers, both skip the processes of other hosts.',
    payload: Type.Object({
      district,
      nonces: required(
        Type.Array(nonceSchema, { minItems: 1, maxItems: NONCES_MAX }),
        'Nonces of the challenges to which this message responds.',
      ),
    }),
  },
  'keys.ask': {
    scope: 'open',
    from: 'an observer',
    to: 'every node and observer',
    via: 'all',
    when: 'Sent by the `key` commands, to learn who has stored a record. A node or gateway that has only a shared key generates its own key first.',
    payload: Type.Object({ district }),
  },
  'keys.report': {
    scope: 'open',
    from: 'any node or observer that has keys',
    to: 'every node and observer',
    via: 'all',
    when: 'Sent in response to `keys.ask`. Once the sender knows a root, also sent when its records change, and after 1.5 to 2 s without an equal report from anyone. With seed peers, that repetition sets `asks`, and goes only to the known processes that have not reported the same digest.',
    payload: Type.Object({
      district,
      host,
      port,
      digest: required(
        hashSchema,
        'Digest of the grants and revocations that the sender has stored.',
      ),
      root: Type.With(keyStatusSchema.properties.root, {
        description: 'Public key of the sender’s root.',
      }),
      key: Type.With(keyStatusSchema.properties.key, {
        description:
          'Public key of the sender. If the message is signed, the receiver takes the key that signed it.',
      }),
      name: Type.With(keyStatusSchema.properties.name, {
        description: 'Name of the node, gateway or person.',
      }),
      claim: Type.With(keyStatusSchema.properties.claim, {
        description:
          'During a migration: a signature of `migrate to KEY` by the gateway’s restricted key, with its certificate.',
      }),
      asks: optional(Type.Boolean(), 'True if the recipient should send its own report in return.'),
      driver: optional(hashSchema, 'Digest of the records that the node’s lamp driver has stored.'),
    }),
  },
  'keys.fetch': {
    scope: 'open',
    from: 'any node or observer that has keys',
    to: 'the sender of a report or a fetch',
    via: 'one',
    when: 'Sent when a report has another digest, or a fetch lists unknown records.',
    readBy: 'the network actor, which responds with records',
    payload: Type.Object({
      district,
      reply,
      has: required(
        Type.Array(hashSchema, { maxItems: 2 * RECORDS_MAX }),
        'Ids of the records that the sender has.',
      ),
      isReturn: optional(
        Type.Boolean(),
        'True if this message answers a fetch, and so gets no fetch in return.',
      ),
    }),
  },
  'keys.records': {
    scope: 'open',
    from: 'any node or observer that has keys',
    to: 'the sender of a fetch',
    via: 'one',
    when: 'Sent in response to `keys.fetch`, as often as the records need.',
    readBy: 'the network actor, which verifies and keeps them',
    payload: Type.Object({
      district,
      records: required(
        Type.Array(Type.String({ maxLength: RECORD_CHARS_MAX }), { maxItems: RECORDS_MAX }),
        'Records as JSON Web Signatures in compact form.',
      ),
    }),
  },
} satisfies Record<string, MessageDefinition>;
