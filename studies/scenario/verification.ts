/**
 * Compares two timings of one Synchro file in SUMO, without Greenwave's control. Both get the same
 * network, the same arrivals for each seed, and the same kind of controller at each signal.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findOutput } from '../../formats/sumo/io/output-files.ts';
import { formatProgramFile } from '../../formats/sumo/programs/program-file.ts';
import { readScenario } from '../../formats/sumo/scenario.ts';
import { readControllers } from '../../formats/synchro/utdf/controller-reader.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import { runInParallel } from '../comparison/parallel-runs.ts';
import {
  type Comparison,
  comparePaired,
  computeMean,
  type Estimate,
  estimateChangePercent,
} from '../comparison/statistics.ts';
import { findUnservedCounts, type UnservedCount } from '../comparison/unserved-counts.ts';
import { DRIVE_DEFAULTS } from '../drive/drive-options.ts';
import { resolvePeriod } from '../drive/drive-setup.ts';
import { recordPrograms } from '../drive/program-recording.ts';
import type { EndToEnd } from '../drive/summary/output-figures.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';
import { buildRouteOutputArguments, readMeasuredTrips } from '../retime-sumo/measured-trips.ts';
import { inTemporaryFolder } from '../retime-sumo/plain-run.ts';
import { describeUndetectedLanes } from './detector-links.ts';
import { buildPrograms } from './programs.ts';
import { buildScenario, type CorridorScenario, writeScenario } from './scenario.ts';
import { compareTurningFlows, GEH_LIMIT, type TurningFlow } from './turning-flows.ts';

export interface Timings {
  /** The existing timing. It also supplies the streets and the volumes. */
  readonly before: Tables;
  readonly after: Tables;
  readonly ids: readonly string[];
}

export interface VerificationOptions {
  readonly seeds: readonly number[];
  readonly jobs: number;
  /** Runs all signals on fixed times, instead of with the control type that the file states. */
  readonly fixedTime?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onRunEnd?: () => void;
  /** Lets a caller reuse runs. `inputs` is a text that determines the result of `simulate`. */
  readonly memoise?: (inputs: string, simulate: () => Promise<Run>) => Promise<Run>;
}

/** The results of one timing. Numbers are means over the seeds. */
export interface SimulatedTiming {
  /** The delay of a whole trip, including any wait to enter the network. */
  readonly meanDelayS: number;
  readonly delaysBySeedS: readonly number[];
  /** The trips along the whole street, for the seeds that have any. */
  readonly endToEndBySeed?: readonly EndToEnd[];
  readonly vehicles: number;
  readonly waitingOutside: number;
  readonly teleports: number;
  /** The number of counted movements, and those that miss their count with the first seed. */
  readonly movements: number;
  readonly mismatches: readonly TurningFlow[];
  /** The movements whose counts this timing does not serve. */
  readonly unservedCounts?: readonly UnservedCount[];
}

export type VerifiedRisk = 'dilemmaDrivers' | 'caughtChanges';

export interface Verification {
  readonly seeds: readonly number[];
  readonly isFixedTime: boolean;
  /** The controllers that ran as NEMA programs. All others ran on fixed times. */
  readonly actuated: readonly string[];
  /** The controllers that are actuated in the file, but ran on fixed times. */
  readonly withoutActuation: readonly string[];
  /** The controllers at which the file has turns on red, which their NEMA programs do not allow. */
  readonly withoutTurnsOnRed: readonly string[];
  readonly warnings: readonly string[];
  readonly before: SimulatedTiming;
  readonly after: SimulatedTiming;
  readonly delayChangePercent: Estimate;
  /** The counts of one hour. */
  readonly risks: Readonly<Partial<Record<VerifiedRisk, Comparison | undefined>>>;
  /** `unclear` if the 95 % confidence interval of the change includes zero. */
  readonly verdict: 'better' | 'worse' | 'unclear';
}

