/**
 * The tuning parameters of vehicle detection and adaptive signal control: the numbers that were
 * chosen by simulation or judgement, and that trade one delay against another. No safety rule depends
 * on them. Units, buffer limits and timer margins stay beside their code.
 *
 * After a change, run `test/studies/benchmark/delay-process.test.ts`.
 */

// Planner

// Congestion

/** Storage ratio from which a link is close to spillback. */
export const CRITICAL_STORAGE_RATIO = 0.7;
/** Storage ratio below which a link has room to spare. */
export const SPARE_STORAGE_RATIO = 0.5;

// Control mode

// Parked vehicles

/** Unused green after which a vehicle with a free lane ahead counts as parked. */
export const PARKED_AFTER_S = 15;
/** The same at the stop line, where a blocked exit is the more likely cause. */
export const PARKED_AT_LINE_AFTER_S = 45;
/** Speed at which the start of a queue travels upstream. The queue may be undetected. */
export const START_WAVE_MPS = 5;
