/** Formats the active alarms of a district for `greenwave status` and the web UI. */
import { type Alarm, type AlarmKind, alarmTable, type DistrictAlarm } from './alarms.ts';

/** Description of each alarm kind. It is printed after the name of the affected component. */
const ALARM_DESCRIPTIONS: Readonly<Record<AlarmKind, string>> = {
  lampsLatched: 'is latched after a fault',
  lampsMismatched: 'has a lamp driver with a different district file',
  descriptionUnchecked: 'shows no green until its file has been compared with the district',
  descriptionDiffers: 'has a district file that differs from the district’s description',
  keyFileUnusable: 'cannot restart with its key file',
  keysNotStored: 'cannot store revocations',
  revokedKey: 'uses a revoked key',
  driverTooOld: 'has a lamp driver that is too old for the override',
  storeFailed: 'cannot use its store',
  storeSlow: 'has a slow disk',
  entriesLost: 'has committed entries that the leader lacks',
  mergeBlocked: 'stays apart from another cluster',
  mergeConflict: 'of two clusters needs an operator’s decision',
  commandRefused: 'does not follow a command',
  commandRevoked: 'follows a command of a revoked key',
  fallbackActive: 'is left to its fallback cycle',
  fallbackUnavailable: 'will flash if its node fails',
  lampsLost: 'has no lamp driver',
  sensorFailed: 'has failed',
  sensorsSilent: 'receives no sensor readings',
  controllerLost: 'has a signal controller that does not respond',
  steeringSuspended: 'is not steered',
  nodeRetired: 'is retired, but still running',
  nodeLost: 'has failed or is stopped',
  leaderless: 'has no leader',
  commitsStalled: 'sees no commits',
  leaderStalled: 'could not commit as the leader',
  nodeUnreachable: 'is cut off from TCP or UDP',
  clockDiffers: 'has a wrong clock',
  clockJumped: 'saw the time of day jump',
  orderExpiryInDoubt: 'has an order whose end is in doubt',
};

/** Formats an alarm, such as `n4 has failed`. An unknown alarm kind is printed by its name. */
export const formatAlarm = ({ alarm, about, nodes }: MergedAlarm): string =>
  `${about ?? nodes.join(', ')} ${ALARM_DESCRIPTIONS[alarm as AlarmKind] ?? alarm}`;

/** An alarm about one component, with all nodes that raised it. */
export type MergedAlarm = Alarm & { readonly nodes: readonly string[] };

/**
 * Merges alarms of the same kind and subject into one row, and sorts the rows: urgent alarms first,
 * then oldest first. A row counts as acknowledged if any of its alarms is acknowledged.
 */
export const mergeAlarms = (alarms: readonly DistrictAlarm[]): MergedAlarm[] => {
  const rows = new Map<string, MergedAlarm>();
  for (const { node, ...alarm } of alarms) {
    const key = JSON.stringify([alarm.alarm, alarm.about ?? node]);
    const row = rows.get(key);
    const oldest = row && row.sinceMs <= alarm.sinceMs ? row : alarm;
    const by = row?.by ?? alarm.by;
    const nodes = [...(row?.nodes ?? []), node].sort();
    rows.set(key, { ...oldest, ...(by !== undefined && { by }), nodes });
  }
  const rank = ({ alarm }: Alarm) => (isUrgent(alarm) ? 0 : 1);
  return [...rows.values()].sort((a, b) => rank(a) - rank(b) || a.sinceMs - b.sinceMs);
};

/**
 * Returns true if alarms of this kind never clear without an operator. Returns false for unknown
 * kinds.
 */
export const isUrgent = (alarm: string): boolean =>
  Object.hasOwn(alarmTable, alarm) && alarmTable[alarm as AlarmKind] === 'urgent';
