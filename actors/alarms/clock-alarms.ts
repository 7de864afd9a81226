/** Compares the hosts' clocks periodically, and raises an alarm that names each wrong one. */

import type { ClockFault } from '../../machines/time-base/majority-time.ts';
import { formatClockOffset } from '../../protocol/time-span.ts';
import { COMPARISON_INTERVAL_MS } from '../bus/majority-clock.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

const kindOf = ({ fault }: ClockFault) => (fault === 'differs' ? 'clockDiffers' : 'clockJumped');

const describe = ({ node, fault, byMs }: ClockFault): string =>
  fault === 'differs'
    ? `the clock of ${node} is ${formatClockOffset(byMs)} the district's time; check its time synchronisation`
    : `the district's time has jumped, and is now ${formatClockOffset(byMs)} what it was; check the time synchronisation`;

export const watchClocks = (
  wiring: NodeWiring,
  { clock }: ResolvedNodeOptions,
  alarms: AlarmTracker,
): void => {
  let reported: readonly ClockFault[] = [];
  let timer: unknown;
  const compare = () => {
    timer = clock.setTimeout(compare, COMPARISON_INTERVAL_MS);
    const faults = wiring.majorityClock.compare();
    for (const earlier of reported) {
      if (faults.some(({ node, fault }) => node === earlier.node && fault === earlier.fault))
        continue;
      alarms.end(kindOf(earlier), earlier.node);
    }
    for (const fault of faults) alarms.raise(kindOf(fault), describe(fault), fault.node);
    reported = faults;
  };
  wiring.watch(({ type }) => {
    if (type === 'membership.settled') timer ??= clock.setTimeout(compare, COMPARISON_INTERVAL_MS);
  });
  wiring.onStop(() => clock.clearTimeout(timer));
};
