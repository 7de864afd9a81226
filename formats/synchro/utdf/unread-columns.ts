/**
 * Names the columns of a UTDF file that have lanes, volumes or phase times, but are not read. The
 * readers look cells up by heading, so they cannot notice a column with any other heading.
 */

import { formatList } from '../../../protocol/list-text.ts';
import type { Warning } from '../../import/imported-district.ts';
import { HEADINGS, MOVEMENT_COLUMN } from './movements.ts';
import { listTimedPhases, PHASE_COLUMN } from './phases.ts';
import type { Tables } from './tables.ts';

/** The place of the warnings about columns that are not read. */
export const UNREAD_COLUMNS = 'unread columns';
export const UNKNOWN_MOVEMENT = 'movements have headings such as NBL, NBT, NBR, NBU, NBL2 or NER2';
const READ_FROM_PHASES = 'pedestrian and hold phases are taken from [Phases] alone';

/** True if a warning names columns whose content the study lacks. */
export const omitsContent = (place: string, message: string): boolean =>
  place === UNREAD_COLUMNS && !message.endsWith(READ_FROM_PHASES);

const KEY_COLUMNS = ['recordname', 'intid', 'planid'];
const HEADING_LENGTH_MAX = 40;
const COLUMNS_LISTED_MAX = 100;

interface TableRule {
  readonly title: string;
  readonly table: 'links' | 'lanes' | 'timeplans' | 'phases';
  /** Matches the records that hold lanes, volumes or phase times. */
  readonly records: RegExp;
  /** Returns why a column of a node is not read, or undefined if it is. */
  readonly explain: (key: string, node: string, tables: Tables) => string | undefined;
}

const RULES: readonly TableRule[] = [
  {
    title: 'Links',
    table: 'links',
    records: /^(upid|lanes|distance)$/,
    explain: (key) =>
      Object.hasOwn(HEADINGS, key)
        ? undefined
        : `approaches have the headings ${Object.keys(HEADINGS).join(', ').toUpperCase()}`,
  },
  {
    title: 'Lanes',
    table: 'lanes',
    records: /^(lanes|volume|peds|bicycles|(perm)?phase\d)$/,
    explain: (key) => {
      if (MOVEMENT_COLUMN.test(key)) return undefined;
      return key === 'ped' || key === 'hold' ? READ_FROM_PHASES : UNKNOWN_MOVEMENT;
    },
  },
  {
    title: 'Timeplans',
    table: 'timeplans',
    records: /^(cyclelength|offset)$/,
    explain: (key) => (key === 'data' ? undefined : 'the values have the heading DATA'),
  },
  {
    title: 'Phases',
    table: 'phases',
    records: /^(mingreen|maxgreen|yellow|allred|walk|dontwalk|minsplit|(local)?start|end)$/,
    explain: (key, node, tables) => {
      if (!PHASE_COLUMN.test(key)) return 'phases have headings such as D1 or D12';
      return listTimedPhases(tables, node).includes(Number(key.slice(1)))
        ? undefined
        : 'a phase without MinGreen, MaxGreen or Start is not in use';
    },
  },
];

/** Names a column by its heading, or by its position if it has none. */
export const nameColumn = (headings: readonly string[], index: number): string =>
  headings[index] ? `“${headings[index].slice(0, HEADING_LENGTH_MAX)}”` : `number ${index + 1}`;

/** Creates the warning about some columns of a table or file, which share one reason. */
export const describeUnreadColumns = (
  source: string,
  columns: readonly string[],
  reason: string,
): Warning => {
  const subject = `${columns.length === 1 ? 'column' : 'columns'} ${formatList(columns, COLUMNS_LISTED_MAX)}`;
  const verb = columns.length === 1 ? 'is' : 'are';
  return { place: UNREAD_COLUMNS, message: `${subject} of ${source} ${verb} not read; ${reason}` };
};

/** Returns one warning for each table and reason. A column with only zeros has no content. */
export const findUnreadColumns = (
  tables: Tables,
  includesNode: (node: string) => boolean = () => true,
): Warning[] =>
  RULES.flatMap((rule) => {
    const reasons = new Map<string, Map<string, Set<string>>>();
    for (const node of [...tables[rule.table].keys()].filter(includesNode)) {
      for (const { column, reason } of findUnreadCells(tables, node, rule)) {
        const columns = reasons.get(reason) ?? new Map<string, Set<string>>();
        reasons.set(reason, columns.set(column, (columns.get(column) ?? new Set()).add(node)));
      }
    }
    return [...reasons].map(([reason, columns]) => {
      const names = [...columns].map(
        ([column, nodes]) =>
          `${column} (${nodes.size === 1 ? 'node' : 'nodes'} ${formatList([...nodes])})`,
      );
      return describeUnreadColumns(`[${rule.title}]`, names, reason);
    });
  });

const findUnreadCells = (tables: Tables, node: string, { table, records, explain }: TableRule) =>
  [...(tables[table].get(node) ?? [])].flatMap(([record, row]) => {
    const location = records.test(record) ? tables.locate(row) : undefined;
    if (!location) return [];
    const { columns, headings, dropped } = location;
    const cells = [
      ...[...row].map(([key, value]) => ({
        index: columns.indexOf(key),
        value,
        reason: KEY_COLUMNS.includes(key) ? undefined : explain(key, node, tables),
      })),
      ...dropped.map((cell) => ({
        ...cell,
        reason: columns[cell.index]
          ? 'the same heading follows again, and the later column is used'
          : 'the heading is missing',
      })),
    ];
    return cells.flatMap(({ index, value, reason }) =>
      reason === undefined || tables.number(value) === 0
        ? []
        : { column: nameColumn(headings, index), reason },
    );
  });
