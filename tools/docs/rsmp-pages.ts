/** Writes the tables of docs/rsmp.md: every status, command and alarm of the exchange list. */
import { alarms } from '../../integrations/rsmp/exchange-list/alarms.ts';
import { commands } from '../../integrations/rsmp/exchange-list/commands.ts';
import { statuses } from '../../integrations/rsmp/exchange-list/statuses.ts';
import type { Span } from '../../integrations/rsmp/exchange-list/versions.ts';
import { alarmMachine } from '../../integrations/rsmp/session/alarm.ts';
import { sessionMachine } from '../../integrations/rsmp/session/session.ts';
import { chartOf } from '../../visualizer/views/statecharts/read-chart.ts';
import { mermaidOf } from './mermaid.ts';

interface Row extends Span {
  readonly title: string;
  readonly how: string;
}

/** The versions of the list that have it, unless all do. */
const spanText = ({ since, until }: Span): string => {
  if (since !== undefined) return ` (from ${since} on)`;
  return until === undefined ? '' : ` (until ${until})`;
};

const tableOf = (
  head: string,
  rows: Readonly<Record<string, Row>>,
  isMissing: (row: Row) => boolean,
): string =>
  [
    `| ${head} | | |\n|---|---|---|`,
    ...Object.entries(rows).map(([code, row]) => {
      const mark = isMissing(row) ? '**No.** ' : '';
      return `| ${code} | ${row.title}${spanText(row)} | ${mark}${row.how} |`;
    }),
  ].join('\n');

const isRefused = (row: Row): boolean => 'isRefused' in row;

export const rsmpStatuses = (): string => tableOf('status', statuses, isRefused);
export const rsmpCommands = (): string => tableOf('command', commands, isRefused);
export const rsmpAlarms = (): string => tableOf('alarm', alarms, (row) => 'isNeverRaised' in row);

export const rsmpCharts = (): string =>
  [
    mermaidOf(chartOf('session', sessionMachine)),
    'Each alarm of each component:',
    mermaidOf(chartOf('alarm', alarmMachine)),
  ].join('\n\n');
