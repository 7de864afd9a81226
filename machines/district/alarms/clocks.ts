/** Compares the hosts' clocks periodically, and raises an alarm that names each wrong one. */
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

export const clocksWatcher: Watcher<'clocks', { readonly isComparing: boolean }> = {
  initial: { isComparing: false },
  on: {
    'membership.settled': (_event, _node, { isComparing }) =>
      isComparing ? undefined : { state: { isComparing: true }, timeoutMs: COMPARISON_INTERVAL_MS },
    timeout: (_, node) => {
      const faults = node.compareClocks();
      const listHosts = (kind: ClockFault['fault']) =>
        faults.flatMap((one) => (one.fault === kind ? one.node : []));
      return {
        changes: [
          ...endOthers(node, 'clockDiffers', listHosts('differs')),
          ...endOthers(node, 'clockJumped', listHosts('jumped')),
          ...faults.map(raiseFault),
        ],
        timeoutMs: COMPARISON_INTERVAL_MS,
      };
    },
  },
};
