/** The signal groups, conflicts and stages of a site, before any time is derived. */
import type { Stage } from '../../protocol/district/district.ts';
import type { Arm, Direction } from './site.ts';

/** The traffic from one approach lane to one exit lane. */
export interface Movement {
  readonly arm: Arm;
  /** Lane ids, from which readers of the district file recover the geometry. */
  readonly from: string;
  readonly to: string;
  readonly direction: Direction;
  /** From the stop line to the far side of the junction, including any crossing there. */
  readonly lengthM: number;
  /** The mean radius of the path. Infinite if it is straight. */
  readonly radiusM: number;
}

export interface VehicleGroup {
  readonly id: string;
  readonly movements: readonly Movement[];
  /** True for the through traffic of the main road, in which the signals rest. */
  readonly isMain: boolean;
  readonly isOnSideRoad?: boolean;
}

export interface Crossing {
  readonly id: string;
  /** The arm that is crossed. */
  readonly arm: Arm;
}

/** A place that the last vehicle of one green must clear before another green reaches it. */
export interface ConflictPoint {
  readonly ending: string;
  readonly starting: string;
  readonly movement: Movement;
  /** From the stop line of the ending movement. */
  readonly clearingM: number;
  /** From the stop line of the starting movement. Zero for pedestrians. */
  readonly enteringM: number;
}

export type Pair = readonly [string, string];

export interface Conflict {
  readonly pair: Pair;
  readonly reason: string;
}

export interface Layout {
  readonly groups: readonly VehicleGroup[];
  readonly crossings: readonly Crossing[];
  readonly conflicts: readonly Conflict[];
  readonly points: readonly ConflictPoint[];
  readonly yields: readonly Pair[];
  readonly opposing: readonly Pair[];
  readonly stages: readonly Stage[];
}

/** Lanes are counted from the kerb, as in SUMO. */
export const formatApproachLane = ({ id }: Arm, index: number): string => `${id}_${index}`;

export const formatExitLane = ({ id }: Arm, index: number): string => `${id}-exit_${index}`;
