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
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { maxGreenMs } from '../intersection-model/stage-sequence.ts';
import { hasMaximumRecall } from '../vehicle-detection/recall.ts';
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
export const chooseActuatedStage = (view: TrafficView, greenMs: number): Stage | null => {
  const { intersection, stage, expected } = view;
  const lit = new Set(greenGroupsOf(stage));
  const overdueGroup = expected.overdue.find((group) => !lit.has(group));
  const urgent =
    overdueGroup === undefined ? null : findNextStageServing(view, new Set([overdueGroup]));
  if (urgent) return urgent;
  const next = findNextCalledStage(view);
  if (!next) return null;
  if (greenMs >= maxGreenMs(intersection, stage)) return next;
  if (hasMaximumRecall(intersection, stage)) return null;
  return hasExtendingVehicle(view) ? null : next;
};

/** True if a vehicle arrives within the passage time and extends the current green. */
const hasExtendingVehicle = ({
  stage,
  expected,
}: Pick<TrafficView, 'stage' | 'expected'>): boolean => {
  const lit = new Set(greenGroupsOf(stage));
  const blocked = new Set([...expected.stuck, ...expected.barred]);
  return expected.lanes.some(({ vehicles }) => {
    const [first] = vehicles;
    const canDischarge = (group: string) => lit.has(group) && !blocked.has(group);
    return first?.groups.some(canDischarge) && first.etaS <= PASSAGE_S;
  });
};

/**
 * Classifies the termination of the current green as gap-out or max-out. Returns undefined for a
 * force-off.
 */
export const classifyTermination = (
  view: TrafficView,
  greenMs: number,
): 'gapOut' | 'maxOut' | undefined => {
  if (!hasExtendingVehicle(view)) return 'gapOut';
  return greenMs >= maxGreenMs(view.intersection, view.stage) ? 'maxOut' : undefined;
};

/**
 * Returns the next stage in the cycle that has a call, ignoring calls that the current stage
 * already serves.
 */
const findNextCalledStage = (view: TrafficView): Stage | null => {
  const { stage, expected, walks } = view;
  const lit = new Set(greenGroupsOf(stage));
  const waiting = expected.lanes.flatMap(({ vehicles }) =>
    vehicles.flatMap(({ groups }) => (groups.some((group) => lit.has(group)) ? [] : groups)),
  );
  const pedestrianCalls = walks.filter((group) => !lit.has(group));
  return findNextStageServing(view, new Set([...waiting, ...pedestrianCalls]));
};

/** Returns the next stage in sequence that serves one of the signal groups in `calls`. */
const findNextStageServing = (
  { intersection: { stages }, stage }: TrafficView,
  calls: ReadonlySet<string>,
): Stage | null => {
  const index = stages.findIndex(({ id }) => id === stage.id);
  const order = [...stages.slice(index + 1), ...stages.slice(0, Math.max(0, index))];
  return (
    order.find((candidate) => greenGroupsOf(candidate).some((group) => calls.has(group))) ?? null
  );
};
