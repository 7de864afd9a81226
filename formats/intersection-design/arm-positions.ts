/** Places the arms of a site, and finds the arm that each direction of travel leads to. */
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { COMPASS } from '../import/group-names.ts';
import type { Arm } from './site.ts';

type Bearing = Pick<Arm, 'id' | 'bearingDeg'>;
export type ArmPosition = Pick<Arm, 'id' | 'bearingDeg' | 'targets' | 'opposite'>;

/** Arms at a sharper angle overlap for so long that they need a drawing. */
const ANGLE_DEG_MIN = 30;
/** Two arms at a smaller angle are not one road. */
const ROAD_ANGLE_DEG_MIN = 120;
const SECTOR_DEG = 360 / COMPASS.length;
const POINTS: readonly string[] = COMPASS;

export const compassBearingOf = (id: string): number => POINTS.indexOf(id) * SECTOR_DEG;

const clockwiseDeg = (fromDeg: number, toDeg: number): number => (toDeg - fromDeg + 360) % 360;

const angleDeg = (aDeg: number, bDeg: number): number =>
  Math.min(clockwiseDeg(aDeg, bDeg), clockwiseDeg(bDeg, aDeg));

/** Throws an `OperatorError` if the arms do not form the roads of a junction. */
export const placeArms = (arms: readonly Bearing[]): ArmPosition[] => {
  checkBearings(arms);
  const roads = findRoads(arms);
  return arms.map((arm) => {
    const opposite = roads.find((road) => road.includes(arm))?.find((other) => other !== arm);
    const others = listClockwise(arm, arms);
    const [first, last] = [others[0], others.at(-1)];
    const targets = {
      ...(first && first !== opposite && { l: first.id }),
      ...(opposite && { s: opposite.id }),
      ...(last && last !== opposite && { r: last.id }),
    };
    return { ...arm, targets, opposite: opposite?.id };
  });
};

const listClockwise = (from: Bearing, arms: readonly Bearing[]): Bearing[] =>
  arms
    .filter((arm) => arm !== from)
    .sort(
      (a, b) =>
        clockwiseDeg(from.bearingDeg, a.bearingDeg) - clockwiseDeg(from.bearingDeg, b.bearingDeg),
    );

/** Readers of the district file see only the names, so these must give the true order. */
const checkBearings = (arms: readonly Bearing[]): void => {
  for (const arm of arms) {
    const namedDeg = compassBearingOf(arm.id);
    if (angleDeg(arm.bearingDeg, namedDeg) >= SECTOR_DEG) {
      const nearest = COMPASS[Math.round(arm.bearingDeg / SECTOR_DEG) % COMPASS.length];
      throw new OperatorError(
        `--arm ${arm.id}: a bearing of ${arm.bearingDeg}° is ${SECTOR_DEG}° or more from ${arm.id}; name the arm ${nearest} in --arms`,
      );
    }
  }
  for (const arm of arms) {
    const [next = arm] = listClockwise(arm, arms);
    const gapDeg = clockwiseDeg(arm.bearingDeg, next.bearingDeg);
    if (gapDeg < ANGLE_DEG_MIN) {
      throw new OperatorError(
        `the arms ${arm.id} and ${next.id} are ${gapDeg}° apart, but at least ${ANGLE_DEG_MIN}° are required; correct their bearings`,
      );
    }
    const namedGapDeg = clockwiseDeg(compassBearingOf(arm.id), compassBearingOf(next.id));
    if (Math.abs(namedGapDeg - gapDeg) > 180) {
      throw new OperatorError(
        `the bearings of ${arm.id} and ${next.id} are in the opposite order of their names; swap the names`,
      );
    }
  }
};

/** Returns the pairs of opposite arms. Of three arms, the straightest pair is the road. */
const findRoads = (arms: readonly Bearing[]): Bearing[][] => {
  const straightness = ([a, b]: readonly [Bearing, Bearing]) =>
    angleDeg(a.bearingDeg, b.bearingDeg);
  const pairs = arms
    .flatMap((a, k) => arms.slice(k + 1).map((b): [Bearing, Bearing] => [a, b]))
    .sort((one, other) => straightness(other) - straightness(one));
  const roads =
    arms.length === 4
      ? pairs.filter(([a, b]) => listClockwise(a, arms)[1] === b)
      : pairs.slice(0, 1);
  const bent = roads.find((road) => straightness(road) < ROAD_ANGLE_DEG_MIN);
  if (!bent) return roads;
  throw new OperatorError(
    `the arms ${bent[0].id} and ${bent[1].id} must form one road, but are only ${straightness(bent)}° apart (at least ${ROAD_ANGLE_DEG_MIN}°); correct --arms or their bearings`,
  );
};
