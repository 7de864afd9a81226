/**
 * Decides when the leader runs an application's machine. This is primary-backup replication
 * (Budhiraja et al. 1993) on top of the log: the primary runs the waiting events, and commits the
 * resulting state and their receipts as one entry. The machine need not be deterministic.
 *
 * Safety:
 * - A primary starts from the committed state, once an entry of its own term is committed. No earlier
 *   entry can commit after that.
 * - One entry is outstanding at a time, and it is appended only in the term that has computed it. Each
 *   entry therefore continues from its predecessor.
 * - A batch runs only if the committed receipts show that it is new.
 * - Effects run only after their entry has committed.
 *
 * Events that arrive during a commit share the next entry, so a lone event waits for nothing.
 *
 * Rejected alternative: reads under the leader's lease. A new leader commits before the old lease has
 * expired (`lease.ts`), so such a read can miss an acknowledged event, unless every failover waits for
 * that. A read instead takes the path of an event.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { MemberCommand } from '../../../protocol/cluster/member-commands.ts';
import {
  type Batch,
  EMPTY_LEDGER,
  findOutcome,
  type Ledger,
  RECEIPTS_MAX,
} from '../../../protocol/cluster/replicated-actor.ts';
import { lan } from '../../../protocol/cluster/timing.ts';

/** An entry never displaces its own receipts, and they leave room for the state in a frame. */
const ENTRY_BATCHES_MAX = RECEIPTS_MAX / 4;
/** A batch that finds the inbox full is dropped, and its sender repeats it. */
const INBOX_BATCHES_MAX = 256;

type ActorCommand = Extract<MemberCommand, { kind: 'actor.commit' }>;
/** What a run of the machine contributes to an entry. */
export type RunResult = Omit<ActorCommand, 'kind' | 'term'>;

interface Context {
  readonly term: number;
  readonly ledger: Ledger;
  /** The latest new batch of each session, in the order of arrival. */
  readonly inbox: readonly Batch[];
  /** True if a timer or an invoked actor has an event for the machine. */
  readonly hasLocalEvents: boolean;
  readonly result: RunResult;
}

const NO_RESULT: RunResult = { receipts: [] };

export const primaryMachine = setup({
  types: {} as {
    context: Context;
    events:
      | { type: 'leadership.began'; term: number }
      | { type: 'leadership.ended' }
      | { type: 'batch.received'; batch: Batch }
      | { type: 'machine.eventQueued' }
      | { type: 'machine.ran'; result: RunResult }
      | { type: 'entry.refused' }
      | { type: 'actor.committed'; ledger: Ledger; term: number };
    emitted:
      | { type: 'machine.start' }
      | { type: 'machine.run'; batches: readonly Batch[] }
      | { type: 'machine.commit' }
      | { type: 'machine.stop' }
      | { type: 'entry.propose'; command: ActorCommand };
  },
  delays: { retry: lan().repairMs },
  guards: {
    hasWork: ({ context }) => context.hasLocalEvents || context.inbox.length > 0,
    isNewBatch: ({ context: { inbox, ledger }, event }) => {
      assertEvent(event, 'batch.received');
      const { session, first } = event.batch;
      return (
        inbox.length < INBOX_BATCHES_MAX &&
        findOutcome(ledger, event.batch) === 'new' &&
        !inbox.some((one) => one.session === session && one.first >= first)
      );
    },
    isOwnEntry: ({ context, event }) => {
      assertEvent(event, 'actor.committed');
      return event.term === context.term;
    },
  },
  actions: {
    recordTerm: assign(({ event }) => {
      assertEvent(event, 'leadership.began');
      return { term: event.term };
    }),
    queueBatch: assign(({ context: { inbox }, event }) => {
      assertEvent(event, 'batch.received');
      const others = inbox.filter(({ session }) => session !== event.batch.session);
      return { inbox: [...others, event.batch] };
    }),
    recordCommit: assign(({ context: { inbox }, event }) => {
      assertEvent(event, 'actor.committed');
      const { ledger } = event;
      return { ledger, inbox: inbox.filter((batch) => findOutcome(ledger, batch) === 'new') };
    }),
    recordLocalEvent: assign({ hasLocalEvents: true }),
    recordResult: assign(({ event }) => {
      assertEvent(event, 'machine.ran');
      return { result: event.result };
    }),
    startMachine: emit({ type: 'machine.start' }),
    runMachine: enqueueActions(({ context: { inbox }, enqueue }) => {
      enqueue.assign({ hasLocalEvents: false });
      enqueue.emit({ type: 'machine.run', batches: inbox.slice(0, ENTRY_BATCHES_MAX) });
    }),
    propose: emit(({ context: { term, result } }) => ({
      type: 'entry.propose' as const,
      command: { kind: 'actor.commit' as const, term, ...result },
    })),
    runEffects: emit({ type: 'machine.commit' }),
    stopMachine: enqueueActions(({ enqueue }) => {
      enqueue.assign({ inbox: [], result: NO_RESULT });
      enqueue.emit({ type: 'machine.stop' });
    }),
  },
}).createMachine({
  id: 'primary',
  description: "Runs an application's machine on the leader, and commits each resulting state.",
  context: { term: 0, ledger: EMPTY_LEDGER, inbox: [], hasLocalEvents: false, result: NO_RESULT },
  initial: 'backup',
  on: {
    'batch.received': {
      description: 'Queues a batch that has not been processed.',
      guard: 'isNewBatch',
      actions: 'queueBatch',
    },
    'actor.committed': { description: 'Records the receipts.', actions: 'recordCommit' },
  },
  states: {
    backup: {
      description: 'This member only follows the committed state.',
      on: {
        'leadership.began': {
          description: 'This member leads, and has committed in its term.',
          target: 'primary',
          actions: 'recordTerm',
        },
      },
    },
    primary: {
      description: 'This member runs the machine, its timers and its invoked actors.',
      entry: 'startMachine',
      exit: 'stopMachine',
      initial: 'running',
      on: {
        'leadership.ended': { description: 'Drops what is not committed.', target: 'backup' },
        'machine.eventQueued': {
          description: 'A timer or an invoked actor has an event.',
          actions: 'recordLocalEvent',
        },
      },
      states: {
        idle: {
          description: 'Everything is committed.',
          always: { description: 'Events are waiting.', guard: 'hasWork', target: 'running' },
        },
        running: {
          description: 'The machine processes the waiting events, without running their effects.',
          entry: 'runMachine',
          on: {
            'machine.ran': {
              description: 'The next state is known.',
              target: 'committing',
              actions: 'recordResult',
            },
          },
        },
        committing: {
          description: 'The entry is proposed.',
          entry: 'propose',
          on: {
            'actor.committed': {
              description: 'The entry is committed: runs its effects.',
              guard: 'isOwnEntry',
              target: 'idle',
              actions: ['recordCommit', 'runEffects'],
            },
            'entry.refused': { description: 'The log accepts no entry.', target: 'refused' },
          },
        },
        refused: {
          description: 'The log is full, or the leadership is being transferred.',
          after: { retry: { description: 'Proposes the entry again.', target: 'committing' } },
        },
      },
    },
  },
});
