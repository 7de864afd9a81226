/**
 * Draws each vehicle as a bar: blue while moving and orange while stopped. A queue therefore
 * appears as a row of orange bars behind its stop line.
 */
import { interpolateVehicles, type VehiclePosition } from '../../model/traffic-view.ts';
import type { MapRenderState } from './draw.ts';
import { computeRoadPath, interpolateTurn, type Pose, type RoadPath } from './road-path.ts';

const CAR_LENGTH_M = 4.8;
/** Minimum on-screen size of a vehicle, so that it stays visible at any zoom level. */
const MIN_LENGTH_PX = 3.6;
const MIN_WIDTH_PX = 4.5;
/** Ratio of a vehicle's width to its length. */
const ASPECT_RATIO = 0.55;

interface Dimensions {
  readonly radius: number;
  readonly street: number;
}

interface LaneGeometry {
  readonly path: RoadPath;
  /** Lane index, counted from the centre of the street towards the kerb. */
  readonly lane: number;
}

export const drawTraffic = (
  context: CanvasRenderingContext2D,
  state: MapRenderState,
  dimensions: Dimensions,
): void => {
  const { playback, paint, size } = state;
  const { traffic } = playback.district;
  if (!traffic) return;
  const lanes: (LaneGeometry | undefined)[] = [];
  for (const road of traffic.roads) {
    const path = computeRoadPath(road, { ...state, ...dimensions });
    road.lanes.forEach((index, lane) => {
      lanes[index] = path && { path, lane };
    });
  }
  const [moving, stopped] = [new Path2D(), new Path2D()];
  for (const vehicle of interpolateVehicles(traffic, playback.t)) {
    const geometry = lanes[vehicle.lane];
    if (!geometry) continue;
    const pose = computePose(vehicle, geometry, lanes);
    if (pose.x < -9 || pose.y < -9 || pose.x > size.width + 9 || pose.y > size.height + 9) continue;
    addBar(vehicle.isStopped ? stopped : moving, pose, geometry.path);
  }
  context.fillStyle = paint.accent;
  context.fill(moving);
  context.fillStyle = paint.warn;
  context.fill(stopped);
};

const computePose = (
  { from, m }: VehiclePosition,
  { path, lane }: LaneGeometry,
  lanes: readonly (LaneGeometry | undefined)[],
): Pose => {
  if (m >= path.crossingM) return path.at(lane, m);
  const previousLane = from === undefined ? undefined : lanes[from];
  const exit = path.exit(lane);
  if (!previousLane) return exit;
  return interpolateTurn(previousLane.path.stop(previousLane.lane), exit, m / path.crossingM);
};

const addBar = (bars: Path2D, { x, y, ahead }: Pose, { scale, laneWidth }: RoadPath): void => {
  const length = Math.max(MIN_LENGTH_PX, CAR_LENGTH_M * scale);
  const halfWidth = Math.min(laneWidth * 0.55, Math.max(MIN_WIDTH_PX, length * ASPECT_RATIO)) / 2;
  const [backX, backY] = [x - ahead.x * length, y - ahead.y * length];
  const [offsetX, offsetY] = [-ahead.y * halfWidth, ahead.x * halfWidth];
  bars.moveTo(x + offsetX, y + offsetY);
  bars.lineTo(x - offsetX, y - offsetY);
  bars.lineTo(backX - offsetX, backY - offsetY);
  bars.lineTo(backX + offsetX, backY + offsetY);
  bars.closePath();
};
