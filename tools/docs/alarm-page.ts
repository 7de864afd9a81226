/** Generates the tables of alarms in docs/reference/alarms.md. */
import { type AlarmDefinition, alarmTable } from '../../protocol/district/alarm-table.ts';

const SUBJECT_NAMES: Readonly<Record<AlarmDefinition['subject'], string>> = {
  none: '',
  reporter: 'node',
  peer: 'node',
  intersection: 'intersection',
  peerIntersection: 'intersection',
  sensor: 'sensor',
  holder: 'holder',
  merge: '`merge`',
};

const formatCodes = (codes: readonly string[]): string =>
  codes.map((code) => `\`${code}\``).join(', ');

/** The table for operators: what each alarm says and means, and what to do about it. */
export const alarmKinds = (): string =>
  [
    '| Alarm | Text | Meaning | Action |\n|---|---|---|---|',
    ...Object.entries(alarmTable).map(
      ([kind, { text, meaning, action }]) =>
        `| \`${kind}\` | ${text.replace('{about}', '…')} | ${meaning} | ${action} |`,
    ),
  ].join('\n');

/** The table for programs: the values by which they recognise each alarm. */
export const alarmCodes = (): string =>
  [
    '| Alarm | About | Severity | Causes | RSMP | Prometheus alert |\n|---|---|---|---|---|---|',
    ...Object.entries(alarmTable).map(
      ([kind, { subject, severity, causes, rsmp, alert }]) =>
        `| \`${kind}\` | ${SUBJECT_NAMES[subject]} | ${severity} | ${formatCodes(causes)} | ${rsmp} | \`${alert}\` |`,
    ),
  ].join('\n');
