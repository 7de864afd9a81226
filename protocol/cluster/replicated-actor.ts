/**
 * What the log and the wire carry for an application's replicated actor. Its state and its events
 * travel as JSON text, so the limits on the structure of a message do not apply to them.
 */
import { count, type Static, Type } from '../schema.ts';

/** The largest state or event, as JSON. Escaping can double it, and it must still fit in a frame. */
export const VALUE_BYTES_MAX = 110_000;
/** Maximum number of events in one batch, and of forwarded events in one entry. */
export const BATCH_EVENTS_MAX = 256;
/** Maximum number of receipts in the replicated state. */
export const RECEIPTS_MAX = 256;
/** Maximum number of versions of the machine that the replicated state remembers. */
export const VERSIONS_MAX = 32;

const session = Type.String({
  maxLength: 64,
  description: 'Identifies one run of the sender, whose events are numbered from 1.',
});

export const batchSchema = Type.Object({
  session,
  first: Type.With(count, { description: 'Number of the first event.' }),
  since: Type.With(count, {
    description: 'The committed revision that the sender knew when it first sent this batch.',
  }),
  events: Type.Array(Type.String(), {
    minItems: 1,
    maxItems: BATCH_EVENTS_MAX,
    description: 'The events as JSON text. A read is an empty text.',
  }),
});
export type Batch = Static<typeof batchSchema>;

/** What a member tells the leader during a deploy. */
export interface VersionReport {
  readonly version: string;
  /** True if the member's machine can run the committed state, possibly after a migration. */
  readonly canRun: boolean;
}

const receiptFields = {
  session,
  through: count,
  rejections: Type.Array(Type.Object({ number: count, reason: Type.String() })),
};

export const receiptSchema = Type.Object(receiptFields, {
  title: 'Receipt',
  description:
    'Says that the events of a session up to the number `through` are processed, and which of its last batch were rejected.',
});
export type Receipt = Static<typeof receiptSchema>;

export const actorStateSchema = Type.Object(
  {
    revision: count,
    text: Type.String(),
    receipts: Type.Array(Type.Object({ ...receiptFields, revision: count }), {
      maxItems: RECEIPTS_MAX,
    }),
    horizon: count,
    versions: Type.Optional(Type.Array(Type.String(), { maxItems: VERSIONS_MAX })),
  },
  {
    title: 'Replicated actor',
    description:
      'The state of an application’s machine as JSON text, after `revision` entries. `receipts` has the last receipt of each recent session, oldest first. `horizon` is the revision of the last receipt that was dropped. `versions` has the versions of the machine that led to the state, oldest first.',
  },
);
export type ActorState = Static<typeof actorStateSchema>;

/** The part of the state from which the outcome of a batch follows. */
export type Ledger = Omit<ActorState, 'text'>;

export const EMPTY_LEDGER: Ledger = { revision: 0, receipts: [], horizon: 0 };

/**
 * Returns the receipt of a batch, or `new` if it has not been processed. Returns `unknown` if its
 * receipt may have been dropped: a batch is processed at a revision above `since`, so dropping its
 * receipt raises `horizon` above `since`. A leader processes only a `new` batch.
 */
export const findOutcome = (ledger: Ledger, batch: Batch): Receipt | 'new' | 'unknown' => {
  const receipt = ledger.receipts.findLast((one) => one.session === batch.session);
  if (receipt) return receipt.through >= batch.first ? receipt : 'new';
  return ledger.horizon > batch.since ? 'unknown' : 'new';
};

/** False if `later` cannot have followed from `earlier`, because it lacks one of its receipts. */
export const continuesLedger = (later: Ledger, earlier: Ledger): boolean =>
  later.revision >= earlier.revision &&
  earlier.receipts.every(
    ({ session, through, revision }) =>
      later.horizon >= revision ||
      later.receipts.some(
        (one) => one.session === session && one.through >= through && one.revision >= revision,
      ),
  );
