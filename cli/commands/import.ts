/**
 * `greenwave import NET.net.xml -o district.json`: imports a SUMO network, a map of OpenStreetMap, or
 * a UTDF file of Synchro, as a district file. The summary and the warnings go to standard error, so
 * that the file itself may go to standard output.
 */
import { Option } from 'commander';
import {
  IMPORT_RANGES,
  importSumo,
  type SumoImportOptions,
} from '../../integrations/sumo/import/import-sumo.ts';
import {
  assertPlanOptions,
  importSynchro,
  isUtdfFile,
  notUtdfError,
} from '../../integrations/synchro/import-synchro.ts';
import { INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { districtPieces } from '../../runtime/files/district-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertWritableFile } from '../../runtime/files/system-errors.ts';
import { schemaFrom, writeDistrict, writing } from '../../runtime/files/written-district.ts';
import { type ImportResult, isCity } from '../../runtime/import/import-result.ts';
import type { NumberRange } from '../../runtime/option-checks.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { reachOption } from '../options/options.ts';
import { formatImport, summariseImport } from '../output/import-text.ts';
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
  const times = parseTimes(options);
  if (json && output === '-') {
    throw new OperatorError('--json needs -o FILE: the district is on standard output already');
  }
  if (output !== '-') writing(output, () => assertWritableFile(output));
  const result = await importFile(file, options, times);
  // A city file is input for `greenwave split`, and does not match the district schema.
  const needsSplit = isCity(result.district);
  const $schema = output === '-' ? SCHEMA_URL : schemaFrom(output);
  const district = needsSplit ? result.district : { $schema, ...result.district };
  if (output === '-') for (const piece of districtPieces(district)) outlet.text(piece);
  else writeDistrict(output, district);
  if (json) outlet.text(`${JSON.stringify(summariseImport(result))}\n`);
  else outlet.told(formatImport(result, output));
  if (needsSplit && !json) outlet.told(cityAdvice(output));
};

/** Selects the importer by the content of the file, and rejects the other importer's options. */
const importFile = async (
  file: string,
  { name, reach, plan, planFiles = [] }: ImportArguments,
  times: SumoImportOptions,
): Promise<ImportResult> => {
  assertPlanOptions({ plan, planFiles });
  if (await isUtdfFile(file)) {
    if (Object.keys(times).length > 0) {
      throw new OperatorError(
        `${file} has ambers, clearances and minimum greens of its own: leave out --amber, --red-clearance, --min-green and --as-filed`,
      );
    }
    return importSynchro(file, { name, plan, planFiles });
  }
  if (planFiles.length > 0) throw notUtdfError(file);
  if (plan !== undefined) {
    throw new OperatorError(`--plan is for Synchro’s files, and ${file} is none; leave it out`);
  }
  return importSumo(file, { ...times, name, rootDirectory: reach });
};

/** Nodes cannot run so many intersections together. */
const cityAdvice = (output: string): string =>
  `a district has at most ${INTERSECTIONS_MAX} intersections: cut the city next (greenwave split ${output === '-' ? 'CITY.json' : output} -o FOLDER)\n`;

const parseTimes = ({
  amber,
  redClearance,
  minGreen,
  asFiled,
}: ImportArguments): SumoImportOptions => ({
  ...(asFiled && { keepClearanceTimes: true }),
  ...(amber !== undefined && { amberS: parseSeconds('--amber', amber, IMPORT_RANGES.amberS) }),
  ...(redClearance !== undefined && {
    redClearanceS: parseSeconds('--red-clearance', redClearance, IMPORT_RANGES.redClearanceS),
  }),
  ...(minGreen !== undefined && {
    minGreenS: parseSeconds('--min-green', minGreen, IMPORT_RANGES.minGreenS),
  }),
});

const parseSeconds = (option: string, text: string, { min, max }: NumberRange): number => {
  const value = text.trim() === '' ? Number.NaN : Number(text);
  if (value >= min && value <= max) return value;
  throw new OperatorError(`${option} must be from ${min} to ${max} seconds, but is “${text}”`);
};

const SCHEMA_URL = 'https://greenwave.example/schema/district.json';
