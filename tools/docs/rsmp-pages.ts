/**
 * Generates the tables of docs/rsmp.md: every status, command and alarm of the signal exchange list
 * (SXL).
 */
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

/**
 * Formats the range of SXL versions that define an entry. Returns an empty string if all versions
 * do.
 */
const spanText = ({ since, until }: Span): string => {
  if (since !== undefined) return ` (since ${since})`;
  return until === undefined ? '' : ` (until ${until})`;
};

const tableOf = (
  head: string,
  rows: Readonly<Record<string, Row>>,
  isMissing: (row: Row) => boolean,
): string =>
  [
    `| ${head} | Name | Implementation |\n|---|---|---|`,
    ...Object.entries(rows).map(([code, row]) => {
      const mark = isMissing(row) ? '**Not supported.** ' : '';
      return `| ${code} | ${row.title}${spanText(row)} | ${mark}${row.how} |`;
    }),
  ].join('\n');

const isRefused = (row: Row): boolean => 'isRefused' in row;

export const rsmpStatuses = (): string => tableOf('Status', statuses, isRefused);
export const rsmpCommands = (): string => tableOf('Command', commands, isRefused);
export const rsmpAlarms = (): string => tableOf('Alarm', alarms, (row) => 'isNeverRaised' in row);

export const rsmpCharts = (): string =>
  [
    mermaidOf(chartOf('session', sessionMachine)),
    'Each alarm of each component has the following statechart:',
    mermaidOf(chartOf('alarm', alarmMachine)),
  ].join('\n\n');
