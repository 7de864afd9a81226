/** Creates a node with all machines, and with the reports and journal lines about its signals. */
import { assertDeliveryOrder } from '../../../machines/delivery-order.ts';
import {
  type NodeMachines,
  nodeMachine,
  nodeMachines,
  nodeWatchers,
  statusReaders,
} from '../../../machines/node.ts';
import { collectStatusValues } from '../../../protocol/district/events/status-fields.ts';
import { assemble } from '../../node/assembly.ts';
import type { NodeKind } from '../../node/node-kind.ts';
import { attachActivityJournal } from '../observability/activity-journal.ts';
import { attachLeaseReasons } from '../observability/lease-reasons.ts';
import { computeNodeForecast } from '../observability/node-forecast.ts';
import { readRetimingExclusions } from '../observability/retiming-view.ts';
import { readScheduleStatus } from '../observability/schedule-view.ts';
import type { GreenwaveNode, NodeOptions } from './node-types.ts';

export type { GreenwaveNode, NodeOptions };

assertDeliveryOrder(Object.keys(nodeMachines));

const NODE: NodeKind = {
  supervisor: nodeMachine,
  machines: nodeMachines,
  watchers: nodeWatchers,
  forecast: computeNodeForecast,
  readStatusValues: (stateOf) => collectStatusValues((name) => statusReaders[name](stateOf)),
  readPlanning: (stateOf) => {
    const notRetimed = readRetimingExclusions(stateOf);
    const schedule = readScheduleStatus(stateOf);
    return notRetimed && { notRetimed, ...(schedule && { schedule }) };
  },
};

/**
 * Creates a node, which does not run until `start` is called.
 *
 * @param machines The machines to run. Simulations pass compiled copies.
 * @throws A `ConfigError` that lists every problem with the options.
 */
export const createNode = (
  options: NodeOptions,
  machines: NodeMachines = nodeMachines,
): GreenwaveNode =>
  assemble(options, NODE, {
    machines,
    extendJournal: (wiring, resolved) => {
      const listLeaseHolds = attachLeaseReasons(wiring, resolved);
      if (resolved.hasContents) attachActivityJournal(wiring, resolved, listLeaseHolds);
    },
  });
