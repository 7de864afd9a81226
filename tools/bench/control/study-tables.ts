/** Measures the rows of a table in which nodes control SUMO's signals. */

import { readScenario } from '../../../formats/sumo/scenario.ts';
import { findInvalidReason } from '../../../studies/comparison/invalid-run.ts';
import { runInParallel } from '../../../studies/comparison/parallel-runs.ts';
import { compareRisks } from '../../../studies/comparison/risk-changes.ts';
import type { StudyFigures } from '../../../studies/comparison/study-run.ts';
import { findUnservedCounts } from '../../../studies/comparison/unserved-counts.ts';
import type { RunCache } from '../run-cache.ts';
import { digestRunCode, digestScenario } from './digests.ts';
import type { RunRequest } from './measure-run.ts';
import type { Row } from './results.ts';
import { listFigures } from './run-figures.ts';
import { type Folders, nameVariant, prepareScenario } from './scenarios.ts';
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
  const prepared = await runInParallel(networks, 1, async (network) => {
    const files = new Map<string, string>();
    return runInParallel(Object.entries(controls), 1, async ([control, settings]) => {
      const variant = nameVariant(settings);
      const file = files.get(variant) ?? (await prepareScenario(network, measurement, settings));
      files.set(variant, file);
      const end = durationS && { endS: (await readScenario(file)).beginS + durationS };
      const scenario = digestScenario(file);
      const options = { ...settings.options, ...(end || {}) };
      return { network, control, file, scenario, settings: { ...settings, options } };
    });
  });
  const rows = prepared.flat();
  const requests = rows.flatMap((row) => seeds.map((seed) => ({ ...row, seed })));
  const runs = await runInParallel([...requests.entries()], jobs, ([index, request]) => {
    const { network, control, file, scenario, settings, seed } = request;
    // A street that `retime` keeps has the same scenario, and so shares the existing timing's runs.
    const build = settings.options.control === 'filed' ? code.baseline : code.nodes;
    const inputs = [build, scenario, { options: settings.options }, seed];
    return memoise(JSON.stringify(inputs), async () => {
      const startedMs = performance.now();
      const options = { ...settings.options, seed };
      const run = await perform({ file, ...settings, options });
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
    const baseline = runsOf(rows.findIndex((row) => row.network === network));
    const unserved = settings.options.control === 'filed' ? findUnservedCounts(own) : [];
    return {
      table,
      network: network.name,
      control,
      figures: listFigures(own, network, figures),
      unservedCounts: unserved.length > 0 ? unserved : undefined,
      worstMovement: table === 'corridors' ? compareRisks(baseline, own).worstMovement : undefined,
      problem: findInvalidReason(own),
    };
  });
};
