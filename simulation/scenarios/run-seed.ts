/**
 * Runs one seed: a simulation with the seed's faults, followed by a fault-free period in which the
 * cluster must converge. The same options always produce the same run.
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

/** Options for {@link simulate}: the district to simulate and the faults to inject. */
export interface SimulateOptions {
  /** The seed for all randomness, including the fault schedule. */
  readonly seed: number;
  /** The number of nodes in the generated district. Ignored if `district` is set. */
  readonly nodes: number;
  /** A district to simulate instead of a generated one. */
  readonly district?: District;
  /**
   * The duration of fault injection, in virtual milliseconds. The convergence period follows it.
   */
  readonly durationMs: number;
  /** The intensity of fault injection. */
  readonly faults: FaultLevel;
  /**
   * Generates shared intersections. A number sets the nodes per intersection; `true` chooses the
   * numbers randomly from the seed.
   */
  readonly shared?: boolean | Sharers;
  /**
   * Starts the nodes in a partitioned network and without `expect` (the expected number of nodes),
   * so that several clusters bootstrap and must merge.
   */
  readonly apart?: boolean;
  /**
   * Whether to issue random operator overrides during the run: flashing amber, dark lamps or a
   * fixed stage.
   */
  readonly orders?: boolean;
  /** The indices of the scheduled faults to inject. Defaults to all of them. */
  readonly only?: readonly number[];
  /**
   * Runs the machines on XState's own interpreter instead of compiling them. This is slower and
   * gives the same results.
   */
  readonly reference?: boolean | undefined;
  /** Receives the journal lines of all nodes, and a line for each injected fault. */
  readonly journal?: (line: JournalLine) => void;
  /**
   * Called periodically with the current virtual time and the time at which fault injection ends.
   */
  readonly progress?: (nowMs: number, untilMs: number) => void;
}

/** The result of {@link simulate}: statistics of the run and any invariant violations. */
export interface Outcome {
  readonly kind: 'summary';
  readonly seed: number;
  readonly nodes: number;
  /** The total simulated time, including the convergence period. */
  readonly virtualSeconds: number;
  /** The number of scheduled faults. */
  readonly faults: number;
  readonly leaderChanges: number;
  readonly crashes: number;
  /** The number of restarts with an empty disk. */
  readonly wipes: number;
  readonly partitions: number;
  readonly cuts: number;
  readonly stalls: number;
  readonly suspensions: number;
  /** The number of committed log entries, summed over all clusters. */
  readonly commits: number;
  /** The number of reads that leaders served under a lease. */
  readonly reads: number;
  /** The number of clusters that formed during the run. */
  readonly groups: number;
  /** The number of times a node left its cluster to merge into another one. */
  readonly yields: number;
  /** The number of restarts caused by peers having seen a newer incarnation. */
  readonly outbids: number;
  /** The number of shared intersections multiplied by the simulated hours. */
  readonly intersectionHours: number;
  /** The number of committed right-of-way grants at shared intersections. */
  readonly grants: number;
  /** The number of committed right-of-way releases at shared intersections. */
  readonly releases: number;
  /** The number of greens shown at shared intersections. */
  readonly greens: number;
  /**
   * The time from the last fault to convergence in virtual seconds, or null if the run did not
   * converge.
   */
  readonly settledSeconds: number | null;
  /** The number of timers that fired. */
  readonly events: number;
  /** The invariant violations. Empty if the run passed. */
  readonly violations: readonly Violation[];
}

/** Interval between plan proposals, which keep the log growing. */
const PLAN_MS = 3_000;
/** Interval between read requests, chosen so that some reads occur just after a leader change. */
const READ_MS = 730;
/** Interval between preemption calls at each shared intersection. */
const CALL_MS = 240_000;
/** Interval between operator overrides. */
const ORDERS_MS = 20_000;
const PROGRESS_MS = 30_000;
/** Interval between convergence checks. */
const CHECK_MS = 100;

/** Generates the faults that a run with these options injects. */
export const faultsOf = (options: SimulateOptions): Fault[] => {
  const { seed, durationMs, faults, apart, only } = options;
  const { ids } = createCity({ seed, district: districtOf(options), reference: options.reference });
  const when = { seed, nodes: ids, untilMs: durationMs };
  const first = apart ? [initialPartition(when)] : [];
  const schedule = [...first, ...drawSchedule({ ...when, level: faults })];
  return only ? schedule.filter((_, place) => only.includes(place)) : schedule;
};

/**
 * Runs a deterministic fault-injection test. Simulates a district under a workload and a seeded
 * fault schedule, checks the invariants throughout, and finally checks that the cluster converges.
 *
 * @param options The district, the seed and the faults.
 * @returns The statistics of the run. Invariant violations are returned in `violations` and are not
 * thrown.
 * @example
 * const outcome = await simulate({ seed: 1, nodes: 5, durationMs: 60_000, faults: 'heavy' });
 * console.log(outcome.violations);
 */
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

/**
 * Ends all faults and runs until the convergence deadline. Returns the time to convergence, or null
 * if the simulation did not converge.
 */
const awaitConvergence = async (city: City): Promise<number | null> => {
  if (city.violations.length > 0) return null;
  city.heal();
  for (const id of city.ids) city.restart(id);
  const [healedMs, since] = [city.now(), progressOf(city)];
  let settledMs: number | null = null;
  let complaint: string | undefined = 'convergence was never checked';
  while (city.now() - healedMs < CONVERGENCE_MS_MAX && city.violations.length === 0) {
    await city.run(city.now() + CHECK_MS);
    complaint = whyNotConverged(city, since);
    // Convergence only counts if it lasts until the deadline.
    if (complaint !== undefined) settledMs = null;
    else settledMs ??= city.now() - healedMs;
  }
  if (complaint !== undefined && city.violations.length === 0) {
    const message = `not converged ${CONVERGENCE_MS_MAX / 1000} s after the last fault: ${complaint}`;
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
