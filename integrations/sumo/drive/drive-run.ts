/**
 * Runs a SUMO scenario under a city of real nodes, step by step. The city advances to the middle of
 * a step, SUMO gets the lamps that are lit then and makes the step, and the nodes get the sensor
 * readings at its end. So lamps change in SUMO at most half a step early or late, and on average on
 * time. Using SUMO's clock for the nodes would tie their timers to whole seconds.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isLit, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import { createJudge } from '../../../protocol/cabinet/lamp-safety-judge.ts';
import { SENSED_M_MAX, type Sensing } from '../../../protocol/cabinet/sensor-readings.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { Span } from '../../../simulation/traffic/lamp-strip.ts';
import { type Approaching, LongestRed } from '../../../simulation/traffic/longest-red.ts';
import { PeopleWaits } from '../../../simulation/traffic/people-waits.ts';
import { findSumo } from '../program.ts';
import { Results } from '../results.ts';
import { type RunningScenario, type ScenarioStep, startScenario } from '../running-scenario.ts';
import type { SumoScenario } from '../scenario.ts';
import type { SumoWarning } from '../warnings.ts';
import { Districts } from './districts.ts';
import { DriveLog } from './drive-log.ts';
import type { DriveProgress } from './drive-options.ts';
import { type CityOutcome, FaultEffects } from './fault-effects.ts';
import type { Fault } from './fault-script.ts';
import { PlannerTimer, type Planning } from './planner-timing.ts';
import { percentOf, Recording } from './recording.ts';

export interface DriveSetup {
  readonly scenario: SumoScenario;
  readonly district: District;
  /** The same as several districts, each with a leader of its own. They hear nothing of each other. */
  readonly parts?: readonly District[] | undefined;
  readonly sensing: Sensing;
  readonly seed: number;
  /** The end in SUMO's time; a scenario without an end stops with its last vehicle. */
  readonly endS?: number | undefined;
  readonly teleportS: number;
  readonly gui?: boolean | undefined;
  readonly journal?: ((line: JournalLine) => void) | undefined;
  /** The faults to inject. They are for one district. */
  readonly faults?: readonly Fault[];
  /** The period in which vehicle positions are recorded for a time-space diagram. */
  readonly trajectorySpan?: Span | undefined;
  /** The folder for the event logs of the intersections. */
  readonly eventLog?: string | undefined;
  /** Called after each step. */
  readonly onProgress?: ((progress: DriveProgress) => void) | undefined;
}

export interface DriveOutcome extends CityOutcome {
  readonly meanDelayS: number;
  readonly vehicles: number;
  readonly arrived: number;
  readonly waitingOutside: number;
  readonly meanTripS: number;
  readonly meanWaitingS: number;
  readonly meanStops: number;
  readonly co2Kg: number;
  readonly people: number;
  readonly meanPeopleDelayS: number;
  /** How long each stood at crossings with lights, and the longest that anybody stood at one. */
  readonly meanPeopleWaitingS: number;
  readonly longestPeopleWaitingS: number;
  /** Arrivals during green, as if no vehicle had been held up, in percent of all arrivals. */
  readonly arrivalsOnGreenPercent: number;
  readonly teleports: number;
  readonly collisions: number;
  readonly emergencyStops: number;
  readonly longestRedS: number;
  readonly longestRedAt: string;
  /** Who waited in line for longer than one red of the same signal, and the longest of them. */
  readonly waitedInLine: number;
  readonly longestInLineS: number;
  readonly longestInLineAt: string;
  /** The lamp changes, arrivals and vehicle positions from which diagrams can be drawn. */
  readonly recording: Recording;
  readonly unsafe: number;
  /** The first safety violations, in words. */
  readonly findings: readonly string[];
  /** What SUMO warned of, each kind once. */
  readonly warnings: readonly SumoWarning[];
  /** The name and version of SUMO: its model of emissions changes with them. */
  readonly sumo: string;
  /** The duration of the run, and the part of it that was spent on waiting for SUMO. In seconds. */
  readonly wallS: number;
  readonly sumoS: number;
  /** The most memory that this process had, without SUMO. */
  readonly memoryMB: number;
  /** The time that the planning steps took. */
  readonly planning: Planning;
}

