/**
 * `greenwave import NET.net.xml -o district.json`: converts a SUMO network, an OpenStreetMap
 * extract or a Synchro UTDF file to a district file. The summary and the warnings are written to
 * standard error, so that the district can be written to standard output.
 */

import { basename } from 'node:path';
import { Option } from 'commander';
import { type ImportResult, isCity, toImportWarning } from '../../formats/import/import-result.ts';
import { addMainStreetPriority } from '../../formats/import/main-street-priority.ts';
import { warnAboutSkippedPhases } from '../../formats/import/skipped-phases.ts';
import {
  IMPORT_RANGES,
  importSumo,
  type SumoImportOptions,
} from '../../formats/sumo/import/import-sumo.ts';
import {
  assertPlanOptions,
  importSynchro,
  isUtdfFile,
  notUtdfError,
  type SynchroImportOptions,
} from '../../formats/synchro/import/import-synchro.ts';
import type { Problem } from '../../protocol/assert.ts';
import { PART_BYTES_MAX } from '../../protocol/district/check-sizes.ts';
import {
  DRIVING_SIDES,
  type DrivingSide,
  INTERSECTIONS_MAX,
} from '../../protocol/district/district.ts';
import { JSON_LIMITS } from '../../protocol/district/file-limits.ts';
import { parseDuration } from '../../protocol/time-span.ts';
import {
  formatDistrict,
  formatDistrictChunks,
} from '../../runtime/district/files/district-text.ts';
import {
  relativeSchemaPath,
  toDistrictOutput,
} from '../../runtime/district/files/district-writer.ts';
import { parseBytes } from '../../runtime/files/json-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { type ForceOption, writeOutputFiles } from '../../runtime/files/output-file.ts';
import { assertWritableFile, withWriteErrors } from '../../runtime/files/system-errors.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import type { NumberRange } from '../../runtime/option-checks.ts';
import {
  mainStreetPriorityOption,
  newPhasingOption,
  trustGeometryOption,
} from '../options/district-options.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';
import { scenarioRootOption } from '../options/options.ts';
import { signalOptions } from '../options/synchro-options.ts';
import { type TimingWarningOptions, timingWarningsOption } from '../options/timing-warnings.ts';
import { formatImport, summariseImport } from '../output/import-text.ts';
import { type OutputWriter, stdioWriter } from '../output/output-writer.ts';
import { withProgress } from '../output/progress.ts';
import { formatWarningLines, listTimingWarnings } from '../output/timing-warning-text.ts';

/**
 * Raw command-line options. Numbers are still strings, so that a parse error can include the option
 * name.
 */
export interface ImportArguments extends ForceOption, TimingWarningOptions, SynchroImportOptions {
  readonly output?: string;
  readonly amber?: string;
  readonly redClearance?: string;
  readonly minGreen?: string;
  readonly asFiled?: boolean;
  readonly newPhasing?: boolean;
  readonly trustGeometry?: boolean;
  readonly drivingSide?: DrivingSide;
  readonly mainStreetPriority?: boolean;
  readonly json?: boolean;
  readonly scenarioRoot?: string;
}

