/**
 * The alarms that have ended at one node. Each node keeps its own, outside the replicated log, so
 * that they need no leader, and so that a flapping detector costs the district nothing.
 */
import {
  ALARMS_MAX,
  type AlarmChange,
  alarmSchema,
  applyAlarmChange,
  type DistrictAlarm,
  endedAlarmSchema,
} from '../../alarms.ts';
import { omit } from '../../collections.ts';
import { type Static, Type } from '../../schema.ts';

export const ALARM_RECORDS_MAX = 64;
/** An alarm that returns within this time extends its last record. */
export const REPETITION_MS = 15 * 60_000;

export const alarmRecordsSchema = Type.Array(
  Type.Object({
    ...endedAlarmSchema.properties,
    count: Type.Optional(
      Type.Integer({ minimum: 2, description: 'How often it was raised between these times.' }),
    ),
    endedByRestart: Type.Optional(
      Type.Boolean({ description: 'True if it was active until the node restarted at `untilMs`.' }),
    ),
  }),
  { maxItems: ALARM_RECORDS_MAX },
);
export type AlarmRecord = Static<typeof alarmRecordsSchema>[number];

export const alarmHistorySchema = Type.Object({
  active: Type.Array(Type.Object({ ...alarmSchema.properties, node: Type.String() }), {
    maxItems: ALARMS_MAX,
  }),
  ended: alarmRecordsSchema,
});

export interface AlarmHistory {
  readonly active: readonly DistrictAlarm[];
  /** In the order of their ends. */
  readonly ended: readonly AlarmRecord[];
}

const findLargestGroup = <T>(items: readonly T[], keyOf: (item: T) => unknown): T[] =>
  [...Map.groupBy(items, keyOf).values()].reduce((a, b) => (b.length > a.length ? b : a));

/** Drops the oldest record of the most frequent alarm, so that it cannot displace the rare ones. */
const limitRecords = (records: readonly AlarmRecord[]): readonly AlarmRecord[] => {
  if (records.length <= ALARM_RECORDS_MAX) return records;
  const ofKind = findLargestGroup(records, ({ alarm }) => alarm);
  const [oldest] = findLargestGroup(ofKind, ({ about }) => about);
  return records.filter((one) => one !== oldest);
};

const addRecord = (records: readonly AlarmRecord[], added: AlarmRecord): readonly AlarmRecord[] => {
  const last = records.findLast((one) => one.alarm === added.alarm && one.about === added.about);
  if (!last || added.sinceMs - last.untilMs >= REPETITION_MS)
    return limitRecords([...records, added]);
  const joined = {
    ...omit(last, ['endedByRestart']),
    ...added,
    sinceMs: Math.min(last.sinceMs, added.sinceMs),
    count: (last.count ?? 1) + 1,
  };
  return [...records.filter((one) => one !== last), joined];
};

const toRecord = (alarm: DistrictAlarm, untilMs: number): AlarmRecord => ({
  ...omit(alarm, ['node', 'causeDigest']),
  untilMs,
});

/** Returns the history after a change at the Unix time `atMs`. */
export const recordAlarmChange = (
  history: AlarmHistory,
  change: AlarmChange,
  atMs: number,
): AlarmHistory => {
  const active = applyAlarmChange(history.active, change, atMs);
  const gone = change.standing === 'ended' && history.active.find((one) => !active.includes(one));
  return { active, ended: gone ? addRecord(history.ended, toRecord(gone, atMs)) : history.ended };
};

/** A new incarnation starts without alarms, and raises those again whose cause remains. */
export const recordRestart = ({ active, ended }: AlarmHistory, atMs: number): AlarmHistory => ({
  active: [],
  ended: active
    .map((alarm) => ({ ...toRecord(alarm, atMs), endedByRestart: true }))
    .reduce(addRecord, ended),
});
