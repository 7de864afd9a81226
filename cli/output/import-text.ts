/** Formats the result of `greenwave import`. */
import type { ImportResult } from '../../runtime/import/import-result.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { columnsOf } from '../../runtime/io/fitted-text.ts';
import { pluralise } from '../../runtime/pluralise.ts';

/** Builds the summary that `--json` prints. */
export const summariseImport = ({ district, warnings }: ImportResult) => {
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
  return {
    name: district.name,
    intersections: rows,
    links,
    plans,
    warnings: warnings.map(({ location, message }) => ({ place: location, message })),
  };
};

const ID_SHOWN_MAX = 40;
const ROWS_SHOWN_MAX = 50;

/** Formats the summary as a table of intersections, followed by the warnings and plans. */
export const formatImport = (result: ImportResult, output: string): string => {
  const { name, intersections, links, plans = [], warnings } = summariseImport(result);
  const columns = ['groups', 'stages', 'programs', 'conflicts', 'yields', 'merges'] as const;
  const head = ['intersection', 'node', ...columns];
  const rows: TableRow[] = [];
  for (const row of intersections.slice(0, ROWS_SHOWN_MAX)) {
    const shown = row.id.length > ID_SHOWN_MAX ? `${row.id.slice(0, ID_SHOWN_MAX)}…` : row.id;
    rows.push([shown, row.node ?? '', ...columns.map((column) => `${row[column]}`)]);
  }
  const hidden = Math.max(0, intersections.length - ROWS_SHOWN_MAX);
  const more = hidden > 0 ? `and ${pluralise(hidden, 'more intersection')}\n` : '';
  const notes = warnings.map(
    ({ place: location, message }) => `warning: ${location}: ${message}\n`,
  );
  for (const { id, cycleS, intersections: count } of plans) {
    const hint =
      count < intersections.length
        ? 'add the remaining intersections before scheduling it'
        : 'not scheduled yet';
    notes.push(
      `plan ${id}: cycle ${cycleS} s, ${count} of ${pluralise(intersections.length, 'intersection')}; ${hint}\n`,
    );
  }
  const counts = [
    pluralise(intersections.length, 'intersection'),
    pluralise(links, 'link'),
    pluralise(warnings.length, 'warning'),
  ];
  const destination = output === '-' ? '' : `, written to ${output}`;
  const table = formatTable(head, rows, { widthMax: columnsOf('stderr') });
  return `${table}\n${more}${notes.join('')}${name}: ${counts.join(', ')}${destination}\n`;
};
