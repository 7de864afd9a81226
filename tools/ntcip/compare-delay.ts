/**
 * `node tools/ntcip/compare-delay.ts UTDF.csv`: prints the delay under NTCIP steering and under
 * SUMO's NEMA controller, as a Markdown table. Exits with 1 unless adaptive steering has less delay
 * at three of the judged signals.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { importSynchro } from '../../formats/synchro/import/import-synchro.ts';
import { computeMean } from '../../studies/comparison/statistics.ts';
import { readUtdfControllers } from '../synchro/utdf-reader.ts';
import { CONTROLS, type Control, compareDelays } from './delay-comparison.ts';

/**
 * The judged signals are the first five of the file that have eight phases and traffic counts, and
 * that SUMO's NEMA controller can run. The constants of steering were checked on signals 36, 43 and
 * 49, with seed 101.
 */
const JUDGED_SIGNALS = 5;
const IMPROVED_SIGNALS_MIN = 3;

const command = new Command('compare-delay')
  .argument('<utdf>', 'comma-separated UTDF file, in feet')
  .option('--only <ids...>', 'signals to compare')
  .addOption(new Option('--controls <names...>').choices(CONTROLS).default(CONTROLS.slice(0, 3)))
  .option('--seeds <seeds...>', 'seeds', ['1', '2', '3'])
  .option('--minutes <n>', 'duration of the arrivals', Number, 15)
  .parse();
const { only, controls, seeds, minutes } = command.opts<{
  only?: string[];
  controls: Control[];
  seeds: string[];
  minutes: number;
}>();
const [utdf = ''] = command.args;
const { district: imported } = await importSynchro(utdf);
// The gateway trusts the opposing pairs only of a reviewed file.
const district = {
  ...imported,
  intersections: imported.intersections.map(({ unreviewed: _, ...reviewed }) => reviewed),
};
const candidates = readUtdfControllers(readFileSync(utdf, 'utf8'))
  .filter(({ phases, movements }) => phases.length === 8 && movements.some((m) => m.volumePerHour))
  .map(({ id }) => id);

const formatDelays = (values: readonly number[]) =>
  `${computeMean(values).toFixed(1)} (${Math.min(...values).toFixed(1)}–${Math.max(...values).toFixed(1)})`;

const folder = mkdtempSync(join(tmpdir(), 'greenwave-ntcip-'));
try {
  console.log(`| Signal | ${controls.join(' | ')} |\n|${'---|'.repeat(controls.length + 1)}`);
  const durationS = minutes * 60;
  const options = { utdf, district, controls, seeds: seeds.map(Number), durationS, folder };
  const improved: boolean[] = [];
  for (const id of only ?? candidates) {
    if (!only && improved.length === JUDGED_SIGNALS) break;
    const delaysS = await compareDelays(id, options);
    if (!delaysS) continue;
    console.log(`| ${[id, ...[...delaysS.values()].map(formatDelays)].join(' | ')} |`);
    improved.push(
      computeMean(delaysS.get('adaptive') ?? []) < computeMean(delaysS.get('nema') ?? []),
    );
  }
  if (!only && improved.filter(Boolean).length < IMPROVED_SIGNALS_MIN) process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
