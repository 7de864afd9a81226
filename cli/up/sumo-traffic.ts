/**
 * Simulates traffic for a live district by running SUMO in real time.
 *
 * The `greenwave up` process is SUMO's only client. It sets the signals in SUMO to the states that
 * the lamp driver reports, and sends sensor readings to the nodes' sensor sockets. A node failure
 * therefore affects only that node's own lamps in SUMO.
 *
 * Rejected alternatives:
 * - Nodes as TraCI clients: killing one node would terminate SUMO, and an unresponsive node would
 *   block it.
 * - A separate client process: it would also need supervision, and its failure would still end the
 *   run.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { toImportWarning } from '../../formats/import/import-result.ts';
import { formatImportWarnings } from '../../formats/import/import-warnings.ts';
import { importNetwork } from '../../formats/sumo/import/import-network.ts';
import { formatCountedHour } from '../../formats/sumo/io/counted-hour.ts';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { placeIntersections } from '../../formats/sumo/match/place-intersections.ts';
import { compareStreets } from '../../formats/sumo/match/street-differences.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { readScenario, type SumoScenario } from '../../formats/sumo/scenario.ts';
import type { Reading, Readings } from '../../protocol/cabinet/sensor-readings.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { messageOf } from '../../protocol/error-message.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import { readDistrictFile } from '../../runtime/district/files/district-file.ts';
import { formatDistrict } from '../../runtime/district/files/district-text.ts';
import { SensorSockets } from '../../runtime/district/sockets/sensor-socket.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { suggestLocalCommand } from '../../runtime/io/local-command.ts';
import {
  stampTrafficLine,
  VEHICLES_PER_INTERVAL_STEP,
} from '../../simulation/traffic/district-traffic.ts';
import { reviewDetection } from '../../studies/drive/detection/detection-notes.ts';
import { findPlanOfHour } from '../../studies/drive/plan-choice.ts';
import { Results } from '../../studies/drive/results/results.ts';
import { selectDefaultDetection } from '../../studies/drive/scenario-defaults.ts';
import type { DetectionLevel } from '../../studies/drive/simulator/detection-levels.ts';
import {
  type RunningScenario,
  type ScenarioStep,
  startScenario,
} from '../../studies/drive/simulator/running-scenario.ts';
import type { Trips } from '../../studies/drive/summary/output-figures.ts';
import { readInvocation } from '../options/invocation.ts';
import { SumoPositions } from './sumo-positions.ts';
import type { DistrictSetup } from './supervisor.ts';
import type { TrafficListener, TrafficSource } from './traffic-source.ts';

interface Options {
  readonly seed: number;
  readonly detection?: DetectionLevel;
  readonly gui?: true;
  readonly scenarioRoot?: string;
}

/**
 * Loads a SUMO scenario and its district. `districtFile` must have been imported from the
 * scenario's network or from its Synchro file; if it is undefined, a temporary one is generated.
 * Rejects with an `OperatorError`.
 */
export const setUpSumo = async (
  sumocfg: string,
  districtFile: string | undefined,
  given: Options,
): Promise<DistrictSetup> => {
  const { seed, gui, scenarioRoot } = given;
  const scenario = await asOperatorError(async () => {
    // Check that SUMO is installed before writing any file.
    findSumo(gui ? 'sumo-gui' : 'sumo', process.env);
    return readScenario(sumocfg, { reach: scenarioRoot });
  });
  const { detection = selectDefaultDetection(scenario) } = given;
  const file =
    districtFile ?? (await asOperatorError(async () => writeTemporaryDistrict(scenario)));
  const { district, list } = readDistrictFile(file);
  const { absent, warnings } = compareStreets({ ...district, file, list }, scenario);
  const simulated = district.intersections.filter(({ id }) => !absent.has(id));
  const review = reviewDetection({
    scenario,
    intersections: placeIntersections(simulated, scenario.roads),
    detection: { level: detection },
  });
  for (const line of formatImportWarnings([...warnings, ...review.warnings].map(toImportWarning)))
    printError(line);
  // No baseline runs here.
  for (const { code, message } of review.notes)
    if (code !== 'baselineDiffers') printError(`note: ${message}`);
  printPlanOfCounts(readInvocation(file, given), district, scenario);
  const options = { scenario, district, absent, sensing: detection, seed, gui: gui === true };
  return { file, district, traffic: (listener) => new SumoTraffic({ ...options, ...listener }) };
};

