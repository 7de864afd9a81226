/**
 * Keeps the cluster's time, so that offsets of plans mean the same everywhere and rights of way do
 * not overlap. A timescale is the monotonic clock of one leader plus an offset, and is named by its
 * term. A new leader continues with the offset it had, so that lamps do not jump when leaders
 * change. Wall clocks play no part.
 *
 * A node learns the offset from the best of its recent round trips (Cristian, "Probabilistic clock
 * synchronization", Distributed Computing 1989). The bound is half that round trip, and grows with
 * the age of the sample, counted from the question, by what both clocks may drift. Estimates of
 * earlier timescales are kept, because each right of way is judged on its own timescale. They run
 * free.
 *
 * An answer names the incarnation of the node that asked, because every process counts time from
 * its own start. Only the leader answers, and each question once. Answers to unknown questions are
 * ignored: only this node knows when it asked.
 *
 * When a clock has stood still or jumped, all estimates are dropped: if the host reports it, or if
 * a round trip contradicts the estimate by more than both bounds. Answers to earlier questions are
 * ignored from then on, because they may have waited at this host while its clock stood still, and
 * would seem to have come at once.
 *
 * Presence: once this node has settled in the cluster, each question repeats the leader's last
 * answer. So the leader knows, on its own clock and however late messages are, that the node was
 * present at the time of that answer or later. Rejected: leases that nodes grant and renew, which
 * need a promise on each node's disk and a second kind of timer for the same bound; the failure
 * detector's view, which shows who is suspected and not where a node was.
 */
import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactAs, HeardAs } from '../../protocol/cluster/event.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { boundAt, type Estimate, type Sample, withEstimate } from './clock-estimate.ts';

/** Questions that may still be answered: those of the last few seconds. */
const ASKED_MAX = 8;
/** Round trips to keep. The best of them gives the offset. */
const SAMPLES_MAX = 8;
export interface TimekeeperInput {
  readonly id: string;
  readonly incarnation: number;
  readonly timing: Timing;
}

export interface Context extends TimekeeperInput {
  readonly leader: string | null;
  readonly term: number;
  /** Of the timescale `term`. */
  readonly samples: readonly Sample[];
  /** The latest ones, oldest first. */
  readonly estimates: readonly Estimate[];
  /** Whether this node has settled in this cluster. */
  readonly settled: boolean;
  /** The time in the last answer of the leader of `term`; null if it has not answered. */
  readonly heardMs: number | null;
  /** When the last questions were sent. An answer to none of them is false. */
  readonly asked: readonly number[];
  /**
   * When the estimates were dropped last. Only answers to later questions are accepted. Null if
   * never.
   */
  readonly voidMs: number | null;
}

export type Events =
  | HeardAs<'timekeeper.ask' | 'timekeeper.tell'>
  | FactAs<'election.elected' | 'holder.settled' | 'clock.due' | 'clock.jumped'>
  | FactAs<'contract.changed'>;

const WAKE = 'timekeeper:ask';

type Tell = HeardAs<'timekeeper.tell'>;

const sampleOf = ({ sentMs, groupMs, at }: Tell): Sample => {
  const boundMs = (at - sentMs) / 2;
  // The leader read its clock at some time after the question: both clocks may have drifted since.
  return { offsetMs: groupMs - sentMs - boundMs, boundMs, takenMs: sentMs };
};

/**
 * Whether the round trip and the estimate cannot both be true, so that some clock must have jumped.
 */
const contradicts = ({ estimates, term, timing }: Context, tell: Tell): boolean => {
  const known = estimates.find((estimate) => estimate.term === term);
  if (!known) return false;
  const { offsetMs, boundMs } = sampleOf(tell);
  return Math.abs(offsetMs - known.offsetMs) > boundMs + boundAt(known, tell.at, timing);
};

const learn = ({ term, timing, ...context }: Context, tell: Tell): Partial<Context> => {
  const samples = [...context.samples.slice(1 - SAMPLES_MAX), sampleOf(tell)];
  const known = context.estimates.filter((estimate) => estimate.term === term);
  const bound = (sample: Sample) => boundAt(sample, tell.at, timing);
  // The present estimate may be better than all recent samples, in spite of its age.
  const best = [...known, ...samples].reduce((a, b) => (bound(b) < bound(a) ? b : a));
  const estimates = withEstimate(context.estimates, { ...best, term, isOwn: false });
  const asked = context.asked.filter((sentMs) => sentMs !== tell.sentMs);
  return { samples, estimates, asked, heardMs: tell.groupMs };
};

const nothingKnown = { asked: [], samples: [], estimates: [], heardMs: null };

const syncedFacts = ({ estimates, timing }: Context, nowMs: number): Emitted[] => {
  const last = estimates.at(-1);
  if (!last) return [];
  const { term, offsetMs } = last;
  const boundMs = boundAt(last, nowMs, timing);
  return [{ type: 'timekeeper.synced', offsetMs, boundMs, term, isOwn: false }];
};

