/** Draws the streets with their lane markings, including those that lead out of the district. */
import { memoise } from '../../../protocol/memoise.ts';
import { dot } from '../../../simulation/traffic/approaches.ts';
import type { Paint } from '../../elements/paint.ts';
import { direction, type Vector } from '../../model/geometry.ts';
import type { Arm } from './arm.ts';
import { tracePoints } from './canvas-paths.ts';
import { type Carriageway, poseOnStreet, shapeCarriageway } from './carriageway.ts';
import { distance, mix } from './curve.ts';
import { overlaps } from './label-space.ts';
import type { Projection } from './projection.ts';
import type { MapScene } from './scene.ts';

export interface VisibleStreet extends Carriageway {
  readonly name: string | undefined;
  readonly isIndirect: boolean;
}

const INDIRECT_OPACITY = 0.2;
const CURVE_SEGMENTS_MAX = 32;
/** Shorter streets out of the district are hidden by the intersection's symbol. */
const MIN_STUB_PX = 6;

const shapedStreets = new WeakMap<Projection['sites'], VisibleStreet[]>();

export const listVisibleStreets = (scene: MapScene, projection: Projection): VisibleStreet[] => {
  const streets = shapedStreets.getOrInsertComputed(projection.sites, () =>
    shapeStreets(scene, projection),
  );
  return streets.filter((street) => overlaps(street.bounds, projection.box));
};

const shapeStreets = (scene: MapScene, projection: Projection): VisibleStreet[] => {
  const { sites, scale, stubM } = projection;
  const streets: VisibleStreet[] = [];
  const joined = new Set<Arm>();
  const add = (street: Carriageway, name: string | undefined, { isIndirect = false } = {}) =>
    streets.push(Object.assign(street, { name, isIndirect }));

  for (const { from, to, fromArm, toArm, name, isIndirect } of scene.streets) {
    const [a, b] = [sites.get(from), sites.get(to)];
    if (!a || !b) continue;
    const street = shapeCarriageway(
      projection,
      { placed: a, arm: fromArm },
      { placed: b, arm: toArm },
    );
    add(street, name, { isIndirect });
    if (!isIndirect) joined.add(fromArm).add(toArm);
  }
  for (const placed of stubM * scale < MIN_STUB_PX ? [] : sites.values()) {
    for (const arm of placed.site.arms) {
      if (!joined.has(arm))
        add(shapeCarriageway(projection, { placed, arm }), scene.armNames.get(arm));
    }
  }
  return streets;
};

/** Returns points along a street at a constant position across it, between two values of `t`. */
const sampleLine = (street: Carriageway, across: number, fromT = 0, toT = 1): Vector[] => {
  const [a, b, c, d] = street.curve;
  const chord = direction(a, d);
  const bend = 1 - Math.min(dot(direction(a, b), chord), dot(direction(c, d), chord));
  // With this many segments, the polyline stays within about half a pixel of the curve.
  const count = Math.min(
    CURVE_SEGMENTS_MAX,
    Math.ceil(Math.sqrt(Math.sqrt(Math.abs(bend)) * distance(a, d) * 1.5)) || 1,
  );
  const points: Vector[] = [];
  for (let k = 0; k <= count; k += 1) {
    points.push(poseOnStreet(street, mix(fromT, toT, k / count), across));
  }
  return points;
};

const outlineOf = memoise((street: Carriageway): Path2D => {
  // A street continues to the centre of a symbol, so that it leaves no gap beside the disc.
  const [first = [], last = []] = [street.start, street.end].map((one) =>
    one && !one.placed.isDetailed ? [one.placed.centre] : [],
  );
  const outline = new Path2D();
  tracePoints(outline, [
    ...sampleLine(street, 1),
    ...last,
    ...sampleLine(street, -1, 1, 0),
    ...first,
  ]);
  return outline;
});

export const drawStreets = (
  context: CanvasRenderingContext2D,
  streets: readonly VisibleStreet[],
  paint: Paint,
): void => {
  context.fillStyle = paint.asphalt;
  for (const street of streets) {
    context.globalAlpha = street.isIndirect ? INDIRECT_OPACITY : 1;
    context.fill(outlineOf(street));
  }
  context.strokeStyle = paint.marking;
  context.lineWidth = 1;
  for (const street of streets) if (!street.isIndirect) drawMarkings(context, street);
  context.setLineDash([]);
  context.globalAlpha = 1;
};

/** Minimum lane width at which the centre line is drawn. */
const MIN_MARKED_LANE_PX = 4;

const drawMarkings = (context: CanvasRenderingContext2D, street: Carriageway): void => {
  const { start, end, inbound, outbound } = street;
  if (start.placed.lanePx < MIN_MARKED_LANE_PX) return;
  const stroke = (points: readonly Vector[]) => {
    context.beginPath();
    tracePoints(context, points);
    context.stroke();
  };
  context.setLineDash([]);
  context.globalAlpha = 0.6;
  if (inbound[0] > 0 && outbound[0] > 0) stroke(sampleLine(street, 0));
  context.globalAlpha = 0.4;
  // Each end marks its own lanes as far as the middle of the street.
  for (const [one, sign, fromT] of [
    [start, 1, 0],
    [end, -1, 1],
  ] as const) {
    if (!one?.placed.isDetailed) continue;
    const { lanes, entryWidth, exitWidth } = one.arm;
    context.setLineDash([one.placed.lanePx * 0.6, one.placed.lanePx * 0.6]);
    const dividers = lanes.slice(1).map(({ lateral, width }) => (lateral - width / 2) / entryWidth);
    const exitLanes = Math.floor(exitWidth);
    for (let k = 1; k < exitLanes; k += 1) dividers.push(-k / exitLanes);
    for (const across of dividers) stroke(sampleLine(street, across * sign, fromT, end ? 0.5 : 1));
  }
};
