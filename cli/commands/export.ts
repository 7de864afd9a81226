/**
 * `greenwave export DISTRICT.json`: writes what a district file contains in the formats of other
 * programs. Each format has an option and a file of its own.
 */
import { writeFileSync } from 'node:fs';
import { Option } from 'commander';
import { geojsonExport } from '../../integrations/geojson/export-geojson.ts';
import { sumoExport } from '../../integrations/sumo/export/export-sumo.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertWritableFile } from '../../runtime/files/system-errors.ts';
import { writing } from '../../runtime/files/written-district.ts';
import type { Warning } from '../../runtime/import/imported-district.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { counted } from '../output/counted-noun.ts';

interface ExportArguments {
  readonly output: string;
  readonly sumo?: string;
  readonly nema?: string;
  readonly plan?: string;
  readonly geojson?: true;
  readonly origin?: string;
  readonly status?: string;
  readonly json?: true;
}

/** A file in another format: `count` things called `noun`. */
interface ExportedFile {
  readonly text: string;
  readonly count: number;
  readonly noun: string;
  readonly warnings: readonly Warning[];
}

export const exportCommand: DocumentedCommand = new DocumentedCommand('export')
  .argument('<district>', 'a district file')
  .option(
    '--sumo <network>',
    'its signal programs, as an additional file for this SUMO network of the same streets',
  )
  .option(
    '--nema <utdf>',
    'with --sumo: programs that follow sensors, with the rings, gaps and recalls of this file of Synchro',
  )
  .option('--plan <id>', 'with --nema: which timing plan of that file (default: the first)')
  .option('--geojson', 'its map as GeoJSON, with signal groups and plans')
  .option('--origin <lat,lon>', 'with --geojson: where the first intersection is, in degrees')
  .option(
    '--status <file>',
    'with --geojson: adds what greenwave status --json printed, green signals and alarms; - for standard input',
  )
  .addOption(new Option('-o, --output <file>', 'where to write it').default('-', 'standard output'))
  .option('--json', 'print the summary as one line of JSON')
  .document({
    notes: ['The summary and all warnings go to standard error.'],
    examples: [
      {
        does: 'Give a SUMO network the signal programs of a district',
        run: `greenwave import test/integrations/sumo/two-lights.net.xml -o two-lights.json
greenwave export two-lights.json --sumo test/integrations/sumo/two-lights.net.xml -o programs.add.xml`,
        prints: `…
two-lights: 2 programs, 0 warnings, written to programs.add.xml`,
      },
      {
        does: 'Let the signals of SUMO follow sensors, as the controllers in Synchro’s file do',
        run: `greenwave import test/integrations/synchro/main-street.csv -o main-street.json
greenwave export main-street.json --sumo test/integrations/sumo/export/main-street.net.xml --nema test/integrations/synchro/main-street.csv -o nema.add.xml`,
        prints: `…
main-street: 2 programs, 0 warnings, written to nema.add.xml`,
      },
      {
        does: 'Draw a district on a map',
        run: 'greenwave export districts/arterial.json --geojson --origin 50.11,8.68 -o map.geojson',
        prints: 'arterial: 16 features, 0 warnings, written to map.geojson',
      },
      {
        does: 'Draw what its signals show now',
        run: `greenwave status --json > now.json
greenwave export districts/arterial.json --geojson --origin 50.11,8.68 --status now.json -o map.geojson`,
        prints: 'arterial: 16 features, 0 warnings, written to map.geojson',
      },
    ],
    exits: { 0: 'the file is written' },
  })
  .action(async (file: string, options: ExportArguments) => {
    const { output, json = false } = options;
    const isPrinted = output === '-';
    if (json && isPrinted) {
      throw new OperatorError('--json needs -o FILE: the export is on standard output already');
    }
    if (!isPrinted) writing(output, () => assertWritableFile(output));
    const district = readDistrict(file);
    const { text, count, noun, warnings } = await exported(district, options);
    if (isPrinted) process.stdout.write(text);
    else writing(output, () => writeFileSync(output, text));
    const { name } = district;
    if (json) process.stdout.write(`${JSON.stringify({ name, [`${noun}s`]: count, warnings })}\n`);
    else {
      const told = warnings.map(({ place, message }) => `warning: ${place}: ${message}\n`);
      const counts = `${counted(count, noun)}, ${counted(warnings.length, 'warning')}`;
      const where = isPrinted ? '' : `, written to ${output}`;
      process.stderr.write(`${told.join('')}${name}: ${counts}${where}\n`);
    }
  });

/** In the format whose option was given. */
const exported = async (
  district: District,
  { sumo, nema, plan, geojson, origin, status }: ExportArguments,
): Promise<ExportedFile> => {
  if (nema !== undefined && sumo === undefined) {
    throw new OperatorError('--nema needs --sumo NET.net.xml, the network of the same streets');
  }
  if (plan !== undefined && nema === undefined) {
    throw new OperatorError('--plan needs --nema UTDF.csv, the file that has the plan');
  }
  if (status !== undefined && !geojson) throw new OperatorError('--status needs --geojson');
  if (sumo !== undefined && geojson) throw new OperatorError('name one format, not two');
  if (sumo !== undefined) {
    return sumoExport(district, sumo, nema === undefined ? undefined : { file: nema, plan });
  }
  if (geojson) return geojsonExport(district, { origin, status });
  throw new OperatorError('name a format: --sumo NET.net.xml or --geojson');
};
