/**
 * Records a run in which SUMO's own programs control the signals, in the same form as a run under
 * Greenwave's control, so that the same code draws both and measures their waits and risks.
 */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { placeIntersections } from '../../formats/sumo/match/place-intersections.ts';
import { indexSignals } from '../../formats/sumo/match/signal-links.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import { RedWaitTracker } from '../../simulation/traffic/longest-red.ts';
import { Recording } from './recording.ts';
import { Results } from './results/results.ts';
import { RiskMeter } from './risks/risk-meter.ts';
import { findApproaching } from './road-users.ts';
import {
  type RunningScenario,
  type ScenarioStep,
  startScenario,
} from './simulator/running-scenario.ts';

export interface ProgramRecordingOptions {
  readonly seed: number;
  /** SUMO's `--time-to-teleport`. */
  readonly teleportS: number;
  /** The text of an additional file that SUMO loads last. Default: the scenario's programs. */
  readonly programs?: string | undefined;
  /** The end of the warm-up. */
  readonly measuredFromS?: number | undefined;
  /** A further output of SUMO, which must be read before the run's folder is deleted. */
  readonly output?:
    | { listArguments(folder: string): string[]; read(folder: string): Promise<void> }
    | undefined;
  /** Stops the run, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** SUMO's link states other than red, from most to least permissive. */
const LAMPS_BY_STATE: readonly (readonly [RegExp, Lamp])[] = [
  [/[GO]/, 'green'],
  [/[go]/, 'greenPermissive'],
  [/[yY]/, 'amber'],
  [/u/, 'redAmber'],
];

/** Runs the scenario to its end, and records the diagram of `span`. Rejects with `SumoError`. */
export const recordPrograms = async (
  scenario: SumoScenario,
  observed: { intersections: readonly Intersection[]; span: TimeRange | undefined },
  { seed, teleportS, programs, measuredFromS, output, signal }: ProgramRecordingOptions,
) => {
  signal?.throwIfAborted();
  const { span } = observed;
  const intersections = placeIntersections(observed.intersections, scenario.roads);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'greenwave-recording-'));
  const results = await Results.in(folder.path, scenario, {
    byIntersection: true,
    checksJunctions: true,
    measuredFromS,
    discardsOutputs: true,
  });
  const programFile = join(folder.path, 'programs.add.xml');
  await writeFile(programFile, programs ?? '<additional/>');
  const args = output?.listArguments(folder.path) ?? [];
  const traffic = await startScenario({
    scenario: { ...results.scenario, additional: [...results.scenario.additional, programFile] },
    intersections,
    sights: true,
    pedestrianSeed: seed,
    environment: process.env,
    args: ['--seed', `${seed}`, '--time-to-teleport', `${teleportS}`, ...results.args, ...args],
  });
  const recording = new Recording({ intersections }, scenario.roads, span);
  const read = createLampReader(intersections, scenario);
  const risks = new RiskMeter(scenario.roads, measuredFromS);
  const steps = recordSteps(traffic, span && recording, {
    read,
    risks,
    endS: scenario.endS,
    signal,
  });
  const { longestS, place } = await steps.finally(traffic.close);
  const figures = {
    ...(await results.read()),
    riskCounts: risks.counts,
    ...(intersections.length > 0 && { longestRedS: longestS, longestRedAt: place }),
  };
  await output?.read(folder.path);
  return { recording, figures };
};

type LampReader = (step: ScenarioStep) => ReadonlyMap<string, Lamps>;

const recordSteps = async (
  traffic: RunningScenario,
  recording: Recording | undefined,
  {
    read,
    risks,
    endS,
    signal,
  }: {
    read: LampReader;
    risks: RiskMeter;
    endS: number | undefined;
    signal: AbortSignal | undefined;
  },
): Promise<RedWaitTracker> => {
  const { stepS } = traffic;
  const redWaits = new RedWaitTracker();
  const shown = new Map<string, Lamps>();
  for (let k = 0; endS === undefined || traffic.timeS < endS - stepS / 2; k += 1) {
    signal?.throwIfAborted();
    const step = await traffic.step();
    for (const [intersection, lamps] of read(step)) {
      shown.set(intersection, lamps);
      recording?.show(intersection, lamps, k * stepS * 1000);
    }
    recording?.observe((k + 1) * stepS * 1000, step.sightings);
    risks.observe(step, stepS);
    redWaits.observe(findApproaching(step), (id) => shown.get(id) ?? {}, stepS);
    if (endS === undefined && step.expected === 0) break;
  }
  return redWaits;
};

/** Returns a function that reads the lamps of a step, at the intersections where they changed. */
export const createLampReader = (
  intersections: readonly Intersection[],
  scenario: SumoScenario,
): LampReader => {
  const lights = intersections.map(indexSignals(scenario.roads).findLight);
  const shown = new Map<string, string>();
  return ({ states }) => {
    const changed = new Map<string, Lamps>();
    intersections.forEach((intersection, k) => {
      const state = states.get(lights[k] ?? '') ?? '';
      if (shown.get(intersection.id) === state) return;
      shown.set(intersection.id, state);
      changed.set(intersection.id, toLamps(intersection, state));
    });
    return changed;
  };
};

const toLamps = ({ groups }: Intersection, state: string): Lamps =>
  Object.fromEntries(
    groups.map(({ id, movements = [] }) => {
      const links = movements.map(({ link }) => state[link]).join('');
      return [id, LAMPS_BY_STATE.find(([pattern]) => pattern.test(links))?.[1] ?? 'red'];
    }),
  );
