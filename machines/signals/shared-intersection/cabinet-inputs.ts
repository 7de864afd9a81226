/**
 * Tracks the inputs of a cabinet at a shared intersection: which inputs are active, and which of
 * them the cluster has committed. Pure helper functions for `demand.ts`.
 */

import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';
import { withoutKey } from '../../collections/immutable-map.ts';

/** Interval at which a node renews a preemption while the cabinet's preempt input stays active. */
const RENEWAL_INTERVAL_MS = 20_000;

export interface CabinetInputs {
  /** The signal groups with a pedestrian call, sorted. */
  readonly calls: readonly string[];
  /**
   * Maps each signal group with an active preempt input to the time at which its preemption is next
   * proposed.
   */
  readonly inputs: Readonly<Record<string, number>>;
  /**
   * The signal groups whose preempt input has turned off but whose preemption has not yet been
   * cancelled in the log.
   */
  readonly endedInputs: readonly string[];
  /** The lamp state that the lamp driver last reported. */
  readonly shown: Lamps | null;
}

interface CabinetContext extends CabinetInputs {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
}

const isOwnGroup = ({ id, intersection }: CabinetContext, group: string): boolean =>
  intersection?.nodes?.[group] === id;

/**
 * Returns the id of the preemption that a cabinet's preempt input triggers for a signal group. The
 * id is the same regardless of which node proposes the preemption.
 */
export const localPreemptionId = (
  { intersection }: Pick<CabinetContext, 'intersection'>,
  group: string,
): string => {
  const id = `local:${intersection?.id}/${group}`;
  return id.length <= 64 ? id : digestOf([id]);
};

/**
 * Returns the delay before this node proposes a preemption. Other nodes wait so that the node that
 * controls the signal group proposes first.
 */
const proposalDelayMs = (context: CabinetContext, group: string): number =>
  isOwnGroup(context, group) ? 0 : 2 * context.timing.retryMs;

/** Returns the changes to the machine's context when a cabinet input turns on or off. */
export const applyCabinetInput = (
  context: CabinetContext,
  event: FactOf<'lamps.input'>,
): Partial<CabinetInputs> => {
  const { input, group, active, at } = event;
  const { intersection, calls, inputs, endedInputs, shown } = context;
  const signalGroup = intersection?.groups.find(({ id }) => id === group);
  if (!signalGroup) return {};
  if (input === 'call') {
    const isIgnored = !active || !signalGroup.onCall || shown?.[group] === 'green';
    return isIgnored || calls.includes(group) ? {} : { calls: [...calls, group].sort() };
  }
  if (active === Object.hasOwn(inputs, group)) return {};
  if (!active)
    return { inputs: withoutKey(inputs, group), endedInputs: [...endedInputs, group].sort() };
  const dueMs = at + proposalDelayMs(context, group);
  return {
    inputs: { ...inputs, [group]: dueMs },
    endedInputs: endedInputs.filter((one) => one !== group),
  };
};

/**
 * Updates the tracked state of the cabinet's preempt inputs and pedestrian calls after a command is
 * committed. Returns only the changed fields.
 */
export const applyCommandToInputs = (
  context: CabinetContext,
  event: FactOf<'replica.committed'>,
): Partial<CabinetInputs> => {
  const { command, at } = event;
  const { inputs, endedInputs, calls } = context;
  switch (command.kind) {
    case 'preempt.call': {
      const { id, group } = command;
      if (id !== localPreemptionId(context, group) || !Object.hasOwn(inputs, group)) return {};
      return {
        inputs: { ...inputs, [group]: at + RENEWAL_INTERVAL_MS + proposalDelayMs(context, group) },
      };
    }
    case 'preempt.clear':
      return {
        endedInputs: endedInputs.filter(
          (group) => localPreemptionId(context, group) !== command.id,
        ),
      };
    case 'right.grant': {
      if (command.intersection !== context.intersection?.id) return {};
      // This node may be unable to observe other nodes' lamps. A pedestrian call for another node's
      // signal group therefore counts as served once the leader has scheduled its green.
      const granted = command.grants.map(({ group }) => group);
      const isServed = (group: string) => granted.includes(group) && !isOwnGroup(context, group);
      return { calls: calls.filter((group) => !isServed(group)) };
    }
    default:
      return {};
  }
};
