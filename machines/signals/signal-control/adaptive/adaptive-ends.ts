/** Maps the end of a green under adaptive control to the event that a controller logs. */
import { statedMaxGreenS } from '../../../../protocol/district/signal-rules.ts';
import { type EndOf, forceOff } from '../../intersection-model/green-reasons.ts';
import { hasActuation } from '../actuated/detector-calls.ts';
import type { TrafficView } from '../planner/planner-input.ts';

/**
 * Returns the reasons for the greens that `rule` ends now. Each is a force-off, unless its signal
 * group has no more arrivals or would pass its stated maximum before the next sensor update.
 */
export const explainAdaptiveEnds =
  ({ intersection, expected }: TrafficView, rule: string): EndOf =>
  (id, { sinceMs, untilMs }) => {
    const group = intersection.groups.find((one) => one.id === id && one.kind !== 'pedestrian');
    if (!group || untilMs === null) return forceOff(rule);
    if (!hasActuation(expected, group)) return { reason: 'gapOut', rule };
    const maxS = statedMaxGreenS(group) ?? Number.POSITIVE_INFINITY;
    const isMaxedOut = (untilMs - sinceMs) / 1000 + expected.stepS > maxS;
    return isMaxedOut ? { reason: 'maxOut', rule } : forceOff(rule);
  };
