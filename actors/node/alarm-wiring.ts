/** Connects the watchers of alarms to a node's bus, and gives them their view of the node. */

import type { NodeView } from '../../machines/district/alarms/watcher.ts';
import { alarmTable } from '../../protocol/district/alarm-table.ts';
import type { BusEvent } from '../../protocol/district/events/event.ts';
import { countExpectedNodes, intersectionOf, isShared } from '../../protocol/district/queries.ts';
import { AlarmRunner } from '../alarm-list/alarm-runner.ts';
import type { AlarmTracker } from '../alarm-list/alarm-tracker.ts';
import type { NodeWiring, ResolvedNodeOptions } from './node-wiring.ts';
import { readPeerAddress, readQuorumStatus, readRosterView } from './roster-view.ts';

export const connectWatchers = (
  wiring: NodeWiring,
  { id, district, store, clock, cabinet, isObserver }: ResolvedNodeOptions,
  tracker: AlarmTracker,
): AlarmRunner => {
  const { stateOf } = wiring;
  let { timing } = district;
  const intersection = intersectionOf(district, id);
  const node: NodeView = {
    id,
    intersection: intersection?.id,
    sharedGroups:
      intersection && isShared(intersection)
        ? intersection.groups.flatMap((group) =>
            intersection.nodes?.[group.id] === id ? group.id : [],
          )
        : undefined,
    expect: countExpectedNodes(district),
    district,
    store: { id: store.id, isRetired: store.recovered.isRetired === true },
    get timing() {
      return timing;
    },
    get alarms() {
      return tracker.active;
    },
    get driverLacksFlash() {
      return cabinet?.driver.lacksFlash === true;
    },
    readRoster: () => readRosterView(stateOf),
    readQuorum: () => readQuorumStatus(stateOf),
    readPlans: () => stateOf('coordination')?.context,
    listPeers: () => stateOf('membership')?.context.view.map(([peer]) => peer) ?? [],
    readAddress: (peer) => readPeerAddress(stateOf, peer),
    compareClocks: () => wiring.majorityClock.compare(),
  };
  const runner = new AlarmRunner(
    { watchers: wiring.kind.watchers, rules: alarmTable },
    tracker,
    clock,
    node,
  );
  if (isObserver) return runner;
  wiring.watch((event) => {
    if (event.type === 'contract.changed') ({ timing } = event);
    // The bus also carries messages from other nodes.
    runner.onEvent(event as BusEvent);
  });
  wiring.onStop(() => runner.stop());
  return runner;
};
