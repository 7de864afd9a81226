/**
 * Runs every scenario of a traffic benchmark with every control mode and seed, one run at a time.
 */
import { basename } from 'node:path';
import type { Control } from '../../../protocol/district/district.ts';
import type { BaselineControl } from '../baseline-programs.ts';
import { toSumoTeleportS } from '../drive/drive-options.ts';
import { asOperatorError } from '../operator-errors.ts';
import { readScenario } from '../scenario.ts';
import { runBaselinePrograms } from './baseline-run.ts';
import type { AnyControl, BenchmarkRow } from './means.ts';

/** The parameters that differ between the runs of a benchmark. */
export interface BenchmarkRun<C extends AnyControl = Control> {
  readonly file: string;
  readonly control: C;
  readonly seed: number;
  readonly amberS: number | undefined;
}

export interface BenchmarkOptions {
  readonly controls: readonly AnyControl[];
  readonly seeds: readonly number[];
  /** Returns the amber time for a scenario name, or undefined to keep the network's amber time. */
  readonly amberOf: (scenario: string) => number | undefined;
  readonly redClearanceS: number | 'network';
  readonly teleportAfterS: number;
  readonly rootDirectory: string | undefined;
  /** Performs a run under Greenwave's control, with the same signal times as the baselines. */
  readonly drive: (run: BenchmarkRun) => Promise<BenchmarkRow>;
}

/** Yields the result of each run as soon as it ends. Throws `OperatorError`. */
export async function* runBenchmark(
  files: readonly string[],
  options: BenchmarkOptions,
): AsyncGenerator<BenchmarkRow> {
  for (const file of files) {
    const scenario = basename(file, '.sumocfg');
    const amberS = options.amberOf(scenario);
    for (const control of options.controls) {
      for (const seed of options.seeds) {
        if (control === 'sumo-fixed' || control === 'sumo-actuated') {
          const figures = await runBaseline({ file, control, seed, amberS }, options);
          yield { scenario, control, seed, ...figures };
        } else {
          yield { ...(await options.drive({ file, control, seed, amberS })), scenario };
        }
      }
    }
  }
}

const runBaseline = (
  { file, ...run }: BenchmarkRun<BaselineControl>,
  { redClearanceS, teleportAfterS, rootDirectory }: BenchmarkOptions,
) =>
  asOperatorError(async () =>
    runBaselinePrograms(await readScenario(file, { reach: rootDirectory }), {
      ...run,
      teleportS: toSumoTeleportS(teleportAfterS),
      redClearanceS: redClearanceS === 'network' ? 0 : redClearanceS,
    }),
  );
