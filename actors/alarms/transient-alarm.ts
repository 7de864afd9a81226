/** Alarms about events that have no end of their own, such as a refused message. */
import type { AlarmKind } from '../../protocol/alarms.ts';
import type { Clock } from '../bus/clock.ts';
import type { NodeWiring } from '../node/node-wiring.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

interface TransientAlarmOptions {
  readonly wiring: Pick<NodeWiring, 'onStop'>;
  readonly clock: Clock;
  readonly alarms: AlarmTracker;
}

/** Returns a function that raises the alarm, which ends `quietMs` after its last call. */
export const createTransientAlarm = (
  alarm: AlarmKind,
  quietMs: number,
  { wiring, clock, alarms }: TransientAlarmOptions,
) => {
  const timers = new Map<string | undefined, unknown>();
  wiring.onStop(() => {
    for (const timer of timers.values()) clock.clearTimeout(timer);
  });
  return (reason: string, about?: string): void => {
    alarms.raise(alarm, reason, about);
    clock.clearTimeout(timers.get(about));
    const end = () => {
      timers.delete(about);
      alarms.end(alarm, about);
    };
    timers.set(about, clock.setTimeout(end, quietMs));
  };
};
