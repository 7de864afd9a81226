/**
 * How much two neighbouring intersections gain from being run together: the more vehicles can come
 * from one to the other, and the shorter the street, the more arrive as a platoon. This is the
 * coupling index of signal engineers (volume by length), with the capacity of the link as its volume:
 * a district file has no counts, but engineers gave more lanes and more green where more traffic is.
 */
import type { Intersection, Link, Program } from '../../../protocol/district/district.ts';
import { litBy } from '../../../protocol/district/queries.ts';

/** Signals that run by one cycle are a corridor already. */
const CORRIDOR_FACTOR = 2;
/** The share of green where no program says it. */
const GREEN_SHARE_USUAL = 0.4;

/** The coupling of a link between two intersections. It compares links of one city, and has no unit. */
export const couplingOf = (
  { lengthM, lanes = 1, toGroups = [] }: Link,
  from: Intersection,
  to: Intersection,
): number => {
  const [before, program] = [from.programs?.[0], to.programs?.[0]];
  const isCorridor = program && before && cycleOf(program) === cycleOf(before);
  const shares = program ? toGroups.map((group) => greenShare(program, to, group)) : [];
  const share = shares.length > 0 ? Math.max(...shares) : GREEN_SHARE_USUAL;
  return ((lanes * share) / lengthM) * (isCorridor ? CORRIDOR_FACTOR : 1);
};

const cycleOf = ({ steps, timetable }: Program): number =>
  timetable?.cycleS ?? steps.reduce((sum, { greenS, splitS = greenS }) => sum + splitS, 0);

const greenShare = (program: Program, { stages }: Intersection, group: string): number => {
  const lit = new Set(stages.filter((one) => litBy(one).includes(group)).map(({ id }) => id));
  const greenS = program.steps.reduce(
    (sum, step) => sum + (lit.has(step.stage) ? step.greenS : 0),
    0,
  );
  return greenS / cycleOf(program);
};