export const importCommand: DocumentedCommand = new DocumentedCommand('import')
  .argument(
    '<network>',
    'SUMO network (NET.net.xml), SUMO scenario (SCENARIO.sumocfg, which may override ' +
      'signal programs), OpenStreetMap extract (TOWN.osm) or Synchro file (UTDF.csv)',
  )
  .argument(
    '[plans...]',
    'additional Synchro files for the same road network, each imported as a timing plan',
  )
  .addOption(
    new Option('-o, --output <file>', 'output file for the district').default(
      '-',
      'standard output',
    ),
  )
  .addOption(forceOption())
  .option('--name <name>', 'name of the district (default: the input file name)')
  .option('--amber <seconds>', 'amber time for vehicle signals (default: from the network)')
  .option('--red-clearance <seconds>', 'red clearance time (default: from the network)')
  .option('--min-green <seconds>', 'minimum green time (default: from the network, at most 5 s)')
  .option(
    '--as-filed',
    'keep the network’s pedestrian clearance times, even if they are too short to cross ' +
      'at walking speed',
  )
  .addOption(newPhasingOption())
  .addOption(trustGeometryOption())
  .addOption(
    new Option(
      '--driving-side <side>',
      'side of the road on an OpenStreetMap extract (default: its driving_side tags, or else right)',
    ).choices(DRIVING_SIDES),
  )
  .addOption(mainStreetPriorityOption())
  .addOption(scenarioRootOption())
  .option('--plan <id>', 'import only this Synchro timing plan (default: all)')
  .addOptions(signalOptions())
  .option(
    '--time-zone <zone>',
    'time zone of the plans, such as America/Phoenix (required with --timetable)',
  )
  .option(
    '--timetable <row>',
    'start a plan on the given days and time, such as "mon-fri 07:00 AM" (repeatable)',
    (row: string, rows: readonly string[] = []) => [...rows, row],
  )
  .option('--json', 'print the summary as JSON')
  .addOption(timingWarningsOption())
  .document({
    notes: [
      'The summary and all warnings are written to standard error. The count of warnings and ' +
        '`--json` include every timing warning, unless `--timing-warnings` is `none`.',
      'Every intersection is marked as unreviewed. The file runs in simulations and studies, but ' +
        'drivers of real lamps refuse it until an engineer has deleted the mark. The summary lists ' +
        'what to review at each intersection.',
      '`--street`, `--signals`, `--time-zone` and `--timetable` apply to Synchro files. A plan is ' +
        'named after its file. With any of these options, a file named `UTDF.csv`, or named like ' +
        'another file, gives its plan the name of its directory.',
    ],
    examples: [
      {
        does: 'Import the bundled Synchro file',
        run: 'greenwave import examples/corridor/UTDF.csv -o corridor.json',
        prints: `…
UTDF: 4 intersections, 6 links, 0 warnings, written to corridor.json`,
      },
      {
        does: 'Import your own SUMO network',
        run: 'greenwave import town.net.xml -o town.json',
        needs: 'SUMO',
      },
    ],
    exits: { 0: 'the district file was written' },
  })
  .action((network: string, planFiles: string[], options: ImportArguments) =>
    runImport(network, { ...options, planFiles }),
  );

/** Runs `greenwave import`. If it throws an `OperatorError`, no file has been written. */
export const runImport = async (
  file: string,
  options: ImportArguments,
  writer: OutputWriter = stdioWriter,
): Promise<void> => {
  const { output = '-', json = false } = options;
  const times = parseTimes(options);
  if (json && output === '-') {
    throw new OperatorError(
      '--json requires -o FILE, because the district would also be written to standard output',
    );
  }
  if (output !== '-') withWriteErrors(output, () => assertWritableFile(output));
  const imported = withSkipWarning(await importFile(file, options, times), file);
  const result = options.mainStreetPriority ? favourMainStreet(imported, file) : imported;
  // If the network is too large for one district, the output does not match the district schema. It
  // is still written, as input for `greenwave split`.
  const needsSplit = isCity(result.district);
  const $schema = output === '-' ? SCHEMA_URL : relativeSchemaPath(output);
  const district = needsSplit ? result.district : { $schema, ...result.district };
  if (output === '-') for (const chunk of formatDistrictChunks(district)) writer.writeResult(chunk);
  else writeOutputFiles([toDistrictOutput(output, district)], options);
  const list = (problems: readonly Problem[]) =>
    parseBytes(output, Buffer.from(formatDistrict(district)), JSON_LIMITS.district).list(problems);
  const timingWarnings = listTimingWarnings(result.district, { detail: options.timingWarnings });
  const warnings = formatWarningLines(json ? [] : timingWarnings, {
    detail: options.timingWarnings,
    ...(output !== '-' && !needsSplit && { list }),
  });
  for (const warning of warnings) writer.writeMessage(`${warning}\n`);
  if (json) writer.writeResult(`${JSON.stringify(summariseImport(result, timingWarnings))}\n`);
  else writer.writeMessage(formatImport(result, output, timingWarnings));
  if (needsSplit && !json) writer.writeMessage(formatSplitHint(output));
};

