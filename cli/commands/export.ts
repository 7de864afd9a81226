/**
 * `greenwave export DISTRICT.json`: converts a district file to the formats of other tools. Each
 * format has its own option and its own module.
 */

import { Option } from 'commander';
import { exportGeojson } from '../../formats/geojson/export-geojson.ts';
import type { Warning } from '../../formats/import/imported-district.ts';
import { exportSumo } from '../../formats/sumo/export/export-sumo.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { type ForceOption, writeOutputFiles } from '../../runtime/files/output-file.ts';
import { assertWritableFile, withWriteErrors } from '../../runtime/files/system-errors.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';
import { isLargeInput } from '../output/large-input.ts';

interface ExportArguments extends ForceOption {
  readonly output: string;
  readonly sumo?: string;
  readonly nema?: string;
  readonly plan?: string;
  readonly geojson?: true;
  readonly origin?: string;
  readonly status?: string;
  readonly json?: true;
}

/**
 * The result of an export, including the number of exported items (`count`) and the word that the
 * summary uses for them (`noun`).
 */
interface ExportedFile {
  readonly text: string;
  readonly count: number;
  readonly noun: string;
  readonly warnings: readonly Warning[];
}

export const exportCommand: DocumentedCommand = new DocumentedCommand('export')
  .argument('<district>', 'district file')
  .option(
    '--sumo <network>',
    'export the signal programs as a SUMO additional file for this network, which must ' +
      'have the same streets as the district',
  )
  .option(
    '--nema <utdf>',
    'with --sumo: export actuated programs, using the rings, gaps and recalls from this Synchro file',
  )
  .option(
    '--plan <id>',
    'with --nema: timing plan to use from the Synchro file (default: the first)',
  )
  .option('--geojson', 'export a GeoJSON map, including signal groups and plans')
  .option('--origin <lat,lon>', 'with --geojson: coordinates of the first intersection, in degrees')
  .option(
    '--status <file>',
    'with --geojson: include current greens and alarms from this file, written by ' +
      'greenwave status --json; use - for standard input',
  )
  .addOption(new Option('-o, --output <file>', 'output file').default('-', 'standard output'))
  .addOption(forceOption())
  .option('--json', 'print the summary as JSON')
  .document({
    notes: ['The summary and all warnings are written to standard error.'],
    examples: [
      {
        does: 'Export the signal programs of a district for a SUMO network',
        run: `greenwave import town.net.xml -o town.json
greenwave export town.json --sumo town.net.xml -o programs.add.xml`,
        needs: 'SUMO',
      },
      {
        does: 'Export actuated SUMO programs that match the controllers in a Synchro file',
        run: `greenwave import examples/two-signals/UTDF.csv -o street.json
greenwave scenario examples/two-signals/UTDF.csv -o actuated
greenwave export street.json --sumo actuated/corridor.net.xml --nema examples/two-signals/UTDF.csv -o nema.add.xml`,
        prints: `…
UTDF: 2 programs, 0 warnings, written to nema.add.xml`,
        needs: 'SUMO',
      },
      {
        does: 'Export a district as a map',
        run: 'greenwave export districts/arterial.json --geojson --origin 50.11,8.68 -o map.geojson',
        prints: 'arterial: 16 features, 0 warnings, written to map.geojson',
      },
      {
        does: 'Export a map with the current signal states, replacing the previous one',
        run: `greenwave status --json > now.json
greenwave export districts/arterial.json --geojson --origin 50.11,8.68 --status now.json -o now.geojson --force`,
        prints: 'arterial: 16 features, 0 warnings, written to now.geojson',
      },
    ],
    exits: { 0: 'the file was written' },
  })
  .action(async (file: string, options: ExportArguments) => {
    const { output, json = false } = options;
    const usesStdout = output === '-';
    if (json && usesStdout) {
      throw new OperatorError(
        '--json requires -o FILE, because the export would also be written to standard output',
      );
    }
    if (!usesStdout) withWriteErrors(output, () => assertWritableFile(output));
    const district = readDistrict(file);
    if (options.sumo !== undefined && isLargeInput([options.sumo]))
      printError(`reading ${options.sumo}, and exporting the programs …`);
    const { text, count, noun, warnings } = await exportDistrict(district, options);
    if (usesStdout) process.stdout.write(text);
    else writeOutputFiles([{ path: output, contents: text }], options);
    const { name } = district;
    if (json) process.stdout.write(`${JSON.stringify({ name, [`${noun}s`]: count, warnings })}\n`);
    else {
      const warningLines = warnings.map(
        ({ place: location, message }) => `warning: ${location}: ${message}\n`,
      );
      const counts = `${pluralise(count, noun)}, ${pluralise(warnings.length, 'warning')}`;
      const destination = usesStdout ? '' : `, written to ${output}`;
      printError(`${warningLines.join('')}${name}: ${counts}${destination}`);
    }
  });

/** Exports the district in the format that the options select. */
const exportDistrict = async (
  district: District,
  { sumo, nema, plan, geojson, origin, status }: ExportArguments,
): Promise<ExportedFile> => {
  if (nema !== undefined && sumo === undefined) {
    throw new OperatorError('--nema requires --sumo NET.net.xml, a network of the same streets');
  }
  if (plan !== undefined && nema === undefined) {
    throw new OperatorError('--plan requires --nema UTDF.csv, the file that contains the plan');
  }
  if (status !== undefined && !geojson) throw new OperatorError('--status requires --geojson');
  if (sumo !== undefined && geojson)
    throw new OperatorError('--sumo and --geojson cannot be used together');
  if (sumo !== undefined) {
    return exportSumo(district, sumo, nema === undefined ? undefined : { file: nema, plan });
  }
  if (geojson) return exportGeojson(district, { origin, status });
  throw new OperatorError('specify a format: --sumo NET.net.xml or --geojson');
};
