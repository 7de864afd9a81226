/**
 * Gated service, as in polling systems: a protected green serves the queue that stood when it began.
 * A pure helper function for `green-rules.ts`.
 *
 * The planner underrates what it costs to cut a queue off. Its plans hold no later arrivals, so they
 * return to that lane when nobody else waits. A busy intersection never gets there, and a turn lane,
 * whose rate is lower than that of several through lanes, is cut off again each time.
 *
 * Rejected alternatives, all of which correct the model instead: later arrivals at the measured flow,
 * a higher cost for the length of a plan, a cost for each vehicle that is left behind, and more weight
 * for a single lane or a long wait. None gained half as much. Letting the planner choose among the
 * stages that cut no queue, instead of holding the green, added 15 % to the delay.
 */
import type { Stage } from '../../../../protocol/district/district.ts';
import { lampIn, openGreenOf } from '../../intersection-model/green-times.ts';
import { isTurnLane, isUnopposedTurn } from '../../intersection-model/turn-index.ts';
import { isPedestrianWaiting, type TimedView } from '../planner/planner-input.ts';

/**
 * Returns the most vehicles of one moving queue that the change to `next` would leave behind, and
 * that have waited for longer than their green has lasted. Main-street priority may cut a queue off.
 * While a pedestrian waits, only turn lanes count, because the long queues of through lanes would
 * lengthen that wait.
 */
export const countGatedVehicles = (view: TimedView, next: Stage): number => {
  const { intersection, stage, expected, history, mainStreet = [] } = view;
  if (mainStreet.some((group) => lampIn(next, group) && !lampIn(stage, group))) return 0;
  const lanes = isPedestrianWaiting(view)
    ? expected.lanes.filter(({ lane }) => isTurnLane(intersection, lane))
    : expected.lanes;
  const isCutOff = (group: string, waitedS: number) => {
    const open = openGreenOf(history.times, group);
    if (open?.lamp !== 'green' || next.green.includes(group)) return false;
    // Its arrow is an extra: the permissive green serves such a turn as fast.
    if (isUnopposedTurn(intersection, group)) return false;
    return waitedS * 1000 > history.atMs - open.fromMs;
  };
  const counts = lanes
    .filter(({ isDischarging }) => isDischarging)
    .map(({ vehicles }) => {
      const index = vehicles.findIndex(
        ({ groups, waitedS }) => !groups.some((group) => isCutOff(group, waitedS)),
      );
      return index < 0 ? vehicles.length : index;
    });
  return Math.max(0, ...counts);
};
