/** The validated description of a site, with every default filled in. Units are SI. */
import type { DrivingSide } from '../../protocol/district/district.ts';

export const LAYOUTS = ['crossroads', 't-junction', 'crossing', 'shuttle'] as const;
export type LayoutName = (typeof LAYOUTS)[number];

/** A direction of travel, with SUMO's letters: left, straight on or right. */
export type Direction = 'l' | 's' | 'r';

/** What a permissive turn may yield to. */
export const PERMISSIONS = ['oncoming', 'pedestrians'] as const;
export type Permission = (typeof PERMISSIONS)[number];

export interface Arm {
  /** The compass point at which the arm lies, seen from the centre. */
  readonly id: string;
  /** Degrees clockwise from north. */
  readonly bearingDeg: number;
  /** The arm that each direction leads to, if traffic may leave there. */
  readonly targets: Readonly<Partial<Record<Direction, string>>>;
  /** The arm on the other side of the same road. */
  readonly opposite: string | undefined;
  /** The directions of each approach lane, from the kerb to the centre line. */
  readonly lanes: readonly (readonly Direction[])[];
  readonly exitLanes: number;
  /** From kerb to kerb. */
  readonly widthM: number;
  /** From the stop line to the crossing or, without one, to the corner. */
  readonly setbackM: number;
  readonly speedMps: number;
  /** Rise over run towards the stop line; negative downhill. */
  readonly grade: number;
  readonly hasCrossing: boolean;
  readonly permissions: readonly Permission[];
}

export interface Site {
  readonly layout: LayoutName;
  readonly side: DrivingSide;
  /** The first arm belongs to the main road. */
  readonly arms: readonly Arm[];
  readonly cornerRadiusM: number;
  readonly crossingWidthM: number;
  /** For a shuttle: the distance between the stop lines, and the slowest speed between them. */
  readonly shuttle?: { readonly lengthM: number; readonly clearingMps: number };
  /** The safety-relevant values that the description left out, each with its option. */
  readonly assumptions: readonly string[];
}

/** Returns the turn that crosses oncoming traffic. */
export const farTurnOf = (side: DrivingSide): Direction => (side === 'right' ? 'l' : 'r');

/** Returns the turn along the kerb. */
export const nearTurnOf = (side: DrivingSide): Direction => (side === 'right' ? 'r' : 'l');
