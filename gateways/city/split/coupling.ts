/**
 * Estimates how much two adjacent intersections benefit from coordination. The more vehicles can
 * travel between them and the shorter the street, the more vehicles arrive in platoons. This is the
 * coupling index of traffic engineering (volume divided by length), with the link's capacity in
 * place of its volume: a district file has no traffic counts, but busier streets are usually given
 * more lanes and more green time.
 */
import type { Intersection, Link, Program } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';

/**
 * Factor that increases the weight of a link between two signals with the same cycle length,
 * because such signals are already coordinated.
 */
const CORRIDOR_FACTOR = 2;
/**
 * Default green ratio (green time divided by cycle length), used if no signal program specifies
 * one.
 */
const DEFAULT_GREEN_SHARE = 0.4;

/**
 * Computes the coupling index of a link: how much its two intersections benefit from coordination.
 * The value has no unit, and is only comparable between links of the same city.
 */
export const computeCoupling = (
  { lengthM, lanes = 1, toGroups = [] }: Link,
  from: Intersection,
  to: Intersection,
): number => {
  const [upstreamProgram, program] = [from.programs?.[0], to.programs?.[0]];
  const isCorridor =
    program && upstreamProgram && computeCycleS(program) === computeCycleS(upstreamProgram);
  const shares = program ? toGroups.map((group) => computeGreenShare(program, to, group)) : [];
  const share = shares.length > 0 ? Math.max(...shares) : DEFAULT_GREEN_SHARE;
  return ((lanes * share) / lengthM) * (isCorridor ? CORRIDOR_FACTOR : 1);
};

const computeCycleS = ({ steps, timetable }: Program): number =>
  timetable?.cycleS ?? steps.reduce((sum, { greenS, splitS = greenS }) => sum + splitS, 0);

const computeGreenShare = (program: Program, { stages }: Intersection, group: string): number => {
  const greenStages = new Set(
    stages.filter((one) => greenGroupsOf(one).includes(group)).map(({ id }) => id),
  );
  const greenS = program.steps.reduce(
    (sum, step) => sum + (greenStages.has(step.stage) ? step.greenS : 0),
    0,
  );
  return greenS / computeCycleS(program);
};
