/**
 * Simulates a district with two gateways, and injects faults into the nodes, the gateways and the
 * NATS server. Checks at the end that the control centre has every event exactly once, and that
 * every missing event falls within a reported monitoring gap.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { Violation } from '../../../simulation/checks/invariants.ts';
import { createCity } from '../../../simulation/district/city.ts';
import { town } from '../../../simulation/district/town.ts';
import {
  clockErrorsAt,
  drawSchedule,
  type FaultLevel,
} from '../../../simulation/scenarios/fault-schedule.ts';
import { inject } from '../../../simulation/scenarios/faults.ts';
import { giveOrders, proposePlans } from '../../../simulation/scenarios/workload.ts';
import { CityRecord, type ToldEntry } from './city-record.ts';
import { GatewayRuns } from './gateway-runs.ts';
import { SimulatedEngine } from './simulated-engine.ts';

/** Intervals between proposed plans and between operator orders, in virtual time. */
const PLAN_MS = 20_000;
const ORDERS_MS = 20_000;
/** Virtual time after the last fault within which the control centre must have all events. */
const SETTLED_MS = 240_000;
/** Maximum virtual time by which a node may learn of a commit later than the first node. */
const LATE_MS = 5_000;
const PROGRESS_MS = 30_000;

export interface DistrictInCityOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly durationMs: number;
  readonly faults: FaultLevel;
  /** Whether the district has gateways. Its signals behave the same either way. */
  readonly isInCity?: boolean;
  /** Runs the machines on XState's own interpreter instead of the stepper: slower, same result. */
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
  const clocks = clockErrorsAt(level);
  const hear: ((line: JournalLine) => void)[] = options.journal ? [options.journal] : [];
  const city = createCity({
    seed,
    district: town(nodes),
    reference: options.reference,
    ...(clocks && { clocks }),
    journal: (line) => {
      for (const listen of hear) listen(line);
    },
  });
  const record = new CityRecord(city);
  hear.push(record.hear);
  const engine = new SimulatedEngine(city, { hasFaults });
  const runs = (isInCity ? ['one', 'two'] : []).map(
    (name) => new GatewayRuns(name, { city, engine, record, hasFaults }),
  );
  for (const run of runs) hear.push(run.hear);
  city.start();
  proposePlans(city, PLAN_MS);
  giveOrders(city, ORDERS_MS);
  inject(city, drawSchedule({ seed, nodes: city.ids, untilMs: durationMs, level }));
  for (let nextMs = 0; nextMs < durationMs && city.violations.length === 0; ) {
    nextMs = Math.min(durationMs, nextMs + PROGRESS_MS);
    await city.run(nextMs);
    progress?.(nextMs, durationMs);
  }
  city.heal();
  for (const id of city.ids) city.restart(id);
  engine.heal();
  for (const run of runs) run.heal();
  const { entries } = record;
  await city.run(city.now() + SETTLED_MS);
  return {
    seed,
    virtualSeconds: Math.round(city.now() / 1000),
    events: engine.atCentre.length,
    gaps: engine.atCentre.filter(({ kind }) => kind === 'unwatched').length,
    outages: engine.outages,
    gatewayStarts: runs.reduce((sum, { starts }) => sum + starts, 0),
    problems: isInCity ? problemsIn(engine, entries) : [],
    violations: [...city.violations],
  };
};

/** Finds events that the control centre has twice, or is missing outside any reported gap. */
const problemsIn = (
  { atCentre: events, sinceMs }: SimulatedEngine,
  entries: readonly ToldEntry[],
): string[] => {
  const ids = new Set(events.map(({ id }) => id));
  const gaps = events.filter(({ kind }) => kind === 'unwatched');
  const isNamed = ({ atMs }: ToldEntry) =>
    gaps.some((gap) => (gap.sinceMs ?? gap.atMs) - LATE_MS <= atMs && atMs <= gap.atMs + LATE_MS);
  return [
    ...(ids.size < events.length ? ['the control centre has a duplicate event'] : []),
    ...entries
      .filter((entry) => entry.atMs > sinceMs && !ids.has(entry.id) && !isNamed(entry))
      .map(
        ({ id, atMs }) =>
          `the control centre is missing "${id}", committed at ${Math.round(atMs)} ms`,
      ),
  ];
};
