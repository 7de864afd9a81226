/**
 * Compares two consecutive alarm reports of a node. A report lists the active alarms and those that
 * ended recently, so the comparison also finds an alarm that began and ended between the two.
 */
import type { Alarm, AlarmChange, EndedAlarm } from '../../alarms.ts';

interface AlarmReport {
  readonly alarms: readonly Alarm[];
  readonly ended?: readonly EndedAlarm[];
}

interface ReportedChange {
  readonly standing: AlarmChange['standing'];
  readonly alarm: Alarm;
  /** Unix time according to the node's clock. Absent if the report does not state it. */
  readonly atMs?: number;
}

const indexAlarms = (alarms: readonly Alarm[] = []) =>
  new Map(alarms.map((alarm) => [keyOf(alarm), alarm]));

const keyOf = ({ alarm, about, sinceMs }: Alarm): string => JSON.stringify([alarm, about, sinceMs]);

/**
 * Returns the changes from `before` to `report`. If there is no earlier report, alarms that ended
 * before `startMs` are omitted.
 */
export const listAlarmChanges = (
  before: AlarmReport | undefined,
  { alarms, ended = [] }: AlarmReport,
  startMs: number,
): ReportedChange[] => {
  const wasActive = indexAlarms(before?.alarms);
  const hadEnded = indexAlarms(before?.ended);
  const listed = indexAlarms([...alarms, ...ended]);
  const changes: ReportedChange[] = [];
  // A node that restarted does not report when an alarm ended.
  for (const [key, alarm] of wasActive) {
    if (!listed.has(key)) changes.push({ standing: 'ended', alarm });
  }
  for (const { untilMs, ...alarm } of ended) {
    const key = keyOf(alarm);
    if (before ? hadEnded.has(key) : untilMs < startMs) continue;
    if (!wasActive.has(key)) changes.push({ standing: 'raised', alarm, atMs: alarm.sinceMs });
    changes.push({ standing: 'ended', alarm, atMs: untilMs });
  }
  for (const [key, alarm] of indexAlarms(alarms)) {
    const known = wasActive.get(key);
    if (!known) changes.push({ standing: 'raised', alarm, atMs: alarm.sinceMs });
    if (alarm.by !== known?.by) changes.push({ standing: 'acknowledged', alarm });
  }
  return changes;
};
