/** Formats the active alarms of a district for `greenwave status` and the web UI. */
import { type Alarm, type AlarmKind, alarmTable, type DistrictAlarm } from './alarms.ts';

/** Maximum number of names in a list. The JSON output has them all. */
const NAMES_MAX = 6;

/** Formats ids in natural order, such as `n2, n3 and n10`. */
export const formatNames = (ids: readonly string[]): string => {
  const sorted = ids.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const names =
    ids.length > NAMES_MAX
      ? [...sorted.slice(0, NAMES_MAX - 1), `${ids.length - NAMES_MAX + 1} more`]
      : sorted;
  return names.length > 1 ? `${names.slice(0, -1).join(', ')} and ${names.at(-1)}` : names.join();
};

/**
 * The alarms that a node raises about another one. Each text follows the names of the reporters,
 * and states only what they have observed: a node cannot tell a failed peer from a failed link.
 */
const PEER_ALARM_TEXTS = {
  nodeLost: (about) => `cannot reach ${about}`,
  fallbackActive: (about) => `cannot reach the node of ${about}`,
  nodeUnreachable: (about) => `cannot fully reach ${about}`,
  nodeOutsideCluster: (about) => `can hear ${about}, but not form one cluster with it`,
  clockDiffers: (about) => `found that the clock of ${about} differs from the district’s time`,
  revokedKey: (about) => `saw a revoked key of ${about} in use`,
} as const satisfies Partial<Record<AlarmKind, (about: string) => string>>;
type PeerAlarmKind = keyof typeof PEER_ALARM_TEXTS;

export const isPeerAlarm = (alarm: string): alarm is PeerAlarmKind =>
  Object.hasOwn(PEER_ALARM_TEXTS, alarm);

/** Description of every other kind. It is printed after the name of the affected component. */
const ALARM_DESCRIPTIONS: Readonly<Record<Exclude<AlarmKind, PeerAlarmKind>, string>> = {
  lampsLatched: 'is latched after a fault',
  lampsMismatched: 'has a lamp driver with a different district file',
  descriptionUnchecked: 'shows no green until its file has been compared with the district',
  ordersUnknown: 'shows no green, because it may have lost an order',
  descriptionDiffers: 'has a district file that differs from the district’s description',
  keyFileUnusable: 'cannot restart with its key file',
  keysNotStored: 'cannot store revocations',
  driverTooOld: 'has a lamp driver that is too old for the override',
  storeFailed: 'cannot use its store',
  storeSlow: 'writes slowly to its store',
  entriesLost: 'has committed entries that the leader lacks',
  mergeBlocked: 'stays apart from another cluster',
  mergeConflict: 'of two clusters needs an operator’s decision',
  commandRefused: 'does not follow a command',
  commandRevoked: 'follows a command of a revoked key',
  fallbackUnavailable: 'will flash if its node fails',
  lampsLost: 'has no lamp driver',
  sensorFailed: 'has failed',
  sensorsSilent: 'receives no sensor readings',
  controllerLost: 'has a signal controller that does not respond',
  steeringSuspended: 'is not steered',
  nodeRetired: 'is retired, but still running',
  leaderless: 'has no leader',
  commitsStalled: 'sees no commits',
  leaderStalled: 'could not commit as the leader',
  leaderUnreachable: 'cannot reach its leader',
  processPaused: 'was paused, and lost the leadership',
  timeZoneRulesDiffer: 'has time zone rules that differ from its host’s',
  clockJumped: 'saw the time of day jump',
  callDropped: 'has had a preemption dropped',
  orderExpiryInDoubt: 'has an order whose end is in doubt',
};

const DESCRIPTIONS_BY_KIND: ReadonlyMap<string, string> = new Map(
  Object.entries(ALARM_DESCRIPTIONS),
);

/**
 * Formats an alarm, such as `a4 has no lamp driver` or `n2 and n3 cannot reach n4`. An unknown
 * alarm kind is printed by its name.
 */
export const formatAlarm = ({ alarm, about, nodes }: MergedAlarm): string => {
  const reporters = formatNames(nodes);
  return isPeerAlarm(alarm)
    ? `${reporters} ${PEER_ALARM_TEXTS[alarm](about ?? reporters)}`
    : `${about ?? reporters} ${DESCRIPTIONS_BY_KIND.get(alarm) ?? alarm}`;
};

/**
 * True if an alarm belongs to an intersection with the given nodes. An alarm about a peer belongs
 * to that peer's intersection, and any other to the intersection of its reporter.
 */
export const concernsIntersection = (
  { alarm, about = '', nodes: reporters }: MergedAlarm,
  { id, nodes }: { readonly id: string; readonly nodes: readonly string[] },
): boolean => {
  if (alarm === 'fallbackActive') return about === id;
  // The subject of `revokedKey` can also be an operator, who has no intersection.
  if (isPeerAlarm(alarm) && alarm !== 'revokedKey') return nodes.includes(about);
  return reporters.some((node) => nodes.includes(node));
};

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
