/**
 * Standing alarms: the list of what is wrong now. Each node keeps its own, and writes a journal line
 * when an alarm is raised, acknowledged or ended. The list of a district is made of those lines by
 * the same function.
 *
 * An alarm is identified by the node that raised it, its kind and what it is about. Several nodes
 * miss the same lost node, and each says so, because none of them can know that the others do.
 */
import { type Static, Type } from './schema.ts';

/** The kinds of alarms. `urgent`: nothing ends this by itself, so somebody has to go there. */
export const alarmTable = {
  /** The lamp driver latched the intersection to flashing red. */
  lampsLatched: 'urgent',
  /** Node and lamp driver have different descriptions of the intersection. */
  lampsMismatched: 'urgent',
  /** The store cannot be written or read, so the node votes no more, or will be another voter. */
  storeFailed: 'urgent',
  /** The leader lacks committed entries that this node has. */
  entriesLost: 'urgent',
  /** The lamp driver is not connected. */
  lampsLost: 'passing',
  /** One sensor is silent, always occupied, or reports the impossible. */
  sensorFailed: 'passing',
  /** No sensor of the intersection reports anything any more. */
  sensorsSilent: 'passing',
  /** Another node has failed. */
  nodeLost: 'passing',
  /** The node follows no leader. */
  leaderless: 'passing',
} as const satisfies Record<string, 'urgent' | 'passing'>;
export type AlarmKind = keyof typeof alarmTable;

/** The most alarms that one node keeps. More would be of the same cause. */
export const ALARMS_MAX = 100;
/** The longest reason that a node keeps, in characters. */
export const REASON_CHARS_MAX = 300;

/**
 * `alarm`: its kind, as a text, because later releases may know more of them. `about`: the
 * intersection, sensor or other node that it is about.
 */
export const alarmFields = {
  alarm: Type.String({ maxLength: 64 }),
  about: Type.Optional(Type.String({ maxLength: 200 })),
  reason: Type.Optional(Type.String({ maxLength: REASON_CHARS_MAX })),
};

/** `sinceMs`: when it was raised, in Unix time. `by`: the operator who acknowledged it. */
export const alarmSchema = Type.Object({
  ...alarmFields,
  sinceMs: Type.Number(),
  by: Type.Optional(Type.String({ maxLength: 64 })),
});
/** An alarm that stands, as its node keeps it. */
export type Alarm = Static<typeof alarmSchema>;
/** The same in the list of a district. */
export type DistrictAlarm = Alarm & { readonly node: string };

/** A journal line about an alarm, without its time. */
export interface AlarmChange {
  readonly node: string;
  readonly standing: 'raised' | 'acknowledged' | 'ended';
  readonly alarm: string;
  readonly about?: string;
  readonly reason?: string;
  readonly by?: string;
}

const isSame = (
  one: Pick<DistrictAlarm, 'node' | 'alarm' | 'about'>,
  { node, alarm, about }: Pick<DistrictAlarm, 'node' | 'alarm' | 'about'>,
): boolean => one.alarm === alarm && one.about === about && one.node === node;

/** The list after a change at the time `t`. An alarm that is raised again keeps its first time. */
export const alarmsAfter = (
  alarms: readonly DistrictAlarm[],
  { standing, node, alarm, about, reason, by }: AlarmChange,
  t: number,
): readonly DistrictAlarm[] => {
  const what = {
    node,
    alarm,
    ...(about !== undefined && { about }),
    ...(reason !== undefined && { reason }),
  };
  const place = alarms.findIndex((one) => isSame(one, what));
  const known = alarms[place];
  if (standing === 'raised') {
    return known ? alarms.with(place, { ...known, ...what }) : [...alarms, { ...what, sinceMs: t }];
  }
  if (!known) return alarms;
  if (standing === 'ended') return alarms.toSpliced(place, 1);
  return by === undefined ? alarms : alarms.with(place, { ...known, by });
};
