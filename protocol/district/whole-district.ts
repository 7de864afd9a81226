/**
 * The district as the rest of the code uses it, with all defaults filled in. `district.ts` describes
 * the file as users write it. Generated districts get their defaults here too, without validation.
 */
import type { Border, DistrictFile, Intersection, Link } from './district.ts';
import { isNumbered, type Numbered, plainIntersection, plainPlan } from './numbers.ts';
import type { FiledPlan } from './plan.ts';
import { type Discovery, discoveryDefault, lan, type Timing } from './timing.ts';

/** A district that passed every check, with the defaults filled in. */
export interface District {
  readonly name: string;
  readonly expect?: number;
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  /** Streets to and from other districts. */
  readonly borders?: readonly Border[];
  readonly plans: readonly FiledPlan[];
  /** Of the hours of plans. Without one they are in the local time of the leader's host. */
  readonly timeZone?: string;
  /** Dates that count as holidays for plans. */
  readonly holidays?: readonly string[];
  /** How long people can force a sensor or an input. Read it with `forcedMsMax`. */
  readonly forcedHoursMax?: number;
  readonly timing: Timing;
  readonly discovery: Discovery;
  /** What the file numbers and names, if it does. Read it with `numbersOf`. */
  readonly numbered?: Numbered;
}

/** The district of a file that has passed its check (`check-district.ts`). */
export const withDefaults = (file: DistrictFile): District => {
  const {
    name,
    expect,
    intersections,
    links = [],
    borders,
    plans = [],
    timeZone,
    holidays,
    forcedHoursMax,
  } = file;
  const numbered = isNumbered(file) && { intersections, plans };
  return {
    name,
    ...(expect !== undefined && { expect }),
    intersections: numbered ? intersections.map(plainIntersection) : intersections,
    links,
    ...(borders && { borders }),
    plans: numbered ? plans.map(plainPlan) : plans,
    ...(numbered && { numbered }),
    ...(timeZone !== undefined && { timeZone }),
    ...(holidays !== undefined && { holidays }),
    ...(forcedHoursMax !== undefined && { forcedHoursMax }),
    timing: { ...lan(), ...file.timing },
    discovery: { ...discoveryDefault, ...file.discovery },
  };
};
