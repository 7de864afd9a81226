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
    '| Alarm | About | Severity | RSMP | Meaning | Causes | See |\n|---|---|---|---|---|---|---|',
    ...Object.entries(alarmTable).map(
      ([kind, { subject, severity, rsmp, meaning, causes, see }]) =>
        `| \`${kind}\` | ${SUBJECT_NAMES[subject]} | ${severity} | ${rsmp} | ${meaning} | ${causes.map((code) => `\`${code}\``).join(', ')} | ${see} |`,
    ),
  ].join('\n');
