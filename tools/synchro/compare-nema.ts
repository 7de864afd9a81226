/**
 * `npm run compare:nema -- UTDF.csv`: prints the mean green of each phase under Greenwave's actuated
 * coordination and under SUMO's NEMA controller, as a Markdown table.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { importSynchro } from '../../formats/synchro/import/import-synchro.ts';
import { computeMean } from '../../studies/comparison/statistics.ts';
import { compareWithNema, type PhaseGreens } from './nema-comparison.ts';
import { readFiledControllers } from './utdf-reader.ts';

/**
 * Signals of Tempe with light side streets and no recall on them. SUMO's controller detects all
 * their side-street lanes, which it does not for a lane with only a permitted left turn.
 */
const TEMPE_SIGNALS = ['5', '21', '33', '34', '37', '39', '40', '41', '44', '60'];

const command = new Command('compare:nema')
  .description('Compares actuated coordination with the NEMA controller of SUMO.')
  .argument('<utdf>', 'comma-separated UTDF file, in feet')
  .option('--only <ids...>', 'signals to compare', TEMPE_SIGNALS)
  .option('--seeds <n>', 'number of seeds', Number, 3)
  .option('--cycles <n>', 'measured cycles per run', Number, 30)
  .parse();
const { only, seeds, cycles } = command.opts<{ only: string[]; seeds: number; cycles: number }>();
const [utdf = ''] = command.args;
const { district } = await importSynchro(utdf);

const meanGreenS = (runs: readonly PhaseGreens[]) => computeMean(runs.map(({ meanS }) => meanS));

const formatGreens = (runs: readonly PhaseGreens[]): string => {
  const greensS = runs.map(({ meanS }) => meanS);
  const range = `${Math.min(...greensS).toFixed(1)}–${Math.max(...greensS).toFixed(1)}`;
  const served = Math.round(100 * computeMean(runs.map(({ servedShare }) => servedShare)));
  return `${meanGreenS(runs).toFixed(1)} (${range}) | ${served}`;
};

const folder = mkdtempSync(join(tmpdir(), 'greenwave-nema-'));
try {
  console.log(
    '| Signal | Phase | NEMA (s) | Greens per 100 cycles | Greenwave (s) | Greens per 100 cycles | Difference |',
  );
  console.log('|---|---|---|---|---|---|---|');
  const options = {
    utdf,
    district,
    cycles,
    folder,
    seeds: Array.from({ length: seeds }, (_, k) => k + 1),
  };
  for (const filed of readFiledControllers(readFileSync(utdf, 'utf8'))) {
    if (!only.includes(filed.id)) continue;
    for (const { phase, column, nema, greenwave } of await compareWithNema(filed, options)) {
      const percent = Math.round(100 * (meanGreenS(greenwave) / meanGreenS(nema) - 1));
      const difference = Number.isFinite(percent) ? `${percent > 0 ? '+' : ''}${percent} %` : '';
      const cells = [filed.id, `${phase} ${column}`, formatGreens(nema), formatGreens(greenwave)];
      console.log(`| ${[...cells, difference].join(' | ')} |`);
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
