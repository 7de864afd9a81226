/**
 * Actuated control, in NEMA terms. A green is extended while vehicles keep arriving within the
 * passage time. It gaps out at the first gap, or maxes out at its maximum green if there is a
 * conflicting call. The next stage with a call is then served. Without a conflicting call, the
 * controller rests in green. A green on maximum recall does not gap out.
 *
 * An overdue signal group is served next, regardless of the stage order. Otherwise, at an
 * intersection with six saturated approaches, greens that all max out would cause waits of five
 * minutes.
 */
import type { Stage } from '../../protocol/district/district.ts';
import { litBy } from '../../protocol/district/queries.ts';
import { maxGreenMs } from '../intersection-model/stage-sequence.ts';
import { isHeldToMaximum } from '../vehicle-detection/recall.ts';
import type { TrafficView } from './planner-input.ts';

/**
 * Passage time in seconds. A vehicle that can reach the stop line within this time extends the
 * green.
 */
const PASSAGE_S = 3;

/**
 * Returns the stage to switch to now, or null to extend the current green. `greenMs` is the elapsed
 * green time.
 */
export const actuate = (view: TrafficView, greenMs: number): Stage | null => {
  const { intersection, stage, expected } = view;
  const lit = new Set(litBy(stage));
  const late = expected.overdue.find((group) => !lit.has(group));
  const urgent = late === undefined ? null : stageAfter(view, new Set([late]));
  if (urgent) return urgent;
  const next = calledAfter(view);
  if (!next) return null;
  if (greenMs >= maxGreenMs(intersection, stage)) return next;
  if (isHeldToMaximum(intersection, stage)) return null;
  return isComing(view) ? null : next;
};

/** True if a vehicle arrives within the passage time and extends the current green. */
const isComing = ({ stage, expected }: Pick<TrafficView, 'stage' | 'expected'>): boolean => {
  const lit = new Set(litBy(stage));
  const blind = new Set([...expected.stuck, ...expected.barred]);
  return expected.lanes.some(({ vehicles }) => {
    const [first] = vehicles;
    const goes = (group: string) => lit.has(group) && !blind.has(group);
    return first?.groups.some(goes) && first.etaS <= PASSAGE_S;
  });
};

/**
 * Classifies the termination of the current green as gap out or max out. Returns undefined if
 * sensor control forces the green off.
 */
export const endedBy = (view: TrafficView, greenMs: number): 'gapOut' | 'maxOut' | undefined => {
  if (!isComing(view)) return 'gapOut';
  return greenMs >= maxGreenMs(view.intersection, view.stage) ? 'maxOut' : undefined;
};

/** Returns the next stage in sequence that has a call which the current stage does not serve. */
const calledAfter = (view: TrafficView): Stage | null => {
  const { stage, expected, walks } = view;
  const lit = new Set(litBy(stage));
  const waiting = expected.lanes.flatMap(({ vehicles }) =>
    vehicles.flatMap(({ groups }) => (groups.some((group) => lit.has(group)) ? [] : groups)),
  );
  const others = walks.filter((group) => !lit.has(group));
  return stageAfter(view, new Set([...waiting, ...others]));
};

/** Returns the next stage in sequence that serves one of the signal groups in `calls`. */
const stageAfter = (
  { intersection: { stages }, stage }: TrafficView,
  calls: ReadonlySet<string>,
): Stage | null => {
  const place = stages.findIndex(({ id }) => id === stage.id);
  const order = [...stages.slice(place + 1), ...stages.slice(0, Math.max(0, place))];
  return order.find((one) => litBy(one).some((group) => calls.has(group))) ?? null;
};
