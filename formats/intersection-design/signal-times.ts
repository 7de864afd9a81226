/** Applies a national method to a layout. The worst movement or conflict point decides each time. */
import { assert } from '../../protocol/assert.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Crossing, Layout, VehicleGroup } from './layout.ts';
import type { Derived, Method } from './method.ts';
import { roundUp } from './quantities.ts';
import type { Site } from './site.ts';

export interface GroupTimes {
  readonly minGreen: Derived;
  readonly maxGreen: Derived;
  readonly amber: Derived;
  readonly redClearance: Derived;
  /** The intergreen to each conflicting signal group. */
  readonly intergreens: ReadonlyMap<string, Derived>;
}

export interface Inputs {
  readonly site: Site;
  readonly layout: Layout;
  readonly method: Method;
}

/** The longest red clearance that a district file accepts. Longer times go into the matrix. */
export const RED_CLEARANCE_S_MAX = 60;
/** A lamp sequence covers a green and the intergreens on both sides, and may last 300 s. */
const INTERGREEN_S_MAX = 120;
const MAX_GREENS_S = { main: 40, through: 30, turn: 20 };

const findLongest = (times: readonly Derived[]): Derived | undefined =>
  times.toSorted((a, b) => b.seconds - a.seconds)[0];

export const timeVehicleGroup = (group: VehicleGroup, inputs: Inputs): GroupTimes => {
  const { site, method } = inputs;
  const amber = findLongest(group.movements.map(({ arm }) => method.computeAmber(arm, site)));
  assert(amber !== undefined, 'a vehicle group has a movement');
  const intergreens = computeIntergreens(group, amber.seconds, inputs);
  const isTurn = group.movements.every(({ direction, arm }) => direction !== 's' && arm.targets.s);
  const kind = isTurn ? 'turn' : 'through';
  return {
    minGreen: method.minGreens[kind],
    maxGreen: {
      seconds: MAX_GREENS_S[group.isMain ? 'main' : kind],
      formula: 'starting value; adjust it to the traffic',
    },
    amber,
    redClearance: computeRedClearance(findLongest([...intergreens.values()]), amber, method),
    intergreens,
  };
};

const computeIntergreens = (
  { id }: VehicleGroup,
  amberS: number,
  { site, layout, method }: Inputs,
): Map<string, Derived> => {
  const intergreens = new Map<string, Derived>();
  for (const point of layout.points.filter(({ ending }) => ending === id)) {
    const { seconds, formula } = site.shuttle
      ? method.computeShuttleIntergreen(site.shuttle, amberS)
      : method.computeIntergreen(point, amberS);
    if (seconds > INTERGREEN_S_MAX) {
      throw new OperatorError(
        `${id} needs an intergreen of ${seconds} s, but the limit is ${INTERGREEN_S_MAX} s; check the distances and speeds, or shorten the site`,
      );
    }
    if (seconds <= (intergreens.get(point.starting)?.seconds ?? 0)) continue;
    const { from, to } = point.movement;
    intergreens.set(point.starting, { seconds, formula: `${from} to ${to}: ${formula}` });
  }
  return intergreens;
};

const computeRedClearance = (
  longest: Derived | undefined,
  amber: Derived,
  { hasMatrix }: Method,
): Derived => {
  if (!longest) return { seconds: 1, formula: 'nominal, because the group has no conflict' };
  const seconds = roundUp(longest.seconds - amber.seconds, 0.1);
  if (seconds > RED_CLEARANCE_S_MAX) {
    const formula = 'the highest value of this field; intergreensS holds the full time';
    return { seconds: RED_CLEARANCE_S_MAX, formula };
  }
  const formula = `longest intergreen - amber = ${longest.seconds} s - ${amber.seconds} s; intergreensS takes precedence`;
  return { seconds, formula: hasMatrix ? formula : longest.formula };
};

export const timeCrossing = ({ id, arm }: Crossing, { layout, method }: Inputs): GroupTimes => {
  const walk = method.computeWalk(arm.widthM);
  const clearance = method.computePedestrianClearance(arm.widthM);
  const intergreen = {
    seconds: clearance.seconds + method.buffer.seconds,
    formula: `clearance + buffer = ${clearance.seconds} s + ${method.buffer.seconds} s`,
  };
  const foes = layout.points.filter(({ starting }) => starting === id);
  return {
    minGreen: walk,
    maxGreen: { seconds: walk.seconds, formula: 'equal to the walk' },
    amber: clearance,
    redClearance: method.buffer,
    intergreens: new Map(foes.map(({ ending }) => [ending, intergreen])),
  };
};