/** Nodes find each other, form a cluster and light their lamps before the first vehicle starts. */
const WARM_UP_MS_MAX = 180_000;
const WARM_UP_MS_MIN = 30_000;
/** The time of the nodes when SUMO begins, so that programs keep their offsets to SUMO's time. */
export const CITY_AHEAD_S: number = WARM_UP_MS_MIN / 1000;
const LOOK_MS = 1000;
const FINDINGS_MAX = 10;

/** Runs the scenario to its end. Rejects with `SumoError`, and leaves nothing behind. */
export const drive = async (options: DriveSetup): Promise<DriveOutcome> => {
  // A missing SUMO is reported at once, and not after the lamps are lit.
  findSumo(options.gui ? 'sumo-gui' : 'sumo', process.env);
  const folder = await mkdtemp(join(tmpdir(), 'greenwave-drive-'));
  try {
    return await driveIn(folder, options);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
};

const driveIn = async (folder: string, options: DriveSetup): Promise<DriveOutcome> => {
  const { scenario, district, sensing, seed, teleportS, journal, gui, trajectorySpan } = options;
  const results = await Results.in(folder, scenario);
  const judge = createJudge(district.intersections);
  const lamps = new Map<string, Lamps>();
  const watch = new FaultEffects();
  const planning = new PlannerTimer(() => performance.now());
  const log = options.eventLog === undefined ? undefined : new DriveLog(options.eventLog, district);
  const hear = (line: JournalLine) => {
    journal?.(line);
    log?.hear(line);
  };
  const city = new Districts(options.parts ?? [district], {
    seed,
    ...((journal || log) && { journal: hear }),
    stopwatch: planning,
    shown: (seen) => {
      lamps.set(seen.intersection, seen.lamps);
      watch.show(seen.intersection, seen.lamps);
      judge.see(seen);
    },
  });
  await warmUp(city, lamps, district.intersections.length);
  const startedMs = performance.now();
  const street = await startScenario({
    scenario,
    intersections: district.intersections,
    sensing,
    sights: true,
    environment: process.env,
    ...(gui && { program: 'sumo-gui' as const }),
    args: ['--seed', `${seed}`, '--time-to-teleport', `${teleportS}`, ...results.args],
  });
  const reds = new LongestRed();
  const record = new Recording(district, scenario.roads, trajectorySpan);
  const walks = new PeopleWaits();
  log?.begin(city.now(), scenario.beginS);
  const parts = { city, street, lamps, reds, walks, watch, record, log };
  const ride = await runStreet(options, parts).catch(async (error) => {
    await street.close();
    throw error;
  });
  log?.end();
  const { warnings } = await street.close();
  const { unsafe, unlisted } = judge.verdict();
  const wallMs = performance.now() - startedMs;
  const trips = await results.read();
  const violations = city.violations.map(({ node, message }) => `${node}: ${message}`);
  return {
    ...trips,
    meanPeopleWaitingS: trips.people > 0 ? walks.totalS / trips.people : 0,
    longestPeopleWaitingS: walks.longestS,
    ...watch.end(),
    arrivalsOnGreenPercent: percentOf(record.total(district)),
    recording: record,
    longestRedS: reds.longestS,
    longestRedAt: reds.place,
    waitedInLine: reds.inLine,
    longestInLineS: reds.longestInLineS,
    longestInLineAt: reds.inLinePlace,
    unsafe: unsafe.length + unlisted + (unsafe.length === 0 ? violations.length : 0),
    findings: [
      ...unsafe.map(({ t, intersection, message }) => `${intersection} at ${t} ms: ${message}`),
      ...violations,
    ].slice(0, FINDINGS_MAX),
    warnings,
    sumo: street.sumo.version.software,
    wallS: wallMs / 1000,
    sumoS: ride.sumoMs / 1000,
    memoryMB: process.resourceUsage().maxRSS / 1000,
    planning: planning.outcome(wallMs),
  };
};

const warmUp = async (
  city: Districts,
  lamps: ReadonlyMap<string, Lamps>,
  intersections: number,
): Promise<void> => {
  city.start();
  const lit = new Set<string>();
  while (city.now() < WARM_UP_MS_MAX && city.violations.length === 0) {
    await city.run(city.now() + LOOK_MS);
    for (const [id, shown] of lamps) if (Object.values(shown).some(isLit)) lit.add(id);
    if (lit.size === intersections && city.now() >= WARM_UP_MS_MIN) return;
  }
};

interface Parts {
  readonly city: Districts;
  readonly street: RunningScenario;
  readonly lamps: ReadonlyMap<string, Lamps>;
  readonly reds: LongestRed;
  readonly walks: PeopleWaits;
  readonly watch: FaultEffects;
  readonly record: Recording;
  readonly log: DriveLog | undefined;
}

const runStreet = async (
  { scenario: { beginS }, endS, faults = [], onProgress }: DriveSetup,
  { city, street, lamps, reds, walks, watch, record, log }: Parts,
): Promise<{ sumoMs: number }> => {
  const { stepS } = street;
  const originMs = city.now();
  for (const { atS, act } of faults) {
    const [only] = city.all;
    if (only) only.at(originMs + atS * 1000, () => act(only, watch.noteFault));
  }
  watch.begin(city.all, lamps);
  let sumoMs = 0;
  const shown = new Map<string, Lamps>();
  const showChanged = () => {
    for (const [id, now] of lamps) {
      if (shown.get(id) === now) continue;
      street.show(id, now);
      shown.set(id, now);
      record.show(id, now, city.now() - originMs);
    }
  };
  for (let k = 0; endS === undefined || street.timeS < endS - stepS / 2; k += 1) {
    // Lamps are read in the middle of the step, so a change is missed by half a step at most.
    await city.run(originMs + (k + 0.5) * stepS * 1000);
    if (city.violations.length > 0) break;
    showChanged();
    watch.noteLeader(stepS);
    const endMs = originMs + (k + 1) * stepS * 1000;
    // The nodes go on while SUMO works, until they need its readings. A run ends with its last lamps.
    const goesOn = endS !== undefined && street.timeS + stepS < endS - stepS / 2;
    const [step, idleMs] = await Promise.all([
      street.step(),
      goesOn ? city.run(endMs - 1).then(() => performance.now()) : performance.now(),
    ]);
    sumoMs += performance.now() - idleMs;
    record.observe((k + 1) * stepS * 1000, step.sightings);
    reds.observe(nearSignals(step), (id) => shown.get(id) ?? {}, stepS);
    walks.observe(step.people, stepS);
    if (log) for (const [id, read] of step.reads) log.sense(id, read, endMs);
    city.sense(step.reads, endMs);
    onProgress?.({
      simulatedS: street.timeS - beginS,
      totalS: endS === undefined ? undefined : endS - beginS,
    });
    if (endS === undefined && step.expected === 0) break;
  }
  return { sumoMs };
};

/** A slower vehicle counts as standing. */
const STANDING_MPS = 0.5;

/** Those who come to a signal next and are within the reach of sensors, whatever these report. */
const nearSignals = ({ sightings, people }: ScenarioStep): Approaching[] => [
  ...sightings
    .filter(({ distanceM }) => distanceM <= SENSED_M_MAX)
    .map(({ vehicle, speedMps, intersection, group }) => {
      return { who: vehicle, intersection, group, stands: speedMps < STANDING_MPS };
    }),
  // A vehicle and a person may have the same id.
  ...people.map(({ person, ...place }) => ({ who: `${person} on foot`, ...place, stands: true })),
];
