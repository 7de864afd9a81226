/**
 * Co-simulates a SUMO scenario with simulated Greenwave nodes, in lockstep. The nodes advance to
 * the middle of a SUMO step, SUMO receives their current lamp states and executes the step, and the
 * nodes receive the sensor readings at the end of the step. Lamp changes therefore reach SUMO at
 * most half a step early or late, with a mean error of zero. Driving the nodes from SUMO's clock
 * would quantise their timers to whole seconds.
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { placeIntersections } from '../../formats/sumo/match/place-intersections.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { SumoWarning } from '../../formats/sumo/warnings.ts';
import { isLit, type Lamps } from '../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { withLabels } from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { RetimingExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import { withStudyTiming } from '../../simulation/district/study-timing.ts';
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import { RedWaitTracker } from '../../simulation/traffic/longest-red.ts';
import { type LightSummary, selectControlled, summariseLights } from './controlled-lights.ts';
import type { DetectionNote } from './detection/detection-notes.ts';
import type { Detection } from './detection/detection-spec.ts';
import type { SimulatedFailure } from './detection/failed-sensors.ts';
import { prepareDetection, type SimulatedDetection } from './detection/simulated-detection.ts';
import { Districts } from './districts.ts';
import { DriveLog } from './drive-log.ts';
import type { DriveProgress } from './drive-options.ts';
import { DriveRequests } from './drive-requests.ts';
import { type FallbackReason, FallbackTime } from './fallback-time.ts';
import { FaultEffects, type FaultOutcome } from './fault-effects.ts';
import type { Fault } from './fault-script.ts';
import type { KeptPrograms } from './left-lights.ts';
import type { PlanChoice, PlanOutcome } from './plan-choice.ts';
import { PlanHistory } from './plan-history.ts';
import { PlannerTimer, type PlanningStatistics } from './planner-timing.ts';
import { createLampReader } from './program-recording.ts';
import { computePercentOnGreen, Recording } from './recording.ts';
import type { RequestOutcome, RequestSetup } from './request-types.ts';
import { Results } from './results/results.ts';
import { RiskMeter } from './risks/risk-meter.ts';
import { findApproaching } from './road-users.ts';
import type { DetectionLevel } from './simulator/detection-levels.ts';
import {
  type RunningScenario,
  type ScenarioStep,
  startScenario,
} from './simulator/running-scenario.ts';
import { StepLamps } from './simulator/step-lamps.ts';
import { type RiskCounts, summarisePedestrianWaits } from './summary/risk-counts.ts';
import type { RunFigures } from './summary/run-figures.ts';
import { computeWarmUpS } from './warm-up.ts';

export interface DriveSetup extends RequestSetup {
  readonly scenario: SumoScenario;
  /** The intersections that the run observes. */
  readonly district: District;
  /**
   * The districts that nodes control. Each has its own leader, and they do not communicate with each
   * other. Default: all of `district`.
   */
  readonly parts?: readonly District[] | undefined;
  /** The intersections that are in no part, because SUMO runs their programs. */
  readonly keptPrograms?: KeptPrograms | undefined;
  /** Set if the plans of a district file have an effect. */
  readonly planChoice?: PlanChoice | undefined;
  readonly sensing: DetectionLevel;
  /** The imperfections of the sensors. Default: none. */
  readonly detection?: Detection | undefined;
  readonly detectionNotes?: readonly DetectionNote[] | undefined;
  readonly seed: number;
  /**
   * The SUMO time at which the run ends. If undefined, the run ends when the last vehicle arrives.
   */
  readonly endS?: number | undefined;
  /** The figures of trips omit those that are due before this SUMO time. */
  readonly measuredFromS?: number | undefined;
  readonly teleportS: number;
  readonly gui?: boolean | undefined;
  readonly journal?: ((line: JournalLine) => void) | undefined;
  /** The faults to inject. Only supported with a single district. */
  readonly faults?: readonly Fault[];
  /** The period in which vehicle positions are recorded for a time-space diagram. */
  readonly trajectorySpan?: TimeRange | undefined;
  /** The directory for the event logs of the intersections. */
  readonly eventLog?: string | undefined;
  /** Replaces event logs that have other content. */
  readonly force?: boolean | undefined;
  /** Discards the output files that the scenario specifies, for concurrent runs. */
  readonly discardsOutputs?: boolean | undefined;
  /** Called after each simulation step. */
  readonly onProgress?: ((progress: DriveProgress) => void) | undefined;
  /** Lets a check examine each step. The run waits for it. */
  readonly onStep?: ((state: DriveStep) => Promise<void>) | undefined;
}

