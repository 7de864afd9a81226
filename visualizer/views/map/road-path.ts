/**
 * Maps vehicle positions on a road to pixel coordinates.
 * Intersections are drawn enlarged, which leaves too little space to draw roads to scale. The first
 * part of each road is therefore drawn as the path across the upstream intersection, from its stop
 * line to its exit. The rest of the road is mapped linearly between that exit and the next stop
 * line.
 */

import type { RoadRecord } from '../../../protocol/journal/traffic-lines.ts';
import {
  type Camera,
  direction,
  type Size,
  STOP_LINE_RADII,
  toPane,
  type Vector,
} from '../../model/geometry.ts';
import { ENTRY_SECTION_RATIO } from '../../model/traffic-view.ts';
import type { MapScene } from './scene.ts';

/** Distance from the centre of an intersection to its exits, as a multiple of its radius. */
const EXIT_DISTANCE_RADII = 0.9;
/**
 * The first part of each road is drawn as a curve across the upstream intersection. The length of
 * that part is the curve's length on the map multiplied by this ratio.
 */
const CROSSING_LENGTH_RATIO = 0.5;
const MIN_CROSSING_LENGTH_M = 15;

/** A position in pixels and the direction of travel at that position. */
export interface Pose extends Vector {
  readonly ahead: Vector;
}

export interface RoadPath {
  /** Drawing scale of the road's straight section, in pixels per metre. */
  readonly scale: number;
  /** Width of one lane, in pixels. */
  readonly laneWidth: number;
  readonly crossingM: number;
  /**
   * Returns the position and heading on the straight section, `m` metres from the start of the
   * road.
   */
  at(lane: number, m: number): Pose;
  /**
   * The `stop` function returns the position and heading at a lane's stop line. The `exit` function
   * returns the position and heading where the lane leaves the upstream intersection.
   */
  stop(lane: number): Pose;
  exit(lane: number): Pose;
}

interface RoadPathOptions {
  readonly scene: MapScene;
  readonly camera: Camera;
  readonly size: Size;
  readonly radius: number;
  readonly street: number;
}

/** Computes the path of a road. Returns undefined if neither end is an intersection on the map. */
export const computeRoadPath = (
  road: RoadRecord,
  options: RoadPathOptions,
): RoadPath | undefined => {
  const { scene, camera, size, radius, street } = options;
  const centreOf = (id: string | undefined) => {
    const layout = id === undefined ? undefined : scene.byId.get(id);
    return layout && toPane(camera, size, layout.at);
  };
  const [from, to] = [centreOf(road.from), centreOf(road.to)];
  const [x = 0, y = 0] = road.towards ?? [];
  const outward: Vector = { x, y: -y };
  const lengthPx = road.lengthM * camera.scale;
  const ahead = from && to ? direction(from, to) : to ? { x: -outward.x, y: -outward.y } : outward;
  const centre = from ?? to;
  if (!centre) return undefined;
  const first = from
    ? translate(from, ahead, radius * EXIT_DISTANCE_RADII)
    : translate(centre, ahead, -radius * STOP_LINE_RADII - lengthPx);
  const last = to
    ? translate(to, ahead, -radius * STOP_LINE_RADII)
    : translate(centre, ahead, radius * EXIT_DISTANCE_RADII + lengthPx);
  const distancePx = Math.max(0, (last.x - first.x) * ahead.x + (last.y - first.y) * ahead.y);
  const traversalM =
    ((STOP_LINE_RADII + EXIT_DISTANCE_RADII) * radius * CROSSING_LENGTH_RATIO) / camera.scale;
  const crossingM = from
    ? Math.min(road.lengthM * ENTRY_SECTION_RATIO, Math.max(MIN_CROSSING_LENGTH_M, traversalM))
    : 0;
  const scale = distancePx / (road.lengthM - crossingM);
  const laneWidth = street / 2 / Math.max(1, road.lanes.length);
  const offsetToLane = (at: Vector, lane: number): Pose => {
    // Traffic drives on the right.
    const offset = (lane + 0.5) * laneWidth;
    return { x: at.x - ahead.y * offset, y: at.y + ahead.x * offset, ahead };
  };
  return {
    scale,
    laneWidth,
    crossingM,
    at: (lane, m) =>
      offsetToLane(translate(first, ahead, Math.max(0, m - crossingM) * scale), lane),
    stop: (lane) => offsetToLane(last, lane),
    exit: (lane) => offsetToLane(first, lane),
  };
};

const translate = ({ x, y }: Vector, heading: Vector, distancePx: number): Vector => ({
  x: x + heading.x * distancePx,
  y: y + heading.y * distancePx,
});

/**
 * Interpolates the position and heading on the curve across an intersection, from a stop line to an
 * exit. `fraction` ranges from 0 to 1.
 */
export const interpolateTurn = (from: Pose, to: Pose, fraction: number): Pose => {
  const controlPoint = findControlPoint(from, to);
  const [a, b, c] = [(1 - fraction) ** 2, 2 * fraction * (1 - fraction), fraction ** 2];
  const at = {
    x: a * from.x + b * controlPoint.x + c * to.x,
    y: a * from.y + b * controlPoint.y + c * to.y,
  };
  const tangent = {
    x: (1 - fraction) * (controlPoint.x - from.x) + fraction * (to.x - controlPoint.x),
    y: (1 - fraction) * (controlPoint.y - from.y) + fraction * (to.y - controlPoint.y),
  };
  return { ...at, ahead: direction({ x: 0, y: 0 }, tangent) };
};

/**
 * Returns the control point of the curve across an intersection: the point where the two directions
 * of travel meet, or the midpoint if they do not meet.
 */
const findControlPoint = (from: Pose, to: Pose): Vector => {
  const cross = from.ahead.x * to.ahead.y - from.ahead.y * to.ahead.x;
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const along = (dx * to.ahead.y - dy * to.ahead.x) / cross;
  const back = (dx * from.ahead.y - dy * from.ahead.x) / cross;
  if (Math.abs(cross) < 0.2 || along < 0 || back > 0) {
    return { x: from.x + dx / 2, y: from.y + dy / 2 };
  }
  return translate(from, from.ahead, along);
};
