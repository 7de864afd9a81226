/**
 * The tuning parameters of vehicle detection and adaptive signal control: the numbers that were
 * chosen by simulation or judgement, and that trade one delay against another. No safety rule depends
 * on them. Units, buffer limits and timer margins stay beside their code.
 *
 * After a change, run `test/studies/benchmark/delay-process.test.ts`.
 */

// Planner

/** A plan ends after this time, which spans a long cycle. Vehicles that remain wait until then. */
export const HORIZON_S = 180;
/** Candidate ends of the current green, in seconds from now. */
export const CANDIDATE_ENDS_S = [0, 1, 2, 3, 4, 6, 8, 10, 12, 14, 16, 18, 20];
/** Number of next stages that are tried for each later end. All are tried for an immediate end. */
export const LATER_CHOICES = 3;
/** Increase in a vehicle's weight for each second that it has waited. */
export const WAIT_WEIGHT_PER_S = 0.05;
/** Cost of each second that a plan takes, in vehicles: it delays those that are not detected yet. */
export const BUSY_COST = 1;
/** Time that a plan allows for the change to a signal group whose wait has reached a limit. */
export const FORCED_CHANGE_S = 20;
/** A longer gap between two departures ends a queue. */
export const QUEUE_GAP_S = 3;
/** A measured headway starts from this many vehicles at the saturation headway. */
export const HEADWAY_PRIOR_VEHICLES = 5;
/** Weight of a transit vehicle with priority. One that outweighs every queue causes gridlock. */
export const PRIORITY_WEIGHT = 30;
/** A transit vehicle that has not checked out is at least this far away from the stop line. */
export const TRANSIT_ETA_S_MIN = 2;

// Congestion

/** The weight of a lane rises linearly from 1 at this storage ratio to `full` on a full link. */
export const STORAGE_WEIGHT = { fromRatio: 0.3, full: 5 };
/** A shorter link counts as this long, so that a few vehicles do not outweigh all others. */
export const STORAGE_M_MIN = 60;
/** Length of a link that lies inside the intersection and stores no queue. */
export const INSIDE_M = 20;
/** Loops count the front of a queue. As many vehicles again join it in each such period. */
export const QUEUE_GROWTH_S = 70;
/** Spillback is reported when a queue fills this share of a link. */
export const FULL_SHARE = 0.9;
/** Time for which approaches take turns after their exit was blocked: two long cycles downstream. */
export const SHARED_EXIT_S = 300;

// Control mode

// Parked vehicles

/** Unused green after which a vehicle with a free lane ahead counts as parked. */
export const PARKED_AFTER_S = 15;
/** The same at the stop line, where a blocked exit is the more likely cause. */
export const PARKED_AT_LINE_AFTER_S = 45;
/** Speed at which the start of a queue travels upstream. The queue may be undetected. */
export const START_WAVE_MPS = 5;
