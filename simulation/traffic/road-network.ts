/** The road network of the queue model: roads, their lanes and turns. `roads.ts` builds it. */
import type { Intersection } from '../../protocol/district/district.ts';
import type { Vector } from './approaches.ts';

/** A turn direction: `s` (straight), `l` (left), `r` (right) or `t` (U-turn). */
export type TurnDirection = 's' | 'l' | 'r' | 't';

/** A turning movement from a lane to another road. */
export interface Turn {
  readonly group: string;
  readonly direction: TurnDirection;
  readonly lane: Lane;
  readonly to: Road;
  /**
   * True if it is unknown whether the turn is protected from oncoming traffic, because the district
   * file lists no movements for the signal group.
   */
  readonly isGuessed: boolean;
}

export interface Lane {
  readonly road: Road;
  /** The lane's index among all lanes of the district. */
  readonly index: number;
  readonly name: string;
  /**
   * The direction from which the lane's traffic approaches. Meaningless if the lane does not end at
   * an intersection.
   */
  readonly towards: Vector;
  /** The turns that the lane allows. Empty if the road leaves the district. */
  readonly turns: readonly Turn[];
}

/** A turn that a vehicle can choose at the end of a road, with the lanes that allow it. */
export interface TurnChoice {
  readonly direction: TurnDirection;
  readonly turns: readonly Turn[];
}

export interface Road {
  readonly id: string;
  /** The intersection at which the road starts. Undefined for a road that enters the district. */
  readonly from?: string;
  /** The intersection at which the road ends. Undefined for a road that leaves the district. */
  readonly to?: string;
  /**
   * For a road that enters or leaves the district, its direction as seen from the intersection that
   * it connects to. Undefined for roads between two intersections.
   */
  readonly towards?: Vector;
  readonly lengthM: number;
  readonly speedMps: number;
  /** The road's lanes, ordered from the centre line to the kerb. */
  readonly lanes: readonly Lane[];
  readonly choices: readonly TurnChoice[];
}

export interface RoadNetwork {
  readonly all: readonly Road[];
  readonly lanes: readonly Lane[];
  /** Roads on which traffic enters the district. */
  readonly entries: readonly Road[];
  readonly intersections: readonly Intersection[];
  /** The lanes that end at each intersection. */
  readonly approaching: ReadonlyMap<string, readonly Lane[]>;
}
