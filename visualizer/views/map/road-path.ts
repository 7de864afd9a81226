/**
 * Where vehicles on a road are drawn. Intersections are drawn larger than in reality, so roads have
 * less room than their length. So the beginning of a road is drawn as the way across the
 * intersection behind it, from stop line to exit, and the rest to scale between there and the next
 * stop line. In pixels.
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

/** The distance of exits from the centre, in radii of the intersection. */
const EXIT = 0.9;
/** The part of the drawn length that the way across the intersection gets. */
const CROSSING = 0.5;
const CROSSING_M_MIN = 15;

/** A point on the pane, and the driving direction there. */
export interface Seen extends Vector {
  readonly ahead: Vector;
}

export interface RoadPath {
  /** On the straight part. In pixels a metre. */
  readonly scale: number;
  /** Of one lane. In pixels. */
  readonly laneWidth: number;
  readonly crossingM: number;
  /** A point on the straight part. */
  at(lane: number, m: number): Seen;
  /** The stop line of a lane, and the exit of the intersection where the lane begins. */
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

/** The path of a road, if it begins or ends at an intersection of the map. */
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
    // Traffic keeps right.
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

/** A point on the way across an intersection, from a stop line to an exit; `part` from 0 to 1. */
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

/** Where the two driving directions meet, or the middle if they do not. */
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
