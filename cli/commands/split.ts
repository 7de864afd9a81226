/**
 * `greenwave split CITY.json -o FOLDER`: splits a city into districts that each fit in one network
 * segment. Nothing is written unless all districts are valid.
 */

import { Option } from 'commander';
import { writeDistrictFiles } from '../../gateways/city/split/district-files.ts';
import { splitCity } from '../../gateways/city/split/split-city.ts';
import { INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { readCity } from '../../runtime/district/files/city-file.ts';
import type { ForceOption } from '../../runtime/files/output-file.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';
import { integerInRange } from '../options/options.ts';
import { isLargeInput } from '../output/large-input.ts';
import { type OutputWriter, stdioWriter } from '../output/output-writer.ts';
import { formatSplit, summariseSplit } from '../output/split-text.ts';

interface Options extends ForceOption {
  readonly output: string;
  readonly maxIntersections?: number;
  readonly json?: boolean;
}

const DEFAULT_DISTRICT_SIZE_MAX = 100;

export const splitCommand: DocumentedCommand = new DocumentedCommand('split')
  .argument('<city>', 'city file, as written by greenwave import')
  .requiredOption('-o, --output <folder>', 'output directory; one file is written per district')
  .addOption(forceOption())
  .addOption(
    new Option('--max-intersections <count>', 'maximum number of intersections per district')
      .argParser(integerInRange(1, INTERSECTIONS_MAX))
      .default(DEFAULT_DISTRICT_SIZE_MAX),
  )
  .option('--json', 'print the summary as JSON')
  .document({
    notes: [
      'District borders are placed on streets with a low ratio of traffic volume to ' +
        'length. The volume is estimated from lanes and green times. Signals with a common ' +
        'cycle stay in one district where possible, and a shared intersection is never ' +
        'split. The result is deterministic.',
      'Each district gets its own name and multicast address, the plan entries for its ' +
        'intersections, and a `borders` list of the streets that lead to other districts. ' +
        'Intersections keep their city-wide numbers.',
    ],
    examples: [
      {
        does: 'Split the example district into districts of at most four intersections',
        run: 'greenwave split districts/arterial.json --max-intersections 4 -o town',
        prints: `…
arterial: 2 districts of 3 intersections, written to town`,
      },
    ],
    exits: { 0: 'the district files were written' },
  })
  .action((file: string, options: Options) => runSplit(file, options));

/** Runs `greenwave split`. If it throws an `OperatorError`, no district file has been written. */
export const runSplit = (
  file: string,
  { output, maxIntersections = DEFAULT_DISTRICT_SIZE_MAX, json, force }: Options,
  writer: OutputWriter = stdioWriter,
): void => {
  const isLarge = isLargeInput([file]);
  if (isLarge) writer.writeMessage(`reading ${file} …\n`);
  const city = readCity(file);
  const { length: count } = city.intersections;
  const showsProgress = isLarge || count > INTERSECTIONS_MAX;
  if (showsProgress)
    writer.writeMessage(`${file} has ${count} intersections; computing borders …\n`);
  const split = splitCity(city, maxIntersections);
  writeDistrictFiles(split.districts, {
    cityFile: file,
    directory: output,
    force,
    onStart: (fileCount) => {
      if (showsProgress) writer.writeMessage(`writing ${pluralise(fileCount, 'district')} …\n`);
    },
  });
  const summary = summariseSplit(city.name, split);
  if (json) writer.writeResult(`${JSON.stringify(summary)}\n`);
  else writer.writeMessage(formatSplit(summary, output));
};