/** The true state of a run at the end of a step, before the nodes have its sensor readings. */
export interface DriveStep {
  readonly districts: Districts;
  readonly traffic: RunningScenario;
  readonly step: ScenarioStep;
  readonly lamps: ReadonlyMap<string, Lamps>;
}

export interface DriveOutcome extends FaultOutcome, LightSummary, RequestOutcome, RunFigures {
  /**
   * Mean waiting time per pedestrian at signalised crossings. `longestPeopleWaitingS` is the
   * longest single wait.
   */
  readonly meanPeopleWaitingS: number;
  readonly longestPeopleWaitingS: number;
  /**
   * Percentage of vehicles that would have reached the stop line during green if they had travelled
   * at free-flow speed.
   */
  readonly arrivalsOnGreenPercent: number;
  readonly riskCounts: RiskCounts;
  /** Percentage of intersection-seconds spent below the preferred control mode. */
  readonly fallbackPercent: number;
  readonly fallbackReasons?: readonly FallbackReason[];
  /** The `coordinated` intersections that automatic retiming left alone at the end of the run. */
  readonly notRetimed?: readonly RetimingExclusion[];
  readonly plan?: PlanOutcome;
  readonly longestRedS: number;
  readonly longestRedAt: string;
  /**
   * Number of road users who waited through more than one red interval at the same signal. The
   * longest such wait lasted `longestInLineS` and occurred at `longestInLineAt`.
   */
  readonly waitedInLine: number;
  readonly longestInLineS: number;
  readonly longestInLineAt: string;
  /** The recorded lamp changes, arrivals and vehicle positions, as input for diagrams. */
  readonly recording: Recording;
  /** The sensors that were dead or stuck during the run. */
  readonly failedSensors: readonly SimulatedFailure[];
  /** How the detection relates to the detectors of the Synchro file. Absent if there is no note. */
  readonly detectionNotes?: readonly DetectionNote[];
  readonly unsafe: number;
  /** Descriptions of the first few safety violations of the run. */
  readonly findings: readonly string[];
  /** SUMO's warnings, one per kind. */
  readonly warnings: readonly SumoWarning[];
  /** SUMO's name and version. Its emission model depends on the version. */
  readonly sumo: string;
  /** Wall-clock duration of the run. `sumoS` is the part of it spent waiting for SUMO. */
  readonly wallS: number;
  readonly sumoS: number;
  /** Peak resident memory of this process, excluding SUMO. */
  readonly memoryMB: number;
  /** Statistics of the time that the adaptive controller spent on planning. */
  readonly planning: PlanningStatistics;
}

/** Maximum time by which the warm-up is prolonged for an intersection that shows no green yet. */
const WARM_UP_EXTRA_MS_MAX = 150_000;
const WARM_UP_POLL_MS = 1000;
const FINDINGS_MAX = 10;

/** Runs the scenario to its end and removes all temporary files. Rejects with `SumoError`. */
export const drive = async (options: DriveSetup): Promise<DriveOutcome> => {
  // Fail before the warm-up if SUMO is not installed.
  findSumo(options.gui ? 'sumo-gui' : 'sumo', process.env);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'greenwave-drive-'));
  await using stack = new AsyncDisposableStack();
  const { eventLog, district, force } = options;
  const log = eventLog === undefined ? undefined : new DriveLog(eventLog, district, { force });
  stack.defer(() => log?.close());
  const requests = new DriveRequests({ ...options, district: selectControlled(options) });
  stack.defer(() => requests.close());
  return await driveInDirectory(folder.path, options, { requests, log });
};

