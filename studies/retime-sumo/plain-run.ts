/**
 * Runs a scenario in SUMO alone, optionally with other signal programs. Runs are concurrent, so the
 * output files that the scenario specifies are discarded.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempDisposable, realpath, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatErrorOutput } from '../../formats/sumo/io/error.ts';
import { explainFailure, findSumo } from '../../formats/sumo/io/executables.ts';
import { FolderLinks } from '../../formats/sumo/io/folder-links.ts';
import { findOutput } from '../../formats/sumo/io/output-files.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { Results } from '../drive/results/results.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';
import {
  buildRouteOutputArguments,
  type MeasuredTrip,
  readMeasuredTrips,
} from './measured-trips.ts';

export interface PlainRunOptions {
  readonly seed: number;
  readonly teleportS: number;
  readonly byIntersection?: boolean | undefined;
  /** The end of the warm-up. */
  readonly measuredFromS?: number | undefined;
  /** The text of an additional file that SUMO loads last. */
  readonly programs?: string | undefined;
  /** Kills SUMO. The run then rejects with the signal's reason, once SUMO has exited. */
  readonly signal?: AbortSignal | undefined;
}

const STDERR_CHARACTERS_MAX = 4096;
const ROUTES_FILE = 'greenwave-routes.xml';

/** Runs a scenario and returns its figures. Rejects with `SumoError` if SUMO fails. */
export const runPlain = (scenario: SumoScenario, options: PlainRunOptions): Promise<RunFigures> =>
  inTemporaryFolder((folder) => measure(scenario, { ...options, folder, args: [] }));

/** Runs a scenario and returns its figures and the trip of every vehicle that departed. */
export const runWithTrips = (
  scenario: SumoScenario,
  options: PlainRunOptions,
): Promise<{ results: RunFigures; trips: MeasuredTrip[] }> =>
  inTemporaryFolder(async (folder) => {
    const file = join(folder, ROUTES_FILE);
    const args = buildRouteOutputArguments(file);
    const results = await measure(scenario, { ...options, folder, args });
    return { results, trips: await readRoutes(folder) };
  });

/**
 * Returns the trips of a scenario in which nearly all vehicles can depart, even if the real one is
 * congested: SUMO's mesoscopic model ignores junctions, and takes a fraction of the time.
 */
export const measureDemand = (
  scenario: SumoScenario,
  options: PlainRunOptions,
): Promise<MeasuredTrip[]> =>
  inTemporaryFolder(async (folder) => {
    const file = join(folder, ROUTES_FILE);
    const args = [
      ...buildRouteOutputArguments(file),
      ...['--mesosim', 'true', '--meso-junction-control', 'false', '--max-depart-delay', '-1'],
    ];
    await runSumo(scenario, { ...options, folder, args });
    return readRoutes(folder);
  });

const readRoutes = async (folder: string) =>
  readMeasuredTrips((await findOutput(folder, ROUTES_FILE)).file);

export const inTemporaryFolder = async <T>(use: (folder: string) => Promise<T>): Promise<T> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'greenwave-retime-'));
  return await use(await realpath(folder.path));
};

interface Launch extends PlainRunOptions {
  readonly folder: string;
  readonly args: readonly string[];
}

const measure = async (scenario: SumoScenario, launch: Launch): Promise<RunFigures> =>
  (await runSumo(scenario, launch)).read();

/** The SUMO processes to kill if this process exits early. */
const running = new Set<ChildProcess>();
const killAll = () => {
  for (const child of running) child.kill('SIGKILL');
};

const runSumo = async (scenario: SumoScenario, launch: Launch): Promise<Results> => {
  const { folder, args, seed, teleportS, programs, byIntersection, measuredFromS, signal } = launch;
  const results = await Results.in(folder, scenario, {
    byIntersection,
    measuredFromS,
    discardsOutputs: true,
  });
  const { file, additional, beginS, endS } = results.scenario;
  const programFile = join(folder, 'programs.add.xml');
  if (programs !== undefined) await writeFile(programFile, programs);
  const files = [...additional, ...(programs === undefined ? [] : [programFile])];
  const options = {
    'configuration-file': file,
    ...(files.length > 0 && { 'additional-files': files.join(',') }),
    begin: beginS,
    ...(endS !== undefined && { end: endS }),
    seed,
    random: false,
    'time-to-teleport': teleportS,
    'remote-port': 0,
    'no-step-log': true,
    'no-warnings': true,
    'xml-validation': 'never',
  };
  const flags = Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  signal?.throwIfAborted();
  const sumo = findSumo('sumo', process.env);
  const links = new FolderLinks([...flags, ...results.args, ...args]);
  const child = spawn(sumo, links.args, { stdio: ['ignore', 'ignore', 'pipe'] });
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors = (errors + text).slice(-STDERR_CHARACTERS_MAX);
  });
  const kill = () => void child.kill('SIGKILL');
  signal?.addEventListener('abort', kill);
  if (running.size === 0) process.prependListener('exit', killAll);
  running.add(child);
  const status = await new Promise<number | string | null>((resolve) => {
    child.once('close', (code, name) => resolve(code ?? name));
    child.once('error', ({ message }) => resolve(message));
  });
  signal?.removeEventListener('abort', kill);
  links.remove();
  running.delete(child);
  if (running.size === 0) process.off('exit', killAll);
  signal?.throwIfAborted();
  if (status === 0) return results;
  const message = `SUMO failed on ${file} (${status}):${formatErrorOutput(links.restorePaths(errors))}`;
  throw await explainFailure(message, scenario, process.env);
};
