/** Runs a member for as long as an actor does, which can neither wait for its start nor for its stop. */
import { type Clock, realClock } from '../../actors/bus/clock.ts';
import type { MemberNode } from '../../actors/node/member.ts';
import { messageOf } from '../../protocol/error-message.ts';
import type { NodeHandle } from '../host/node-host.ts';

/** The departures that are in progress in each process. A simulated one has its own clock. */
const departuresByClock = new WeakMap<Clock, Map<string, Promise<void>>>();

/**
 * Starts a member once the previous one with the same key has left.
 *
 * @returns A function that starts the departure.
 */
export const runMember = (
  key: string,
  start: () => Promise<NodeHandle<MemberNode>>,
  onFailed: (reason: string) => void,
  clock: Clock = realClock,
): (() => void) => {
  const departures = departuresByClock.getOrInsertComputed(clock, () => new Map());
  let isStopped = false;
  const joined = Promise.resolve(departures.get(key))
    .then(() => (isStopped ? undefined : start()))
    .catch((error: unknown) => onFailed(messageOf(error)));
  return () => {
    isStopped = true;
    const departure = joined
      .then((member) => member?.stop())
      .then(() => void (departures.get(key) === departure && departures.delete(key)));
    departures.set(key, departure);
  };
};
