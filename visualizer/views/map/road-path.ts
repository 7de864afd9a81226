/**
 * Maps vehicle positions on a road to pixel coordinates.
 *
 * Intersections are drawn enlarged, which leaves less space for roads than their true length needs.
 * The first part of each road is therefore drawn as the path across the upstream intersection, from
 * stop line to exit. The remainder is mapped linearly between that exit and the next stop line.
 */

import type { RoadTold } from '../../../protocol/journal/traffic-lines.ts';
import {
  type Camera,
  direction,
  type Size,
  STOP,
  toPane,
  type Vector,
} from '../../model/geometry.ts';
import { BEGINNING } from '../../model/traffic-view.ts';
import type { Scene } from './scene.ts';

/** Distance from the centre of an intersection to its exits, in intersection radii. */
const EXIT = 0.9;
/** Road length assigned to the path across an intersection, as a fraction of its drawn length. */
const CROSSING = 0.5;
const CROSSING_M_MIN = 15;

/** A position in pixels and the direction of travel at that position. */
export interface Seen extends Vector {
  readonly ahead: Vector;
}

export interface RoadPath {
  /** Scale of the straight section, in pixels per metre. */
  readonly scale: number;
  /** Width of one lane, in pixels. */
  readonly laneWidth: number;
  readonly crossingM: number;
  /** Returns the pose on the straight section at `m` metres from the start of the road. */
  at(lane: number, m: number): Seen;
  /**
   * `stop` returns the pose at a lane's stop line, and `exit` the pose where the lane leaves the
   * upstream intersection.
   */
  stop(lane: number): Seen;
  exit(lane: number): Seen;
}

interface View {
  readonly scene: Scene;
  readonly camera: Camera;
  readonly size: Size;
  readonly radius: number;
  readonly street: number;
}

/** Computes the path of a road. Returns undefined if neither end is an intersection on the map. */
export const pathOf = (road: RoadTold, view: View): RoadPath | undefined => {
  const { scene, camera, size, radius, street } = view;
  const centreOf = (id: string | undefined) => {
    const crossing = id === undefined ? undefined : scene.byId.get(id);
    return crossing && toPane(camera, size, crossing.at);
  };
  const [from, to] = [centreOf(road.from), centreOf(road.to)];
  const [x = 0, y = 0] = road.towards ?? [];
  const out: Vector = { x, y: -y };
  const edge = road.lengthM * camera.scale;
  const ahead = from && to ? direction(from, to) : to ? { x: -out.x, y: -out.y } : out;
  const centre = from ?? to;
  if (!centre) return undefined;
  const first = from
    ? moved(from, ahead, radius * EXIT)
    : moved(centre, ahead, -radius * STOP - edge);
  const last = to ? moved(to, ahead, -radius * STOP) : moved(centre, ahead, radius * EXIT + edge);
  const pixels = Math.max(0, (last.x - first.x) * ahead.x + (last.y - first.y) * ahead.y);
  const inside = ((STOP + EXIT) * radius * CROSSING) / camera.scale;
  const crossingM = from ? Math.min(road.lengthM * BEGINNING, Math.max(CROSSING_M_MIN, inside)) : 0;
  const scale = pixels / (road.lengthM - crossingM);
  const laneWidth = street / 2 / Math.max(1, road.lanes.length);
  const aside = (at: Vector, lane: number): Seen => {
    // Traffic drives on the right.
    const by = (lane + 0.5) * laneWidth;
    return { x: at.x - ahead.y * by, y: at.y + ahead.x * by, ahead };
  };
  return {
    scale,
    laneWidth,
    crossingM,
    at: (lane, m) => aside(moved(first, ahead, Math.max(0, m - crossingM) * scale), lane),
    stop: (lane) => aside(last, lane),
    exit: (lane) => aside(first, lane),
  };
};

const moved = ({ x, y }: Vector, by: Vector, pixels: number): Vector => ({
  x: x + by.x * pixels,
  y: y + by.y * pixels,
});

/**
 * Interpolates the pose on the curve across an intersection, from a stop line to an exit.
 * `fraction` ranges from 0 to 1.
 */
export const crossing = (from: Seen, to: Seen, part: number): Seen => {
  const bend = bendOf(from, to);
  const [a, b, c] = [(1 - part) ** 2, 2 * part * (1 - part), part ** 2];
  const at = { x: a * from.x + b * bend.x + c * to.x, y: a * from.y + b * bend.y + c * to.y };
  const towards = {
    x: (1 - part) * (bend.x - from.x) + part * (to.x - bend.x),
    y: (1 - part) * (bend.y - from.y) + part * (to.y - bend.y),
  };
  return { ...at, ahead: direction({ x: 0, y: 0 }, towards) };
};

/**
 * Returns the control point of the curve across an intersection: the point where the two directions
 * of travel meet, or the midpoint if they do not meet.
 */
const bendOf = (from: Seen, to: Seen): Vector => {
  const cross = from.ahead.x * to.ahead.y - from.ahead.y * to.ahead.x;
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const along = (dx * to.ahead.y - dy * to.ahead.x) / cross;
  const back = (dx * from.ahead.y - dy * from.ahead.x) / cross;
  if (Math.abs(cross) < 0.2 || along < 0 || back > 0) {
    return { x: from.x + dx / 2, y: from.y + dy / 2 };
  }
  return moved(from, from.ahead, along);
};
