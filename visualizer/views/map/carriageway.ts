/**
 * The on-screen shape of a street: a curve from the end of one arm to the end of another, whose
 * width changes evenly between the two. Both the street and its vehicles are drawn from it.
 */
import { dot } from '../../../simulation/traffic/approaches.ts';
import type { Arm } from './arm.ts';
import {
  type Curve,
  joinPoses,
  mix,
  move,
  type Pose,
  poseOnCurve,
  reverse,
  toPose,
  turnLeft,
} from './curve.ts';
import { enclose } from './label-space.ts';
import { type Box, locateArmEnd, type PlacedSite, type Projection } from './projection.ts';

export interface ArmEnd {
  readonly placed: PlacedSite;
  readonly arm: Arm;
}

export interface Carriageway {
  readonly start: ArmEnd;
  /** Undefined if the street leads out of the picture. */
  readonly end: ArmEnd | undefined;
  readonly curve: Curve;
  /** Encloses the street and the junctions at its ends. */
  readonly bounds: Box;
  /** Widths in pixels at the start and the end, of the halves that lead to and from the start. */
  readonly inbound: readonly [number, number];
  readonly outbound: readonly [number, number];
}

/** Minimum width of one direction of a street, which leaves room for a vehicle. */
const MIN_HALF_WIDTH_PX = 2.2;

/** Beside a symbol, a street is either narrow or wide, so that turning lanes do not distort it. */
const toWidthPx = ({ placed }: ArmEnd, lanes: number): number =>
  lanes === 0
    ? 0
    : Math.max(
        MIN_HALF_WIDTH_PX,
        (placed.isDetailed ? lanes : lanes < 2 ? 1.4 : 2) * placed.lanePx,
      );

export const shapeCarriageway = (
  { scale, stubM }: Projection,
  start: ArmEnd,
  end?: ArmEnd,
): Carriageway => {
  const from = toPose(locateArmEnd(start.placed, start.arm), start.arm.out);
  const stubPx = Math.max(stubM * scale - start.placed.radius / 2, stubM * scale * 0.6);
  const to = end
    ? toPose(locateArmEnd(end.placed, end.arm), reverse(end.arm.out))
    : toPose(move(from, from.ahead, start.arm.isInner ? 1 : stubPx), from.ahead);
  const entryPx = toWidthPx(start, start.arm.entryWidth);
  const exitPx = toWidthPx(start, start.arm.exitWidth);
  const curve = joinPoses(from, to);
  return {
    start,
    end,
    curve,
    bounds: enclose(curve, 2 * Math.max(start.placed.radius, end?.placed.radius ?? 0)),
    inbound: [entryPx, end ? toWidthPx(end, end.arm.exitWidth) : entryPx],
    outbound: [exitPx, end ? toWidthPx(end, end.arm.entryWidth) : exitPx],
  };
};

/**
 * Returns the pose at `t` (0 to 1) along a street, heading away from its start. `across` ranges
 * from 1 at the inbound kerb, through 0 at the centre line, to -1 at the outbound kerb.
 */
export const poseOnStreet = (street: Carriageway, t: number, across: number): Pose => {
  const pose = poseOnCurve(street.curve, t);
  const { side, out } = street.start.arm;
  const widths = across > 0 ? street.inbound : street.outbound;
  const offset = across * mix(widths[0], widths[1], t) * dot(side, turnLeft(out));
  return toPose(move(pose, turnLeft(pose.ahead), offset), pose.ahead);
};
