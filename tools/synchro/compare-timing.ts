/**
 * `npm run compare:synchro -- UTDF.csv`: imports a UTDF file, runs every controller in each mode,
 * and compares its greens, cycle and offset with the file. With a second file, it imports both,
 * schedules the second plan and compares with that. Exits with 1 if an exception has no known reason.
 */
import { readFileSync } from 'node:fs';
import { Command } from 'commander';
import { importSynchro } from '../../formats/synchro/import/import-synchro.ts';
import { MODES, TOLERANCE_S } from './timing-comparison.ts';
import { judgeController, judgeSecondPlan, type Verdict } from './timing-exceptions.ts';
import { readUtdfControllers } from './utdf-reader.ts';

const command = new Command('compare:synchro')
  .description('Compares the lamps of imported controllers with their UTDF file.')
  .argument('<utdf>', 'comma-separated UTDF file with one timing plan')
  .argument('[second]', 'the same network with another timing, to be started by a timetable')
  .option('--only <ids...>', 'controllers to compare (default: all)')
  .parse();
const { only } = command.opts<{ only?: string[] }>();
const [utdf = '', second] = command.args;
const { district } = await importSynchro(utdf, { planFiles: second ? [second] : [] });
const controllers = readUtdfControllers(readFileSync(second ?? utdf, 'utf8')).filter(
  ({ id }) => only?.includes(id) ?? true,
);

const print = (mode: string, verdicts: readonly Verdict[]): void => {
  const matching = verdicts.filter(({ excessive }) => excessive.length === 0);
  const errorsS = matching.flatMap(({ deviations }) => deviations.map(({ errorS }) => errorS));
  console.log(
    `${mode}: ${matching.length} of ${verdicts.length} controllers within ${TOLERANCE_S} s ` +
      `(${errorsS.length} values, largest error ${Math.max(0, ...errorsS).toFixed(1)} s)`,
  );
  for (const { id, excessive, reason } of verdicts.filter((one) => !matching.includes(one))) {
    const details = excessive.map(({ subject, errorS }) => `${subject} ${errorS.toFixed(1)} s`);
    console.log(`  ${id}: ${reason ?? `unexplained: ${details.join(', ')}`}`);
    if (reason === undefined) process.exitCode = 1;
  }
};

if (second === undefined) {
  for (const mode of MODES)
    print(
      mode,
      controllers.map((expected) => judgeController(district, expected, mode)),
    );
} else {
  const verdicts: Verdict[] = [];
  for (const expected of controllers) verdicts.push(await judgeSecondPlan(district, expected));
  print('second plan, scheduled', verdicts);
}
