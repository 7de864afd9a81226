/**
 * `greenwave import NET.net.xml -o district.json`: imports a SUMO network, a map of OpenStreetMap, or
 * a UTDF file of Synchro, as a district file. The summary and the warnings go to standard error, so
 * that the file itself may go to standard output.
 */
import { basename } from 'node:path';
import Table from 'cli-table3';
import { Option } from 'commander';
import { pathText } from '../../protocol/assert.ts';
import { checkCity } from '../../protocol/district/check-city.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { districtPieces } from '../../runtime/files/district-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertWritableFile } from '../../runtime/files/system-errors.ts';
import { schemaFrom, writeDistrict, writing } from '../../runtime/files/written-district.ts';
import type { Import } from '../../runtime/import/imported-district.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { importFile } from '../options/import-file.ts';
import { reachOption } from '../options/options.ts';
import { type Outlet, standard } from '../output/outlet.ts';

/** The options as typed. Numbers are still text, so that an error can name the option. */
export interface ImportArguments {
  readonly output?: string;
  readonly name?: string;
  readonly amber?: string;
  readonly redClearance?: string;
  readonly minGreen?: string;
  readonly asFiled?: boolean;
  readonly json?: boolean;
  readonly reach?: string;
  readonly plan?: string;
  readonly planFiles?: readonly string[];
}

export const importCommand: DocumentedCommand = new DocumentedCommand('import')
  .argument(
    '<network>',
    'the network (NET.net.xml), a scenario (SCENARIO.sumocfg), which may have other signal programs, a map of OpenStreetMap (TOWN.osm), or Synchro’s data (UTDF.csv)',
  )
  .argument('[plans...]', 'more files of Synchro for the same streets: each becomes a plan')
  .addOption(
    new Option('-o, --output <file>', 'where to write the district').default(
      '-',
      'standard output',
    ),
  )
  .option('--name <name>', 'name of the district (default: that of the file)')
  .option('--amber <seconds>', 'yellow, but for pedestrians (default: that of the network)')
  .option('--red-clearance <seconds>', 'red of all after yellow (default: that of the network)')
  .option('--min-green <seconds>', 'minimum green (default: that of the network, at most 5)')
  .option(
    '--as-filed',
    'clear people as fast as the network’s programs do, even if they walk slower',
  )
  .addOption(reachOption())
  .option(
    '--plan <id>',
    'only this timing plan of Synchro’s data (default: the first, and as plans of the district all that fit to it)',
  )
  .option('--json', 'print the summary as one line of JSON')
  .document({
    notes: ['The summary and all warnings go to standard error.'],
    examples: [
      {
        does: 'Import a network of two intersections',
        run: 'greenwave import test/integrations/sumo/two-lights.net.xml -o two-lights.json',
        prints: `…
two-lights: 2 intersections, 2 links, 1 warning, written to two-lights.json`,
      },
    ],
    exits: { 0: 'the district is written' },
  })
  .action((network: string, planFiles: string[], options: ImportArguments) =>
    runImport(network, { ...options, planFiles }),
  );

/** Runs the command. When it rejects with `OperatorError`, it has written nothing. */
export const runImport = async (
  file: string,
  options: ImportArguments,
  outlet: Outlet = standard,
): Promise<void> => {
  const { output = '-', json = false } = options;
  const wanted = timesOf(options);
  if (json && output === '-') {
    throw new OperatorError('--json needs -o FILE: the district is on standard output already');
  }
  if (output !== '-') writing(output, () => assertWritableFile(output));
  const name = options.name ?? nameOf(file);
  const schema = output === '-' ? SCHEMA_URL : schemaFrom(output);
  const made = await importFile(file, {
    ...wanted,
    name,
    schema,
    reach: options.reach,
    plan: options.plan,
    planFiles: options.planFiles ?? [],
  });
  const { length: count } = made.district.intersections;
  const isCity = count > INTERSECTIONS_MAX;
  const result = isCity ? checkCity(made.district) : checkDistrict(made.district);
  if ('problems' in result) {
    const list = result.problems.map(({ path, message }) => `  ${pathText(path)}: ${message}`);
    throw new OperatorError(`${file} makes no sound district:\n${list.join('\n')}`);
  }
  if (output === '-') for (const piece of districtPieces(made.district)) outlet.text(piece);
  else writeDistrict(output, made.district);
  if (json) outlet.text(`${JSON.stringify(summaryOf(made))}\n`);
  else outlet.told(report(made, output));
  if (isCity && !json) outlet.told(cityAdvice(output));
};