/** Real nodes follow the clock, so the plan that is due now may not suit the simulated traffic. */
const printPlanOfCounts = (
  invocation: Invocation,
  district: District,
  { countedHour }: SumoScenario,
): void => {
  const due = countedHour && findPlanOfHour(district, countedHour).due;
  if (!countedHour || due === undefined) return;
  const command = suggestLocalCommand({ name: 'plan', options: { '--plan': due } }, invocation);
  printError(
    `note: the nodes run the plan that is due now, but the traffic was counted from ${formatCountedHour(countedHour)}; ` +
      `for the plan of that hour, run ${command}`,
  );
};

/**
 * Imports the scenario's network into a temporary district file and returns its path. The file is
 * deleted when this process exits.
 */
const writeTemporaryDistrict = ({ file, roads }: SumoScenario): string => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-sumo-'));
  // Prepend this listener, because the `exit` listener in `program.ts` terminates the process
  // immediately.
  process.prependOnceListener('exit', () => rmSync(folder, { recursive: true, force: true }));
  const name = basename(file, '.sumocfg').replaceAll(/\s/g, '-');
  const path = join(folder, `${name}.json`);
  writeFileSync(path, formatDistrict(importNetwork(roads, { name }).district));
  return path;
};

export interface SumoTrafficOptions extends TrafficListener {
  readonly scenario: SumoScenario;
  readonly district: District;
  /** The ids of the intersections that lie outside the scenario, and get no traffic. */
  readonly absent?: ReadonlySet<string>;
  readonly sensing: DetectionLevel;
  readonly seed: number;
  readonly gui: boolean;
}

/**
 * Maximum lag behind real time. After a longer gap (a suspended or overloaded host), the simulation
 * resumes without catching up.
 */
const GAP_MS_MAX = 10_000;
/** A vehicle below this speed counts as stopped. */
const STOPPED_SPEED_MPS = 0.5;

export class SumoTraffic implements TrafficSource {
  readonly #options: SumoTrafficOptions;
  readonly #sensorSockets: SensorSockets;
  readonly #positions: SumoPositions;
  #positionsDueS = 0;
  #folder = '';
  #simulation: RunningScenario | undefined;
  #stepLoop: Promise<void> = Promise.resolve();
  #isEnding = false;
  #results: Results | undefined;
  #trips: Trips | undefined;
  #departed = 0;
  #arrived = 0;
  #simulatedS = 0;

