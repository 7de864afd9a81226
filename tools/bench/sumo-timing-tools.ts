/**
 * Times a scenario with SUMO's `tlsCycleAdaptation.py` followed by `tlsCoordinator.py`, as a careful
 * user would, so that they are a fair baseline:
 *
 * - They get routed vehicles for the whole demand, scaled to the hour that they assume.
 * - They get the programs in force, also if an additional file defines them.
 * - They get the file's own amber and all-red times, and the same limits for cycle and green.
 * - Phases that `retime` may not change keep their duration, and so do ramp meters. The first tool
 *   would otherwise rewrite clearance intervals in which some signal is green.
 * - They run with a cycle for each light, a common cycle and the existing cycles. One simulation of
 *   each selects the best.
 */

import { execFile } from 'node:child_process';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { MIN_GREEN_S } from '../../formats/sumo/import/phase-classes.ts';
import { streamNetworkText } from '../../formats/sumo/io/files.ts';
import { readSumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import { formatProgramFile } from '../../formats/sumo/programs/program-file.ts';
import { mergePrograms, type SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import { escapeXml } from '../../runtime/xml-text.ts';
import { runInParallel } from '../../studies/comparison/parallel-runs.ts';
import { computeMean } from '../../studies/comparison/statistics.ts';
import { formatBaselinePrograms } from '../../studies/drive/simulator/baseline-programs.ts';
import {
  type ExistingLight,
  listExistingLights,
} from '../../studies/retime-sumo/existing-lights.ts';
import { measureDemand, runPlain } from '../../studies/retime-sumo/plain-run.ts';
import { DEFAULT_CYCLES } from '../../studies/retime-sumo/retime.ts';
import {
  applyTiming,
  cycleOf,
  type LightTiming,
  scaleToCycle,
} from '../../studies/retime-sumo/timing.ts';

interface ToolOptions {
  readonly folder: string;
  readonly jobs: number;
  readonly seed: number;
  readonly teleportS: number;
}

const CYCLES = ['own', 'common', 'existing'] as const;
type Cycles = (typeof CYCLES)[number];

const HOUR_S = 3600;
const PYTHON = process.env['PYTHON'] ?? 'python3';
const TOOLS = join(process.env['SUMO_HOME'] ?? '/usr/share/sumo', 'tools');
/** The vehicle types that the first tool converts to passenger car units, by their names. */
const WEIGHTED_TYPES = /^(bicycle|moped|motorcycle|truck|trailer|bus|coach)$/;

export const withScratchFolder = async <T>(use: (folder: string) => Promise<T>): Promise<T> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'greenwave-comparison-'));
  return await use(folder.path);
};

const parsePrograms = async (text: string): Promise<readonly SumoProgram[]> =>
  (await readSumoNetwork([text.replace(/<(\/?)additional\b/g, '<$1net')])).programs;

/** Returns the scenario with fixed-time programs that have a red clearance, as in `bench-traffic`. */
export const addRedClearance = async (
  scenario: SumoScenario,
  redClearanceS: number,
  folder: string,
): Promise<SumoScenario> => {
  const { roads, additional } = scenario;
  const file = join(folder, 'clearance.add.xml');
  const text = formatBaselinePrograms(roads, { control: 'sumo-fixed', redClearanceS });
  await writeFile(file, text);
  const programs = mergePrograms([...roads.programs, ...(await parsePrograms(text))]);
  return { ...scenario, additional: [...additional, file], roads: { ...roads, programs } };
};

/** Returns the text of an additional file, unless the tools fail, and notes on what happened. */
export const timeWithSumoTools = async (scenario: SumoScenario, options: ToolOptions) => {
  const lights = listExistingLights(scenario.roads);
  await writeInputs(scenario, lights, options);
  const notes: string[] = [];
  const variants: { cycles: Cycles; programs: string }[] = [];
  for (const cycles of CYCLES.filter((one) => one !== 'common' || lights.length > 1)) {
    try {
      variants.push({ cycles, programs: await runTools(lights, options.folder, cycles) });
    } catch (error) {
      const { stderr = `${error}` } = error as { stderr?: string };
      notes.push(`failed with ${cycles} cycles: ${stderr.trim().split('\n').at(-1)}`);
    }
  }
  const delaysS = await runInParallel(
    variants,
    options.jobs,
    async ({ programs }) => (await runPlain(scenario, { ...options, programs })).meanDelayS,
  );
  const best = variants[delaysS.indexOf(Math.min(...delaysS))];
  return {
    programs: best?.programs,
    notes: [...(best ? [`${best.cycles} cycles`] : []), ...notes],
  };
};

