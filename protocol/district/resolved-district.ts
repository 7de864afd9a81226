/**
 * The resolved form of a district, with all defaults filled in, which the rest of the code uses.
 * `district.ts` describes the file as users write it. Generated districts also get their defaults
 * here, without validation.
 */

import { type Discovery, discoveryDefault, lan, type Timing } from '../cluster/timing.ts';
import type { Border, DistrictFile, Intersection, Link, Numbered } from './district.ts';
import { isNumbered, stripIntersectionLabels, stripPlanLabels } from './numbers.ts';
import type { ConfiguredPlan } from './plan.ts';
import type { Timetable } from './plan-timetable.ts';

/**
 * A validated district with all defaults filled in, as returned by `readDistrict` and
 * `checkDistrict`.
 */
export interface District {
  readonly name: string;
  readonly expect?: number;
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  /** Streets to and from other districts. */
  readonly borders?: readonly Border[];
  readonly plans: readonly ConfiguredPlan[];
  /** The times at which plans start. `resolveSchedule` combines it with the `hours` of plans. */
  readonly timetable?: Timetable;
  /**
   * IANA time zone for time-of-day plan schedules. If absent, the local time of the leader's host
   * applies.
   */
  readonly timeZone?: string;
  /** The unit in which the web UI shows distances. */
  readonly lengthUnit?: 'm' | 'ft';
  /** Dates that count as holidays for plans. */
  readonly holidays?: readonly string[];
  /**
   * Maximum duration of an operator override that forces a sensor or an input on or off, in hours.
   * Read it with `forcedMsMax`, which applies the default.
   */
  readonly forcedHoursMax?: number;
  /** True if the lamp drivers keep cycling while their nodes are gone. */
  readonly fallbackCycle?: boolean;
  readonly timing: Timing;
  readonly discovery: Discovery;
  /**
   * The display names and external numbers of the intersections and plans, if the district file
   * specifies any. The numbers are used in event logs and field protocols; read them with
   * `numbersOf`.
   */
  readonly numbered?: Numbered;
}

/** Fills in the defaults of a district file that has passed validation (`check-district.ts`). */
export const withDefaults = (file: DistrictFile): District => {
  const {
    name,
    expect,
    intersections,
    links = [],
    borders,
    plans = [],
    timetable,
    timeZone,
    lengthUnit,
    holidays,
    forcedHoursMax,
    fallbackCycle,
  } = file;
  const numbered = isNumbered(file) && { intersections, plans };
  return {
    name,
    ...(expect !== undefined && { expect }),
    intersections: numbered ? intersections.map(stripIntersectionLabels) : intersections,
    links,
    ...(borders && { borders }),
    plans: numbered ? plans.map(stripPlanLabels) : plans,
    ...(timetable && { timetable }),
    ...(numbered && { numbered }),
    ...(timeZone !== undefined && { timeZone }),
    ...(lengthUnit !== undefined && { lengthUnit }),
    ...(holidays !== undefined && { holidays }),
    ...(forcedHoursMax !== undefined && { forcedHoursMax }),
    ...(fallbackCycle !== undefined && { fallbackCycle }),
    timing: { ...lan(), ...file.timing },
    discovery: { ...discoveryDefault, ...file.discovery },
  };
};
