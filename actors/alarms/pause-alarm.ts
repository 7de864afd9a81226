/**
 * Raises `processPaused` if a leader sends a heartbeat too late, and then loses the leadership. Its
 * peers see only silence, which looks like a fault of the network.
 */
import { formatTimeSpan } from '../../protocol/time-span.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import type { AlarmTracker } from './alarm-tracker.ts';
import { createTransientAlarm } from './transient-alarm.ts';

/** The alarm ends after this long without another such loss. */
const QUIET_MS = 20_000;

export const watchPauses = (
  wiring: Pick<NodeWiring, 'watch' | 'onStop'>,
  { id, clock, district }: Pick<ResolvedNodeOptions, 'id' | 'clock' | 'district'>,
  alarms: AlarmTracker,
): void => {
  let { timing } = district;
  /** When this node last sent a heartbeat as the leader. Undefined while it does not lead. */
  let beatAt: number | undefined;
  let pause: { readonly durationMs: number; readonly endAt: number } | undefined;
  const raise = createTransientAlarm('processPaused', QUIET_MS, { wiring, clock, alarms });

  const report = (durationMs: number) => {
    const reason =
      `the process of ${id} was paused for about ${formatTimeSpan(durationMs)}, and lost the ` +
      'leadership; its event loop was blocked, or its host is overloaded';
    raise(reason);
  };

  wiring.watch((event) => {
    if (event.type === 'contract.changed') ({ timing } = event);
    if (event.type === 'election.elected' && event.leader === id) beatAt = event.at;
    if (beatAt === undefined) return;
    const isBeat = event.type === 'wire.send' && event.message.type === 'detector.beat';
    if (!isBeat && event.type !== 'election.lost') return;
    const gapMs = event.at - beatAt;
    if (gapMs > timing.beatMs + timing.acceptablePauseMs)
      pause = { durationMs: gapMs, endAt: event.at };
    beatAt = isBeat ? event.at : undefined;
    if (isBeat) return;
    if (pause && event.at - pause.endAt <= timing.heartbeatTimeoutMs) report(pause.durationMs);
    pause = undefined;
  });
};
