/**
 * Draws the path of every movement through a junction. Arms are straight and meet in one point.
 * From the centre outwards, an arm has its corner, its crossing and its stop line. A path follows
 * the middle of its lanes, and joins them with a cubic Bézier curve between the corners.
 */
import { countLanes } from './lanes.ts';
import { formatApproachLane, formatExitLane, type Movement } from './layout.ts';
import { type Arm, type Direction, farTurnOf, type Site } from './site.ts';

type Point = readonly [x: number, y: number];

export interface PathPoint {
  readonly point: Point;
  /** Distance from the stop line, along the path. */
  readonly alongM: number;
}

export interface JunctionMovement extends Movement {
  readonly exit: Arm;
  /** From the corner of the approach to the corner of the exit. */
  readonly path: readonly PathPoint[];
}

/** A curve of 40 m is sampled every half metre. */
const CURVE_STEPS = 80;
/** The length of a Bézier handle relative to the chord. It approximates a quarter circle. */
const HANDLE = 0.39;

const toRadians = (degrees: number): number => (degrees * Math.PI) / 180;

export const distanceM = (a: Point, b: Point): number =>
  Math.sqrt((a[0] - b[0]) ** 2 + (a[1] - b[1]) ** 2);

/** Returns the distance from the centre to the end of an arm's corners. */
const computeCornerM = (arm: Arm, { arms, cornerRadiusM }: Site): number => {
  const kerbsM = arms
    .filter(({ id }) => id !== arm.id && id !== arm.opposite)
    .map(({ bearingDeg, widthM }) => {
      const angle = toRadians(bearingDeg - arm.bearingDeg);
      const meetM = (widthM + arm.widthM * Math.cos(angle)) / (2 * Math.abs(Math.sin(angle)));
      return Math.max(meetM, widthM / 2);
    });
  return Math.max(...kerbsM) + cornerRadiusM;
};

/**
 * Returns the middle of a lane at a distance from the centre.
 *
 * @param slot - The lane, counted across the whole arm from the kerb of the approach.
 */
const locate = (arm: Arm, slot: number, outM: number, { side }: Site): Point => {
  const laneWidthM = arm.widthM / (arm.lanes.length + arm.exitLanes);
  const fromAxisM = (arm.widthM / 2 - (slot + 0.5) * laneWidthM) * (side === 'right' ? 1 : -1);
  const [sin, cos] = [Math.sin(toRadians(arm.bearingDeg)), Math.cos(toRadians(arm.bearingDeg))];
  return [outM * sin - fromAxisM * cos, outM * cos + fromAxisM * sin];
};

export const drawMovements = (site: Site): JunctionMovement[] =>
  site.arms.flatMap((arm) =>
    arm.lanes.flatMap((directions, lane) =>
      directions.flatMap((direction) => {
        const exit = site.arms.find(({ id }) => id === arm.targets[direction]);
        return exit ? [drawMovement({ arm, lane, direction, exit }, site)] : [];
      }),
    ),
  );

interface Route {
  readonly arm: Arm;
  readonly lane: number;
  readonly direction: Direction;
  readonly exit: Arm;
}

const drawMovement = ({ arm, lane, direction, exit }: Route, site: Site): JunctionMovement => {
  // Far-side turns keep to the centre line, and all other traffic to the kerb.
  const spare = exit.exitLanes - countLanes(arm.lanes, direction);
  const exitLane =
    countLanes(arm.lanes.slice(0, lane), direction) +
    (direction === farTurnOf(site.side) ? spare : 0);
  const exitSlot = exit.lanes.length + exit.exitLanes - 1 - exitLane;
  const [startM, endM] = [computeCornerM(arm, site), computeCornerM(exit, site)];
  const [start, end] = [locate(arm, lane, startM, site), locate(exit, exitSlot, endM, site)];
  const handleM = HANDLE * distanceM(start, end);
  const curve = sampleCurve([
    start,
    locate(arm, lane, startM - handleM, site),
    locate(exit, exitSlot, endM - handleM, site),
    end,
  ]);
  const crossingM = ({ hasCrossing }: Arm) => (hasCrossing ? site.crossingWidthM : 0);
  const approachM = arm.setbackM + crossingM(arm);
  let alongM = approachM;
  const path = curve.map((point, k) => {
    alongM += distanceM(curve[k - 1] ?? point, point);
    return { point, alongM };
  });
  const turnAngle = Math.acos(-Math.cos(toRadians(exit.bearingDeg - arm.bearingDeg)));
  return {
    arm,
    exit,
    from: formatApproachLane(arm, lane),
    to: formatExitLane(exit, exitLane),
    direction,
    lengthM: alongM + crossingM(exit),
    radiusM: (alongM - approachM) / turnAngle,
    path,
  };
};

const sampleCurve = ([a, b, c, d]: readonly [Point, Point, Point, Point]): Point[] =>
  Array.from({ length: CURVE_STEPS + 1 }, (_, step) => {
    const t = step / CURVE_STEPS;
    const u = 1 - t;
    const blend = (k: 0 | 1) =>
      u ** 3 * a[k] + 3 * u * u * t * b[k] + 3 * u * t * t * c[k] + t ** 3 * d[k];
    return [blend(0), blend(1)];
  });