export const timekeeperMachine = setup({
  types: {} as { input: TimekeeperInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isSelf: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isDue: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE;
    },
    /**
     * From the leader, to a question of this clock: that of an earlier incarnation started at
     * another time.
     */
    isCurrent: ({ context, event }) => {
      assertEvent(event, 'timekeeper.tell');
      return (
        context.asked.includes(event.sentMs) &&
        (context.voidMs === null || event.sentMs > context.voidMs) &&
        event.term === context.term &&
        event.from === context.leader &&
        event.life === context.incarnation &&
        event.sentMs <= event.at
      );
    },
    contradicts: ({ context, event }) => {
      assertEvent(event, 'timekeeper.tell');
      return contradicts(context, event);
    },
  },
  actions: {
    noteLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader, term: event.term, asked: [], samples: [], heardMs: null };
    }),
    /** Our own clock is the timescale. It continues from the last one that is known. */
    keepTimescale: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.elected');
      const { estimates, timing } = context;
      const { term, at } = event;
      const before = estimates.at(-1);
      const offsetMs = before?.offsetMs ?? 0;
      const own = { term, offsetMs, boundMs: 0, takenMs: at, isOwn: true };
      enqueue.assign({ estimates: withEstimate(estimates, own) });
      const related = estimates.toReversed().map((known) => ({
        term: known.term,
        boundMs: Math.abs(offsetMs - known.offsetMs) + boundAt(known, at, timing),
      }));
      enqueue.emit({ type: 'timekeeper.kept', term, offsetMs, related });
      enqueue.emit({ type: 'timekeeper.synced', offsetMs, boundMs: 0, term, isOwn: true });
    }),
    askTime: enqueueActions(({ context, event, enqueue }) => {
      const { leader, term, settled, heardMs } = context;
      if (leader === null) return;
      enqueue.assign({ asked: [...context.asked.slice(1 - ASKED_MAX), event.at] });
      const heard = settled && heardMs !== null ? { heard: { term, groupMs: heardMs } } : {};
      const message = { type: 'timekeeper.ask' as const, sentMs: event.at, ...heard };
      enqueue.emit({ type: 'wire.send', to: leader, message });
    }),
    scheduleQuestion: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: WAKE,
      // The first few samples are taken quickly, because the best of several is soon good.
      atMs: event.at + context.timing.timeSyncMs / (context.samples.length < 3 ? 10 : 1),
    })),
    answerQuestion: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'timekeeper.ask');
      const { term } = context;
      const groupMs = event.at + (context.estimates.at(-1)?.offsetMs ?? 0);
      const message = {
        type: 'timekeeper.tell' as const,
        term,
        sentMs: event.sentMs,
        groupMs,
        life: event.incarnation,
      };
      enqueue.emit({ type: 'wire.send', to: event.from, message });
      const { heard, from: peer } = event;
      if (heard?.term !== term || heard.groupMs > groupMs) return;
      enqueue.emit({ type: 'timekeeper.present', peer, term, sinceMs: heard.groupMs });
    }),
    takeSample: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'timekeeper.tell');
      const next = learn(context, event);
      enqueue.assign(next);
      for (const said of syncedFacts({ ...context, ...next }, event.at)) enqueue.emit(said);
    }),
    forgetTime: enqueueActions(({ event, enqueue }) => {
      const reason =
        event.type === 'clock.jumped'
          ? `our clock stood still or jumped by ${Math.round(event.byMs)} ms`
          : 'a round trip contradicts what was known of the time';
      enqueue.assign({ ...nothingKnown, voidMs: event.at });
      enqueue.emit({ type: 'timekeeper.voided', reason });
    }),
  },
}).createMachine({
  id: 'timekeeper',
  context: ({ input }) => ({
    ...input,
    ...nothingKnown,
    leader: null,
    term: 0,
    settled: false,
    voidMs: null,
  }),
  initial: 'unsynced',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'election.elected': [
      { guard: 'isSelf', target: '.keeping', actions: 'noteLeader' },
      { target: '.asking', actions: 'noteLeader' },
    ],
    'holder.settled': { actions: assign({ settled: true }) },
    'clock.jumped': { actions: 'forgetTime' },
  },
  states: {
    unsynced: {},
    asking: {
      entry: ['askTime', 'scheduleQuestion'],
      on: {
        'clock.due': { guard: 'isDue', actions: ['askTime', 'scheduleQuestion'] },
        'clock.jumped': { target: 'asking', reenter: true, actions: 'forgetTime' },
        'timekeeper.tell': [
          {
            guard: and(['isCurrent', 'contradicts']),
            target: 'asking',
            reenter: true,
            actions: 'forgetTime',
          },
          { guard: 'isCurrent', actions: 'takeSample' },
        ],
      },
    },
    keeping: {
      entry: 'keepTimescale',
      on: {
        'timekeeper.ask': { actions: 'answerQuestion' },
        // Its clock is the timescale, which must not jump. So this leader gives no more time in its
        // term.
        'clock.jumped': { target: 'unsynced', actions: 'forgetTime' },
      },
    },
  },
});
