/**
 * The warm-up before SUMO starts, during which the simulated nodes discover each other, form a
 * cluster and switch on their lamps.
 */
import { computePowerUpMs } from '../../machines/signals/intersection-model/start-up.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';

const WARM_UP_S_MIN = 30;
/** Allows for the start of a node and a red-amber, in addition to the start-up all-red. */
const START_UP_MARGIN_S = 5;
/** A controller may start out of step with its offset, and takes cycles to catch up. */
const TRANSITION_CYCLES = 3;
const TRANSITION_S_MAX = 900;

/**
 * Returns the virtual time of the nodes at which SUMO starts, in whole seconds. It covers the
 * longest start-up all-red, and the transition to each offset. The offsets of the signal
 * programs are shifted by this time, so that they stay aligned with SUMO time.
 */
export const computeWarmUpS = ({
  intersections,
  plans = [],
}: {
  readonly intersections: readonly Intersection[];
  readonly plans?: readonly Plan[] | undefined;
}): number =>
  Math.max(
    WARM_UP_S_MIN,
    ...intersections.map(
      (one) =>
        Math.ceil(computePowerUpMs(one) / 1000) +
        START_UP_MARGIN_S +
        Math.min(TRANSITION_S_MAX, Math.ceil(TRANSITION_CYCLES * findTransitionCycleS(one, plans))),
    ),
  );

/**
 * Returns the cycle with which an intersection must get in step, or 0. Under a plan, it starts in
 * step unless it must begin with a given stage.
 */
const findTransitionCycleS = (intersection: Intersection, plans: readonly Plan[]): number => {
  const { id, control, stageAfterFlash, programs: [program] = [] } = intersection;
  if (control === 'coordinated' && stageAfterFlash !== undefined) {
    const cyclesS = plans.flatMap(({ cycleS, intersections }) =>
      intersections.flatMap((part) =>
        part.id === id && !part.free ? (part.cycleS ?? cycleS) : [],
      ),
    );
    return Math.max(0, ...cyclesS);
  }
  if (control !== 'fixed' || !program) return 0;
  const splitsS = program.steps.reduce((sum, { greenS, splitS = greenS }) => sum + splitS, 0);
  return program.timetable?.cycleS ?? splitsS;
};
