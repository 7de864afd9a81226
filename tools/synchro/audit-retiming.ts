/** `node tools/synchro/audit-retiming.ts ORIGINAL RETIMED`: exits with 1 if it finds a problem. */
import { readFileSync } from 'node:fs';
import { Command } from 'commander';
import { auditRetiming } from './retiming-audit.ts';

const { args } = new Command('audit-retiming')
  .description('Checks the safety times, rings and barriers of a retimed UTDF file.')
  .argument('<original>', 'comma-separated UTDF file with one timing plan')
  .argument('<retimed>', 'the UTDF file that greenwave retime wrote')
  .parse();
const [original = '', written = ''] = args.map((file) => readFileSync(file, 'latin1'));
const { controllers, retimed, phases, problems } = auditRetiming(original, written);
for (const problem of problems) console.log(problem);
console.log(
  `${controllers} controllers (${retimed} retimed), ${phases} phases, ${problems.length} problems`,
);
if (problems.length > 0 || controllers === 0) process.exitCode = 1;
