/**
 * Runs every scenario of a traffic study with every configuration and seed, for `bench-traffic` and
 * `drive --seeds`.
 */
import { basename } from 'node:path';
import { formatImportWarnings } from '../../formats/import/import-warnings.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { formatSumoWarning } from '../../formats/sumo/warnings.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createPrinter } from '../../runtime/io/process-io.ts';
import type { ConfigurationName, StudyRow } from '../comparison/means.ts';
import { runInParallel } from '../comparison/parallel-runs.ts';
import { roundNumbers } from '../comparison/rounded-figures.ts';
import type { StudyOptions, StudyResult } from '../comparison/study-run.ts';
import { findTimedLights } from '../comparison/timed-lights.ts';
import { parseDetection } from '../drive/detection/detection-spec.ts';
import { prepareDrive } from '../drive/drive-setup.ts';
import { isBaselineControl } from '../drive/simulator/baseline-programs.ts';
import { isExistingLevel } from '../drive/simulator/detection-levels.ts';
import type { RecordedResult, RecordedRun } from '../report/recorded-run.ts';
import { runActuatedBaseline } from './actuated-baseline.ts';
import { planPeriod } from './study-period.ts';
import { formatConfiguration } from './study-table.ts';
import { WorkerPool } from './worker-pool.ts';

export interface Configuration extends ConfigurationName {
  readonly options: StudyOptions;
  /** The settings that `--json` prints with each run. */
  readonly settings?: object;
}

export interface Study {
  readonly files: readonly string[];
  readonly configurationsOf: (file: string) => readonly Configuration[];
  readonly seeds: readonly number[];
  readonly jobs: number;
  /** Whether to print each run as a JSON line. The lines keep the order of the study. */
  readonly json?: boolean | undefined;
  /** Repeats the last configuration of the last scenario under SUMO's actuated control. */
  readonly addsActuatedBaseline?: true;
  /** Returns the time-space diagram to record in a scenario's runs with the first seed. */
  readonly viewOf?: (file: string) => RecordedRun['view'];
}

export type RecordedRow = StudyRow & Pick<RecordedResult, 'timeSpace' | 'importWarnings'>;

export interface StudyRows {
  /** Ordered by scenario, configuration and seed. */
  readonly rows: readonly RecordedRow[];
  /** The runs of `addsActuatedBaseline`, if any. They are not printed as JSON lines. */
  readonly actuated: readonly StudyRow[];
}

/** Names a scenario by its file, or by its path if another scenario has the same file name. */
const nameScenario = (file: string, files: readonly string[]): string => {
  const isUnique = files.filter((other) => basename(other) === basename(file)).length === 1;
  return isUnique ? basename(file, '.sumocfg') : file;
};

/** Refuses a scenario without the street's detectors before hours are spent on the other runs. */
const assertKnownDetectors = async (file: string, options: StudyOptions): Promise<void> => {
  const { control, sensing } = options;
  if (control !== undefined && isBaselineControl(control)) return;
  if (sensing === undefined || !isExistingLevel(parseDetection(sensing).level)) return;
  await asOperatorError(() => prepareDrive(file, { ...options, control }, () => {}));
};

/** Throws `OperatorError`. */
export const runStudy = async (study: Study): Promise<StudyRows> => {
  const { files, seeds, jobs } = study;
  const runs: (Configuration & { file: string; seed: number; warmUpS: number })[] = [];
  for (const file of files) {
    const configurations = study.configurationsOf(file);
    const { warmUpS, warnings } = await planPeriod(file, configurations[0]?.options);
    for (const warning of warnings) printError(`warning: ${nameScenario(file, files)}: ${warning}`);
    const timedLights = await findTimedLights(file, configurations);
    for (const configuration of configurations) {
      const options = { ...configuration.options, timedLights };
      await assertKnownDetectors(file, options);
      runs.push(...seeds.map((seed) => ({ file, seed, warmUpS, ...configuration, options })));
    }
  }
  const pool = new WorkerPool();
  const warn = createWarningPrinter();
  const printInOrder = createOrderedPrinter();
  let finished = 0;
  try {
    const rows = await runInParallel([...runs.entries()], jobs, async ([index, run]) => {
      const { file, seed, warmUpS, options, settings, ...name } = run;
      const view = seed === seeds[0] ? study.viewOf?.(file) : undefined;
      const result = await pool.perform({ file, view, options: { ...options, seed, warmUpS } });
      const scenario = nameScenario(file, files);
      const row: StudyRow = {
        ...settings,
        scenario,
        ...name,
        seed,
        ...(warmUpS > 0 && { warmUpS }),
        ...result.figures,
      };
      const label = `${scenario} ${formatConfiguration(name)} seed ${seed}`;
      warn(result, { scenario, label });
      finished += 1;
      printError(`[${finished}/${runs.length}] ${label}: ${row.meanDelayS.toFixed(1)} s`);
      if (study.json)
        printInOrder(index, JSON.stringify(roundNumbers({ ...row, findings: undefined })));
      return { ...row, timeSpace: result.timeSpace, importWarnings: result.importWarnings };
    });
    const last = study.addsActuatedBaseline && runs.at(-1);
    const own = rows.slice(-seeds.length);
    return { rows, actuated: last ? await runActuatedBaseline(last, own, { pool, jobs }) : [] };
  } finally {
    pool.close();
  }
};

/** Prints safety violations for every run, and other warnings for the first run of a scenario. */
const createWarningPrinter = () => {
  const warned = new Set<string>();
  return (
    { figures: { findings, warnings = [] }, importWarnings }: StudyResult,
    { scenario, label }: { scenario: string; label: string },
  ): void => {
    if (!findings) return;
    const others = [...formatImportWarnings(importWarnings), ...warnings.map(formatSumoWarning)];
    const lines = [
      ...(warned.has(scenario) ? [] : others),
      ...findings.map((finding) => `safety violation in ${label}: ${finding}`),
    ];
    warned.add(scenario);
    for (const line of lines) printError(line);
  };
};

/** Prints each line as soon as all lines with a lower index have been printed. */
const createOrderedPrinter = () => {
  const print = createPrinter();
  const waiting = new Map<number, string>();
  let next = 0;
  return (index: number, line: string): void => {
    waiting.set(index, line);
    for (let due = waiting.get(next); due !== undefined; due = waiting.get(next)) {
      print(due);
      waiting.delete(next);
      next += 1;
    }
  };
};
