/**
 * Raises `processPaused` if a leader sends a heartbeat too late, and then loses the leadership. Its
 * peers see only silence, which looks like a fault of the network.
 */
import { formatTimeSpan } from '../../../protocol/time-span.ts';
import { type ClusterWatcher, type MemberView, raise } from './watcher.ts';

interface Heartbeats {
  /** When this node last sent a heartbeat as the leader. Null while it does not lead. */
  readonly beatAt: number | null;
  readonly pause: { readonly durationMs: number; readonly endAt: number } | null;
}

/** Returns the pause that ends at `at`, or else the previous one. */
const findPause = (at: number, { timing }: MemberView, { beatAt, pause }: Heartbeats) => {
  const durationMs = at - (beatAt ?? at);
  return durationMs > timing.beatMs + timing.acceptablePauseMs ? { durationMs, endAt: at } : pause;
};

export const pausesWatcher: ClusterWatcher<'pauses', Heartbeats> = {
  initial: { beatAt: null, pause: null },
  on: {
    'election.elected': ({ leader, at }, { id }, state) =>
      leader === id ? { state: { ...state, beatAt: at } } : undefined,
    'wire.send': ({ message, at }, node, state) =>
      state.beatAt !== null && message.type === 'detector.beat'
        ? { state: { beatAt: at, pause: findPause(at, node, state) } }
        : undefined,
    'election.lost': ({ at }, node, heartbeats) => {
      const pause = findPause(at, node, heartbeats);
      const state = { beatAt: null, pause: null };
      if (!pause || at - pause.endAt > node.timing.heartbeatTimeoutMs) return { state };
      const reason =
        `the process of ${node.id} was paused for about ${formatTimeSpan(pause.durationMs)}, and lost the ` +
        'leadership; its event loop was blocked, or its host is overloaded';
      return {
        state,
        changes: [raise('processPaused', { cause: 'heartbeatLate', details: null, reason })],
      };
    },
  },
};