/** Rejects with `SynchroError` if the file lacks data, and with `SumoError` if SUMO fails. */
export const verifyInSumo = async (
  timings: Timings,
  options: VerificationOptions,
): Promise<Verification> => {
  const nema = !options.fixedTime;
  const corridor = await buildScenario(timings.before, {
    ids: timings.ids,
    fixedTime: !nema,
    pedestrians: false,
  });
  const actuated = nema ? findActuated(corridor, timings) : [];
  const [existing = '', retimed = ''] = [timings.before, timings.after].map((tables) =>
    formatProgramFile(
      buildPrograms(tables, { ...corridor, actuated, averagesGreens: nema }, () => {}),
    ),
  );
  const runs = await simulate(corridor, new Set([existing, retimed]), options);
  const listRuns = (programs: string) => runs.filter((run) => run.programs === programs);
  const [before, after] = [summarise(listRuns(existing)), summarise(listRuns(retimed))];
  const compare = (risk: VerifiedRisk) => {
    const list = (programs: string) =>
      listRuns(programs).map(({ results }) => results.riskCounts?.[risk]);
    return comparePaired(list(existing), list(retimed));
  };
  const delayChangePercent = estimateChangePercent(before.delaysBySeedS, after.delaysBySeedS);
  const { mean, margin = Number.POSITIVE_INFINITY } = delayChangePercent;
  const direction = mean < 0 ? 'better' : 'worse';
  const verdict = Math.abs(mean) > margin ? direction : 'unclear';
  const withoutActuation = readControllers(timings.before)
    .flatMap(({ id, control }) => (control === 'fixed' ? [] : id))
    .filter((id) => timings.ids.includes(id) && !actuated.includes(id));
  return {
    seeds: options.seeds,
    isFixedTime: !nema,
    actuated,
    withoutActuation,
    withoutTurnsOnRed: actuated.filter((id) => hasTurnsOnRed(corridor, id)),
    warnings: describeUndetectedLanes(corridor),
    before,
    after,
    delayChangePercent,
    risks: { dilemmaDrivers: compare('dilemmaDrivers'), caughtChanges: compare('caughtChanges') },
    verdict,
  };
};

const hasTurnsOnRed = ({ layout }: CorridorScenario, id: string): boolean =>
  layout.turns.some(
    ({ column: { node, turn, allowsTurnOnRed, isFree, volumeVph } }) =>
      layout.signals.get(node) === id && turn === 'r' && allowsTurnOnRed && !isFree && volumeVph,
  );

/** Returns the controllers that SUMO can run as NEMA programs with both timings. */
const findActuated = (corridor: CorridorScenario, { before, after, ids }: Timings) =>
  [before, after].reduce(
    (actuated, tables) =>
      buildPrograms(tables, { ...corridor, actuated, averagesGreens: false }, () => {})
        .filter(({ type }) => type === 'NEMA')
        .map(({ light }) => light),
    ids,
  );

const TRIPS_FILE = 'greenwave-routes.xml';

export interface Run {
  readonly programs: string;
  readonly results: RunFigures;
  readonly flows?: readonly TurningFlow[];
}

const simulate = (
  corridor: CorridorScenario,
  programFiles: ReadonlySet<string>,
  { seeds, jobs, signal, onRunEnd, memoise }: VerificationOptions,
): Promise<Run[]> =>
  inTemporaryFolder(async (folder) => {
    const files = writeScenario(folder, { ...corridor, programs: [] });
    const scenario = await readScenario(files.scenario);
    const { measuredFromS } = resolvePeriod(scenario, {});
    const run = async ({ seed, programs }: { seed: number; programs: string }): Promise<Run> => {
      let flows: TurningFlow[] | undefined;
      const trips = {
        listArguments: (own: string) => buildRouteOutputArguments(join(own, TRIPS_FILE)),
        read: async (own: string) => {
          const { file } = await findOutput(own, TRIPS_FILE);
          flows = compareTurningFlows(corridor, await readMeasuredTrips(file));
        },
      };
      const output = seed === seeds[0] ? trips : undefined;
      const { figures: results } = await recordPrograms(
        scenario,
        { intersections: [], span: undefined },
        { seed, programs, signal, measuredFromS, output, teleportS: DRIVE_DEFAULTS.teleportAfterS },
      );
      return { programs, results, ...(flows && { flows }) };
    };
    const items = seeds.flatMap((seed) =>
      [...programFiles].map((programs) => ({ seed, programs })),
    );
    // netconvert writes the time and its temporary paths into a comment.
    const network = corridor.networkText.replace(/<!--.*?-->/gs, '');
    const describe = (item: (typeof items)[number]) =>
      JSON.stringify([network, readFileSync(files.routes, 'utf8'), measuredFromS, seeds[0], item]);
    return runInParallel(items, jobs, (item) =>
      (memoise?.(describe(item), () => run(item)) ?? run(item)).finally(onRunEnd),
    );
  });

const summarise = (runs: readonly Run[]): SimulatedTiming => {
  const average = (key: 'meanDelayS' | 'vehicles' | 'waitingOutside' | 'teleports') =>
    computeMean(runs.map(({ results }) => results[key]));
  const flows = runs[0]?.flows ?? [];
  return {
    meanDelayS: average('meanDelayS'),
    delaysBySeedS: runs.map(({ results }) => results.meanDelayS),
    endToEndBySeed: runs.flatMap(({ results }) => results.endToEnd ?? []),
    vehicles: average('vehicles'),
    waitingOutside: average('waitingOutside'),
    teleports: average('teleports'),
    movements: flows.length,
    mismatches: flows.filter(({ geh }) => geh >= GEH_LIMIT),
    unservedCounts: findUnservedCounts(runs.map(({ results }) => results)),
  };
};
