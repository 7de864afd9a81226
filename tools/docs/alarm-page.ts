/** Generates the table of alarms in docs/reference/alarms.md. */
import { type AlarmDefinition, alarmTable } from '../../protocol/alarm-table.ts';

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

export const alarmKinds = (): string =>
  [
    '| Alarm | About | Severity | RSMP | Meaning | See |\n|---|---|---|---|---|---|',
    ...Object.entries(alarmTable).map(
      ([kind, { subject, severity, rsmp, meaning, see }]) =>
        `| \`${kind}\` | ${SUBJECT_NAMES[subject]} | ${severity} | ${rsmp} | ${meaning} | ${see} |`,
    ),
  ].join('\n');
