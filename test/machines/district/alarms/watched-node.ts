/** Runs the watchers of the node n1 at x1 in virtual time, without any machines. */

import { AlarmRunner } from '../../../../actors/alarm-list/alarm-runner.ts';
import { AlarmTracker } from '../../../../actors/alarm-list/alarm-tracker.ts';
import type { NodeView, WatchedEvent } from '../../../../machines/district/alarms/watcher.ts';
import { nodeWatchers } from '../../../../machines/node.ts';
import type { AlarmChange } from '../../../../protocol/alarms.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { alarmTable } from '../../../../protocol/district/alarm-table.ts';
import { VirtualClock } from '../../../../simulation/district/virtual-clock.ts';

type WithTypeOnly<E> = E extends WatchedEvent ? Pick<E, 'type'> & Partial<E> : never;

/** An event with the fields that matter, a wait in milliseconds, or a change of the node's view. */
export type Input = WithTypeOnly<WatchedEvent> | number | { readonly view: Partial<NodeView> };

export const createWatchedNode = () => {
  const clock = new VirtualClock();
  const changes: (AlarmChange & { readonly atMs: number })[] = [];
  const alarms = new AlarmTracker({
    node: 'n1',
    wall: clock.now,
    onChange: (change) => changes.push({ ...change, atMs: clock.now() }),
  });
  const node: NodeView = {
    id: 'n1',
    intersection: 'x1',
    expect: 5,
    district: { fallbackCycle: true },
    store: { id: 's', isRetired: false },
    timing: lan(),
    get alarms() {
      return alarms.active;
    },
    driverLacksFlash: () => false,
    readRoster: () => undefined,
    readQuorum: () => undefined,
    readPlans: () => undefined,
    listPeers: () => [],
    readAddress: () => undefined,
    compareClocks: () => [],
  };
  const runner = new AlarmRunner(
    { watchers: nodeWatchers, rules: alarmTable },
    alarms,
    clock,
    node,
  );
  const see = (...inputs: readonly Input[]) => {
    for (const input of inputs) {
      if (typeof input === 'number') clock.run(clock.now() + input);
      else if ('type' in input) runner.onEvent({ ...input, at: clock.now() } as WatchedEvent);
      else Object.assign(node, input.view);
    }
  };
  return { alarms, changes, runner, see };
};