/** Nodes cannot run so many intersections together. */
const cityAdvice = (output: string): string =>
  `a district has at most ${INTERSECTIONS_MAX} intersections: cut the city next (greenwave split ${output === '-' ? 'CITY.json' : output} -o FOLDER)\n`;

const timesOf = ({ amber, redClearance, minGreen, asFiled }: ImportArguments) => ({
  ...(asFiled && { asFiled }),
  ...(amber !== undefined && { amberS: seconds('--amber', amber, [0.1, 600]) }),
  ...(redClearance !== undefined && {
    redClearanceS: seconds('--red-clearance', redClearance, [0, 60]),
  }),
  ...(minGreen !== undefined && { minGreenS: seconds('--min-green', minGreen, [0.1, 600]) }),
});

const seconds = (option: string, text: string, [least, most]: [number, number]): number => {
  const value = text.trim() === '' ? Number.NaN : Number(text);
  if (value >= least && value <= most) return value;
  throw new OperatorError(`${option} must be from ${least} to ${most} seconds, but is “${text}”`);
};

const NAME_MAX = 64;

/** A district name from the name of the network file, within its allowed length. */
const nameOf = (file: string): string =>
  basename(file)
    .replace(/(\.sumocfg|\.csv|\.osm(\.gz)?|(\.net)?(\.xml)?(\.gz)?)$/i, '')
    .slice(0, NAME_MAX) || 'district';

const SCHEMA_URL = 'https://greenwave.example/schema/district.json';

const summaryOf = ({ district, warnings }: Import) => {
  const rows = district.intersections.map((intersection) => {
    const {
      id,
      node,
      groups,
      stages,
      conflicts,
      yields,
      merges = [],
      programs = [],
    } = intersection;
    return {
      id,
      node,
      groups: groups.length,
      stages: stages.length,
      programs: programs.length,
      conflicts: conflicts.length,
      yields: yields.length,
      merges: merges.length,
    };
  });
  const plans = district.plans?.map(({ id, cycleS, intersections }) => ({
    id,
    cycleS,
    intersections: intersections.length,
  }));
  const links = district.links?.length ?? 0;
  return { name: district.name, intersections: rows, links, plans, warnings };
};

const ID_SHOWN_MAX = 40;
const ROWS_SHOWN_MAX = 50;

const report = (made: Import, output: string): string => {
  const { name, intersections, links, plans = [], warnings } = summaryOf(made);
  const columns = ['groups', 'stages', 'programs', 'conflicts', 'yields', 'merges'] as const;
  const table = new Table({
    head: ['intersection', 'node', ...columns],
    style: { head: [], border: [], compact: true },
  });
  for (const row of intersections.slice(0, ROWS_SHOWN_MAX)) {
    const shown = row.id.length > ID_SHOWN_MAX ? `${row.id.slice(0, ID_SHOWN_MAX)}…` : row.id;
    table.push([shown, row.node ?? '', ...columns.map((column) => `${row[column]}`)]);
  }
  const hidden = Math.max(0, intersections.length - ROWS_SHOWN_MAX);
  const more = hidden > 0 ? `and ${counted(hidden, 'more intersection')}\n` : '';
  const told = warnings.map(({ place, message }) => `warning: ${place}: ${message}\n`);
  for (const { id, cycleS, intersections: count } of plans) {
    const next =
      count < intersections.length ? 'add the others before you give it hours' : 'no hours yet';
    told.push(
      `plan ${id}: cycle ${cycleS} s, ${count} of ${counted(intersections.length, 'intersection')}; ${next}\n`,
    );
  }
  const counts = [
    counted(intersections.length, 'intersection'),
    counted(links, 'link'),
    counted(warnings.length, 'warning'),
  ];
  const where = output === '-' ? '' : `, written to ${output}`;
  return `${table.toString()}\n${more}${told.join('')}${name}: ${counts.join(', ')}${where}\n`;
};

const counted = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`;
