/**
 * `greenwave split CITY.json -o FOLDER`: cuts a city into districts that each fit a network segment.
 * Nothing is written unless all districts are sound.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import Table from 'cli-table3';
import { Option } from 'commander';
import { type Split, splitCity } from '../../integrations/nats/split/split-city.ts';
import { pathText } from '../../protocol/assert.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { type DistrictFile, INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { readCity } from '../../runtime/files/city-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { schemaFrom, writeDistrict, writing } from '../../runtime/files/written-district.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { wholeNumber } from '../options/options.ts';
import { type Outlet, standard } from '../output/outlet.ts';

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
  for (const district of split.districts) assertSound(district, file);
  const files = new Map(split.districts.map((one) => [fileOf(one), one]));
  writing(output, () => makeWritableFolder(output));
  assertNoOthers(output, files);
  if (isLong) outlet.told(`writing ${files.size} districts …\n`);
  for (const [name, district] of files) {
    const path = join(output, name);
    writeDistrict(path, { $schema: schemaFrom(path), ...district });
  }
  const summary = summaryOf(city.name, split);
  if (json) outlet.text(`${JSON.stringify(summary)}\n`);
  else outlet.told(report(summary, output));
};

/** A fault of the city that shows in a district alone, such as too many links. */
const assertSound = (district: DistrictFile, file: string): void => {
  const result = checkDistrict(district);
  if (!('problems' in result)) return;
  const list = result.problems.map(({ path, message }) => `  ${pathText(path)}: ${message}`);
  throw new OperatorError(`${file} makes no sound ${district.name}:\n${list.join('\n')}`);
};

const fileOf = ({ name }: DistrictFile): string =>
  `${name.replaceAll(/[\s/\\:*?"<>|\p{Cc}]+/gu, '_')}.json`;

/** Districts of an earlier split would overlap with the new ones. */
const assertNoOthers = (folder: string, files: ReadonlyMap<string, unknown>): void => {
  const first = readdirSync(folder).find((name) => name.endsWith('.json') && !files.has(name));
  if (first === undefined) return;
  throw new OperatorError(
    `${folder} has ${first}, which is none of the new districts; name an empty folder, or remove the files of the last split`,
  );
};

const summaryOf = (city: string, { districts, lostCoupling }: Split) => ({
  city,
  districts: districts.map(({ name, expect, intersections, links = [], borders = [] }) => ({
    name,
    intersections: intersections.length,
    nodes: expect ?? 0,
    links: links.length,
    borders: borders.length,
    neighbours: [...new Set(borders.map(({ district }) => district))].sort(),
  })),
  lostCoupling: Math.round(lostCoupling * 1000) / 1000,
});

const ROWS_SHOWN_MAX = 50;

const report = (summary: ReturnType<typeof summaryOf>, output: string): string => {
  const { city, districts, lostCoupling } = summary;
  const table = new Table({
    head: ['district', 'intersections', 'nodes', 'links', 'borders', 'neighbours'],
    style: { head: [], border: [], compact: true },
  });
  for (const one of districts.slice(0, ROWS_SHOWN_MAX)) {
    const counts = [one.intersections, one.nodes, one.links, one.borders, one.neighbours.length];
    table.push([one.name, ...counts.map(String)]);
  }
  const hidden = districts.length - ROWS_SHOWN_MAX;
  const sizes = districts.map(({ intersections }) => intersections);
  const [least, most] = [Math.min(...sizes), Math.max(...sizes)];
  const range = least === most ? `${most}` : `${least} to ${most}`;
  return [
    `${table}`,
    ...(hidden > 0 ? [`and ${hidden} more`] : []),
    `${Math.round(100 * lostCoupling)} % of the coupling between neighbours lies on borders`,
    `${city}: ${districts.length} districts of ${range} intersections, written to ${output}\n`,
  ].join('\n');
};
