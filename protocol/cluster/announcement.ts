/** The message by which nodes and observers discover each other. */

import { count, Type } from '../schema.ts';
import { digest } from './event-fields.ts';
import { featuresSchema, nameSchema } from './log-commands.ts';
import {
  district,
  host,
  type MessageDefinition,
  optional,
  port,
  required,
  store,
  term,
} from './message-definition.ts';
import { FORMER_CONTRACTS_MAX } from './timing-change.ts';

/**
 * Multicast message by which a node announces itself. If the `asks` flag is set, each recipient
 * immediately responds with its own announcement.
 */
export const announcement = {
  scope: 'open',
  from: 'any node or observer',
  to: 'every node',
  via: 'all',
  when: 'Sent every `joinAnnounceMs` while the node is joining, and every `announceMs` afterwards. Also sent in response to an announcement that has `asks` set. In a cluster of more than 16 nodes, each node announces less often, so that the whole cluster sends four announcements per `announceMs`. With seed peers, a node that has a leader soon sends the members of its membership list only every 64th, unless the announcement changes or a member names another leader.',
  payload: Type.Object({
    district,
    host,
    port,
    store,
    phase: required(
      Type.Enum(['joining', 'member', 'observer']),
      '`joining`: the node is still checking that its id is unique. `member`: the node has confirmed that its id is unique. `observer`: the sender is not a cluster member.',
    ),
    asks: required(Type.Boolean(), 'True if the recipients should announce themselves.'),
    versions: required(
      Type.Tuple([count, count]),
      'Lowest and highest protocol version that the node supports.',
    ),
    features: optional(
      featuresSchema,
      'Features that the node supports. A member must list all required ones.',
    ),
    contract: required(digest, 'Digest of the cluster configuration (`timing` and `discovery`).'),
    former: optional(
      Type.Array(digest, { maxItems: FORMER_CONTRACTS_MAX }),
      'Digests of earlier cluster configurations, which the node also accepts.',
    ),
    next: optional(
      digest,
      'Digest of the pending cluster configuration during a change, which the node also accepts.',
    ),
    intersection: optional(
      Type.Object({ id: Type.String({ maxLength: 200 }), digest }),
      'Intersection that the node controls, with the digest of its configuration.',
    ),
    leader: optional(nameSchema, 'Id of the sender’s current leader.'),
    term,
    isRetired: optional(
      Type.Boolean(),
      'True if another cluster has retired the sender. It rejects operator commands, and observers prefer any other cluster.',
    ),
    log: optional(
      Type.Object({ lastIndex: count, lastTerm: count }),
      'Index and term of the sender’s last log entry. Only the members of an application’s cluster send it.',
    ),
    awaitsLog: optional(
      Type.Boolean(),
      'True if a member of an application’s cluster has not yet received the log. No node joins a cluster because of such an announcement, unless it names a leader.',
    ),
    alarms: optional(
      Type.Boolean(),
      'An observer sets this flag to request the node’s active alarms (`node.alarms`).',
    ),
    forecast: optional(
      Type.Boolean(),
      'An observer sets this flag to request the node’s signal timing forecast (`node.forecast`).',
    ),
  }),
} satisfies MessageDefinition;
