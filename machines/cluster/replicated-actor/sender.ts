/**
 * Hands a member's events to the leader of a replicated actor, and reads their outcome from the
 * committed state. It is the client session of Raft's dissertation, section 6.3.
 *
 * Safety: events are numbered, and one batch is outstanding at a time. It is repeated unchanged until
 * the committed state has its receipt, or shows that the receipt may have been dropped
 * (`findOutcome`). No leader processes it after either, so an event is applied at most once, and the
 * events of one member are applied in order.
 *
 * Departures from the dissertation:
 * - The leader sends no response, because every member follows the log.
 * - A session needs no registration. Each batch instead names a revision that preceded it.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import {
  type Batch,
  findOutcome,
  type Ledger,
  type Receipt,
} from '../../../protocol/cluster/replicated-actor.ts';
import { lan } from '../../../protocol/cluster/timing.ts';

interface Context {
  readonly leader: string | null;
  readonly revision: number;
  /** The outstanding batch. Without events, it has only the number of the next one. */
  readonly batch: Batch;
}

export const senderMachine = setup({
  types: {} as {
    input: { session: string };
    context: Context;
    events:
      | { type: 'leader.changed'; leader: string | null }
      | { type: 'actor.committed'; ledger: Ledger }
      | { type: 'events.queued'; events: Batch['events'] };
    emitted:
      | { type: 'batch.send'; to: string; message: { type: 'replica.forward'; batch: Batch } }
      | { type: 'batch.processed'; first: number; receipt: Receipt }
      | { type: 'batch.lost'; count: number };
  },
  delays: { retry: lan().retryMs },
  guards: {
    isSettled: ({ context, event }) => {
      assertEvent(event, 'actor.committed');
      return findOutcome(event.ledger, context.batch) !== 'new';
    },
  },
  actions: {
    recordLeader: assign(({ event }) => {
      assertEvent(event, 'leader.changed');
      return { leader: event.leader };
    }),
    recordRevision: assign(({ event }) => {
      assertEvent(event, 'actor.committed');
      return { revision: event.ledger.revision };
    }),
    openBatch: assign(({ context: { batch, revision }, event }) => {
      assertEvent(event, 'events.queued');
      return { batch: { ...batch, since: revision, events: event.events } };
    }),
    sendBatch: enqueueActions(({ context: { leader, batch }, enqueue }) => {
      const message = { type: 'replica.forward' as const, batch };
      if (leader !== null) enqueue.emit({ type: 'batch.send', to: leader, message });
    }),
    reportOutcome: emit(({ context: { batch }, event }) => {
      assertEvent(event, 'actor.committed');
      const receipt = findOutcome(event.ledger, batch);
      return typeof receipt === 'object'
        ? { type: 'batch.processed' as const, first: batch.first, receipt }
        : { type: 'batch.lost' as const, count: batch.events.length };
    }),
    /** The leader may have processed only the first events. The others then get new numbers. */
    closeBatch: assign(({ context: { batch } }) => ({
      batch: { ...batch, first: batch.first + batch.events.length, events: [] },
    })),
  },
}).createMachine({
  id: 'sender',
  description: "Sends a member's events to the leader of a replicated actor, until they commit.",
  context: ({ input: { session } }) => ({
    leader: null,
    revision: 0,
    batch: { session, first: 1, since: 0, events: [] },
  }),
  initial: 'joining',
  on: {
    'leader.changed': { description: 'Records the leader.', actions: 'recordLeader' },
    'actor.committed': { description: 'Records the revision.', actions: 'recordRevision' },
  },
  states: {
    joining: {
      description: 'No revision is known that a batch could name.',
      on: {
        'actor.committed': {
          description: 'The first committed state has arrived.',
          target: 'idle',
          actions: 'recordRevision',
        },
      },
    },
    idle: {
      description: 'No batch is outstanding.',
      on: {
        'events.queued': {
          description: 'Events are waiting.',
          target: 'sending',
          actions: 'openBatch',
        },
      },
    },
    sending: {
      description: 'Waits for the receipt of the batch.',
      entry: 'sendBatch',
      after: {
        retry: { description: 'Retry interval: sends it again.', target: 'sending', reenter: true },
      },
      on: {
        'leader.changed': {
          description: 'Sends the batch to the new leader.',
          target: 'sending',
          reenter: true,
          actions: 'recordLeader',
        },
        'actor.committed': {
          description: 'The batch has a receipt, or can no longer get one.',
          guard: 'isSettled',
          target: 'idle',
          actions: ['recordRevision', 'reportOutcome', 'closeBatch'],
        },
      },
    },
  },
});
