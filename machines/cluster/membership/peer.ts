/**
 * The life of one peer, as the failure detector of this node sees it. `detector.ts` gives the rules
 * and their sources.
 *
 * Suspicion and probing are parallel regions, because φ adapts to the peer's heartbeats while the
 * probes have fixed deadlines. Either can therefore come first.
 *
 * No actor runs this statechart. The detector stores the states of the two regions in each peer's
 * record, and steps them with `stepPeer`. Rejected alternative: a child actor for each peer. The
 * detector's snapshot would no longer be plain JSON, and `after` delays cannot be extended when this
 * node stalls.
 */
import {
  assertEvent,
  type ExecutableActionObject,
  emit,
  enqueueActions,
  setup,
  transition,
} from 'xstate';
import { assert } from '../../../protocol/assert.ts';
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { FailureCode } from '../../../protocol/cluster/reason-codes.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { lookUp } from '../../collections/immutable-map.ts';
import { buildProbe, type MonitoringState } from './monitor-assignment.ts';
import { type IntervalStats, phiAfter } from './phi-accrual.ts';
import {
  directProbeDelayMs,
  failureDelayMs,
  formatSuspicionReason,
  indirectProbeDelayMs,
  type MonitoredPeer,
} from './suspicion.ts';

const REFUSAL_REASON = 'connection refused: the process is not running, or a firewall rejects it';
/** The deadline of a suspicion is computed from φ, so φ may fall short by a rounding error. */
const PHI_TOLERANCE = 1e-6;
/** The longest escalation: suspicion with a direct probe, indirect probes, and failure. */
const STEPS_MAX = 3;

interface Context {
  readonly peer: string;
  readonly timing: Timing;
  readonly isDoubted: boolean;
}

export type Events =
  | { readonly type: 'peer.responded' }
  | {
      readonly type: 'peer.silent';
      readonly silenceMs: number;
      readonly intervals: IntervalStats;
      /** The nodes that can relay an indirect probe. */
      readonly relays: readonly string[];
    }
  | { readonly type: 'peer.refused'; readonly phi: number }
  | { readonly type: 'peer.reportedDead'; readonly silenceMs: number; readonly reason: string };

/** Decides when one peer is suspected, probed, trusted again or declared failed. */
export const peerMachine = setup({
  types: {} as { input: Context; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasReachedPhi: ({ context, event }) => {
      assertEvent(event, 'peer.silent');
      const phi = phiAfter(event.silenceMs, event.intervals);
      return phi >= context.timing.suspicionPhi - PHI_TOLERANCE;
    },
    isProbeDue: ({ context, event }) => {
      assertEvent(event, 'peer.silent');
      return event.silenceMs >= directProbeDelayMs(context.timing);
    },
    hasProbeTimedOut: ({ context, event }) => {
      assertEvent(event, 'peer.silent');
      return event.silenceMs >= indirectProbeDelayMs(context.timing);
    },
    hasTimedOut: ({ context, event }) => {
      assertEvent(event, 'peer.silent');
      return event.silenceMs >= failureDelayMs(context.timing);
    },
    isSilentHere: ({ context, event }) => {
      assertEvent(event, 'peer.reportedDead');
      return event.silenceMs > directProbeDelayMs(context.timing);
    },
    isDoubted: ({ context }) => context.isDoubted,
  },
  actions: {
    suspectAfterSilence: emit(({ context: { peer, timing }, event }): Emitted => {
      assertEvent(event, 'peer.silent');
      const { silenceMs, intervals } = event;
      const phi = phiAfter(silenceMs, intervals);
      return {
        type: 'detector.suspected',
        peer,
        reason: formatSuspicionReason(timing, { silenceMs, phi }, intervals),
        phi,
        code: 'heartbeatsOverdue',
        silenceMs: Math.round(silenceMs),
      };
    }),
    suspectAfterRefusal: emit(({ context: { peer }, event }): Emitted => {
      assertEvent(event, 'peer.refused');
      const { phi } = event;
      const reason = REFUSAL_REASON;
      return { type: 'detector.suspected', peer, reason, phi, code: 'connectionRefused' };
    }),
    clearSuspicion: emit(({ context: { peer } }): Emitted => ({ type: 'detector.cleared', peer })),
    sendProbe: emit(({ context }) => buildProbe(context.peer)),
    askRelays: enqueueActions(({ context: { peer }, event, enqueue }) => {
      assertEvent(event, 'peer.silent');
      for (const to of event.relays)
        enqueue.emit({ type: 'wire.send', to, message: { type: 'detector.ask', peer } });
    }),
    reportFailure: emit(({ context: { peer }, event }): Emitted => {
      assertEvent(event, ['peer.silent', 'peer.refused', 'peer.reportedDead']);
      return { type: 'detector.failed', peer, ...explainFailure(event) };
    }),
  },
}).createMachine({
  id: 'peer',
  description: "The state of one peer in this node's failure detector.",
  context: ({ input }) => ({ ...input }),
  initial: 'monitored',
  states: {
    monitored: {
      description: 'This node expects messages from the peer.',
      type: 'parallel',
      states: {
        status: {
          description: 'Whether the heartbeats arrive in time.',
          initial: 'trusted',
          states: {
            trusted: {
              description: 'φ is below the threshold.',
              on: {
                'peer.silent': {
                  description: 'φ has reached the threshold.',
                  guard: 'hasReachedPhi',
                  target: 'suspected',
                  actions: 'suspectAfterSilence',
                },
                'peer.refused': {
                  description: 'The connection is refused: reports a suspicion first.',
                  target: 'suspected',
                  actions: 'suspectAfterRefusal',
                },
              },
            },
            suspected: {
              description: 'The heartbeats are overdue. A suspected leader may be replaced.',
              on: {
                'peer.responded': {
                  description: 'The peer is alive: clears the suspicion.',
                  target: 'trusted',
                  actions: 'clearSuspicion',
                },
              },
            },
          },
        },
        probe: {
          description: "SWIM's probes, which tell a failed peer from a broken link.",
          initial: 'none',
          states: {
            none: {
              description: 'No probe is outstanding.',
              on: {
                'peer.silent': {
                  description: 'Half of the heartbeat timeout has passed: pings the peer.',
                  guard: 'isProbeDue',
                  target: 'direct',
                  actions: 'sendProbe',
                },
              },
            },
            direct: {
              description: 'This node has pinged the peer.',
              on: {
                'peer.silent': {
                  description: 'The ping has timed out: sends ping-reqs.',
                  guard: 'hasProbeTimedOut',
                  target: 'indirect',
                  actions: 'askRelays',
                },
                'peer.responded': { description: 'The peer is alive.', target: 'none' },
              },
            },
            indirect: {
              description: 'This node has asked up to three others to ping the peer.',
              on: { 'peer.responded': { description: 'The peer is alive.', target: 'none' } },
            },
          },
        },
      },
      on: {
        'peer.silent': {
          description: 'The heartbeat timeout has passed.',
          guard: 'hasTimedOut',
          target: 'failed',
        },
        'peer.refused': { description: "The peer's process has exited.", target: 'failed' },
        'peer.reportedDead': {
          description: 'Dead notice, and this node has no recent message either.',
          guard: 'isSilentHere',
          target: 'failed',
        },
        'peer.responded': {
          description: "A doubted peer is alive: only the leader's view lacks it.",
          guard: 'isDoubted',
          target: 'unmonitored',
        },
      },
    },
    unmonitored: {
      description:
        'The detector has no record of the peer: other nodes monitor it, or it has left.',
      on: {
        'peer.refused': { description: "The peer's process has exited.", target: 'failed' },
        'peer.reportedDead': { description: 'Dead notice from a monitor.', target: 'failed' },
      },
    },
    failed: {
      description: 'The peer leaves the view. If it returns, the statechart starts again.',
      type: 'final',
      entry: 'reportFailure',
    },
  },
});

