/**
 * What the log and the wire carry for an application's replicated actor. Its state and its events
 * travel as JSON text, so the limits on the structure of a message do not apply to them.
 */
import { count, type Static, Type } from '../schema.ts';

/** The feature of a member that reads a state with `actors`. */
export const ACTOR_SYSTEMS = 'actorSystems';

/** The most JSON of all actors together. Escaping can double it, and it must still fit in a snapshot. */
export const SYSTEM_BYTES_MAX = 30_000_000;
export const ACTORS_MAX = 50_000;
/** A prime, so that keys of any regular distance spread over all buckets. */
export const ACTOR_BUCKETS = 251;
/** Maximum number of faults that the replicated state shows. */
export const FAULTS_MAX = 5;
/** The largest actor or event, as JSON. Escaping can double it, and it must still fit in a frame. */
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
    description:
      'The events as JSON text. A read is an empty text. An event for another actor than the root is `[key, event]`.',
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

export const actorChangeSchema = Type.Object(
  { key: count, text: Type.Optional(Type.String()), isRemoved: Type.Optional(Type.Boolean()) },
  {
    title: 'Actor change',
    description:
      'The next state of the actor with this `key`, as JSON text. For an actor that is removed, `text` is its last state.',
  },
);
export type ActorChange = Static<typeof actorChangeSchema>;

export const causeSchema = Type.Object(
  { key: count, event: Type.String() },
  {
    title: 'Cause',
    description:
      'The last event that the actor with this `key` has processed, as JSON text, for inspectors.',
  },
);
export type Cause = Static<typeof causeSchema>;

const actorTableSchema = Type.Array(Type.Array(Type.Object({ key: count, text: Type.String() })), {
  minItems: ACTOR_BUCKETS,
  maxItems: ACTOR_BUCKETS,
});
export type ActorTable = Static<typeof actorTableSchema>;

export const faultsSchema = Type.Array(
  Type.Object({ actor: Type.Optional(Type.String()), event: Type.String(), reason: Type.String() }),
  { maxItems: FAULTS_MAX },
);

/** An event of a timer or of an invoked actor that was rejected, and is being retried. */
export interface Fault {
  /** The id of the machine that waits for the event. Absent for the root. */
  readonly actor?: string;
  /** The type of the event. */
  readonly event: string;
  readonly reason: string;
}

/** 0.11.0 rejects null, so it neither applies nor installs a state whose actors it would lose. */
export const legacyTextSchema = Type.Union([Type.String(), Type.Unsafe<null>({ type: 'null' })]);

export const actorStateSchema = Type.Object(
  {
    revision: count,
    text: legacyTextSchema,
    actors: Type.Optional(actorTableSchema),
    serial: Type.Optional(count),
    faults: Type.Optional(faultsSchema),
    staged: Type.Optional(Type.Object({ term: count, changes: Type.Array(actorChangeSchema) })),
    receipts: Type.Array(Type.Object({ ...receiptFields, revision: count }), {
      maxItems: RECEIPTS_MAX,
    }),
    horizon: count,
    versions: Type.Optional(Type.Array(Type.String(), { maxItems: VERSIONS_MAX })),
  },
  {
    title: 'Replicated actor',
    description:
      'The state of an application’s actor system after `revision` entries. `actors` has the JSON text of each actor, in the bucket of its key modulo 251, and `serial` is the next key. While the cluster has the format of 0.11.0, `text` has the root instead, and afterwards it is null. `staged` has the changes of partial entries. `receipts` has the last receipt of each recent session, oldest first. `horizon` is the revision of the last receipt that was dropped. `versions` has the versions of the machine that led to the state, oldest first.',
  },
);
export type ActorState = Static<typeof actorStateSchema>;

/** The part of the state from which the outcome of a batch follows. */
export type Ledger = Pick<ActorState, 'revision' | 'receipts' | 'horizon'>;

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