const writeInputs = async (
  scenario: SumoScenario,
  lights: readonly ExistingLight[],
  options: ToolOptions,
): Promise<void> => {
  const { folder } = options;
  const trips = (await measureDemand(scenario, options)).filter(
    ({ departS }) => departS >= scenario.beginS,
  );
  const periodS = (scenario.endS ?? trips.at(-1)?.departS ?? 0) - scenario.beginS;
  const vehicles = Array.from({ length: Math.round((trips.length * HOUR_S) / periodS) }, (_, k) => {
    const { edges = [], type = '' } = trips[Math.floor((k * periodS) / HOUR_S)] ?? {};
    const name = scenario.fleet?.classOf(type) ?? '';
    const route = escapeXml(edges.join(' '));
    return `<vehicle id="${k}" depart="0" type="${WEIGHTED_TYPES.test(name) ? name : 'car'}">\n<route edges="${route}"/>\n</vehicle>\n`;
  });
  await writeFile(join(folder, 'routes.xml'), `<routes>\n${vehicles.join('')}</routes>\n`);
  let network = '';
  for await (const chunk of streamNetworkText(scenario.network)) network += chunk;
  const programs = formatProgramFile(
    lights.map(({ program, existing }) => applyTiming(program, existing)),
  );
  const inForce = programs.replace(/<\/?additional>/g, '');
  const merged = network
    .replace(/<tlLogic\b[\s\S]*?<\/tlLogic>/g, '')
    .replace(/<junction\b/, (tag) => `${inForce}${tag}`);
  await writeFile(join(folder, 'network.xml'), merged);
};

const runTools = async (
  lights: readonly ExistingLight[],
  folder: string,
  cycles: Cycles,
): Promise<string> => {
  const path = (name: string) => join(folder, `${name}-${cycles}.xml`);
  const run = async (tool: string, output: string, args: readonly (string | number)[]) => {
    const inputs = ['-n', join(folder, 'network.xml'), '-r', join(folder, 'routes.xml')];
    await promisify(execFile)(PYTHON, [
      join(TOOLS, tool),
      ...inputs,
      '-o',
      output,
      ...args.map(String),
    ]);
    return parsePrograms(await readFile(output, 'utf8'));
  };
  const retimable = lights.filter(({ keptBecause }) => keptBecause === undefined);
  const groups = retimable
    .flatMap(({ rules }) => rules.groups)
    .filter(({ kind }) => kind !== 'pedestrian');
  const amberS = Math.round(computeMean(groups.map((group) => group.amberS)));
  const redS = Math.round(computeMean(groups.map((group) => group.redClearanceS)));
  const adapted = await run('tlsCycleAdaptation.py', path('cycles'), [
    ...['--yellow-time', amberS, '--lost-time', amberS + redS + 1, '--min-green', MIN_GREEN_S],
    ...[
      '--min-cycle',
      DEFAULT_CYCLES.minS,
      '--max-cycle',
      DEFAULT_CYCLES.maxS,
      '--restrict-cyclelength',
    ],
    ...{ own: [], common: ['--unified-cycle'], existing: ['--existing-cycle'] }[cycles],
  ]);
  const timings = retimable.map((light) => {
    const { phases } = adapted.find((program) => program.light === light.id) ?? light.program;
    const timing = { durationsS: phases.map(({ durationS }) => durationS), offsetS: 0 };
    return { light, timing, isAdapted: phases !== light.program.phases };
  });
  // The tool's cycles differ by a few seconds even if they are meant to be equal.
  const commonS = Math.max(
    ...timings.flatMap(({ timing, isAdapted }) => (isAdapted ? [cycleOf(timing)] : [])),
  );
  const programs = timings.map(({ light, timing }) => {
    const safe = restoreSafetyTimes(light, timing);
    const cycleS = cycles === 'common' ? commonS : cycleOf(light.existing);
    const fitted = cycles === 'own' ? safe : scaleToCycle(light, safe, Math.round(cycleS));
    return { ...applyTiming(light.program, fitted), id: 'sumo-tools' };
  });
  await writeFile(path('programs'), formatProgramFile(programs));
  const offsets = await run('tlsCoordinator.py', path('offsets'), ['-a', path('programs')]);
  return formatProgramFile(
    programs.map((program) => ({
      ...program,
      offsetS: offsets.find(({ light }) => light === program.light)?.offsetS ?? 0,
    })),
  );
};

/** Restores the fixed phases and the minimum greens, and keeps the tool's other greens. */
const restoreSafetyTimes = (light: ExistingLight, { durationsS }: LightTiming): LightTiming => {
  const { phases } = light.program;
  const safeS = light.minimumsS.map((minS, k) => {
    if (!light.adjustable.includes(k)) return minS;
    // The tool gives a whole green to each of several phases with one state.
    const twins = phases.flatMap(({ state }, other) =>
      other !== k && state === phases[k]?.state && !light.adjustable.includes(other) ? [other] : [],
    );
    const extraS = sumOf(
      twins.map((other) => (durationsS[other] ?? 0) - (light.minimumsS[other] ?? 0)),
    );
    return Math.max(minS, (durationsS[k] ?? 0) + extraS);
  });
  return { durationsS: safeS, offsetS: 0 };
};
