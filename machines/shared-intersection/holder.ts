/**
 * Uses the rights of way of a node that serves part of an intersection: it shows green inside them,
 * and red otherwise. A node that serves a whole intersection does not need this (`phases.ts`).
 *
 * - *Settling*: earlier incarnations of the node may have counted in another cluster, whose rights
 * may still be lit. So a node that joins a cluster shows nothing, and counts nowhere, for one
 * horizon. Then it stores that it has settled, and skips this after a restart in the same cluster.
 * - *Entering*: after a start the node may have forgotten what it gave up. So it enters through the
 * log: once it has applied its own entry it knows everything that was agreed before, and late
 * messages of earlier incarnations have no effect. If the log has a later incarnation, which this
 * one forgot because it lost its disk, it reports that: it can never enter, and the node must
 * restart with a higher incarnation. *Not taken:* storing each release on the node's disk, which
 * may be lost, and which does not cover messages that are still on their way.
 * - *Following*: the node's rights are those in the log, minus what it has given up since. They are
 * final: only this node can shorten them. So whatever messages it missed, what it knows of its
 * rights is true, and it needs neither a leader nor a majority to use them. *Not taken:* a lock
 * that is held until it is released, which a node that hangs never releases; asking for each green,
 * which makes every lamp wait for a majority.
 *
 * - *Resting*: while people have ordered flashing or dark lamps, the node commands no greens
 * (`ordered-lamps.ts`). Once its lamp driver has left the signals it says so in the log.
 *
 * What the node gives up it first takes from the lamps. It requests `right.release` once the lamp
 * driver has accepted a sequence without the green. The request says when that sequence is clear,
 * and until the log has it nothing is lit beyond that instant.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup, stateIn } from 'xstate';
import type { Emitted, FactAs, Flash, Show } from '../../protocol/cluster/event.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { type Estimate, withEstimate } from '../consensus/clock-estimate.ts';
import { firstStanding, nextBoundaryMs } from '../intersection-model/standing-calls.ts';
import { initialState, stateAfter } from '../replicated-state/apply-command.ts';
import { isReadyToRest } from '../replicated-state/rest.ts';
import { settlingMs } from '../replicated-state/right-of-way.ts';
import {
  grantedSequence,
  type HolderView,
  isSameSequence,
  litUntilOf,
  type Release,
  releasesFor,
  releasesInTime,
  unconfirmedReleases,
} from './granted-greens.ts';
import { isSameFlash, orderedFlashAt } from './ordered-lamps.ts';
import { callsAt, type ReceivedTimes, receivedTimes } from './preemptions.ts';

export interface HolderInput {
  readonly id: string;
  readonly incarnation: number;
  readonly timing: Timing;
  /**
   * The timing of the district file, under which earlier incarnations may have counted elsewhere.
   */
  readonly filed: Timing;
  readonly intersection: Intersection | null;
  /** The cluster in which the node had settled, according to its store. */
  readonly settled: string | null;
}

export interface Context extends HolderInput {
  readonly group: string;
  readonly state: State;
  readonly estimates: readonly Estimate[];
  readonly lampBoundMs: number;
  readonly given: readonly Release[];
  /** Releases are requested once the lamp driver has accepted the sequence with this ticket. */
  readonly ticket: number;
  readonly heard: ReceivedTimes;
  /** The sequence that was sent last; null if it must be sent again. */
  readonly shown: Show['timelines'] | null;
  /** The sequence that the lamp driver is known to have accepted last. */
  readonly followed: Show['timelines'] | null;
  /** What was sent instead, because people ordered it. */
  readonly flash: Flash | null;
  /** After this instant no sequence sent so far lights anything. */
  readonly litUntilMs: number;
}

export type Events =
  | FactAs<'genesis.formed' | 'storage.written' | 'election.elected' | 'clock.due'>
  | FactAs<'replica.committed' | 'replica.restored'>
  | FactAs<'timekeeper.synced' | 'timekeeper.voided'>
  | FactAs<'lamps.ready' | 'lamps.lost' | 'lamps.refused' | 'lamps.accepted' | 'node.stopping'>
  | FactAs<'contract.changed'>;

const SETTLED = 1;
const ENTER = 1;
const RELEASE = 2;
const READY = 3;
const WAKE_SETTLED = 'holder:settled';
const WAKE_AGAIN = 'holder:again';
const WAKE_CALL = 'holder:call';

/** The incarnation with which a node has entered. */
const enteredIncarnation = ({ entered = [] }: State, id: string): number =>
  entered.find(({ node }) => node === id)?.incarnation ?? -1;

const holderViewOf = ({ intersection, ...context }: Context): HolderView | null =>
  intersection && { ...context, intersection };

