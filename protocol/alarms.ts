/**
 * Active alarms. Each node maintains its own alarm list and writes a journal line when an alarm is
 * raised, acknowledged or cleared. The district-wide list is built from those journal lines, using
 * the same update function as the nodes.
 *
 * An alarm is identified by the node that raised it, its kind and its subject. If a node fails,
 * several peers each raise an alarm, because none of them can know whether the others have done so.
 */
import { type Static, Type } from './schema.ts';

/**
 * Severity of each alarm kind. An `urgent` alarm never clears by itself and requires a site visit.
 */
export const alarmTable = {
  /** The lamp driver latched the intersection after a lamp fault. */
  lampsLatched: 'urgent',
  /** The node and its lamp driver have different configurations for the intersection. */
  lampsMismatched: 'urgent',
  /**
   * The node's store cannot be written or read. The node then either stops voting or rejoins the
   * cluster as a new voter.
   */
  storeFailed: 'urgent',
  /** This node does not follow a leader, because that leader lacks committed entries. */
  entriesLost: 'urgent',
  /** The node's district file differs from the description that the district has agreed on. */
  descriptionDiffers: 'urgent',
  /** The node's key file cannot be used, so the node could not start again. */
  keyFileUnusable: 'urgent',
  /** The node cannot store grants and revocations, so a restart would forget them. */
  keysNotStored: 'urgent',
  /** A process sends messages with a revoked key. */
  revokedKey: 'passing',
  /** The lamp driver is too old to carry out the active flash or dark override. */
  driverTooOld: 'urgent',
  /** A starting node shows no green, because it cannot compare its file with the district. */
  descriptionUnchecked: 'passing',
  /** The cabinet shows no green, because it knows that it may have lost an order. */
  ordersUnknown: 'urgent',
  /** The node cannot join another cluster of its district without discarding operator commands. */
  mergeBlocked: 'urgent',
  /** A merge found concurrent values that differ, or held back an unsigned command. */
  mergeConflict: 'urgent',
  /** The cabinet does not follow an order, a description or a retirement that it cannot verify. */
  commandRefused: 'urgent',
  /** The cabinet keeps an order or a description whose key was revoked without listing it. */
  commandRevoked: 'urgent',
  /** This node cannot reach the node of an intersection that has a fallback cycle. */
  fallbackActive: 'passing',
  /** The district file asks for a fallback cycle, but the lamp driver has none. */
  fallbackUnavailable: 'passing',
  /** The lamp driver is not connected. */
  lampsLost: 'passing',
  /** Writes to the node's store are slow, which delays elections and commands. */
  storeSlow: 'passing',
  /** A sensor shows no activity, is permanently occupied, or reports implausible counts. */
  sensorFailed: 'passing',
  /** All sensors of the intersection have stopped reporting. */
  sensorsSilent: 'passing',
  /** The signal controller that `greenwave ntcip` supervises does not respond. */
  controllerLost: 'passing',
  /** `greenwave ntcip` cannot steer the signal controller, which runs its own program. */
  steeringSuspended: 'passing',
  /** This node has been removed from the roster, but it is still running. */
  nodeRetired: 'urgent',
  /** This node cannot reach a node of the roster, which has failed, is stopped or is cut off. */
  nodeLost: 'passing',
  /** The node has no leader. */
  leaderless: 'passing',
  /** The node has had a leader, but entries stay uncommitted. */
  commitsStalled: 'passing',
  /** The node stepped down because it could not commit, and has not reached a leader since. */
  leaderStalled: 'passing',
  /** The node hears its leader, but gets no response from it. */
  leaderUnreachable: 'passing',
  /** Another node runs, but TCP or UDP between it and the leader fails. */
  nodeUnreachable: 'passing',
  /** This node keeps hearing a peer that is not in its cluster, such as a second leader. */
  nodeOutsideCluster: 'passing',
  /** The node's process was paused, and has lost the leadership as a result. */
  processPaused: 'passing',
  /** The clock of a host differs from the clocks of the other hosts. */
  clockDiffers: 'passing',
  /** The time of day on which the district's hosts agree has jumped. */
  clockJumped: 'passing',
  /** Node.js and the host have different rules for the district's time zone. */
  timeZoneRulesDiffer: 'passing',
  /** The time of day disagrees with the measured duration of an operator override. */
  orderExpiryInDoubt: 'passing',
  /** The leader has dropped a preemption, because no node knew its age. */
  callDropped: 'passing',
} as const satisfies Record<string, 'urgent' | 'passing'>;
export type AlarmKind = keyof typeof alarmTable;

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
 * software versions may add kinds. `about` is the affected intersection, sensor or peer.
 */
export const alarmFields = {
  alarm: Type.String({ maxLength: 64 }),
  about: Type.Optional(Type.String({ maxLength: 200 })),
  reason: Type.Optional(Type.String({ maxLength: REASON_CHARS_MAX })),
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
  readonly by?: string;
}

/** A number with its optional unit of time. Digits in an id or an address are not matched. */
const FIGURE = /(?<![\w.:-])\d+(?:\.\d+)?(?![\w-]|[.:]\d)(?: (?:ms|s|min|h|d)\b)?/g;

/** True if two reasons of an alarm differ at most in their figures, such as a duration. */
export const isSameCause = (reason = '', other = ''): boolean =>
  reason.replace(FIGURE, '') === other.replace(FIGURE, '');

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
  { standing: transition, node, alarm, about, reason, by }: AlarmChange,
  t: number,
): readonly DistrictAlarm[] => {
  const fields = {
    node,
    alarm,
    ...(about !== undefined && { about }),
    ...(reason !== undefined && { reason }),
  };
  const index = alarms.findIndex((entry) => isSameAlarm(entry, fields));
  const existing = alarms[index];
  if (transition === 'raised') {
    return existing
      ? alarms.with(index, { ...existing, ...fields })
      : [...alarms, { ...fields, sinceMs: t }];
  }
  if (!existing) return alarms;
  if (transition === 'ended') return alarms.toSpliced(index, 1);
  return by === undefined ? alarms : alarms.with(index, { ...existing, by });
};
