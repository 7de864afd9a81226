/** A national method for deriving signal times from speeds and distances. */
import type { DrivingSide, Group } from '../../protocol/district/district.ts';
import type { ConflictPoint } from './layout.ts';
import type { NationalFlash } from './national-flash.ts';
import type { SpeedUnit } from './quantities.ts';
import type { Arm, Site } from './site.ts';

/** A time, with the formula and inputs from which a reviewer can recompute it. */
export interface Derived {
  readonly seconds: number;
  readonly formula: string;
}

export type Shuttle = NonNullable<Site['shuttle']>;

export interface Method {
  /** ISO 3166 code. */
  readonly country: string;
  /** Other names for the country, in lower case. */
  readonly aliases: readonly string[];
  readonly name: string;
  readonly side: DrivingSide;
  readonly speedUnit: SpeedUnit;
  /** The highest speed limit that the method covers, in `speedUnit`. */
  readonly speedMax: number;
  readonly defaultSpeedMps: number;
  readonly laneWidthM: number;
  readonly shuttleClearingMps: number;
  readonly shuttleLengthMaxM: number;
  /** False if a signal group has one red clearance towards all others. */
  readonly hasMatrix: boolean;
  readonly statutoryAmberS?: number;
  readonly redAmber?: Derived;
  readonly pedestrianHead: NonNullable<Group['head']>;
  readonly flash: NationalFlash;
  /** Absent if no turn may run together with a crossing that it passes over. */
  readonly leadingInterval?: Derived;
  readonly minGreens: { readonly through: Derived; readonly turn: Derived };
  readonly buffer: Derived;
  computeAmber(arm: Arm, site: Site): Derived;
  /** Returns the time from the end of a vehicle green to the start of a conflicting green. */
  computeIntergreen(point: ConflictPoint, amberS: number): Derived;
  computeShuttleIntergreen(shuttle: Shuttle, amberS: number): Derived;
  computeWalk(lengthM: number): Derived;
  computePedestrianClearance(lengthM: number): Derived;
  /** Returns what the method requires at this site beyond the derived times. */
  listRemarks(site: Site): string[];
}
