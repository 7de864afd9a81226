/**
 * Runs a scenario with SUMO's own signal programs and no Greenwave nodes, as a benchmark baseline.
 */
import { type ExecFileException, execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { formatErrorOutput, SumoError } from '../../formats/sumo/io/error.ts';
import { explainFailure, findSumo } from '../../formats/sumo/io/executables.ts';
import { FolderLinks } from '../../formats/sumo/io/folder-links.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { Results } from '../drive/results/results.ts';
import {
  type BaselineTiming,
  formatBaselinePrograms,
} from '../drive/simulator/baseline-programs.ts';

export interface BaselineOptions extends BaselineTiming {
  readonly seed: number;
  readonly teleportS: number;
  /** The end of the warm-up. */
  readonly measuredFromS?: number | undefined;
  /** Writes the output files that the scenario specifies. Default: false, for concurrent runs. */
  readonly keepsOutputs?: boolean;
  /** The wall-clock time after which SUMO is killed if the scenario has no end. Default: none. */
  readonly timeoutS?: number | undefined;
}

export const createTimeoutError = ({ timeoutS }: BaselineOptions): SumoError =>
  new SumoError(
    `SUMO had not finished after ${timeoutS} s, perhaps because of a jam; set an end with --until`,
  );

/** Runs a baseline and removes its temporary files. Rejects with `SumoError` if SUMO fails. */
export const runBaselinePrograms = async (scenario: SumoScenario, options: BaselineOptions) => {
  const folder = await mkdtemp(join(tmpdir(), 'greenwave-own-'));
  const programs = join(folder, 'programs.add.xml');
  const { beginS, endS, file } = scenario;
  let links: FolderLinks | undefined;
  try {
    const results = await Results.in(folder, scenario, {
      byIntersection: true,
      measuredFromS: options.measuredFromS,
      discardsOutputs: !options.keepsOutputs,
    });
    await writeFile(programs, formatBaselinePrograms(scenario.roads, options));
    links = new FolderLinks([
      '-c',
      file,
      '--additional-files',
      [...results.scenario.additional, programs].join(','),
      '--begin',
      `${beginS}`,
      ...(endS === undefined ? [] : ['--end', `${endS}`]),
      '--seed',
      `${options.seed}`,
      '--time-to-teleport',
      `${options.teleportS}`,
      '--no-step-log',
      'true',
      '--no-warnings',
      'true',
      '--xml-validation',
      'never',
      ...results.args,
    ]);
    await promisify(execFile)(findSumo('sumo', process.env), links.args, {
      timeout: endS === undefined ? 1000 * (options.timeoutS ?? 0) : 0,
      killSignal: 'SIGKILL',
    });
    return await results.read();
  } catch (error) {
    const { stderr, killed, signal, code } = error as ExecFileException;
    if (stderr === undefined || !links) throw error;
    if (killed) throw createTimeoutError(options);
    const cause =
      formatErrorOutput(links.restorePaths(String(stderr))) ||
      ` it ended with ${signal ?? `code ${code}`}`;
    const message = `SUMO failed on ${file}:${cause}`;
    throw await explainFailure(message, scenario, process.env);
  } finally {
    links?.remove();
    await rm(folder, { recursive: true, force: true });
  }
};
