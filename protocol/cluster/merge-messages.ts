/** The messages by which one cluster merges into another. */

import { count, type Static, Type } from '../schema.ts';
import { digest } from './event-fields.ts';
import { nameSchema, VOTERS_MAX } from './log-commands.ts';
import {
  district,
  type MessageDefinition,
  optional,
  reply,
  required,
} from './message-definition.ts';

/**
 * Identifies a state transfer by its content, and by the last entry of the log that it was taken
 * from.
 */
export const stateTransferVersionSchema = Type.Object({
  digest,
  term: count,
  index: count,
  lacksFiles: Type.Optional(
    Type.Boolean({
      description: 'True for a node that waits for its district, and offers no file.',
    }),
  ),
});
export type StateTransferVersion = Static<typeof stateTransferVersionSchema>;

export const mergeMessages = {
  /**
   * Multicast request to join another cluster, whose name is in the `wanted` field. The sender may
   * leave its current cluster once the leader of the other cluster responds.
   */
  'merge.ask': {
    scope: 'open',
    from: 'a node that may merge into another cluster',
    to: 'every node; only the leader of the target cluster responds',
    via: 'all',
    when: 'Sent when the node receives an announcement from a cluster that takes precedence over its own in a merge. A node that has had no leader for a long time sends the request to any other cluster that it discovers.',
    payload: Type.Object({
      district,
      wanted: required(nameSchema, 'Name of the cluster that the sender wants to join.'),
      reply,
      store: optional(nameSchema, 'Id of the sender’s store.'),
      weight: optional(
        count,
        'Twice the number of members of the sender’s cluster, plus one if operators have used it.',
      ),
      version: optional(
        stateTransferVersionSchema,
        'Digest of the sender’s state transfer, and the position of its last log entry. Observers omit it.',
      ),
      isLeaderless: optional(
        Type.Boolean(),
        'True if the sender has had no leader for longer than an election can take.',
      ),
      storedVoters: optional(
        Type.Array(nameSchema, { maxItems: VOTERS_MAX + 1 }),
        'The ids of the voters of the sender’s cluster that have a store on disk. Sent by an application’s member that has such a store and no leader.',
      ),
      voterCount: optional(
        count,
        'The number of all voters of that cluster. Sent with `storedVoters`.',
      ),
    }),
  },
  'merge.refuse': {
    scope: 'open',
    from: 'the leader of the cluster that the requester wants to join',
    to: 'the reply address given in the request or the part',
    via: 'one',
    when: 'Sent in response to a state transfer that cannot be taken over, and in response to `merge.ask` if the requester was retired or the cluster has an outdated member.',
    payload: Type.Object({
      district,
      reason: required(Type.String({ maxLength: 300 }), 'The obstacle, for the operator.'),
    }),
  },
  /**
   * Accepts a node's request to join this cluster (`merge.ask`). The leader sends this response,
   * and the message header contains the name of the cluster.
   */
  'merge.welcome': {
    scope: 'open',
    from: 'the leader of the cluster that the requester wants to join',
    to: 'the reply address given in the request',
    via: 'one',
    when: 'Sent in response to `merge.ask` once the state transfer is committed, or at once if the requester has nothing to hand over.',
    payload: Type.Object({
      district,
      confirmed: optional(
        Type.Object({ version: stateTransferVersionSchema, index: count, term: count }),
        'Version of the committed state transfer, and a position in the leader’s log that includes it.',
      ),
    }),
  },
} satisfies Record<string, MessageDefinition>;
