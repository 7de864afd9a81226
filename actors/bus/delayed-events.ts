/**
 * Times the delayed events of a node's machines (`after`), in place of XState's scheduler. That one
 * also keeps a record of each under a newly made name, to persist it, and a backup sets a timer anew
 * at each message of its leader. Nodes restart from their store, never from a snapshot.
 */
import type { AnyActorRef, EventObject } from 'xstate';
import type { Clock } from './clock.ts';

type Scheduler = AnyActorRef['system']['scheduler'];

/** XState delivers an event with its sender in this way, and has it not in its types. */
interface Relaying {
  _relay(source: AnyActorRef, target: AnyActorRef, event: EventObject): void;
}

export const schedulerOn = (clock: Clock): Scheduler => {
  const armed = new Map<AnyActorRef, Map<unknown, unknown>>();
  const cancel = (source: AnyActorRef, id: unknown) => {
    const timers = armed.get(source);
    const timer = timers?.get(id);
    if (timers?.delete(id)) clock.clearTimeout(timer);
  };
  return {
    schedule: (source, target, event, delayMs, name) => {
      const id = name ?? {};
      const timers = armed.get(source) ?? new Map();
      const ring = () => {
        timers.delete(id);
        (source.system as unknown as Relaying)._relay(source, target, event);
      };
      armed.set(source, timers.set(id, clock.setTimeout(ring, delayMs)));
    },
    cancel,
    cancelAll: (source) => {
      for (const id of armed.get(source)?.keys() ?? []) cancel(source, id);
    },
  };
};