const explainFailure = (
  event: Exclude<Events, { type: 'peer.responded' }>,
): { reason: string; code: FailureCode } => {
  if (event.type === 'peer.refused') return { reason: REFUSAL_REASON, code: 'connectionRefused' };
  if (event.type === 'peer.reportedDead') return { reason: event.reason, code: 'deadNotice' };
  const timeoutText = `no heartbeat for ${Math.round(event.silenceMs)} ms`;
  const reason = `${timeoutText}; no response to direct or indirect probes`;
  return { reason, code: 'heartbeatTimeout' };
};

/** Returns the state value that a peer's record stores. */
export const stateValueOf = (record: MonitoredPeer | undefined) =>
  record ? { monitored: { status: record.status, probe: record.probe } } : 'unmonitored';

/**
 * Sends an event to a peer's statechart until it enables no further transition, because several
 * deadlines may have passed at once. Returns the emitted events, and the peer's record if the peer
 * is still monitored.
 */
export const stepPeer = (
  { peers, timing }: Pick<MonitoringState, 'peers' | 'timing'>,
  peer: string,
  event: Events,
): { readonly record: MonitoredPeer | undefined; readonly outputs: readonly Emitted[] } => {
  const record = lookUp(peers, peer);
  const isDoubted = record?.purpose === 'doubt';
  // Fast path for nearly all heartbeats: the statechart has no transition for them.
  const isHealthy = record?.status === 'trusted' && record.probe === 'none' && !isDoubted;
  if (isHealthy && event.type === 'peer.responded') return { record, outputs: [] };
  const context = { peer, timing, isDoubted };
  let snapshot = peerMachine.resolveState({ value: stateValueOf(record), context });
  const outputs: Emitted[] = [];
  for (let step = 0; snapshot.can(event); step++) {
    assert(step < STEPS_MAX, "a peer's statechart settles");
    const [next, actions] = transition(peerMachine, snapshot, event);
    snapshot = next;
    for (const { type, params } of actions as readonly ExecutableActionObject[])
      if (type === 'xstate.emit') outputs.push((params as { event: Emitted }).event);
  }
  const { value } = snapshot;
  const isMonitored = record !== undefined && typeof value === 'object';
  return { record: isMonitored ? { ...record, ...value.monitored } : undefined, outputs };
};