export const holderMachine = setup({
  types: {} as { input: HolderInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    isShared: ({ context: { intersection } }) => intersection !== null && isShared(intersection),
    hasSettledHere: ({ context }) => context.settled === context.group,
    isSettled: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE_SETTLED;
    },
    isRetry: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE_AGAIN;
    },
    isCall: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE_CALL;
    },
    isWritten: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'holder' && event.ticket === SETTLED;
    },
    hasEntered: ({ context: { state, id, incarnation } }) =>
      enteredIncarnation(state, id) === incarnation,
    mayCommandLamps: stateIn({ active: { standing: 'following', driver: 'present' } }),
  },
  actions: {
    followLog: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = stateAfter(context.state, event);
      if (state === context.state) return;
      const given = unconfirmedReleases(context.given, state, context.intersection?.id ?? '');
      const command = event.type === 'replica.committed' ? { command: event.command } : {};
      const heard = receivedTimes(state, context.heard, { now: event.at, ...command });
      enqueue.assign({ state, given, heard });
      const by = enteredIncarnation(state, context.id);
      if (by <= context.incarnation || by === enteredIncarnation(context.state, context.id)) return;
      enqueue.emit({ type: 'holder.outlived', by });
    }),
    takeTime: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.synced');
      const { term, offsetMs, boundMs, isOwn, at: takenMs } = event;
      return {
        estimates: withEstimate(context.estimates, { term, offsetMs, boundMs, takenMs, isOwn }),
      };
    }),
    /**
     * Takes conflicting greens from the lamps for a preemption. They are released once the lamps
     * are clear.
     */
    giveUpForCall: enqueueActions(({ context, event, enqueue }) => {
      const holding = holderViewOf(context);
      if (!holding) return;
      const place = { intersection: holding.intersection.id, now: event.at };
      const calls = callsAt(context.state, context.heard, place);
      const called = firstStanding(calls, event.at);
      const given = called ? releasesFor(holding, called, event.at) : [];
      if (given.length > 0) enqueue.assign({ given: [...context.given, ...given], shown: null });
      const atMs = nextBoundaryMs(calls, event.at);
      if (atMs !== undefined) enqueue.emit({ type: 'clock.wake', id: WAKE_CALL, atMs });
    }),
    showGranted: enqueueActions(({ context, event, enqueue }) => {
      const holding = holderViewOf(context);
      if (!holding) return;
      const ordered = orderedFlashAt(holding, event.at);
      if (ordered) {
        const { flash, nextMs } = ordered;
        if (nextMs !== undefined)
          enqueue.emit({ type: 'clock.wake', id: WAKE_AGAIN, atMs: nextMs });
        if (isSameFlash(context.flash, flash)) return;
        const ticket = context.ticket + 1;
        enqueue.assign({ flash, ticket, shown: null, followed: null });
        const { lampBoundMs: boundMs } = context;
        const show = { notAfterMs: flash.untilMs, timelines: {}, flash };
        enqueue.emit({ type: 'lamps.show', ticket, boundMs, ...show });
        return;
      }
      if (context.flash) enqueue.assign({ flash: null });
      const { shown, followed: told, litUntilMs: litMs } = context;
      const sequence = grantedSequence(holding, event.at, { told, litMs });
      if (!sequence || (shown && isSameSequence(shown, sequence.timelines))) return;
      const ticket = context.ticket + 1;
      const litUntilMs = Math.max(litMs, litUntilOf(sequence.timelines));
      enqueue.assign({ shown: sequence.timelines, ticket, litUntilMs });
      const { lampBoundMs: boundMs } = context;
      enqueue.emit({ type: 'lamps.show', ticket, boundMs, ...sequence });
      if (context.given.length > 0) {
        enqueue.emit({
          type: 'clock.wake',
          id: WAKE_AGAIN,
          atMs: event.at + context.timing.retryMs,
        });
      }
    }),
    /** The lamp driver has left the signals. The leader may not have heard it the last time. */
    reportReady: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.accepted');
      const { id: node, incarnation, intersection, ticket, flash, state, timing } = context;
      if (event.ticket !== ticket) return;
      if (!intersection || !flash || isReadyToRest(state, intersection.id, node)) return;
      const word = { intersection: intersection.id, node, incarnation };
      const command = { kind: 'order.ready' as const, ...word };
      enqueue.emit({ type: 'replica.request', owner: 'holder', ticket: READY, command });
      const atMs = event.at + timing.retryMs;
      enqueue.emit({ type: 'clock.wake', id: WAKE_AGAIN, atMs });
    }),
    /** The lamps follow the sequence without these greens, so other nodes may have the time. */
    requestReleases: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.accepted');
      const { id: node, incarnation, ticket, shown } = context;
      const holding = holderViewOf(context);
      if (event.ticket !== ticket || !holding || !shown) return;
      const place = { kind: 'right.release' as const, intersection: holding.intersection.id };
      for (const gave of releasesInTime(holding, shown)) {
        const command = { ...place, node, incarnation, ...gave };
        enqueue.emit({ type: 'replica.request', owner: 'holder', ticket: RELEASE, command });
      }
    }),
    takeBound: assign(({ event }) => {
      assertEvent(event, 'lamps.ready');
      return { lampBoundMs: event.boundMs ?? 0 };
    }),
    forgetShown: assign({ shown: null, flash: null }),
    noteAccepted: assign(({ context, event }) => {
      assertEvent(event, 'lamps.accepted');
      return event.ticket === context.ticket && context.shown ? { followed: context.shown } : {};
    }),
    /** The lamps are assumed to follow what was sent last. */
    keepShown: assign(({ context: { shown, followed } }) => ({
      shown: null,
      flash: null,
      followed: shown ?? followed,
    })),
    wakeToSettle: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: WAKE_SETTLED,
      atMs: event.at + Math.max(settlingMs(context.timing), settlingMs(context.filed)),
    })),
    wakeAgain: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: WAKE_AGAIN,
      atMs: event.at + context.timing.retryMs,
    })),
    writeSettled: emit(({ context }) => ({
      type: 'storage.write' as const,
      owner: 'holder',
      ticket: SETTLED,
      puts: [{ key: 'settled', value: { group: context.group } }],
      removes: [],
    })),
    reportSettled: emit({ type: 'holder.settled' as const }),
    requestEntry: emit(({ context: { id, incarnation } }) => ({
      type: 'replica.request' as const,
      owner: 'holder',
      ticket: ENTER,
      command: { kind: 'right.enter' as const, node: id, incarnation },
    })),
    reportMode: emit((_, { mode }: { mode: string }) => ({
      type: 'holder.changed' as const,
      mode,
    })),
    leaveLamps: emit({ type: 'lamps.leave' as const }),
  },
}).createMachine({
  id: 'holder',
  context: ({ input }) => ({
    ...input,
    group: '',
    state: initialState([]),
    estimates: [],
    lampBoundMs: 0,
    given: [],
    ticket: 0,
    heard: {},
    shown: null,
    followed: null,
    flash: null,
    litUntilMs: 0,
  }),
  initial: 'inactive',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
  },
  states: {
    inactive: { always: { guard: 'isShared', target: 'active' } },
    active: {
      type: 'parallel',
      states: {
        knowledge: {
          on: {
            'replica.committed': { actions: 'followLog' },
            'replica.restored': { actions: 'followLog' },
            'timekeeper.synced': { actions: 'takeTime' },
            'timekeeper.voided': { actions: assign({ estimates: [] }) },
          },
        },
        standing: {
          initial: 'outside',
          states: {
            outside: {
              on: {
                'genesis.formed': {
                  target: 'joining',
                  actions: [assign({ group: ({ event }) => event.group }), 'wakeToSettle'],
                },
              },
            },
            joining: {
              always: [{ guard: 'hasSettledHere', target: 'settled' }, { target: 'settling' }],
            },
            settling: {
              entry: { type: 'reportMode', params: { mode: 'settling' } },
              on: { 'clock.due': { guard: 'isSettled', target: 'writing' } },
            },
            writing: {
              entry: 'writeSettled',
              on: { 'storage.written': { guard: 'isWritten', target: 'settled' } },
            },
            settled: { entry: 'reportSettled', always: 'entering' },
            entering: {
              entry: ['requestEntry', { type: 'reportMode', params: { mode: 'entering' } }],
              always: { guard: 'hasEntered', target: 'following' },
              after: { retry: { target: 'entering', reenter: true } },
            },
            following: {
              entry: { type: 'reportMode', params: { mode: 'following' } },
              always: [{ guard: not('hasEntered'), target: 'entering' }],
            },
          },
        },
        driver: {
          initial: 'absent',
          states: {
            absent: {
              on: {
                'lamps.ready': { target: 'present', actions: 'takeBound' },
              },
            },
            present: {
              on: {
                'lamps.lost': 'absent',
                // The driver's clock is known better or worse than before, so instants are sent
                // again.
                'lamps.ready': { actions: ['takeBound', 'forgetShown'] },
                'lamps.refused': { actions: ['forgetShown', 'wakeAgain'] },
              },
            },
          },
        },
        /** Sends the lamps what the rights allow, whenever something changes it. */
        lamps: {
          initial: 'silent',
          on: { 'node.stopping': { target: '.left', actions: 'leaveLamps' } },
          states: {
            silent: { always: { guard: 'mayCommandLamps', target: 'speaking' } },
            speaking: {
              entry: ['giveUpForCall', 'showGranted'],
              exit: 'keepShown',
              always: { guard: not('mayCommandLamps'), target: 'silent' },
              on: {
                'replica.committed': { actions: ['giveUpForCall', 'showGranted'] },
                'replica.restored': { actions: ['giveUpForCall', 'showGranted'] },
                'timekeeper.synced': { actions: 'showGranted' },
                'timekeeper.voided': { actions: 'showGranted' },
                'lamps.ready': { actions: 'showGranted' },
                'lamps.accepted': { actions: ['noteAccepted', 'requestReleases', 'reportReady'] },
                'clock.due': [
                  { guard: 'isRetry', actions: ['forgetShown', 'showGranted'] },
                  { guard: 'isCall', actions: ['giveUpForCall', 'showGranted'] },
                ],
              },
            },
            /** The lamps follow what was sent to its end. */
            left: {},
          },
        },
      },
    },
  },
});