const withSkipWarning = (imported: ImportResult, file: string): ImportResult => {
  const added = warnAboutSkippedPhases(imported.district, basename(file)).map(toImportWarning);
  return { ...imported, warnings: [...imported.warnings, ...added] };
};

const favourMainStreet = (imported: ImportResult, file: string): ImportResult => {
  const { district, warnings } = addMainStreetPriority(imported.district, file);
  return {
    ...imported,
    district,
    warnings: [...warnings.map(toImportWarning), ...imported.warnings],
  };
};

const SYNCHRO_OPTIONS = [
  ['--plan', 'plan'],
  ['--street', 'street'],
  ['--signals', 'signals'],
  ['--time-zone', 'timeZone'],
  ['--timetable', 'timetable'],
] as const;

/**
 * Selects the SUMO or Synchro importer based on the file's content, and rejects options that do not
 * apply to it.
 */
const importFile = async (
  file: string,
  options: ImportArguments,
  times: SumoImportOptions,
): Promise<ImportResult> => {
  const {
    name,
    scenarioRoot,
    plan,
    planFiles = [],
    newPhasing,
    trustGeometry,
    drivingSide,
  } = options;
  assertPlanOptions({ plan, planFiles });
  if (await isUtdfFile(file)) {
    if (Object.keys(times).length > 0) {
      throw new OperatorError(
        `${file} defines its own amber, clearance and minimum green times; ` +
          'remove --amber, --red-clearance, --min-green and --as-filed',
      );
    }
    if (newPhasing) throw new OperatorError(`${file} defines its own phases; remove --new-phasing`);
    if (trustGeometry)
      throw new OperatorError(`${file} defines its own conflicts; remove --trust-geometry`);
    if (drivingSide !== undefined) {
      throw new OperatorError(
        `--driving-side applies only to OpenStreetMap files, and the Synchro file ${file} is ` +
          'always read as right-hand traffic; remove the option',
      );
    }
    return withProgress(`reading ${file}`, (onProgress) =>
      importSynchro(file, { ...options, onProgress }),
    );
  }
  if (planFiles.length > 0) throw notUtdfError(file);
  const [option] = SYNCHRO_OPTIONS.find(([, key]) => options[key] !== undefined) ?? [];
  if (option) {
    throw new OperatorError(
      `${option} requires a Synchro file, but ${file} is not one; remove the option`,
    );
  }
  return withProgress(`reading ${file}`, (onProgress) =>
    importSumo(file, {
      ...times,
      onProgress,
      name,
      rootDirectory: scenarioRoot,
      allowNewPhasing: newPhasing,
      trustGeometry,
      drivingSide,
    }),
  );
};

/**
 * Returns a message that suggests `greenwave split` if the imported network is too large for one
 * district.
 */
const formatSplitHint = (output: string): string =>
  `a district can have at most ${INTERSECTIONS_MAX} intersections, and plans of ${PART_BYTES_MAX} bytes; split the city with: ` +
  `${formatLocalCommand({ name: 'split', operands: [output === '-' ? 'CITY.json' : output], options: { '-o': 'FOLDER' } })}\n`;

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
  const value = parseDuration(text, 's');
  if (value >= min && value <= max) return value;
  throw new OperatorError(`${option} must be between ${min} and ${max} seconds, but is “${text}”`);
};

const SCHEMA_URL = 'https://greenwave.example/schema/district.json';
