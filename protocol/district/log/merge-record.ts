/**
 * What the replicated state records about merges with other clusters of the district.
 * `machines/district/merge/merge.ts` contains the protocol and its safety argument.
 *
 * A record is a `merge.record` entry, or a `merge.step` (`./preempt-clear.ts`).
 */

import { HISTORY_MAX } from '../../cluster/audit.ts';
import { idSchema } from '../../cluster/id.ts';
import { CLUSTERS_MAX, directionSchema, mergeFields } from '../../cluster/log-commands.ts';
import { stateTransferVersionSchema } from '../../cluster/merge-messages.ts';
import { type Static, Type } from '../../schema.ts';
import { GROUPS_MAX, intersectionSchema } from '../district.ts';
import { historyEntrySchema } from './history.ts';

/** The subject of the alarm `mergeConflict`, which `greenwave acknowledge` takes. */
export const MERGE_SUBJECT = 'merge';

const name = Type.String({ minLength: 1, maxLength: 64, pattern: '^(?!__proto__$)' });
const { group } = directionSchema.properties;
const stateDigestSchema = Type.String({ pattern: '^[0-9a-f]{16}$' });

const receiptSchema = Type.Object(
  {
    group,
    ...stateTransferVersionSchema.properties,
    items: Type.Optional(Type.Array(stateDigestSchema)),
  },
  {
    description:
      'The latest state transfer, with or without files, that was taken over from another cluster. Nothing reads `items`.',
  },
);
export type Receipt = Static<typeof receiptSchema>;

const disputeSchema = Type.Object(
  {
    group,
    description: intersectionSchema,
    nodes: Type.Array(idSchema, { maxItems: GROUPS_MAX }),
    isFile: Type.Optional(Type.Boolean()),
  },
  {
    description:
      'A description that another cluster had agreed on, and the nodes that keep it until the next change. With `isFile`, no operator has set any of them, and the intersection shows no green.',
  },
);
export type Dispute = Static<typeof disputeSchema>;

export const FOLLOWED_MAX = 32;
export const followsSchema = Type.Array(Type.String({ maxLength: 128 }), {
  maxItems: FOLLOWED_MAX,
  description:
    'The digest of the description that a cabinet runs, and the ids of its flash and dark overrides.',
});

const receiptsSchema = Type.Array(receiptSchema, { maxItems: CLUSTERS_MAX });

export const mergesSchema = Type.Object(
  {
    ...mergeFields,
    receipts: receiptsSchema,
    disputes: Type.Array(disputeSchema),
    conflicts: Type.Array(Type.String(), {
      description:
        'Commands that a merge without registers took out of force, until an operator acknowledges them.',
    }),
  },
  { title: 'Merges' },
);
export type Merges = Static<typeof mergesSchema>;

export const mergeRecordSchema = Type.Object(
  {
    direction: Type.Optional(directionSchema),
    receipts: Type.Optional(receiptsSchema),
    disputes: Type.Optional(Type.Array(disputeSchema)),
    conflicts: Type.Optional(Type.Array(Type.String())),
    retired: Type.Optional(Type.Array(Type.Object({ node: name, store: name }))),
    history: Type.Optional(Type.Array(historyEntrySchema, { maxItems: HISTORY_MAX })),
  },
  {
    title: 'Merge record',
    description: '`history` replaces the history. The other fields are added to the state.',
  },
);
export type MergeRecord = Static<typeof mergeRecordSchema>;
