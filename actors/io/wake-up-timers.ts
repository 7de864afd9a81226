/**
 * Timers with absolute deadlines on the node's clock. Safety-critical deadlines use these timers
 * instead of XState's delayed transitions, because the machine must compare the deadline with the
 * time at which the timer actually fired.
 */
import { fromCallback } from 'xstate';
import type { BusEvent } from '../../protocol/district/events/event.ts';
import type { Deliver } from '../bus/bus.ts';
import type { Clock } from '../bus/clock.ts';
import type { HostTime } from '../district/time/host-time.ts';

/**
 * Creates the clock actor. A machine sets a timer with `clock.wake` and receives `clock.due` when
 * it fires. Setting a timer replaces any pending timer with the same id. A machine can also request
 * the time of day with `clock.ask`, and a reading of the host's clock with `clock.sampleRequested`.
 */
export const clockActor = (clock: Clock, hostTime: HostTime, deliver: Deliver) =>
  fromCallback<BusEvent>(({ receive }) => {
    const timers = new Map<string, unknown>();
    receive((event) => {
      if (event.type === 'clock.ask') deliver(hostTime.tell());
      if (event.type === 'clock.sampleRequested') deliver(hostTime.sample(event));
      if (event.type !== 'clock.wake') return;
      const { id, atMs } = event;
      clock.clearTimeout(timers.get(id));
      const fire = () => {
        timers.delete(id);
        deliver({ type: 'clock.due', id, atMs });
      };
      timers.set(id, clock.setTimeout(fire, Math.max(0, atMs - clock.now())));
    });
    return () => {
      for (const timer of timers.values()) clock.clearTimeout(timer);
    };
  });
