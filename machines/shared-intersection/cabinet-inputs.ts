/**
 * Tracks the inputs of a cabinet at a shared intersection: which inputs are active, and which of
 * them the cluster has committed. Pure helper functions for `demand.ts`.
 */

import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { FactAs } from '../../protocol/cluster/event.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { withoutKey } from '../collections/immutable-map.ts';

/** Interval at which the preemption for an active preempt input is renewed. */
const RENEW_MS = 20_000;

export interface Inputs {
  /** The signal groups with a pedestrian call, sorted. */
  readonly calls: readonly string[];
  /**
   * Maps each signal group with an active preempt input to the time at which its preemption is next
   * proposed.
   */
  readonly inputs: Readonly<Record<string, number>>;
  /**
   * The signal groups whose preempt input has ended while their preemption is still active in the
   * log.
   */
  readonly over: readonly string[];
  /** The lamp state that the lamp driver last reported. */
  readonly shown: Lamps | null;
}

interface Place extends Inputs {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
}

const isOwn = ({ id, intersection }: Place, group: string): boolean =>
  intersection?.nodes?.[group] === id;

/**
 * Returns the id of a signal group's local preemption. The id is the same regardless of which node
 * proposes the preemption.
 */
export const callId = ({ intersection }: Pick<Place, 'intersection'>, group: string): string => {
  const id = `local:${intersection?.id}/${group}`;
  return id.length <= 64 ? id : digestOf([id]);
};

/**
 * Returns the delay before this node proposes a preemption. Other nodes wait so that the node that
 * controls the signal group proposes first.
 */
const waitMs = (place: Place, group: string): number =>
  isOwn(place, group) ? 0 : 2 * place.timing.retryMs;

/** Returns the context update for a change of a cabinet input. */
export const withInput = (place: Place, event: FactAs<'lamps.input'>): Partial<Inputs> => {
  const { input, group, active, at } = event;
  const { intersection, calls, inputs, over, shown } = place;
  const known = intersection?.groups.find(({ id }) => id === group);
  if (!known) return {};
  if (input === 'call') {
    const isVain = !active || !known.onCall || shown?.[group] === 'green';
    return isVain || calls.includes(group) ? {} : { calls: [...calls, group].sort() };
  }
  if (active === Object.hasOwn(inputs, group)) return {};
  if (!active) return { inputs: withoutKey(inputs, group), over: [...over, group].sort() };
  const dueMs = at + waitMs(place, group);
  return { inputs: { ...inputs, [group]: dueMs }, over: over.filter((one) => one !== group) };
};

/** Returns the context update for a committed command. */
export const withCommand = (place: Place, event: FactAs<'replica.committed'>): Partial<Inputs> => {
  const { command, at } = event;
  const { inputs, over, calls } = place;
  switch (command.kind) {
    case 'preempt.call': {
      const { id, group } = command;
      if (id !== callId(place, group) || !Object.hasOwn(inputs, group)) return {};
      return { inputs: { ...inputs, [group]: at + RENEW_MS + waitMs(place, group) } };
    }
    case 'preempt.clear':
      return { over: over.filter((group) => callId(place, group) !== command.id) };
    case 'right.grant': {
      if (command.intersection !== place.intersection?.id) return {};
      // This node may be unable to observe other nodes' lamps, so a call for their signal group
      // counts as served once it is granted.
      const granted = command.grants.map(({ group }) => group);
      const isDone = (group: string) => granted.includes(group) && !isOwn(place, group);
      return { calls: calls.filter((group) => !isDone(group)) };
    }
    default:
      return {};
  }
};
