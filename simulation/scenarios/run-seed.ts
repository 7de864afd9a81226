/**
 * Runs one seed: a city with the faults of the seed, and then a quiet time in which the city must
 * converge. The same options give the same run.
 */

import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { Violation } from '../checks/invariants.ts';
import { type City, createCity } from '../district/city.ts';
import { drawSharers, equalSharers, type Sharers, sharedTown } from '../district/shared-town.ts';
import { town } from '../district/town.ts';
import { CONVERGENCE_MS_MAX, progressOf, whyNotConverged } from './convergence.ts';
import {
  clockErrorsAt,
  drawSchedule,
  type FaultLevel,
  initialPartition,
} from './fault-schedule.ts';
import { type Fault, inject } from './faults.ts';
import { callForGreens, giveOrders, proposePlans, requestReads } from './workload.ts';

/** What is simulated, and which faults happen. */
export interface SimulateOptions {
  readonly seed: number;
  /** The number of nodes of a generated town. */
  readonly nodes: number;
  /** A district to simulate in place of a generated town. */
  readonly district?: District;
  /** How long faults go on. The quiet time is added to it. In virtual milliseconds. */
  readonly durationMs: number;
  readonly faults: FaultLevel;
  /**
   * Makes intersections shared: each by this many nodes, or with `true` by numbers that the seed
   * draws.
   */
  readonly shared?: boolean | Sharers;
  /** Founds the district during a partition and without `expect`, the expected number of nodes. */
  readonly apart?: boolean;
  /** Whether people order yellow flash, dark lamps and stages meanwhile. */
  readonly orders?: boolean;
  /** The faults of the seed's schedule that happen, by their positions; all by default. */
  readonly only?: readonly number[];
  /** Runs the machines on XState's own interpreter instead of the stepper: slower, same result. */
  readonly reference?: boolean | undefined;
  readonly journal?: (line: JournalLine) => void;
  /** Called now and then with the virtual time that has passed and the end of the run. */
  readonly progress?: (nowMs: number, untilMs: number) => void;
}

/** The result of running one seed. */
export interface Outcome {
  readonly kind: 'summary';
  readonly seed: number;
  readonly nodes: number;
  readonly virtualSeconds: number;
  readonly faults: number;
  readonly leaderChanges: number;
  readonly crashes: number;
  readonly wipes: number;
  readonly partitions: number;
  readonly cuts: number;
  readonly stalls: number;
  readonly suspensions: number;
  readonly commits: number;
  /** Reads that a leader answered under its lease. */
  readonly reads: number;
  readonly groups: number;
  /** Nodes that left their group for another one. */
  readonly yields: number;
  /** Restarts above a later incarnation that others knew. */
  readonly outbids: number;
  /**
   * Shared intersections multiplied by the hours they ran, and the grants, releases and greens
   * there.
   */
  readonly intersectionHours: number;
  readonly grants: number;
  readonly releases: number;
  readonly greens: number;
  /** How long the city took to converge after the last fault. In virtual seconds. */
  readonly settledSeconds: number | null;
  readonly events: number;
  readonly violations: readonly Violation[];
}

/** A plan is proposed at this interval, which keeps the log growing. In virtual milliseconds. */
const PLAN_MS = 3_000;
/** Nodes are asked to read at this interval, which also falls just after a change of leader. */
const READ_MS = 730;
/** At each shared intersection a green is requested at this interval. */
const CALL_MS = 240_000;
/** Orders are given at this interval. */
const ORDERS_MS = 20_000;
const PROGRESS_MS = 30_000;
/** How often convergence is checked. */
const CHECK_MS = 100;

/** The faults of the seed's schedule that happen in this run. */
export const faultsOf = (options: SimulateOptions): Fault[] => {
  const { seed, durationMs, faults, apart, only } = options;
  const { ids } = createCity({ seed, district: districtOf(options), reference: options.reference });
  const when = { seed, nodes: ids, untilMs: durationMs };
  const first = apart ? [initialPartition(when)] : [];
  const schedule = [...first, ...drawSchedule({ ...when, level: faults })];
  return only ? schedule.filter((_, place) => only.includes(place)) : schedule;
};

