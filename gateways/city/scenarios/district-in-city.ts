/**
 * Simulates a district with two gateways, and injects faults into the nodes, the gateways and the
 * NATS server. Checks at the end that the control centre has every event exactly once, and that
 * every missing event falls within a reported monitoring gap.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Violation } from '../../../simulation/checks/invariants.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import {
  clockErrorsOf,
  type FaultLevel,
  generateSchedule,
} from '../../../simulation/scenarios/fault-schedule.ts';
import { injectFaults } from '../../../simulation/scenarios/faults.ts';
import { proposeOverrides } from '../../../simulation/scenarios/operator-workload.ts';
import { proposePlans } from '../../../simulation/scenarios/workload.ts';
import { DistrictRecorder, type ExpectedEntry } from './district-recorder.ts';
import { SimulatedEngine } from './simulated-engine.ts';
import { SimulatedGateway } from './simulated-gateway.ts';

/** Intervals between plan proposals and between operator overrides, in virtual time. */
const PLAN_INTERVAL_MS = 20_000;
const ORDER_INTERVAL_MS = 20_000;
/** Deadline for the control centre to receive all events, in virtual time after the last fault. */
const SETTLE_MS = 240_000;
/**
 * Maximum virtual time between the moment when the first node learns that an entry is committed and
 * the moment when any other node does.
 */
const COMMIT_LAG_MS_MAX = 5_000;
const PROGRESS_INTERVAL_MS = 30_000;

export interface DistrictInCityOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly durationMs: number;
  readonly faults: FaultLevel;
  /** Whether the district has gateways. Gateways do not affect the behaviour of its signals. */
  readonly isInCity?: boolean;
  /**
   * If true, the machines run on XState's own interpreter instead of Greenwave's faster
   * interpreter. The result is the same.
   */
  readonly reference?: boolean | undefined;
  readonly journal?: (line: JournalLine) => void;
  readonly progress?: (nowMs: number, untilMs: number) => void;
}

export interface CityOutcome {
  readonly seed: number;
  readonly virtualSeconds: number;
  /** Number of events at the control centre, and how many of them report a monitoring gap. */
  readonly events: number;
  readonly gaps: number;
  /** Number of times the server was down, full, slow or disconnected from the control centre. */
  readonly outages: number;
  readonly gatewayStarts: number;
  /** Events that are missing or duplicated at the control centre. Empty if the check passed. */
  readonly problems: readonly string[];
  readonly violations: readonly Violation[];
}

export const simulateDistrictInCity = async (
  options: DistrictInCityOptions,
): Promise<CityOutcome> => {
  const { seed, nodes, durationMs, faults: level, isInCity = true, progress } = options;
  const hasFaults = level !== 'none';
  const clocks = clockErrorsOf(level);
  const listeners: ((line: JournalLine) => void)[] = options.journal ? [options.journal] : [];
  const simulation = createSimulation({
    seed,
    district: createDistrict(nodes),
    reference: options.reference,
    ...(clocks && { clocks }),
    journal: (line) => {
      for (const listener of listeners) listener(line);
    },
  });
  const recorder = new DistrictRecorder(simulation);
  listeners.push(recorder.onJournalLine);
  const engine = new SimulatedEngine(simulation, { hasFaults });
  const gateways = (isInCity ? ['one', 'two'] : []).map(
    (name) => new SimulatedGateway(name, { city: simulation, engine, record: recorder, hasFaults }),
  );
  for (const gateway of gateways) listeners.push(gateway.onJournalLine);
  simulation.start();
  proposePlans(simulation, PLAN_INTERVAL_MS);
  proposeOverrides(simulation, ORDER_INTERVAL_MS);
  injectFaults(
    simulation,
    generateSchedule({ seed, nodes: simulation.ids, untilMs: durationMs, level }),
  );
  for (let nextMs = 0; nextMs < durationMs && simulation.violations.length === 0;) {
    nextMs = Math.min(durationMs, nextMs + PROGRESS_INTERVAL_MS);
    await simulation.run(nextMs);
    progress?.(nextMs, durationMs);
  }
  simulation.heal();
  for (const id of simulation.ids) simulation.restart(id);
  engine.heal();
  for (const gateway of gateways) gateway.heal();
  const { entries } = recorder;
  await simulation.run(simulation.now() + SETTLE_MS);
  return {
    seed,
    virtualSeconds: Math.round(simulation.now() / 1000),
    events: engine.atCentre.length,
    gaps: engine.atCentre.filter(({ kind }) => kind === 'unwatched').length,
    outages: engine.outages,
    gatewayStarts: gateways.reduce((sum, { starts }) => sum + starts, 0),
    problems: isInCity ? findProblems(engine, entries) : [],
    violations: [...simulation.violations],
  };
};

/**
 * Finds events that are duplicated at the control centre, or that are missing there although no
 * monitoring gap was reported.
 */
const findProblems = (
  { atCentre: events, sinceMs }: SimulatedEngine,
  entries: readonly ExpectedEntry[],
): string[] => {
  const ids = new Set(events.map(({ id }) => id));
  const gaps = events.filter(({ kind }) => kind === 'unwatched');
  const isInReportedGap = ({ atMs }: ExpectedEntry) =>
    gaps.some(
      (gap) =>
        (gap.sinceMs ?? gap.atMs) - COMMIT_LAG_MS_MAX <= atMs &&
        atMs <= gap.atMs + COMMIT_LAG_MS_MAX,
    );
  return [
    ...(ids.size < events.length ? ['the control centre has a duplicate event'] : []),
    ...entries
      .filter((entry) => entry.atMs > sinceMs && !ids.has(entry.id) && !isInReportedGap(entry))
      .map(
        ({ id, atMs }) =>
          `the control centre is missing "${id}", committed at ${Math.round(atMs)} ms`,
      ),
  ];
};
