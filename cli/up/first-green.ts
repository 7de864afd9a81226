/** Says what the signals of `greenwave up` wait for, until each has shown its first green. */

import { describeMode } from '../../protocol/district/status/control-mode.ts';
import { formatNames } from '../../protocol/list-text.ts';
import { type NodeView, topLevelStateOf } from '../../visualizer/model/district-view.ts';

export interface PendingIntersection {
  readonly id: string;
  readonly hasLamps: boolean;
  readonly nodes: readonly NodeView[];
}

const DISCOVERY_STATES: readonly unknown[] = ['offline', 'joining'];

/** Returns the first step of the start-up that an intersection has not completed. */
const findPendingStep = ({ hasLamps, nodes }: PendingIntersection): string => {
  if (!hasLamps) return 'the lamp driver to start';
  const memberships = nodes.map(({ machines }) => topLevelStateOf(machines['membership']));
  if (memberships.includes(undefined)) return 'the nodes to start';
  if (memberships.some((state) => DISCOVERY_STATES.includes(state)))
    return 'the nodes to discover each other';
  if (nodes.length > 1) {
    return nodes.some(({ leader }) => leader === undefined)
      ? 'the nodes to elect a leader'
      : 'the leader to grant the right of way';
  }
  const control = nodes[0]?.control;
  if (!control || control.reason === 'awaitingLamps')
    return 'the nodes to check their district files and overrides';
  if (control.reason === 'startUp') return 'the start-up sequence (flash, then all-red) to end';
  if (control.reason === 'override') return 'an override to end';
  const { mode, reason } = describeMode(control);
  return mode === 'inactive' ? `the nodes to take control (${reason})` : 'the first stage to begin';
};

export const WAIT_PREFIX = 'First green: waiting for';
export const WAIT_ENDED = 'First green: no intersection is waiting any more';

/** Returns the step of the intersection that comes first, with all that wait for the same step. */
export const describeWait = (
  pending: readonly PendingIntersection[],
  intersectionCount: number,
): string | undefined => {
  const [first] = pending;
  if (!first) return undefined;
  const step = findPendingStep(first);
  const ids = pending.filter((one) => findPendingStep(one) === step).map(({ id }) => id);
  return `${WAIT_PREFIX} ${step}${ids.length < intersectionCount ? ` at ${formatNames(ids)}` : ''}`;
};
