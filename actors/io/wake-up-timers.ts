/**
 * Timers with absolute deadlines on the node's clock. Safety-critical deadlines use these timers
 * instead of XState's delayed transitions, because the machine must compare the deadline with the
 * time at which the timer actually fired.
 */
import { fromCallback } from 'xstate';
import type { BusEvent, Fact } from '../../protocol/cluster/event.ts';
import type { Clock } from '../bus/clock.ts';

/** Answers further requests to the clock, such as a district's for the time of day. */
export interface ClockReader {
  readonly requests: readonly string[];
  answer(request: { readonly type: string }): { readonly type: string };
}

/**
 * Creates the clock actor. A machine sets a timer with `clock.wake` and receives `clock.due` when
 * it fires. Setting a timer replaces any pending timer with the same id.
 */
export const clockActor = (
  clock: Clock,
  deliver: (event: { readonly type: string }) => void,
  reader?: ClockReader,
) =>
  fromCallback<BusEvent>(({ receive }) => {
    const timers = new Map<string, unknown>();
    receive((event) => {
      if (event.type !== 'clock.wake') return reader && deliver(reader.answer(event));
      const { id, atMs } = event;
      clock.clearTimeout(timers.get(id));
      const fire = () => {
        timers.delete(id);
        const due: Fact = { type: 'clock.due', id, atMs };
        deliver(due);
      };
      timers.set(id, clock.setTimeout(fire, Math.max(0, atMs - clock.now())));
    });
    return () => {
      for (const timer of timers.values()) clock.clearTimeout(timer);
    };
  });
