/**
 * A simulated district with two gateways to its city, which fail as everything else does. In the end
 * the centre has every event once, and whatever no gateway saw lies within a gap that is named.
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

/** How often plans and orders are proposed. In virtual milliseconds. */
const PLAN_MS = 20_000;
const ORDERS_MS = 20_000;
/** The centre has everything so soon after the last fault. In virtual milliseconds. */
const SETTLED_MS = 240_000;
/** How much later than the first node another one may know of a commit. In virtual milliseconds. */
const LATE_MS = 5_000;
const PROGRESS_MS = 30_000;

export interface DistrictInCityOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly durationMs: number;
  readonly faults: FaultLevel;
  /** Whether the district has gateways; its lamps do not depend on it. */
  readonly isInCity?: boolean;
  /** Runs the machines on XState's own interpreter instead of the stepper: slower, same result. */
  readonly reference?: boolean | undefined;
  readonly journal?: (line: JournalLine) => void;
  readonly progress?: (nowMs: number, untilMs: number) => void;
}

export interface CityOutcome {
  readonly seed: number;
  readonly virtualSeconds: number;
  /** Events at the centre, and those of them that name a gap. */
  readonly events: number;
  readonly gaps: number;
  /** How often the server was away, full, slow or cut off from the centre. */
  readonly outages: number;
  readonly gatewayStarts: number;
  /** What the centre lacks or has twice; empty if all is well. */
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

/** Events that the centre has twice, or lacks although no gap is named. */
const problemsIn = (
  { atCentre: events, sinceMs }: SimulatedEngine,
  entries: readonly ToldEntry[],
): string[] => {
  const ids = new Set(events.map(({ id }) => id));
  const gaps = events.filter(({ kind }) => kind === 'unwatched');
  const isNamed = ({ atMs }: ToldEntry) =>
    gaps.some((gap) => (gap.sinceMs ?? gap.atMs) - LATE_MS <= atMs && atMs <= gap.atMs + LATE_MS);
  return [
    ...(ids.size < events.length ? ['the centre has an event twice'] : []),
    ...entries
      .filter((entry) => entry.atMs > sinceMs && !ids.has(entry.id) && !isNamed(entry))
      .map(({ id, atMs }) => `the centre lacks "${id}", committed at ${Math.round(atMs)} ms`),
  ];
};
