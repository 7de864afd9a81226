/**
 * `node dist/tools/synchro/judge-corridors.js DATA`: runs `greenwave retime --verify` on the listed
 * corridors, and prints the table of docs/design/benchmarks.md. Exits with 1 if a corridor is significantly
 * more than 3 % worse, or if its simulation does not reproduce the counts.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command, Option } from 'commander';
import { median } from '../../integrations/event-log/measures/median.ts';
import type { summariseUtdfRetiming } from '../../studies/capacity/output/summary.ts';
import { MATCHING_SHARE_MIN } from '../../studies/corridor/turning-flows.ts';
import type { Verification } from '../../studies/corridor/verification.ts';
import { countMatches } from '../../studies/corridor/verification-text.ts';
import { inTemporaryFolder } from '../../studies/retime/plain-run.ts';
import { type Corridor, DEVELOPMENT, HELD_OUT } from './corridors.ts';

type Summary = ReturnType<typeof summariseUtdfRetiming> & { readonly verification: Verification };

const GREENWAVE = fileURLToPath(new URL('../../bin/greenwave.js', import.meta.url));
const LOSS_PERCENT_MAX = 3;
const corridors = [...DEVELOPMENT, ...HELD_OUT];

const command = new Command('judge-corridors')
  .description('Lets SUMO judge the retiming of real corridors. Raw results go to standard error.')
  .argument('<data>', 'the folder that GREENWAVE_TEST_DATA names')
  .addOption(new Option('--only <names...>').choices(corridors.map(({ name }) => name)))
  .option('--fixed-time', 'run actuated controllers on fixed times')
  .option('--break-coordination', 'let the cycle differ from that of the neighbours')
  .parse();
const { only, fixedTime, breakCoordination } = command.opts<{
  only?: string[];
  fixedTime?: true;
  breakCoordination?: true;
}>();

const retime = ({ file, signals }: Corridor): Promise<Summary> =>
  inTemporaryFolder(async (folder) => {
    const input = [join(command.args[0] ?? '', file), '--signals', signals.join(',')];
    const options = [
      '--verify',
      '--json',
      '-o',
      folder,
      ...(fixedTime ? ['--fixed-time'] : []),
      ...(breakCoordination ? ['--break-coordination'] : []),
    ];
    const args = [GREENWAVE, 'retime', ...input, ...options];
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    return stdout === '' ? command.error(stderr) : JSON.parse(stdout);
  });

const formatChange = (percent: number): string =>
  `${percent > 0 ? '+' : ''}${percent.toFixed(1).replace('-', '−')}`;

console.log('| Corridor | Held out | Signals | Predicted | Simulated | Delay per trip | GEH < 5 |');
console.log('|---|---|---|---|---|---|---|');
const changes: number[] = [];
for (const corridor of corridors.filter(({ name }) => only?.includes(name) ?? true)) {
  const { delayS, verification } = await retime(corridor);
  console.error(JSON.stringify({ ...corridor, predicted: delayS, verification }));
  const { before, after, delayChangePercent } = verification;
  const { mean, margin = 0 } = delayChangePercent;
  const matches = [before, after].map(countMatches);
  const cells = [
    corridor.name,
    HELD_OUT.includes(corridor) ? 'yes' : 'no',
    corridor.signals.length,
    delayS ? `${formatChange(delayS.changePercent)} %` : 'none',
    `${formatChange(mean)} ± ${margin.toFixed(1)} %`,
    `${before.meanDelayS.toFixed(1)} → ${after.meanDelayS.toFixed(1)} s`,
    `${matches.join(' → ')} of ${before.movements}`,
  ];
  console.log(`| ${cells.join(' | ')} |`);
  changes.push(mean);
  const isValid = Math.min(...matches) >= MATCHING_SHARE_MIN * before.movements;
  if (!isValid || mean - margin > LOSS_PERCENT_MAX) process.exitCode = 1;
}
console.log(`\nMedian change in SUMO: ${formatChange(median(changes))} %`);
