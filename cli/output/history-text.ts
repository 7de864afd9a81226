/** Formats the output of `greenwave history`. */

import { removeControlCharacters } from '../../protocol/cluster/audit.ts';
import { type ChangeRow, summariseChangeRows } from '../../runtime/district/history/change-rows.ts';
import {
  describeMissingAlarms,
  type EndedAlarmItem,
  type EndedAlarms,
} from '../../runtime/district/history/ended-alarms.ts';
import type { HistoryItem } from '../../runtime/district/history/history-items.ts';
import { createTimestampFormatter } from '../../runtime/district/history/local-timestamp.ts';

export const formatChanges = (changes: readonly ChangeRow[]): string[] =>
  summariseChangeRows(changes).map((line) => `  ${removeControlCharacters(line)}`);

type TimeFormatter = (atMs: number) => string;

const formatItem = (item: HistoryItem, formatTime: TimeFormatter): string[] => {
  const { number, by, author, text, reason, changes } = item;
  const time = by.atMs === undefined ? null : formatTime(by.atMs);
  const heading = [number, time, `${author}: ${removeControlCharacters(text)}`];
  return [
    heading.filter((part) => part !== null).join('  '),
    ...formatChanges(changes),
    ...(reason === null ? [] : [`  reason: ${reason}`]),
  ];
};

const formatAlarm = (alarm: EndedAlarmItem, formatTime: TimeFormatter): string[] =>
  [
    `${formatTime(alarm.sinceMs)} to ${formatTime(alarm.untilMs)}  ${alarm.text}`,
    ...alarm.details.map((line) => `  ${line}`),
  ].map(removeControlCharacters);

interface History {
  readonly history: readonly HistoryItem[];
  readonly endedAlarms: EndedAlarms;
}

/** The entries come last, so that they stay on the screen. */
export const formatHistory = (
  { history, endedAlarms }: History,
  timeZone: string | undefined,
): string => {
  const formatTime = createTimestampFormatter(timeZone);
  const alarms = [
    ...endedAlarms.alarms.flatMap((alarm) => formatAlarm(alarm, formatTime)),
    ...describeMissingAlarms(endedAlarms),
  ];
  const entries = history.flatMap((item) => formatItem(item, formatTime));
  return [
    ...(alarms.length > 0 ? ['Ended alarms', ...alarms, '', 'Entries'] : []),
    ...(entries.length > 0 ? entries : ['No commands are recorded.']),
  ].join('\n');
};