const driveInDirectory = async (
  folder: string,
  options: DriveSetup,
  { requests, log }: Pick<RunComponents, 'requests' | 'log'>,
): Promise<DriveOutcome> => {
  const { scenario, district, sensing, seed, teleportS, journal, gui, trajectorySpan } = options;
  const detection = await prepareDetection({
    scenario,
    intersections: district.intersections,
    detection: options.detection ?? { level: sensing, failures: [] },
    seed,
  });
  const results = await Results.in(folder, scenario, {
    byIntersection: true,
    checksJunctions: true,
    measuredFromS: options.measuredFromS,
    discardsOutputs: options.discardsOutputs,
  });
  const safetyChecker = createSafetyChecker(withLabels(district));
  const lamps = new Map<string, Lamps>();
  const faultEffects = new FaultEffects();
  const planning = new PlannerTimer(() => performance.now());
  const onJournalLine = (line: JournalLine) => {
    journal?.(line);
    log?.addJournalLine(line);
  };
  const parts = options.parts ?? [district];
  const hasFaults = (options.faults ?? []).length > 0;
  const districts = new Districts(hasFaults ? parts : parts.map(withStudyTiming), {
    seed,
    ...((journal || log) && { journal: onJournalLine }),
    stopwatch: planning,
    hasDirectForecasts: !hasFaults,
    shown: (observation) => {
      lamps.set(observation.intersection, observation.lamps);
      faultEffects.show(observation.intersection, observation.lamps);
      safetyChecker.see(observation);
    },
  });
  await warmUp(districts, lamps, district);
  const startedMs = performance.now();
  const intersections = placeIntersections(district.intersections, scenario.roads);
  const traffic = await startScenario({
    scenario: results.scenario,
    intersections,
    sensing,
    rangeM: options.detection?.rangeM,
    sights: true,
    pedestrianSeed: seed,
    environment: process.env,
    ...(gui && { program: 'sumo-gui' as const }),
    args: ['--seed', `${seed}`, '--time-to-teleport', `${teleportS}`, ...results.args],
  });
  const redWaits = new RedWaitTracker();
  const risks = new RiskMeter(scenario.roads, options.measuredFromS);
  const recording = new Recording({ intersections }, scenario.roads, trajectorySpan);
  const leadMs = districts.now() - scenario.beginS * 1000;
  const reportScenario = (status: 'started' | 'ended', timeS: number) =>
    onJournalLine({ t: leadMs + timeS * 1000, node: 'traffic', kind: 'scenario', status, timeS });
  reportScenario('started', scenario.beginS);
  const components: RunComponents = {
    requests,
    districts,
    detection,
    traffic,
    lamps,
    redWaits,
    risks,
    faultEffects,
    recording,
    log,
  };
  const { sumoMs, fallback, plans } = await runSteps(options, components).catch(async (error) => {
    await traffic.close();
    throw error;
  });
  reportScenario('ended', traffic.timeS);
  const { warnings } = await traffic.close();
  const { unsafe, unlisted } = safetyChecker.verdict();
  const wallMs = performance.now() - startedMs;
  log?.write();
  const trips = await results.read();
  const waits = summarisePedestrianWaits({ ...trips, riskCounts: risks.counts });
  const notRetimed = districts.listNotRetimed();
  const violations = districts.violations.map(({ node, message }) => `${node}: ${message}`);
  return {
    ...trips,
    ...summariseLights(options),
    meanPeopleWaitingS: waits?.meanS ?? 0,
    longestPeopleWaitingS: waits?.longestS ?? 0,
    ...faultEffects.end(),
    ...requests.summarise(),
    fallbackPercent: fallback.percent,
    ...(fallback.percent > 0 && { fallbackReasons: fallback.reasons }),
    ...(notRetimed.length > 0 && { notRetimed }),
    ...(options.planChoice && { plan: { ...options.planChoice, periods: plans.periods } }),
    arrivalsOnGreenPercent: computePercentOnGreen({
      arrivals: risks.counts.arrivals,
      onGreen: risks.counts.arrivalsOnGreen,
    }),
    riskCounts: risks.counts,
    recording,
    longestRedS: redWaits.longestS,
    longestRedAt: redWaits.place,
    waitedInLine: redWaits.inLine,
    longestInLineS: redWaits.longestInLineS,
    longestInLineAt: redWaits.longestInLineAt,
    failedSensors: detection.failures,
    ...(options.detectionNotes?.length ? { detectionNotes: options.detectionNotes } : {}),
    unsafe: unsafe.length + unlisted + (unsafe.length === 0 ? violations.length : 0),
    findings: [
      ...unsafe.map(({ t, intersection, message }) => `${intersection} at ${t} ms: ${message}`),
      ...violations,
    ].slice(0, FINDINGS_MAX),
    warnings,
    sumo: traffic.sumo.version.software,
    wallS: wallMs / 1000,
    sumoS: sumoMs / 1000,
    memoryMB: process.resourceUsage().maxRSS / 1000,
    planning: planning.outcome(wallMs),
  };
};

const warmUp = async (
  districts: Districts,
  lamps: ReadonlyMap<string, Lamps>,
  whole: District,
): Promise<void> => {
  const plannedMs = computeWarmUpS(whole) * 1000;
  districts.start();
  const lit = new Set<string>();
  const controlled = districts.all.flatMap(({ district }) => district.intersections);
  while (districts.now() < plannedMs + WARM_UP_EXTRA_MS_MAX && districts.violations.length === 0) {
    await districts.run(districts.now() + WARM_UP_POLL_MS);
    for (const [id, shown] of lamps) if (Object.values(shown).some(isLit)) lit.add(id);
    if (lit.size === controlled.length && districts.now() >= plannedMs) return;
  }
};