  constructor(options: SumoTrafficOptions) {
    this.#options = options;
    this.#positions = new SumoPositions(options.district);
    this.#sensorSockets = new SensorSockets(options.district, (message) =>
      options.onJournalLine({ t: Date.now(), node: 'traffic', kind: 'error', message }),
    );
  }

  /** Starts SUMO, which then waits for the first step. Rejects with an `OperatorError`. */
  async open(): Promise<void> {
    const { scenario, district, absent, sensing, seed, gui } = this.#options;
    await this.#sensorSockets.open();
    this.#folder = await mkdtemp(join(tmpdir(), 'greenwave-up-'));
    const args = ['--seed', `${seed}`, '--no-warnings', 'true', '--time-to-teleport', '300'];
    const simulated = district.intersections.filter(({ id }) => !absent?.has(id));
    try {
      const results = await asOperatorError(() => Results.in(this.#folder, scenario));
      this.#results = results;
      this.#simulation = await asOperatorError(() =>
        startScenario({
          scenario: results.scenario,
          sensing,
          sights: true,
          intersections: placeIntersections(simulated, scenario.roads),
          environment: process.env,
          ...(gui && { program: 'sumo-gui' as const }),
          args: [...args, ...results.args],
        }),
      );
    } catch (error) {
      await this.end();
      throw error;
    }
  }

  begin(): void {
    const simulation = this.#simulation;
    if (!simulation) return;
    // SUMO's demand comes from its route files, so there is no baseline.
    const line = { kind: 'roads', ordinaryPerHour: 0, roads: this.#positions.roads } as const;
    this.#options.onJournalLine(stampTrafficLine(line, Date.now()));
    this.#stepLoop = this.#drive(simulation);
  }

  handleJournalLine(line: JournalLine): void {
    if (line.kind === 'lamps' && !this.#options.absent?.has(line.intersection))
      this.#simulation?.show(line.intersection, line.lamps);
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    this.#sensorSockets.close();
    await this.#stepLoop;
    await this.#simulation?.close();
    // SUMO writes the trip file when it exits, so the file may be missing or incomplete if SUMO was
    // killed.
    this.#trips = await this.#results?.read().catch(() => undefined);
    await rm(this.#folder, { recursive: true, force: true });
  }

  summary() {
    const meanDelayS = this.#trips ? Math.round(this.#trips.meanDelayS * 10) / 10 : null;
    const outside = this.#trips?.waitingOutside ?? 0;
    return { by: 'SUMO', perHour: this.#perHour, ...this.#counts, outside, meanDelayS };
  }

  /**
   * Advances SUMO in real time. Each simulation step uses the lamp states at the midpoint of that
   * step, as in `drive-run.ts`.
   */
  async #drive(simulation: RunningScenario): Promise<void> {
    const stepMs = simulation.stepS * 1000;
    const { endS } = this.#options.scenario;
    let startMs = performance.now();
    try {
      while (!this.#isEnding) {
        if (performance.now() - startMs > GAP_MS_MAX) startMs = performance.now();
        await sleepUntil(startMs + stepMs / 2);
        const step = await simulation.step();
        await sleepUntil(startMs + stepMs);
        startMs += stepMs;
        this.#handleStep(step, simulation.stepS);
        const isOver = endS === undefined ? step.expected === 0 : step.timeS >= endS;
        if (isOver) return this.#options.onEnd();
      }
    } catch (error) {
      if (this.#isEnding) return;
      this.#options.onEnd(`lost the connection to SUMO: ${messageOf(error)}`);
    }
  }

  #handleStep(
    { readings, reads, sightings, departed, arrived }: ScenarioStep,
    stepS: number,
  ): void {
    const { onJournalLine } = this.#options;
    for (const [id, read] of reads) this.#sensorSockets.publish(id, read);
    this.#departed += departed.length;
    this.#arrived += arrived.length;
    this.#simulatedS += stepS;
    const queue = countStoppedVehicles(readings);
    const statistics = { perHour: this.#perHour, ...this.#counts, queue, outside: 0 };
    const isDue = this.#simulatedS + stepS / 2 >= this.#positionsDueS;
    if (isDue)
      this.#positionsDueS =
        this.#simulatedS + 1 + Math.floor(sightings.length / VEHICLES_PER_INTERVAL_STEP);
    const positions = isDue && { vehicles: this.#positions.encode(sightings) };
    onJournalLine(stampTrafficLine({ kind: 'traffic', ...statistics, ...positions }, Date.now()));
  }

  get #counts() {
    return {
      came: this.#departed,
      left: this.#arrived,
      inside: Math.max(0, this.#departed - this.#arrived),
    };
  }

  /** The demand measured so far, in vehicles per hour. */
  get #perHour(): number {
    return Math.round((this.#departed * 3600) / Math.max(1, this.#simulatedS));
  }
}

const sleepUntil = async (atMs: number): Promise<void> => {
  const ms = atMs - performance.now();
  if (ms > 0) await wait(ms);
};

/** Counts the stopped vehicles that the sensors report. */
const countStoppedVehicles = (readings: Readings): number =>
  [...readings.values()].flat().reduce((sum, reading) => sum + countStopped(reading), 0);

const countStopped = (reading: Reading): number => {
  switch (reading.kind) {
    case 'vehicle':
      return reading.speedMps < STOPPED_SPEED_MPS ? 1 : 0;
    case 'lane':
      return reading.queue;
    case 'loop':
      return reading.occupancy === 1 ? 1 : 0;
  }
};
