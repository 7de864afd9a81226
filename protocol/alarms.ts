/**
 * Active alarms. Each node maintains its own alarm list and writes a journal line when an alarm is
 * raised, acknowledged or cleared. The district-wide list is built from those journal lines, using
 * the same update function as the nodes.
 *
 * An alarm is identified by the node that raised it, its kind and its subject. If a node fails,
 * several peers each raise an alarm, because none of them can know whether the others have done so.
 */
import { digestOf } from './digest.ts';
import { type Static, Type } from './schema.ts';

/**
 * Maximum number of active alarms per node. Further alarms are not listed, on the assumption that
 * they have the same cause as the listed ones.
 */
export const ALARMS_MAX = 100;
/** Number of ended alarms that a node remembers and reports. */
export const ENDED_ALARMS_MAX = 32;
/** Maximum length of an alarm's reason, in characters. */
export const REASON_CHARS_MAX = 300;

/**
 * Fields that describe an alarm. `alarm` is the alarm kind, which may be any string because later
 * software versions may add kinds. `about` is the affected intersection, sensor or peer. `reason`
 * is for people, and `cause` is its code for programs. `causeDigest` distinguishes faults with the
 * same code, for example by the voters that are missing. An application may give only `reason`.
 */
export const alarmFields = {
  alarm: Type.String({ maxLength: 64 }),
  about: Type.Optional(Type.String({ maxLength: 200 })),
  reason: Type.Optional(Type.String({ maxLength: REASON_CHARS_MAX })),
  cause: Type.Optional(Type.String({ maxLength: 64 })),
  causeDigest: Type.Optional(Type.String({ maxLength: 64 })),
};

/**
 * An active alarm. `sinceMs` is the Unix time at which it was raised, and `by` is the operator who
 * acknowledged it.
 */
export const alarmSchema = Type.Object({
  ...alarmFields,
  sinceMs: Type.Number(),
  by: Type.Optional(Type.String({ maxLength: 64 })),
});
/** An alarm that ended at the Unix time `untilMs`. */
export const endedAlarmSchema = Type.Object({ ...alarmSchema.properties, untilMs: Type.Number() });
export type EndedAlarm = Static<typeof endedAlarmSchema>;
/** An active alarm, as tracked by a single node. */
export type Alarm = Static<typeof alarmSchema>;
/** An active alarm in the district-wide alarm list, with the id of the node that raised it. */
export type DistrictAlarm = Alarm & { readonly node: string };

/** A journal line about an alarm, without its timestamp. */
export interface AlarmChange {
  readonly node: string;
  readonly standing: 'raised' | 'acknowledged' | 'ended';
  readonly alarm: string;
  readonly about?: string;
  readonly reason?: string;
  readonly cause?: string;
  readonly causeDigest?: string;
  readonly by?: string;
}

/** Why an alarm is active. */
export type Explanation = Pick<Alarm, 'reason' | 'cause' | 'causeDigest'>;
export type Cause = Required<Pick<Alarm, 'cause' | 'causeDigest'>>;

export const explanationOf = ({ reason, cause, causeDigest }: Explanation): Explanation => ({
  ...(reason !== undefined && { reason }),
  ...(cause !== undefined && { cause }),
  ...(causeDigest !== undefined && { causeDigest }),
});

/** @param details What distinguishes faults with this code. Never a measurement, such as a duration. */
export const createCause = (cause: string, details: unknown): Cause => ({
  cause,
  causeDigest: digestOf(details),
});

/** The cause of every alarm that a node's process reports, such as the error of a file. */
export const HOST_CAUSE = 'reportedByHost';

/** A number with its optional unit of time. Digits in an id or an address are not matched. */
const FIGURE = /(?<![\w.:-])\d+(?:\.\d+)?(?![\w-]|[.:]\d)(?: (?:ms|s|min|h|d)\b)?/g;

/**
 * Compares the reasons of alarms that have no code for their cause: those in old journals, and
 * those that an application raises through `node.alarms`.
 */
const differOnlyInFigures = (reason = '', other = ''): boolean =>
  reason.replace(FIGURE, '') === other.replace(FIGURE, '');

/** True if two reports of one alarm differ at most in their measurements. */
export const isSameCause = (one: Explanation, other: Explanation): boolean =>
  one.cause === undefined && other.cause === undefined
    ? differOnlyInFigures(one.reason, other.reason)
    : one.cause === other.cause && one.causeDigest === other.causeDigest;

const isSameAlarm = (
  entry: Pick<DistrictAlarm, 'node' | 'alarm' | 'about'>,
  { node, alarm, about }: Pick<DistrictAlarm, 'node' | 'alarm' | 'about'>,
): boolean => entry.alarm === alarm && entry.about === about && entry.node === node;

/**
 * Returns the alarm list after a change at time `t`. An alarm that is raised again takes the new
 * reason, and keeps its timestamp and its acknowledgement.
 */
export const applyAlarmChange = (
  alarms: readonly DistrictAlarm[],
  change: AlarmChange,
  t: number,
): readonly DistrictAlarm[] => {
  const { standing: transition, node, alarm, about, by } = change;
  const fields = {
    node,
    alarm,
    ...(about !== undefined && { about }),
    ...explanationOf(change),
  };
  const index = alarms.findIndex((entry) => isSameAlarm(entry, fields));
  const existing = alarms[index];
  if (transition === 'raised') {
    if (!existing) return [...alarms, { ...fields, sinceMs: t }];
    // The former code must not stay beside a new reason that has none.
    const { cause: _cause, causeDigest: _digest, ...kept } = existing;
    return alarms.with(index, { ...kept, ...fields });
  }
  if (!existing) return alarms;
  if (transition === 'ended') return alarms.toSpliced(index, 1);
  return by === undefined ? alarms : alarms.with(index, { ...existing, by });
};
