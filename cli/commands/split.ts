/**
 * `greenwave split CITY.json -o FOLDER`: cuts a city into districts that each fit a network segment.
 * Nothing is written unless all districts are sound.
 */
import { Option } from 'commander';
import { writeDistrictFiles } from '../../integrations/nats/split/district-files.ts';
import { splitCity } from '../../integrations/nats/split/split-city.ts';
import { INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { readCity } from '../../runtime/files/city-file.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { wholeNumber } from '../options/options.ts';
import { type Outlet, standard } from '../output/outlet.ts';
import { formatSplit, summariseSplit } from '../output/split-text.ts';

interface Options {
  readonly output: string;
  readonly most?: number;
  readonly json?: boolean;
}

const MOST = 100;

export const splitCommand: DocumentedCommand = new DocumentedCommand('split')
  .argument('<city>', 'file of the city, as greenwave import writes it')
  .requiredOption('-o, --output <folder>', 'where to write the districts, a file for each')
  .addOption(
    new Option('--most <count>', 'intersections that a district may have')
      .argParser(wholeNumber(1, INTERSECTIONS_MAX))
      .default(MOST),
  )
  .option('--json', 'print the summary as one line of JSON')
  .document({
    notes: [
      'Districts are cut apart along streets that carry little traffic for their length, by lanes and green times. Signals that run by one cycle stay together where possible, and an intersection is never cut, however many nodes share it. The same file always gives the same districts.',
      'Each district has a name and a multicast address of its own, its part of the plans, and in `borders` the streets that lead to others. Its intersections keep the numbers that they have in the city.',
    ],
    examples: [
      {
        does: 'Cut the simulated town into districts of at most four intersections',
        run: 'greenwave split districts/arterial.json --most 4 -o town',
        prints: `…
arterial: 2 districts of 3 intersections, written to town`,
      },
    ],
    exits: { 0: 'the districts are written' },
  })
  .action((file: string, options: Options) => runSplit(file, options));

/** Runs the command. When it throws `OperatorError`, no district is written. */
export const runSplit = (
  file: string,
  { output, most = MOST, json }: Options,
  outlet: Outlet = standard,
): void => {
  const city = readCity(file);
  const { length: count } = city.intersections;
  const isLong = count > INTERSECTIONS_MAX;
  if (isLong) outlet.told(`${file} has ${count} intersections; looking for borders …\n`);
  const split = splitCity(city, most);
  writeDistrictFiles(split.districts, {
    cityFile: file,
    directory: output,
    onStart: (fileCount) => {
      if (isLong) outlet.told(`writing ${fileCount} districts …\n`);
    },
  });
  const summary = summariseSplit(city.name, split);
  if (json) outlet.text(`${JSON.stringify(summary)}\n`);
  else outlet.told(formatSplit(summary, output));
};
