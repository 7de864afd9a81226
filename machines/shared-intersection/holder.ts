/**
 * Drives the lamps of a node that serves part of a shared intersection: green within its rights of
 * way, and red otherwise. A node that serves a whole intersection uses `phases.ts` instead.
 *
 * - *Settling*: an earlier incarnation of the node may have counted as present in another cluster,
 *   whose rights may still be lit. For one horizon after joining a cluster, the node therefore
 *   lights no signal group and does not count as present. It then persists that it has settled, and
 *   skips the wait after a restart in the same cluster.
 * - *Registering* (`entering`): after a restart, the node may have lost track of its releases, so
 *   it registers through the log. Once it has applied its own registration, it has applied every
 *   earlier entry, and delayed messages from earlier incarnations have no effect. If the node has
 *   lost its disk, the log may contain a newer incarnation. The node can then never register, so it
 *   reports this and must restart with a higher incarnation number.
 * - *Following*: the node's rights are those in the log, minus its local releases. Rights are
 *   irrevocable: only this node can shorten them. Its view of its own rights is therefore correct
 *   even if it has missed messages, and it needs neither a leader nor a majority to use them.
 * - *Flashing*: while a flashing or dark override is active, the node commands no greens
 *   (`flash-override.ts`). Once its lamp driver has left normal signal operation, the node confirms
 *   this in the log.
 *
 * To release a right, the node first updates its lamps. It proposes `right.release` only after the
 * lamp driver has accepted a sequence without that green. The proposal contains the time at which
 * that sequence is clear, and until the release is committed, the signal group is not lit beyond
 * that time.
 *
 * Rejected alternatives:
 * - Storing each release on the node's disk. The disk may be lost, and it does not account for
 *   messages that are still in flight.
 * - A lock that is held until released. A node that hangs would never release it.
 * - Requesting each green when it is due. Every lamp change would have to wait for a majority.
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
   * The timing in the district file. Earlier incarnations may have been present in another cluster
   * with this timing.
   */
  readonly filed: Timing;
  readonly intersection: Intersection | null;
  /** The cluster in which the node has settled according to its store, or null. */
  readonly settled: string | null;
}

export interface Context extends HolderInput {
  readonly group: string;
  readonly state: State;
  readonly estimates: readonly Estimate[];
  readonly lampBoundMs: number;
  readonly given: readonly Release[];
  /**
   * The ticket of the last lamp sequence sent. Releases are proposed once the lamp driver has
   * accepted that sequence.
   */
  readonly ticket: number;
  readonly heard: ReceivedTimes;
  /** The last lamp sequence sent, or null if it must be resent. */
  readonly shown: Show['timelines'] | null;
  /** The last sequence that the lamp driver is known to have accepted. */
  readonly followed: Show['timelines'] | null;
  /**
   * The flash command sent instead of a lamp sequence while a flashing or dark override is active.
   */
  readonly flash: Flash | null;
  /** The latest time at which any sequence sent so far lights a lamp. */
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

/** Returns the registered incarnation of a node, or -1 if the node is not registered. */
const enteredIncarnation = ({ entered = [] }: State, id: string): number =>
  entered.find(({ node }) => node === id)?.incarnation ?? -1;

const holderViewOf = ({ intersection, ...context }: Context): HolderView | null =>
  intersection && { ...context, intersection };

/**
 * Drives a node's lamps at a shared intersection according to its committed rights of way. After
 * the node has settled and registered, emits `lamps.show` with green inside those rights and red
 * otherwise. Releases conflicting greens for a preemption. Does nothing unless the node's
 * intersection is shared.
 *
 * @example
 * ```ts
 * const input = { id: 'n1', incarnation: 1, timing, filed: timing, intersection, settled: null };
 * const [start] = initialTransition(holderMachine, input);
 * ```
 */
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
     * Marks the greens that conflict with a preemption for release. The releases are proposed once
     * the lamp driver has accepted a sequence without those greens.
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
    /**
     * Confirms in the log that the lamp driver has left normal signal operation. Retries until the
     * confirmation is committed, because it may be lost.
     */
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
    /**
     * Proposes the pending releases. The lamp driver has accepted a sequence without these greens,
     * so their time can be granted to other nodes.
     */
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
    /**
     * Assumes that the lamp driver follows the last sequence sent, and forces the next sequence to
     * be sent.
     */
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
                // The error bound of the driver's clock has changed, so the sequence must be
                // resent.
                'lamps.ready': { actions: ['takeBound', 'forgetShown'] },
                'lamps.refused': { actions: ['forgetShown', 'wakeAgain'] },
              },
            },
          },
        },
        /** Sends a new sequence to the lamp driver whenever the usable rights change. */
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
            /** The node is stopping. The lamp driver runs the last sequence to its end. */
            left: {},
          },
        },
      },
    },
  },
});
