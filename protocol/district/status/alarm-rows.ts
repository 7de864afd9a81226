/** Formats the active alarms of a district for `greenwave status` and the web UI. */

import type { Alarm, DistrictAlarm } from '../../alarms.ts';
import { formatNames } from '../../list-text.ts';
import { definitionOf } from '../alarm-table.ts';

/** True if the text of an alarm begins with its reporters, because it is about another party. */
export const isPeerAlarm = (alarm: string): boolean =>
  definitionOf(alarm)?.text.includes('{about}') === true;

/** Returns the intersection of a node, if it is known. */
export type SiteLookup = (node: string) => string | null | undefined;

/** Names what an alarm is about. The name of a sensor is unique only within its intersection. */
export const formatAlarmSubject = (
  { alarm, about, nodes }: MergedAlarm,
  siteOf?: SiteLookup,
): string | undefined => {
  if (definitionOf(alarm)?.subject !== 'sensor') return about;
  return `${about} at ${formatNames([...new Set(nodes.map((node) => siteOf?.(node) ?? node))])}`;
};

/**
 * Formats an alarm, such as `a4 has no lamp driver` or `n2 and n3 cannot reach n4`. An unknown
 * alarm kind is printed by its name.
 */
export const formatAlarm = (merged: MergedAlarm, siteOf?: SiteLookup): string => {
  const { alarm, nodes } = merged;
  const about = formatAlarmSubject(merged, siteOf);
  const reporters = formatNames(nodes);
  const text = definitionOf(alarm)?.text ?? alarm;
  return isPeerAlarm(alarm)
    ? `${reporters} ${text.split('{about}').join(about ?? reporters)}`
    : `${about ?? reporters} ${text}`;
};

/**
 * True if an alarm belongs to an intersection with the given nodes. An alarm about a peer belongs
 * to that peer's intersection, and any other to the intersection of its reporter.
 */
export const concernsIntersection = (
  { alarm, about = '', nodes: reporters }: Pick<MergedAlarm, 'alarm' | 'about' | 'nodes'>,
  { id, nodes }: { readonly id: string; readonly nodes: readonly string[] },
): boolean => {
  const subject = definitionOf(alarm)?.subject;
  if (subject === 'peerIntersection') return about === id;
  if (subject === 'peer') return nodes.includes(about);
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

/** True if alarms of this kind need a person. False for unknown kinds. */
export const isUrgent = (alarm: string): boolean => definitionOf(alarm)?.severity === 'urgent';
