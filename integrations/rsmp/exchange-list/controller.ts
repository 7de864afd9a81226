/**
 * An intersection in the terms of the exchange list: what a gateway has to find out, so that the
 * statuses of the list can be told. Groups, detectors, inputs and plans have the numbers by which the
 * outside knows them. What is absent is not known at this moment.
 */
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';

/**
 * What the lamps do as a whole. `startup`: red after flashing or dark, until the first green. `flash`
 * and `dark` are ordered; `failure` is not.
 */
export type Position = 'control' | 'startup' | 'flash' | 'dark' | 'failure';

/** When something is expected. In milliseconds since the Unix epoch. */
export interface Forecast {
  readonly minMs: number;
  readonly maxMs?: number;
  readonly likelyMs?: number;
  /** From 0 to 100. */
  readonly confidence?: number;
}

export interface SignalGroup {
  readonly number: number;
  readonly lamp?: Lamp;
  /** How long the lamp has been like this. In seconds. */
  readonly sinceS: number;
  readonly minGreenS: number;
  /** Whether somebody waits for its green, or uses it. */
  readonly isWanted: boolean;
  readonly nextGreen?: Forecast;
  readonly nextRed?: Forecast;
}

/** A sensor, a push button or an output. */
export interface Contact {
  readonly number: number;
  readonly isOn?: boolean;
  readonly isForced: boolean;
  /** Of a loop, by order. */
  readonly sensitivity?: number;
}

/** What a detector has counted. Absent values could not be measured. */
export interface Traffic {
  readonly vehicles?: number;
  /** Average, in km/h. */
  readonly speedKmh?: number;
  /** In percent. */
  readonly occupancy?: number;
}

/** The traffic of all detectors, by their numbers, from `startMs` on. */
export interface Count {
  readonly startMs: number;
  readonly byDetector: ReadonlyMap<number, Traffic>;
}

export interface TimePlan {
  readonly number: number;
  readonly cycleS: number;
  readonly offsetS: number;
  /** By how much the greens of its stages were extended by order, in seconds, in their order. */
  readonly extensionsS: readonly number[];
}

/** When a plan begins: minutes after midnight. Without a plan the controller chooses. */
export interface Switching {
  readonly minute: number;
  readonly plan?: number;
}

/** The time table of each day from Monday on, 0 for none, and the tables. */
export interface WeekTables {
  readonly week: readonly number[];
  readonly tables: readonly { readonly number: number; readonly switches: readonly Switching[] }[];
}

export interface PriorityRequest {
  readonly id: string;
  readonly changedMs: number;
  readonly state: 'received' | 'activated' | 'completed' | 'stale' | 'rejected';
}

export interface Controller {
  /** By the clock of the site. In milliseconds since the Unix epoch. */
  readonly nowMs: number;
  readonly position?: Position;
  readonly groups: readonly SignalGroup[];
  readonly detectors: readonly Contact[];
  readonly inputs: readonly Contact[];
  readonly outputs: readonly Contact[];
  /** Manual control, and fixed-time control by order. */
  readonly isManual: boolean;
  readonly isFixed: boolean;
  /** Whether it follows the district’s plan in step with the others. */
  readonly isCoordinated?: boolean;
  /** The place of the present stage, from 1 on. */
  readonly stage?: number;
  readonly plan?: number;
  readonly isPlanOrdered: boolean;
  readonly cycleS?: number;
  /** The point of the common cycle, and of the cycle of this intersection. In seconds. */
  readonly baseCycleS?: number;
  readonly ownCycleS?: number;
  readonly plans: readonly TimePlan[];
  readonly timetable: WeekTables;
  /** The numbers of emergency routes that are active, and the one that was last. */
  readonly routes: readonly number[];
  readonly lastRoute: number;
  readonly priorities: readonly PriorityRequest[];
  /** After so many minutes without a supervisor its timings end; 0: never. */
  readonly bandTimeoutM: number;
  readonly version: string;
  /** What describes signals and plans, and its SHA-256. */
  readonly parameters: {
    readonly base64: string;
    readonly sha256: string;
    readonly sinceMs: number;
  };
  /** Counts of the latest whole interval of this length; without one, since the last full minute. */
  readonly count: (intervalMs?: number) => Count;
}
