/**
 * Runs the simulation for one random seed: a period of fault injection, followed by a fault-free
 * period in which the cluster must converge. The same options always produce the same run.
 */

import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { Violation } from '../checks/invariants.ts';
import { createDistrict } from '../district/generated-district.ts';
import {
  createSharedDistrict,
  createUniformNodeCounts,
  generateNodeCounts,
} from '../district/shared-district.ts';
import { createSimulation, type Simulation } from '../district/simulation.ts';
import { CONVERGENCE_MS_MAX, findConvergenceProblem, progressOf } from './convergence.ts';
import {
  clockErrorsOf,
  generateInitialPartition,
  generateNarrowLinks,
  generateSchedule,
} from './fault-schedule.ts';
import { type Fault, injectFaults } from './faults.ts';
import { generateIncidents, type Incident, runIncidents } from './incident-run.ts';
import { generateMaintenance } from './maintenance-schedule.ts';
import type { OperatorTools } from './operator-tools.ts';
import { misadjustClocks, proposeOverrides } from './operator-workload.ts';
import type { SimulateOptions } from './simulate-options.ts';
import { leaderOf, proposePlans, proposePreemptions, requestReads } from './workload.ts';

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
  /** The number of times a node restarted because its peers had seen a newer incarnation of it. */
  readonly outbids: number;
  /**
   * The simulated time in intersection-hours: the number of shared intersections multiplied by the
   * simulated hours.
   */
  readonly intersectionHours: number;
  /**
   * The number of committed right-of-way leases. Each lease allows a signal group at a shared
   * intersection to show green.
   */
  readonly grants: number;
  /**
   * The number of committed log entries in which a node at a shared intersection released its
   * right-of-way lease early.
   */
  readonly releases: number;
  /** The number of green intervals shown at shared intersections. */
  readonly greens: number;
  /**
   * The time from the last fault to convergence in virtual seconds, or null if the run did not
   * converge.
   */
  readonly settledSeconds: number | null;
  /** With `orders`: the outcomes of the operators' commands, and how many orders expired. */
  readonly orders?: Readonly<Record<'committed' | 'refused' | 'unknown' | 'expired', number>>;
  /** The number of timers that fired. */
  readonly events: number;
  /** The invariant violations. Empty if the run passed. */
  readonly violations: readonly Violation[];
}

/** Interval between plan proposals, which keep the log growing. */
const PLAN_INTERVAL_MS = 3_000;
/** Interval between read requests, chosen so that some reads occur just after a leader change. */
const READ_INTERVAL_MS = 730;
/** Interval between preemption calls at each shared intersection. */
const PREEMPTION_INTERVAL_MS = 240_000;
/** Interval between operator overrides. */
const OVERRIDE_INTERVAL_MS = 20_000;
/** Interval at which another host's clock goes wrong. */
const CLOCK_FAULT_INTERVAL_MS = 27_000;
const PROGRESS_INTERVAL_MS = 30_000;
/** Interval between convergence checks. */
const CONVERGENCE_CHECK_INTERVAL_MS = 100;

/** With maintenance, the multiples of this number are the seeds that have overlapping faults. */
const OVERLAPPING_SEED_STEP = 4;

/** Returns the operator's tools if the run is a succession of incidents. */
const selectIncidentTools = (options: SimulateOptions): OperatorTools | undefined => {
  const { seed, maintenance, apart, operatorTools } = options;
  if (!maintenance || apart || seed % OVERLAPPING_SEED_STEP === 0) return undefined;
  const { intersections } = createRunDistrict(options);
  return intersections.length > 1 && !intersections.some(isShared) ? operatorTools : undefined;
};

/** Generates the faults or incidents of a run. The option `only` selects from this list. */
export const generateRunSchedule = (options: SimulateOptions): readonly (Fault | Incident)[] =>
  selectIncidentTools(options) ? generateIncidents(options) : generateFaults(options);