interface RunComponents {
  readonly requests: DriveRequests;
  readonly districts: Districts;
  readonly detection: SimulatedDetection;
  readonly traffic: RunningScenario;
  readonly lamps: ReadonlyMap<string, Lamps>;
  readonly redWaits: RedWaitTracker;
  readonly risks: RiskMeter;
  readonly faultEffects: FaultEffects;
  readonly recording: Recording;
  readonly log: DriveLog | undefined;
}

const runSteps = async (
  setup: DriveSetup,
  {
    districts,
    detection,
    traffic,
    lamps,
    redWaits,
    risks,
    faultEffects,
    recording,
    log,
    requests,
  }: RunComponents,
): Promise<{ sumoMs: number; fallback: FallbackTime; plans: PlanHistory }> => {
  const { scenario, district, keptPrograms, endS, faults = [], onProgress, onStep } = setup;
  const { beginS } = scenario;
  const { stepS } = traffic;
  const left = district.intersections.filter(({ id }) => keptPrograms?.has(id));
  const readProgramLamps = createLampReader(left, scenario);
  const originMs = districts.now();
  for (const { atS, act } of faults) {
    const [simulation] = districts.all;
    if (simulation)
      simulation.at(originMs + atS * 1000, () => act(simulation, faultEffects.recordFault));
  }
  faultEffects.begin(districts.all, lamps);
  const fallback = new FallbackTime();
  const plans = new PlanHistory();
  let sumoMs = 0;
  const shown = new Map<string, Lamps>();
  const fitted = new Map(district.intersections.map((one) => [one.id, new StepLamps(one)]));
  const showChanged = (stepStartMs: number) => {
    for (const [id, sampled] of lamps) {
      const current = fitted.get(id)?.show(sampled, stepStartMs) ?? sampled;
      if (shown.get(id) === current) continue;
      traffic.show(id, current);
      shown.set(id, current);
      recording.show(id, current, districts.now() - originMs);
    }
  };
  for (let k = 0; endS === undefined || traffic.timeS < endS - stepS / 2; k += 1) {
    // Sampling in the middle of the SUMO step rounds each change to the nearest step.
    await districts.run(originMs + (k + 0.5) * stepS * 1000);
    if (districts.violations.length > 0) break;
    showChanged(Math.round(k * stepS * 1000));
    faultEffects.recordLeaders(stepS);
    if (setup.planChoice) plans.sample(districts.all, k * stepS);
    // The nodes get their first sensor readings at the end of the first step.
    if (k > 0) fallback.sample(districts.all);
    const endMs = originMs + (k + 1) * stepS * 1000;
    // While SUMO computes a step, the simulated nodes run in parallel, up to the time at which they
    // need that step's sensor readings. The nodes do not run during the final step, so the
    // simulation ends with the lamp states that were last sent to SUMO.
    const hasNextStep = endS !== undefined && traffic.timeS + stepS < endS - stepS / 2;
    const [step, idleMs] = await Promise.all([
      traffic.step(),
      hasNextStep ? districts.run(endMs - 1).then(() => performance.now()) : performance.now(),
    ]);
    for (const [id, current] of readProgramLamps(step)) {
      shown.set(id, current);
      recording.show(id, current, k * stepS * 1000);
    }
    sumoMs += performance.now() - idleMs;
    recording.observe((k + 1) * stepS * 1000, step.sightings);
    risks.observe(step, stepS);
    redWaits.observe(findApproaching(step), (id) => shown.get(id) ?? {}, stepS);
    if (onStep) await onStep({ districts, traffic, step, lamps: shown });
    const frames = detection.filter(step.reads);
    for (const [id, frame] of frames) if (!keptPrograms?.has(id)) log?.sense(id, frame, endMs);
    log?.flush();
    const timeS = (endMs - originMs) / 1000;
    districts.sense(
      await requests.apply(frames, { districts, traffic, step, timeS, endMs }),
      endMs,
    );
    onProgress?.({
      simulatedS: traffic.timeS - beginS,
      totalS: endS === undefined ? undefined : endS - beginS,
    });
    if (endS === undefined && step.expected === 0) break;
  }
  return { sumoMs, fallback, plans };
};
