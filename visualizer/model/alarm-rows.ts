/** The rows in which the views of a district show its alarms. */

import { type AlarmRow, summariseAlarms } from '../../protocol/district/alarms/alarm-summary.ts';
import { mergeAlarms } from '../../protocol/district/status/alarm-rows.ts';
import type { DistrictView } from './district-view.ts';

export const listAlarmRows = ({
  alarms,
  nodes,
}: Pick<DistrictView, 'alarms' | 'nodes'>): AlarmRow[] =>
  summariseAlarms(
    mergeAlarms(alarms),
    [...nodes.values()].filter(({ standing }) => standing === 'up'),
  );

const toSentences = (lines: readonly string[]): string => lines.map((line) => `${line}.`).join(' ');

/** Returns the text beside a row: who has acknowledged it, or else its brief explanation. */
export const formatAlarmDetails = ({ first: { by }, brief }: AlarmRow): string =>
  by === undefined ? toSentences(brief) : `acknowledged by ${by}`;

/** Returns the causes and exceptions that the text beside a row omits. */
export const listFurtherReasons = ({ first: { by }, brief, reasons }: AlarmRow): string[] =>
  reasons.filter((reason) => by !== undefined || !brief.includes(reason));
