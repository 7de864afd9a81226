/** Adds to the cluster's messages about merges those that transfer a district's state. */

import { HISTORY_MAX } from '../../cluster/audit.ts';
import { MEMBERS_MAX, nameSchema } from '../../cluster/log-commands.ts';
import {
  mergeMessages as cluster,
  stateTransferVersionSchema,
} from '../../cluster/merge-messages.ts';
import {
  addressSchema,
  district,
  type MessageDefinition,
  optional,
  reply,
  required,
} from '../../cluster/message-definition.ts';
import { count, Type } from '../../schema.ts';
import { historyEntrySchema } from '../log/history.ts';
import { commandRecordSchema, mergedMemberSchema } from '../log/log-commands.ts';
import { followsSchema } from '../log/merge-record.ts';

const unverified = optional(
  Type.Array(Type.String()),
  'Not sent. A receiver with keys lists here the commands that lack a valid signature.',
);
const receivedAtMs = optional(
  Type.Number({ minimum: 0 }),
  'Set by the receiver: the time of day, with which the history lists conflicts.',
);

export const mergeMessages = {
  'merge.ask': {
    ...cluster['merge.ask'],
    payload: Type.Object({
      ...cluster['merge.ask'].payload.properties,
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
    ...cluster['merge.refuse'],
    payload: Type.Object({
      ...cluster['merge.refuse'].payload.properties,
      records: optional(
        Type.Array(commandRecordSchema),
        'The command that retired the requester, if that is the obstacle.',
      ),
      unverified,
    }),
  },
  'merge.welcome': cluster['merge.welcome'],
} satisfies Record<string, MessageDefinition>;
