/** The messages by which a node that lacks the log compares its file with the district. */

import { digest } from '../../cluster/event-fields.ts';
import { nameSchema } from '../../cluster/log-commands.ts';
import {
  district,
  lastIndex,
  lastTerm,
  type MessageDefinition,
  optional,
  required,
} from '../../cluster/message-definition.ts';
import { Type } from '../../schema.ts';
import { entityId } from '../district.ts';
import { commandRecordSchema } from '../log/log-commands.ts';
import { ORDERS_MAX, orderSchema } from '../log/operator-orders.ts';

export const startupMessages = {
  /** A node that lacks the log asks its peers for the agreed description of its intersection. */
  'startup.ask': {
    scope: 'open',
    from: 'a node that has not compared its file with the district',
    to: 'every node',
    via: 'all',
    when: 'Sent at most every 2 s while the node receives announcements from a cluster, but not its log. A locked-out board sends it every 2 s for its roll call.',
    readBy: 'each node, which responds from its log',
    payload: Type.Object({
      district,
      intersection: required(entityId, 'Id of the sender’s intersection in its district file.'),
      nonce: optional(digest, 'Identifies one round of the roll call of a locked-out board.'),
    }),
  },
  'startup.answer': {
    scope: 'open',
    from: 'every node that has a log; in a roll call, also a node that has neither a log nor a cluster',
    to: 'every node; only the requester uses it',
    via: 'all',
    when: 'Sent immediately in response to `startup.ask`.',
    payload: Type.Object({
      district,
      node: required(nameSchema, 'Id of the requester.'),
      digest: optional(
        digest,
        'Digest of the description that the sender’s log has for the requester or its intersection, if any.',
      ),
      orders: optional(
        Type.Array(orderSchema, { maxItems: ORDERS_MAX }),
        'The overrides of that intersection, each with its remaining duration. Absent if `digest` is.',
      ),
      records: optional(
        Type.Array(commandRecordSchema, { maxItems: 2 * ORDERS_MAX }),
        'The signed commands of those overrides, once the shared keys are disabled.',
      ),
      lastTerm: Type.Optional(lastTerm),
      lastIndex: Type.Optional(lastIndex),
      nonce: optional(digest, 'The nonce of the request, if it has one.'),
      status: optional(
        nameSchema,
        'The start-up status of the sender, without regard to `unverifiedOrder`. Sent only with `nonce`.',
      ),
      hasLampOrder: optional(
        Type.Boolean(),
        'True if the log has a flash or dark override for the intersection, but no description.',
      ),
    }),
  },
} satisfies Record<string, MessageDefinition>;
