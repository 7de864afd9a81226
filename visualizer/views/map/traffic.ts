/**
 * Draws the vehicles, in one colour while they move and in another while they queue.
 *
 * Intersections are drawn enlarged, which leaves too little space to draw roads to scale. The first
 * metres of a road are therefore drawn as the path across the upstream intersection, and the metres
 * before a stop line are magnified, so that a queue is visible at any zoom level.
 */
import type { Paint } from '../../elements/paint.ts';
import {
  ENTRY_SECTION_RATIO,
  interpolateVehicles,
  type TrafficView,
  type VehiclePosition,
} from '../../model/traffic-view.ts';
import { type Carriageway, poseOnStreet, shapeCarriageway } from './carriageway.ts';
import { clamp, distance, joinPoses, type Pose, poseOnCurve, reverse } from './curve.ts';
import { overlaps } from './label-space.ts';
import { type Box, isInside, type Projection } from './projection.ts';
import type { MapScene } from './scene.ts';
import { type SiteArm, type TrafficLane, trafficLanesOf } from './traffic-lanes.ts';

/** The vehicles at the displayed time, with the lanes that they refer to. */
export interface TrafficFrame {
  readonly lanes: readonly (TrafficLane | undefined)[];
  readonly vehicles: readonly VehiclePosition[];
}

/** The on-screen course of one lane. */
interface Track {
  readonly bounds: Box;
  readonly crossingM: number;
  readonly vehicleLengthPx: number;
  readonly vehicleWidthPx: number;
  /** Returns the pose `m` metres from the start of the road, if that part of it is drawn. */
  readonly at: (m: number) => Pose | undefined;
  readonly lengthM: number;
}

const CROSSING_LENGTH_M = 30;
/** Length of road that a queued vehicle occupies, and the share of it that the vehicle covers. */
const SPACING_M = 7;
const VEHICLE_SHARE = 0.82;
const MAX_MAGNIFICATION = { detailed: 4, symbol: 8 };
/** Keeps a turning vehicle clear of the kerb. */
const CORNER_HANDLE_RATIO = 0.7;
const MIN_VEHICLE_WIDTH_PX = 2.6;
/** Below this width, the direction of a vehicle cannot be seen, so it is drawn as a square. */
const MIN_ORIENTED_WIDTH_PX = 3;
/** A queued vehicle that is drawn as a square is enlarged to this size. */
const QUEUED_SQUARE_PX = 5;

export const readTraffic = (
  scene: MapScene,
  traffic: TrafficView | undefined,
  atMs: number,
): TrafficFrame => ({
  lanes: traffic ? trafficLanesOf(scene, traffic.roads) : [],
  vehicles: traffic ? interpolateVehicles(traffic, atMs) : [],
});

const laidTracks = new WeakMap<Projection['sites'], Map<TrafficLane, Track | undefined>>();

export const drawTraffic = (
  context: CanvasRenderingContext2D,
  projection: Projection,
  { lanes, vehicles }: TrafficFrame,
  paint: Paint,
): void => {
  const tracks = laidTracks.getOrInsertComputed(projection.sites, () => new Map());
  const trackOf = (index: number) => {
    const lane = lanes[index];
    if (lane && !tracks.has(lane)) tracks.set(lane, layTrack(projection, lane));
    const track = lane && tracks.get(lane);
    return track && overlaps(track.bounds, projection.box) ? track : undefined;
  };
  // Queues are drawn last, so that moving vehicles do not hide them.
  for (const isQueue of [false, true]) {
    context.fillStyle = isQueue ? paint.queued : paint.vehicle;
    context.strokeStyle = context.fillStyle;
    for (const { lane, from, m, isStopped } of vehicles) {
      const track = isStopped === isQueue ? trackOf(lane) : undefined;
      if (!track) continue;
      const previous = from !== undefined && m < track.crossingM ? trackOf(from) : undefined;
      const pose = previous ? cross(previous, track, m) : track.at(m);
      if (pose && isInside(pose, projection.box, track.vehicleLengthPx)) {
        drawVehicle(context, pose, track, isQueue ? QUEUED_SQUARE_PX : MIN_VEHICLE_WIDTH_PX);
      }
    }
  }
};

const cross = (previous: Track, next: Track, m: number): Pose | undefined => {
  const [from, to] = [previous.at(previous.lengthM), next.at(next.crossingM)];
  return from && to && poseOnCurve(joinPoses(from, to, CORNER_HANDLE_RATIO), m / next.crossingM);
};

const layTrack = (projection: Projection, lane: TrafficLane): Track | undefined => {
  const place = (end: SiteArm | undefined) => {
    const placed = end && projection.sites.get(end.site);
    return placed && { placed, arm: end.arm };
  };
  const [from, to] = [place(lane.from), place(lane.to)];
  const near = to ?? from;
  if (!near) return undefined;
  const { lengthM, across } = lane;
  const street = shapeCarriageway(projection, near, to && from);
  const crossingM = from ? Math.min(CROSSING_LENGTH_M, lengthM * ENTRY_SECTION_RATIO) : 0;
  const drawnM = street.end ? lengthM - crossingM : projection.stubM;
  const { lanePx, isDetailed } = near.placed;
  const lengthPx = distance(street.curve[0], street.curve[3]);
  const spacingPx = (SPACING_M * lengthPx) / drawnM;
  const vehicleWidthPx = Math.max(
    MIN_VEHICLE_WIDTH_PX,
    isDetailed ? lanePx * 0.6 : Math.min(6, lanePx * 1.2),
  );
  const gain = clamp(
    (vehicleWidthPx * 2.3) / spacingPx,
    1,
    MAX_MAGNIFICATION[isDetailed ? 'detailed' : 'symbol'],
  );
  const vehicleLengthPx = clamp(
    spacingPx * gain * VEHICLE_SHARE,
    vehicleWidthPx * 1.3,
    vehicleWidthPx * 2.4,
  );
  // A vehicle's tail must not reach beyond the end of a street that leads out of the district.
  const lastT = to && !from ? Math.max(0, 1 - vehicleLengthPx / lengthPx) : 1;
  const at = (m: number) => {
    const share = (to ? lengthM - Math.max(m, crossingM) : Math.max(0, m - crossingM)) / drawnM;
    if (share > 1.001) return undefined;
    const t = clamp((gain * share) / (1 + (gain - 1) * share), 0, lastT);
    return to ? poseInbound(street, t, across) : poseOnStreet(street, t, -across);
  };
  return { bounds: street.bounds, crossingM, vehicleLengthPx, vehicleWidthPx, at, lengthM };
};

const poseInbound = (street: Carriageway, t: number, across: number): Pose => {
  const { x, y, ahead } = poseOnStreet(street, t, across);
  return { x, y, ahead: reverse(ahead) };
};

const drawVehicle = (
  context: CanvasRenderingContext2D,
  { x, y, ahead }: Pose,
  { vehicleLengthPx: length, vehicleWidthPx: width }: Track,
  squarePx: number,
): void => {
  if (width < MIN_ORIENTED_WIDTH_PX) {
    context.fillRect(x - squarePx / 2, y - squarePx / 2, squarePx, squarePx);
    return;
  }
  context.lineWidth = width;
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(x - ahead.x * length, y - ahead.y * length);
  context.stroke();
};
