/** Measures the rows of a table in which nodes control SUMO's signals. */

import { readScenario } from '../../../formats/sumo/scenario.ts';
import { findInvalidReason } from '../../../studies/comparison/invalid-run.ts';
import { runInParallel } from '../../../studies/comparison/parallel-runs.ts';
import type { StudyFigures } from '../../../studies/comparison/study-run.ts';
import { findUnservedCounts } from '../../../studies/comparison/unserved-counts.ts';
import type { RunCache } from '../run-cache.ts';
import { digestRunCode, digestScenario } from './digests.ts';
import type { RunRequest } from './measure-run.ts';
import type { Row } from './results.ts';
import { listFigures } from './run-figures.ts';
import { type Folders, nameScenario, prepareScenario } from './scenarios.ts';
import type { Table, TableName } from './table-list.ts';

export interface Measurement extends Folders, Omit<Table, 'seedCount'> {
  readonly seeds: readonly number[];
  /** Default: the whole scenario. */
  readonly durationS: number | undefined;
  readonly jobs: number;
  readonly memoise: RunCache;
  readonly perform: (run: RunRequest) => Promise<StudyFigures>;
}

export const measureStudyTable = async (
  table: TableName,
  measurement: Measurement,
): Promise<Row[]> => {
  const { networks, controls, figures, seeds, durationS, jobs, memoise, perform } = measurement;
  const code = digestRunCode();
  const scenarios = new Map<string, Promise<string>>();
  const rows = networks.flatMap((network) =>
    Object.entries(controls).map(([control, settings]) => ({ network, control, settings })),
  );
  const requests = rows.flatMap((row) => seeds.map((seed) => ({ ...row, seed })));
  const runs = await runInParallel([...requests.entries()], jobs, async ([index, request]) => {
    const { network, control, settings, seed } = request;
    const choice = { ...settings, seed };
    const file = await scenarios.getOrInsertComputed(nameScenario(network, choice), () =>
      prepareScenario(network, measurement, choice),
    );
    const end = durationS && { endS: (await readScenario(file)).beginS + durationS };
    const options = { ...settings.options, ...(end || {}) };
    const build = settings.options.control === 'filed' ? code.baseline : code.nodes;
    // A street that `retime` keeps has the same scenario, and so shares the existing timing's runs.
    const inputs = [build, digestScenario(file), { options }, seed];
    return memoise(JSON.stringify(inputs), async () => {
      const startedMs = performance.now();
      const run = await perform({ file, options: { ...options, seed } });
      const tookS = (performance.now() - startedMs) / 1000;
      console.error(
        `[${table} ${index + 1}/${requests.length}] ${network.name}, ${control}, seed ${seed}: ` +
          `${run.meanDelayS.toFixed(1)} s of delay, measured in ${tookS.toFixed(0)} s`,
      );
      return run;
    });
  });
  const runsOf = (k: number) => runs.slice(k * seeds.length, (k + 1) * seeds.length);
  return rows.map(({ network, control, settings }, k) => {
    const own = runsOf(k);
    const hasCounts = settings.options.control === 'filed' && network.kind !== 'corridor family';
    const unserved = hasCounts ? findUnservedCounts(own) : [];
    return {
      table,
      network: network.name,
      control,
      figures: listFigures(own, network, figures),
      unservedCounts: unserved.length > 0 ? unserved : undefined,
      problem: findInvalidReason(own),
    };
  });
};
