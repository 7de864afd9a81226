/** What the leader passes to the search for adjustments. It is plain JSON, for another process. */

import type { Intersection, Link } from '../district.ts';
import type { AdjustedTiming } from '../log/adjustments.ts';
import type { Plan } from '../plan.ts';

/** The latest report of an intersection (`arrivals.tell`). */
export interface TrafficReport {
  readonly flows: readonly {
    readonly group: string;
    readonly perHour: number;
    readonly used: number;
  }[];
  readonly waiting?: number;
  readonly hasBorder?: boolean;
}

/** What the leader knows of a district's plan and traffic. */
export interface Survey {
  /** The running plan without its adjustments. */
  readonly plan: Plan;
  readonly isScheduled: boolean;
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  readonly reports: readonly (readonly [string, TrafficReport])[];
  /** The intersections whose timing an operator has set. */
  readonly edited: readonly string[];
}

export interface RetimingJob extends Survey {
  /** The adjusted timings that are running. */
  readonly adjusted: readonly AdjustedTiming[];
  /** The intersections whose adjustment is on trial, or has just been undone. */
  readonly skipped: readonly string[];
}
