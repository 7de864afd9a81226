/** Formats the descriptions of a statechart as Markdown tables that explain its diagram. */
import { type Chart, flattenStates } from '../../visualizer/views/statecharts/chart.ts';

const formatTable = (heading: string, rows: readonly string[]): string[] =>
  rows.length === 0 ? [] : [[`| ${heading} | Meaning |`, '|---|---|', ...new Set(rows)].join('\n')];

/** Returns the tables of the states and the composite guards. */
export const formatChartTables = ({ root, transitions }: Chart): string[] => [
  ...formatTable(
    'State',
    root.states
      .flatMap(flattenStates)
      .map(({ path, description }) => `| \`${path}\` | ${description} |`),
  ),
  ...formatTable(
    'Guard',
    transitions
      .filter(({ guardExpression }) => guardExpression !== undefined)
      .map(({ guard, guardExpression }) => `| \`${guard}\` | \`${guardExpression}\` |`),
  ),
];
