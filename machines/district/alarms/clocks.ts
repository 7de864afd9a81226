/**
 * Compares the hosts' clocks periodically, and raises an alarm that names each wrong one.
 *
 * The time base takes the zone of the majority, so a node with another zone also reports itself. It
 * runs the right plan while it has a leader, but would run the wrong one after starting alone.
 */
import { formatUtcOffset } from '../../../protocol/district/time-zone.ts';
import { formatClockOffset } from '../../../protocol/time-span.ts';
import { endOthers } from '../../cluster/alarms/watcher.ts';
import type { ClockFault } from '../time-base/majority-time.ts';
import { raise, type Watcher } from './watcher.ts';

const COMPARISON_INTERVAL_MS = 5_000;

const raiseFault = ({ node, fault, byMs }: ClockFault) =>
  fault === 'differs'
    ? raise('clockDiffers', {
        about: node,
        cause: byMs > 0 ? 'ahead' : 'behind',
        details: null,
        reason: `the clock of ${node} is ${formatClockOffset(byMs)} the majority time; check its time synchronisation`,
      })
    : raise('clockJumped', {
        about: node,
        cause: byMs > 0 ? 'forward' : 'back',
        details: null,
        reason: `the majority time has jumped, and is now ${formatClockOffset(byMs)} what it was; check the time synchronisation`,
      });

interface State {
  readonly isComparing: boolean;
  /** The UTC offsets of this node's own time zone and of the time base, once they are known. */
  readonly ownZoneMs?: number | undefined;
  readonly baseZoneMs?: number | undefined;
  /** At a change of daylight saving time, the offsets may differ for one comparison. */
  readonly didZonesDiffer?: boolean;
}

const findZoneFault = (node: string, { ownZoneMs, baseZoneMs }: State) =>
  ownZoneMs === undefined || baseZoneMs === undefined || ownZoneMs === baseZoneMs
    ? undefined
    : raise('clockDiffers', {
        about: node,
        cause: 'zone',
        reason: `the time zone of ${node} is ${formatUtcOffset(ownZoneMs)}, but the plans run in ${formatUtcOffset(baseZoneMs)}; give all district files the same "timeZone"`,
      });

export const clocksWatcher: Watcher<'clocks', State> = {
  initial: { isComparing: false },
  on: {
    'membership.settled': (_event, _node, state) =>
      state.isComparing
        ? undefined
        : { state: { ...state, isComparing: true }, timeoutMs: COMPARISON_INTERVAL_MS },
    'clock.sampled': ({ host }, _node, state) => ({ state: { ...state, ownZoneMs: host?.zoneMs } }),
    'timebase.changed': ({ local }, _node, state) => ({
      state: { ...state, baseZoneMs: local?.zoneMs },
    }),
    timeout: (_, node, state) => {
      const raises = node.compareClocks().map(raiseFault);
      const listHosts = (kind: 'clockDiffers' | 'clockJumped') =>
        raises.flatMap(({ alarm, about = [] }) => (alarm === kind ? about : []));
      const zoneFault = findZoneFault(node.id, state);
      // A clock with the wrong date may be in another season, which says nothing about its zone.
      if (zoneFault && state.didZonesDiffer && !listHosts('clockDiffers').includes(node.id))
        raises.push(zoneFault);
      return {
        state: { ...state, didZonesDiffer: zoneFault !== undefined },
        changes: [
          ...endOthers(node, 'clockDiffers', listHosts('clockDiffers')),
          ...endOthers(node, 'clockJumped', listHosts('clockJumped')),
          ...raises,
        ],
        timeoutMs: COMPARISON_INTERVAL_MS,
      };
    },
  },
};
