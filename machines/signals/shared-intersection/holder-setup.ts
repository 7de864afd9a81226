/** The events, delays, guards and actions of the statechart in `holder.ts`. */
import { assertEvent, assign, emit, enqueueActions, not, setup, stateIn } from 'xstate';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import type { Flash, ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { type Estimate, withEstimate } from '../../cluster/consensus/clock-estimate.ts';
import { isReadyToFlash } from '../../district/commands/flash-intervals.ts';
import { computeSettlingTimeMs } from '../../district/commands/right-of-way.ts';
import { type CallTiming, nextBoundaryMs } from '../../district/orders/active-calls.ts';
import { applyEventToState } from '../../district/replicated-state/apply-command.ts';
import { findFlashPostponementMs } from './flash-entry.ts';
import { computeFlashOverride, isSameFlash } from './flash-override.ts';
import {
  buildGrantedSequence,
  computeActualReleases,
  computeLitUntilMs,
  computePreemptionReleases,
  filterUncommittedReleases,
  isSameSequence,
  type LeaseholderView,
  type Release,
} from './granted-greens.ts';
import {
  listPreemptionCalls,
  type ReceivedTimes,
  selectPreemption,
  updateReceivedTimes,
} from './preemptions.ts';

export interface LeaseholderInput extends CallTiming {
  readonly id: string;
  readonly incarnation: number;
  readonly timing: Timing;
  /**
   * Timing parameters from the district file. Earlier incarnations of this node may have used them
   * in another cluster.
   */
  readonly filed: Timing;
  readonly intersection: Intersection | null;
  /**
   * The name of the cluster in which this node has waited long enough for all greens granted by any
   * previous cluster to expire. Loaded from the store. Null if there is no such cluster.
   */
  readonly settled: string | null;
}

export interface Context extends LeaseholderInput {
  readonly cluster: string;
  readonly state: State;
  readonly estimates: readonly Estimate[];
  readonly lampBoundMs: number;
  readonly pendingReleases: readonly Release[];
  /**
   * Request id of the last lamp sequence sent. The node waits until the lamp driver has accepted
   * that sequence before it proposes to release a right-of-way lease early.
   */
  readonly ticket: number;
  readonly preemptionsReceivedAt: ReceivedTimes;
  /** The last lamp sequence sent, or null if it must be resent. */
  readonly sentTimelines: ShowLampsRequest['timelines'] | null;
  /** The last sequence that the lamp driver is known to have accepted. */
  readonly acceptedTimelines: ShowLampsRequest['timelines'] | null;
  /**
   * The flash command sent instead of a lamp sequence while a flashing or dark override is active.
   */
  readonly flash: Flash | null;
  /** The time after which all lamp sequences sent so far show only red. */
  readonly litUntilMs: number;
}

export type Events =
  | FactOf<'genesis.formed' | 'storage.written' | 'election.elected' | 'clock.due'>
  | FactOf<'replica.committed' | 'replica.restored' | 'calls.started'>
  | FactOf<'timekeeper.synced' | 'timekeeper.voided'>
  | FactOf<'lamps.ready' | 'lamps.lost' | 'lamps.refused' | 'lamps.accepted' | 'node.stopping'>
  | FactOf<'contract.changed'>;

const SETTLED_TICKET = 1;
const REGISTER_TICKET = 1;
const RELEASE_TICKET = 2;
const READY_TICKET = 3;
const SETTLING_TIMER = 'holder:settled';
const RETRY_TIMER = 'holder:again';
const PREEMPTION_TIMER = 'holder:call';

/** Returns the registered incarnation of a node, or -1 if the node is not registered. */
const registeredIncarnationOf = ({ entered = [] }: State, id: string): number =>
  entered.find(({ node }) => node === id)?.incarnation ?? -1;

const leaseholderViewOf = ({ intersection, ...context }: Context): LeaseholderView | null =>
  intersection && { ...context, intersection };

export const holderSetup = setup({
  types: {} as { input: LeaseholderInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    isShared: ({ context: { intersection } }) => intersection !== null && isShared(intersection),
    hasSettledInCluster: ({ context }) => context.settled === context.cluster,
    isSettlingTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === SETTLING_TIMER;
    },
    isRetryTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === RETRY_TIMER;
    },
    isPreemptionTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === PREEMPTION_TIMER;
    },
    isSettledPersisted: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'holder' && event.ticket === SETTLED_TICKET;
    },
    isRegistered: ({ context: { state, id, incarnation } }) =>
      registeredIncarnationOf(state, id) === incarnation,
    mayCommandLamps: stateIn({ active: { standing: 'following', driver: 'present' } }),
    isUnregistered: not('isRegistered'),
    mayNotCommandLamps: not('mayCommandLamps'),
  },
  actions: {
    applyEntry: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = applyEventToState(context.state, event);
      if (state === context.state) return;
      const pendingReleases = filterUncommittedReleases(
        context.pendingReleases,
        state,
        context.intersection?.id ?? '',
      );
      const preemptionsReceivedAt = updateReceivedTimes(context, state, event);
      enqueue.assign({ state, pendingReleases, preemptionsReceivedAt });
      const by = registeredIncarnationOf(state, context.id);
      if (by <= context.incarnation || by === registeredIncarnationOf(context.state, context.id))
        return;
      enqueue.emit({ type: 'holder.outlived', by });
    }),
    startCall: assign(({ context, event }) => {
      assertEvent(event, 'calls.started');
      return { preemptionsReceivedAt: updateReceivedTimes(context, context.state, event) };
    }),
    recordClockEstimate: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.synced');
      const { term, offsetMs, boundMs, isOwn, at: takenMs } = event;
      return {
        estimates: withEstimate(context.estimates, { term, offsetMs, boundMs, takenMs, isOwn }),
      };
    }),
    /**
     * Marks the greens that conflict with a preemption for early termination. The node proposes to
     * release their right-of-way leases only after the lamp driver has accepted a sequence without
     * those greens.
     */
    releaseForPreemption: enqueueActions(({ context, event, enqueue }) => {
      const view = leaseholderViewOf(context);
      if (!view) return;
      const query = { intersection: view.intersection, now: event.at };
      const calls = listPreemptionCalls(context.state, context.preemptionsReceivedAt, query);
      const activeCall = selectPreemption(context.state, calls, query);
      const releases = activeCall ? computePreemptionReleases(view, activeCall, event.at) : [];
      if (releases.length > 0)
        enqueue.assign({
          pendingReleases: [...context.pendingReleases, ...releases],
          sentTimelines: null,
        });
      const atMs = nextBoundaryMs(calls, event.at);
      if (atMs !== undefined) enqueue.emit({ type: 'clock.wake', id: PREEMPTION_TIMER, atMs });
    }),
    sendLampSequence: enqueueActions(({ context, event, enqueue }) => {
      const view = leaseholderViewOf(context);
      if (!view) return;
      const override = computeFlashOverride(view, event.at);
      if (override) {
        const entryMs = context.flash ? undefined : findFlashPostponementMs(view, event.at);
        if (entryMs !== undefined) {
          enqueue.emit({ type: 'clock.wake', id: RETRY_TIMER, atMs: entryMs });
          return;
        }
        const { flash, nextMs } = override;
        if (nextMs !== undefined)
          enqueue.emit({ type: 'clock.wake', id: RETRY_TIMER, atMs: nextMs });
        if (isSameFlash(context.flash, flash)) return;
        const ticket = context.ticket + 1;
        enqueue.assign({ flash, ticket, sentTimelines: null, acceptedTimelines: null });
        const { lampBoundMs: boundMs } = context;
        const show = { notAfterMs: flash.untilMs, timelines: {}, flash };
        enqueue.emit({ type: 'lamps.show', ticket, boundMs, ...show });
        return;
      }
      if (context.flash) enqueue.assign({ flash: null });
      const { sentTimelines, acceptedTimelines: accepted, litUntilMs: litMs } = context;
      const sequence = buildGrantedSequence(view, event.at, { accepted, litMs });
      if (!sequence || (sentTimelines && isSameSequence(sentTimelines, sequence.timelines))) return;
      const ticket = context.ticket + 1;
      const litUntilMs = Math.max(litMs, computeLitUntilMs(sequence.timelines));
      enqueue.assign({ sentTimelines: sequence.timelines, ticket, litUntilMs });
      const { lampBoundMs: boundMs } = context;
      enqueue.emit({ type: 'lamps.show', ticket, boundMs, ...sequence });
      if (context.pendingReleases.length > 0) {
        enqueue.emit({
          type: 'clock.wake',
          id: RETRY_TIMER,
          atMs: event.at + context.timing.retryMs,
        });
      }
    }),
    /**
     * Proposes a log entry confirming that this node's lamps have stopped normal (green, amber,
     * red) operation. Retries until the entry is committed, because the proposal may be lost.
     */
    reportReady: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.accepted');
      const { id: node, incarnation, intersection, ticket, flash, state, timing } = context;
      if (event.ticket !== ticket) return;
      if (!intersection || !flash || isReadyToFlash(state, intersection.id, node)) return;
      const confirmation = { intersection: intersection.id, node, incarnation };
      const command = { kind: 'order.ready' as const, ...confirmation };
      enqueue.emit({ type: 'replica.request', owner: 'holder', ticket: READY_TICKET, command });
      const atMs = event.at + timing.retryMs;
      enqueue.emit({ type: 'clock.wake', id: RETRY_TIMER, atMs });
    }),
    /**
     * Proposes log entries that release right-of-way leases early, so that the leader can reassign
     * the time to other nodes. The lamp driver has already accepted a sequence without the
     * corresponding greens.
     */
    requestReleases: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.accepted');
      const { id: node, incarnation, ticket, sentTimelines } = context;
      const view = leaseholderViewOf(context);
      if (event.ticket !== ticket || !view || !sentTimelines) return;
      const base = { kind: 'right.release' as const, intersection: view.intersection.id };
      for (const release of computeActualReleases(view, sentTimelines)) {
        const command = { ...base, node, incarnation, ...release };
        enqueue.emit({ type: 'replica.request', owner: 'holder', ticket: RELEASE_TICKET, command });
      }
    }),
    recordLampClockBound: assign(({ event }) => {
      assertEvent(event, 'lamps.ready');
      return { lampBoundMs: event.boundMs ?? 0 };
    }),
    clearSentSequence: assign({ sentTimelines: null, flash: null }),
    recordAcceptedSequence: assign(({ context, event }) => {
      assertEvent(event, 'lamps.accepted');
      return event.ticket === context.ticket && context.sentTimelines
        ? { acceptedTimelines: context.sentTimelines }
        : {};
    }),
    /**
     * Assumes that the lamp driver is running the last sequence sent, and forces a resend on the
     * next update.
     */
    assumeSentAccepted: assign(({ context: { sentTimelines, acceptedTimelines } }) => ({
      sentTimelines: null,
      flash: null,
      acceptedTimelines: sentTimelines ?? acceptedTimelines,
    })),
    startSettlingTimer: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: SETTLING_TIMER,
      atMs:
        event.at +
        Math.max(computeSettlingTimeMs(context.timing), computeSettlingTimeMs(context.filed)),
    })),
    startRetryTimer: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: RETRY_TIMER,
      atMs: event.at + context.timing.retryMs,
    })),
    persistSettled: emit(({ context }) => ({
      type: 'storage.write' as const,
      owner: 'holder',
      ticket: SETTLED_TICKET,
      puts: [{ key: 'settled', value: { group: context.cluster } }],
      removes: [],
    })),
    reportSettled: emit({ type: 'holder.settled' as const }),
    requestRegistration: emit(({ context: { id, incarnation } }) => ({
      type: 'replica.request' as const,
      owner: 'holder',
      ticket: REGISTER_TICKET,
      command: { kind: 'right.enter' as const, node: id, incarnation },
    })),
    reportMode: emit((_, { mode }: { mode: string }) => ({
      type: 'holder.changed' as const,
      mode,
    })),
    leaveLampDriver: emit({ type: 'lamps.leave' as const }),
  },
});