/** Runs one seed. Violations are part of the result and are not thrown. */
export const simulate = async (options: SimulateOptions): Promise<Outcome> => {
  const { seed, durationMs, faults: level, journal, progress } = options;
  const clocks = clockErrorsAt(level);
  const city = createCity({
    seed,
    district: districtOf(options),
    reference: options.reference,
    ...(clocks && { clocks }),
    ...(journal && { journal }),
  });
  const faults = faultsOf(options);
  city.start();
  proposePlans(city, PLAN_MS);
  requestReads(city, READ_MS);
  callForGreens(city, CALL_MS / Math.max(1, city.district.intersections.length));
  if (options.orders) giveOrders(city, ORDERS_MS);
  inject(city, faults);
  for (let nextMs = 0; nextMs < durationMs && city.violations.length === 0; ) {
    nextMs = Math.min(durationMs, nextMs + PROGRESS_MS);
    await city.run(nextMs);
    progress?.(nextMs, durationMs);
  }
  const settledMs = await awaitConvergence(city);
  return outcomeOf(city, { options, faults: faults.length, settledMs });
};

const fullDistrictOf = ({ seed, nodes, shared, district }: SimulateOptions): District => {
  if (district) return district;
  if (!shared) return town(nodes);
  return sharedTown(shared === true ? drawSharers(seed, nodes) : equalSharers(nodes, shared));
};

const districtOf = (options: SimulateOptions): District => {
  const { apart } = options;
  const whole = fullDistrictOf(options);
  if (!apart) return whole;
  const { expect: _, ...district } = whole;
  return district;
};

/** Ends all faults, and returns how long the city takes to converge. */
const awaitConvergence = async (city: City): Promise<number | null> => {
  if (city.violations.length > 0) return null;
  city.heal();
  for (const id of city.ids) city.restart(id);
  const [healedMs, since] = [city.now(), progressOf(city)];
  let settledMs: number | null = null;
  let complaint: string | undefined = 'nothing has happened';
  while (city.now() - healedMs < CONVERGENCE_MS_MAX && city.violations.length === 0) {
    await city.run(city.now() + CHECK_MS);
    complaint = whyNotConverged(city, since);
    // A city has converged only if it stays so.
    if (complaint !== undefined) settledMs = null;
    else settledMs ??= city.now() - healedMs;
  }
  if (complaint !== undefined && city.violations.length === 0) {
    const message = `${CONVERGENCE_MS_MAX / 1000} s after the last fault ${complaint}`;
    city.invariants.violate('it settles', 'city', message);
  }
  return settledMs;
};

const outcomeOf = (
  city: City,
  run: { options: SimulateOptions; faults: number; settledMs: number | null },
): Outcome => {
  const groups = [...city.invariants.groups.values()];
  const sum = (of: (group: (typeof groups)[number]) => number) =>
    groups.reduce((total, group) => total + of(group), 0);
  const shared = city.district.intersections.filter(isShared).length;
  const { crashes, wipes, partitions, cuts, stalls, suspensions } = city.counts;
  const { yields, outbids, events } = city.counts;
  return {
    kind: 'summary',
    seed: run.options.seed,
    nodes: city.ids.length,
    virtualSeconds: Math.round(city.now()) / 1000,
    faults: run.faults,
    leaderChanges: Math.max(0, sum(({ leaders }) => leaders.size) - 1),
    crashes,
    wipes,
    partitions,
    cuts,
    stalls,
    suspensions,
    commits: sum(({ committed }) => committed.size),
    reads: sum(({ reads }) => reads),
    groups: groups.length,
    yields,
    outbids,
    intersectionHours: (shared * city.now()) / 3_600_000,
    ...city.invariants.streets.counts,
    settledSeconds: run.settledMs === null ? null : run.settledMs / 1000,
    events,
    violations: [...city.violations],
  };
};
