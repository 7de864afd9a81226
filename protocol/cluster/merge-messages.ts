/** The messages by which one cluster merges into another. */

import { commandRecordSchema, mergedMemberSchema } from '../district/log/log-commands.ts';
import { followsSchema, stateTransferVersionSchema } from '../district/log/merge-record.ts';
import { count, Type } from '../schema.ts';
import { HISTORY_MAX, historyEntrySchema } from './audit.ts';
import { MEMBERS_MAX, nameSchema, VOTERS_MAX } from './log-commands.ts';
import {
  addressSchema,
  district,
  type MessageDefinition,
  optional,
  reply,
  required,
} from './message-definition.ts';

const unverified = optional(
  Type.Array(Type.String()),
  'Not sent. A receiver with keys lists here the commands that lack a valid signature.',
);
const receivedAtMs = optional(
  Type.Number({ minimum: 0 }),
  'Set by the receiver: the time of day, with which the history lists conflicts.',
);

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
      follows: optional(
        followsSchema,
        'The digest of the description that the sender’s cabinet runs, and the ids of its flash and dark overrides.',
      ),
    }),
  },
  'merge.invite': {
    scope: 'open',
    from: 'the leader of the cluster that the requester wants to join',
    to: 'the reply address given in the request',
    via: 'one',
    when: 'Sent in response to `merge.ask` if the requester’s state transfer is not committed yet, and in response to each `merge.part` but the last.',
    payload: Type.Object({
      district,
      store: required(nameSchema, 'Id of the leader’s store.'),
      reply,
      part: optional(count, 'Number of the requested part, from 0, which is the default.'),
    }),
  },
  'merge.part': {
    scope: 'open',
    from: 'a node that may merge into another cluster',
    to: 'the reply address given in the invitation',
    via: 'one',
    when: 'Sent in response to `merge.invite`. If no invitation follows within `retryMs`, the node repeats `merge.ask`.',
    payload: Type.Object({
      district,
      store: required(nameSchema, 'The store id from the invitation.'),
      leader: required(addressSchema, 'The reply address from the invitation.'),
      reply,
      version: required(
        stateTransferVersionSchema,
        'Digest of the state transfer, and the position of the sender’s last log entry.',
      ),
      part: required(count, 'Number of this part, from 0.'),
      isLast: required(Type.Boolean(), 'True if no part follows.'),
      isInherited: optional(Type.Boolean(), 'True if the sender’s cluster keeps no registers.'),
      records: required(
        Type.Array(commandRecordSchema),
        'Commands and descriptions from files, each with the registers that hold it.',
      ),
      roster: required(
        Type.Array(mergedMemberSchema, { maxItems: MEMBERS_MAX }),
        'Members of the sender’s cluster.',
      ),
      history: required(
        Type.Array(historyEntrySchema, { maxItems: HISTORY_MAX }),
        'Entries of the sender’s history.',
      ),
      unverified,
      receivedAtMs,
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
      records: optional(
        Type.Array(commandRecordSchema),
        'The command that retired the requester, if that is the obstacle.',
      ),
      unverified,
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
