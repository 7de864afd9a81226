/** Formats the result of `greenwave split`. */
import type { Split } from '../../gateways/city/split/split-city.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { columnsOf } from '../../runtime/io/fitted-text.ts';
import { pluralise } from '../../runtime/pluralise.ts';

/** Builds the summary that `--json` prints. */
export const summariseSplit = (city: string, { districts, lostCoupling }: Split) => ({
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

/** Formats the summary as a table of districts. */
export const formatSplit = (summary: ReturnType<typeof summariseSplit>, output: string): string => {
  const { city, districts, lostCoupling } = summary;
  const head = ['district', 'intersections', 'nodes', 'links', 'borders', 'neighbours'];
  const rows: TableRow[] = [];
  for (const district of districts.slice(0, ROWS_SHOWN_MAX)) {
    const counts = [
      district.intersections,
      district.nodes,
      district.links,
      district.borders,
      district.neighbours.length,
    ];
    rows.push([district.name, ...counts.map(String)]);
  }
  const hidden = districts.length - ROWS_SHOWN_MAX;
  const sizes = districts.map(({ intersections }) => intersections);
  const [min, max] = [Math.min(...sizes), Math.max(...sizes)];
  const range = min === max ? `${max}` : `${min} to ${max}`;
  return [
    formatTable(head, rows, { widthMax: columnsOf('stderr') }),
    ...(hidden > 0 ? [`and ${hidden} more`] : []),
    `${Math.round(100 * lostCoupling)} % of the total coupling index (the benefit of ` +
      'coordinating neighbouring signals) is on links that cross district borders',
    `${city}: ${pluralise(districts.length, 'district')} of ${range} intersections, written to ${output}\n`,
  ].join('\n');
};