/** Generates the faults that a run with these options injects. */
export const generateFaults = (options: SimulateOptions): Fault[] => {
  const { seed, durationMs, faults, apart, only } = options;
  const { ids } = createSimulation({
    seed,
    district: createRunDistrict(options),
    reference: options.reference,
  });
  const scheduleOptions = { seed, nodes: ids, untilMs: durationMs };
  const first = apart ? [generateInitialPartition(scheduleOptions)] : [];
  const schedule = [
    ...first,
    ...generateSchedule({ ...scheduleOptions, level: faults }),
    ...(options.maintenance ? generateMaintenance(scheduleOptions) : []),
    ...generateNarrowLinks({ ...scheduleOptions, level: faults }),
  ];
  return only ? schedule.filter((_, index) => only.includes(index)) : schedule;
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
  const tools = selectIncidentTools(options);
  if (tools) {
    const district = createRunDistrict(options);
    const { simulation, ...run } = await runIncidents({ ...options, district, tools });
    return summariseRun(simulation, { options, ...run });
  }
  const clocks = clockErrorsOf(level);
  const simulation = createSimulation({
    seed,
    district: createRunDistrict(options),
    reference: options.reference,
    seedPeers: options.seedPeers,
    ...(clocks && { clocks }),
    ...(journal && { journal }),
  });
  const faults = generateFaults(options);
  simulation.start();
  proposePlans(simulation, PLAN_INTERVAL_MS);
  requestReads(simulation, READ_INTERVAL_MS);
  proposePreemptions(
    simulation,
    PREEMPTION_INTERVAL_MS / Math.max(1, simulation.district.intersections.length),
  );
  if (options.orders || options.maintenance) {
    proposeOverrides(simulation, OVERRIDE_INTERVAL_MS, level === 'none' ? 0 : durationMs);
    if (level !== 'none') misadjustClocks(simulation, CLOCK_FAULT_INTERVAL_MS);
  }
  injectFaults(simulation, faults);
  const report = () => progress?.(Math.min(simulation.now(), durationMs), durationMs);
  for (let nextMs = 0; nextMs < durationMs && simulation.violations.length === 0;) {
    nextMs = Math.min(durationMs, nextMs + PROGRESS_INTERVAL_MS);
    await simulation.run(nextMs, report);
    report();
  }
  const settledMs = await awaitConvergence(simulation, report);
  return summariseRun(simulation, { options, faults: faults.length, settledMs });
};

const createBaseDistrict = ({ seed, nodes, shared, district }: SimulateOptions): District => {
  if (district) return district;
  if (!shared) return createDistrict(nodes);
  return createSharedDistrict(
    shared === true ? generateNodeCounts(seed, nodes) : createUniformNodeCounts(nodes, shared),
  );
};

const createRunDistrict = (options: SimulateOptions): District => {
  const { apart } = options;
  const base = createBaseDistrict(options);
  return apart ? { ...base, expect: 1 } : base;
};

/**
 * Ends all faults and runs until the convergence deadline. Returns the time to convergence, or null
 * if the simulation did not converge.
 */
const awaitConvergence = async (
  simulation: Simulation,
  onProgress?: () => void,
): Promise<number | null> => {
  if (simulation.violations.length > 0) return null;
  simulation.heal();
  for (const id of simulation.ids) simulation.restart(id);
  const [healedMs, since] = [simulation.now(), progressOf(simulation)];
  let settledMs: number | null = null;
  let problem: string | undefined = 'convergence was never checked';
  while (simulation.now() - healedMs < CONVERGENCE_MS_MAX && simulation.violations.length === 0) {
    await simulation.run(simulation.now() + CONVERGENCE_CHECK_INTERVAL_MS, onProgress);
    problem = findConvergenceProblem(simulation, since);
    // The cluster counts as converged only if it stays converged until the deadline.
    if (problem !== undefined) settledMs = null;
    else settledMs ??= simulation.now() - healedMs;
  }
  if (problem !== undefined && simulation.violations.length === 0) {
    const message = `not converged ${CONVERGENCE_MS_MAX / 1000} s after the last fault: ${problem}`;
    simulation.invariants.violate('it settles', 'city', message);
  }
  const state = simulation
    .node(leaderOf(simulation) ?? simulation.ids[0] ?? '')
    .observed.replica()?.state;
  if (state && simulation.violations.length === 0)
    simulation.invariants.maintenance.checkFinalState(state);
  return settledMs;
};

const summariseRun = (
  simulation: Simulation,
  run: { options: SimulateOptions; faults: number; settledMs: number | null },
): Outcome => {
  const groups = [...simulation.invariants.groups.values()];
  const sum = (select: (group: (typeof groups)[number]) => number) =>
    groups.reduce((total, group) => total + select(group), 0);
  const shared = simulation.district.intersections.filter(isShared).length;
  const { crashes, wipes, partitions, cuts, stalls, suspensions } = simulation.counts;
  const { yields, outbids, events } = simulation.counts;
  return {
    kind: 'summary',
    seed: run.options.seed,
    nodes: simulation.ids.length,
    virtualSeconds: Math.round(simulation.now()) / 1000,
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
    intersectionHours: (shared * simulation.now()) / 3_600_000,
    ...simulation.invariants.streets.counts,
    settledSeconds: run.settledMs === null ? null : run.settledMs / 1000,
    ...((run.options.orders || run.options.maintenance) && {
      orders: { ...simulation.invariants.orders.counts },
    }),
    events,
    violations: [...simulation.violations],
  };
};
