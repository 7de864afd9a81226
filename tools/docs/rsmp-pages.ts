/**
 * Generates the tables of docs/connect/rsmp.md: every status, command and alarm of the signal
 * exchange list (SXL).
 */
import { alarms } from '../../gateways/rsmp/exchange-list/alarms.ts';
import { commands } from '../../gateways/rsmp/exchange-list/commands.ts';
import { statuses } from '../../gateways/rsmp/exchange-list/statuses.ts';
import type { VersionRange } from '../../gateways/rsmp/exchange-list/versions.ts';
import { alarmMachine } from '../../gateways/rsmp/session/alarm.ts';
import { sessionMachine } from '../../gateways/rsmp/session/session.ts';
import { alarmTable } from '../../protocol/district/alarm-table.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';
import { formatMermaid } from './mermaid.ts';

interface Row extends VersionRange {
  readonly title: string;
  readonly how: string;
}

/**
 * Formats the range of SXL versions that define an entry. Returns an empty string if all versions
 * do.
 */
const formatVersionRange = ({ since, until }: VersionRange): string => {
  if (since !== undefined) return ` (since ${since})`;
  return until === undefined ? '' : ` (until ${until})`;
};

const formatTable = (
  head: string,
  rows: Readonly<Record<string, Row>>,
  isUnsupported: (row: Row) => boolean,
): string =>
  [
    `| ${head} | Name | Implementation |\n|---|---|---|`,
    ...Object.entries(rows).map(([code, row]) => {
      const mark = isUnsupported(row) ? '**Not supported.** ' : '';
      return `| ${code} | ${row.title}${formatVersionRange(row)} | ${mark}${row.how} |`;
    }),
  ].join('\n');

const isRefused = (row: Row): boolean => 'isRefused' in row;

export const rsmpStatuses = (): string => formatTable('Status', statuses, isRefused);
export const rsmpCommands = (): string => formatTable('Command', commands, isRefused);

export const rsmpAlarms = (): string => {
  const rows = Object.entries(alarms).map(([code, row]) => {
    const kinds = Object.entries(alarmTable).flatMap(([kind, { rsmp }]) =>
      rsmp === code ? `\`${kind}\`` : [],
    );
    return [code, kinds.length > 0 ? { ...row, how: `${row.how} (${kinds.join(', ')})` } : row];
  });
  return formatTable('Alarm', Object.fromEntries(rows), (row) => 'isNeverRaised' in row);
};

export const rsmpCharts = (): string =>
  [
    formatMermaid(readChart('session', sessionMachine)),
    'Each alarm of each component has the following statechart:',
    formatMermaid(readChart('alarm', alarmMachine)),
  ].join('\n\n');
