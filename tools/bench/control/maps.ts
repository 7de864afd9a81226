/**
 * Checks that a study with default options does no harm on a newcomer's scenarios, and prints a table.
 * It exits with 1 if a run failed, flashed or jammed, or if a scenario got much more delay.
 *
 *     node dist/tools/bench/control/maps.js [FOLDER] [--generate 20] [--name held-out] [--jobs 2]
 */
import { parseArgs } from 'node:util';
import { assert } from '../../../protocol/assert.ts';
import { groupBy } from '../../../protocol/collections.ts';
import { findScenarios } from '../../../studies/benchmark/scenario-files.ts';
import { computeMeans, type StudyMean } from '../../../studies/comparison/means.ts';
import { runStudy } from '../../../studies/runner/run-study.ts';
import { createTempFolder } from '../processes/scratch.ts';
import { generateMap } from './random-map.ts';
import { formatCells } from './table-text.ts';

const SEEDS = [1, 2, 3];
const EXTRA_DELAY_PERCENT_MAX = 15;

const findHarm = (existing: StudyMean, adaptive: StudyMean): string | undefined => {
  const { notCompared, changePercent = 0, changeMarginPercent = 0 } = adaptive;
  if (notCompared !== undefined) return notCompared;
  if (adaptive.teleports > 0 && existing.teleports === 0) return 'jam';
  return changePercent - changeMarginPercent > EXTRA_DELAY_PERCENT_MAX ? 'delay' : undefined;
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    generate: { type: 'string', default: '20' },
    name: { type: 'string', default: 'held-out' },
    jobs: { type: 'string', default: '2' },
  },
});
const files = (await Promise.all(positionals.map((folder) => findScenarios(folder)))).flat();
const folder = createTempFolder(false);
for (let k = 1; k <= Number(values.generate); k += 1)
  files.push(await generateMap(folder, `${values.name}-${k}`));

const rows = await runStudy({
  files,
  seeds: SEEDS,
  jobs: Number(values.jobs),
  configurationsOf: () =>
    (['filed', 'adaptive'] as const).map((control) => ({
      control,
      options: { control, warmUpS: 0 },
    })),
});
const headings = ['Scenario', 'Controlled lights', 'Delay (s)', 'Change (%)', 'Teleports', 'Harm'];
const table: string[][] = [];
for (const own of groupBy(rows, ({ scenario }) => scenario).values()) {
  const [existing, adaptive] = computeMeans(own);
  assert(existing && adaptive, 'each scenario has two configurations');
  const harm = findHarm(existing, adaptive);
  if (harm !== undefined) process.exitCode = 1;
  table.push([
    adaptive.scenario,
    `${adaptive.controlledLightCount} of ${adaptive.lightCount}`,
    `${existing.meanDelayS.toFixed(1)} → ${adaptive.meanDelayS.toFixed(1)}`,
    [adaptive.changePercent, adaptive.changeMarginPercent]
      .flatMap((one) => one?.toFixed(0) ?? [])
      .join(' ± '),
    `${existing.teleports} → ${adaptive.teleports}`,
    harm ?? 'none',
  ]);
}
console.log(formatCells(headings, table));
