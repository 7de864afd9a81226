/**
 * The parts of an intersection's schematic plan: arms with their lanes, signals and crossings.
 * Lengths are in lane widths, so that the same plan serves every zoom level.
 */
import type { TurnDirection } from '../../../simulation/traffic/road-network.ts';
import type { Vector } from '../../model/geometry.ts';
import { move } from './curve.ts';
import type { Movement } from './junction-approaches.ts';

export interface Turn {
  readonly direction: TurnDirection;
  readonly exit: Arm;
}

/** The signal of one signal group on one lane. */
export interface LaneSignal {
  readonly group: string;
  /** Distance from the centre line. */
  readonly lateral: number;
  readonly turns: readonly Turn[];
}

export interface Lane {
  readonly name: string;
  /** Distance from the centre line to the middle of the lane. */
  readonly lateral: number;
  readonly width: number;
  readonly signals: readonly LaneSignal[];
}

/** One street at a junction. Distances along it are measured from the centre of the junction. */
export interface Arm {
  readonly junction: string;
  readonly movements: readonly Movement[];
  /** Centre of the arm's junction, relative to the centre of the intersection. */
  origin: Vector;
  /** Unit vector that points away from the junction. */
  out: Vector;
  /** Unit vector from the centre line towards the entering lanes. */
  side: Vector;
  /** The entering lanes, from the centre line to the kerb. */
  lanes: readonly Lane[];
  entryWidth: number;
  exitWidth: number;
  /** The pedestrian signal groups that cross the arm. */
  readonly crossings: string[];
  /** Distances to the edge of the junction area, the stop line and the tail of the turn arrows. */
  mouth: number;
  stop: number;
  end: number;
  /** True if the arm leads to another junction of the same intersection. */
  isInner: boolean;
}

/** Width of each signal's share of a lane that several signal groups control. */
export const SHARED_SIGNAL_WIDTH = 0.9;

/** Returns the point at a distance along an arm and from its centre line. */
export const pointOnArm = (arm: Arm, along: number, lateral: number): Vector =>
  move(move(arm.origin, arm.out, along), arm.side, lateral);

export const listSignals = ({ lanes }: Arm): LaneSignal[] =>
  lanes.flatMap(({ signals }) => signals);

/** Lengths along an arm. The signal heads lie between the crossing and the stop line. */
export const CROSSING_DEPTH = 1.2;
export const HEAD_DEPTH = 1.2;
export const ARROW_DEPTH = 1.7;

export const locateHead = (arm: Arm, { lateral }: LaneSignal): Vector =>
  pointOnArm(arm, arm.stop - HEAD_DEPTH / 2, lateral);

/** Returns the tail of a signal's turn arrows. */
export const locateArrow = (arm: Arm, { lateral }: LaneSignal): Vector =>
  pointOnArm(arm, arm.end - 0.15, lateral);

/**
 * Returns the position of the head of an arm's `index`th crossing. Heads alternate between kerbs.
 */
export const locateCrossingHead = (arm: Arm, index: number): Vector => {
  const offset = 0.6 + Math.floor(index / 2);
  const lateral = index % 2 === 0 ? arm.entryWidth + offset : -arm.exitWidth - offset;
  return pointOnArm(arm, arm.mouth + CROSSING_DEPTH / 2, lateral);
};
