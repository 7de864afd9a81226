/** Validates what a channel detects against the lanes and signal groups of its intersection. */
import { CROSSING_SENSOR_PREFIX } from '../../../protocol/cabinet/sensor-readings.ts';
import type { ChannelEntry } from '../../../protocol/cabinet/wiring-table.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { type ReportMistake, readMetres, rejectKeys } from './entry-checks.ts';
import type { Sensor } from './wiring.ts';

/** The longest name that an alarm can carry. */
const SENSOR_NAME_CHARS_MAX = 200;

/** Returns undefined if a mistake leaves the sensor undefined. */
export const resolveSensor = (
  entry: ChannelEntry,
  intersection: Intersection,
  report: ReportMistake,
): Sensor | undefined => {
  const known = intersection.groups.map(({ id }) => id);
  for (const key of ['group', 'groups'] as const) {
    for (const id of [entry[key] ?? []].flat().filter((one) => !known.includes(one))) {
      report(key, `${intersection.id} has no signal group ${id}; it has ${known.join(', ')}`);
    }
  }
  const { kind } = entry;
  const sensor =
    kind === 'button' || kind === 'preempt'
      ? resolveContact({ ...entry, kind }, intersection, report)
      : resolveDetector(entry, intersection, report);
  if (sensor && sensor.name.length > SENSOR_NAME_CHARS_MAX)
    report(undefined, `its names are longer than ${SENSOR_NAME_CHARS_MAX} characters together`);
  return sensor;
};

const resolveContact = (
  entry: ChannelEntry & { kind: 'button' | 'preempt' },
  { groups }: Intersection,
  report: ReportMistake,
): Sensor | undefined => {
  const { kind, group } = entry;
  const subject = kind === 'button' ? 'a button' : 'a preemption contact';
  rejectKeys(
    entry,
    ['groups', 'lane', 'lanes', 'distanceM', 'lengthM', 'nearM', 'farM'],
    subject,
    report,
  );
  if (group === undefined) {
    report(undefined, `lacks group; ${subject} needs the signal group that it serves`);
    return undefined;
  }
  const served = groups.find(({ id }) => id === group);
  if (kind === 'button' && served && served.kind !== 'pedestrian' && !served.onCall)
    report('group', `${group} is neither a crossing nor served on call (onCall)`);
  const name = `${kind === 'button' ? CROSSING_SENSOR_PREFIX : 'preempt '}${group}`;
  return { kind, name, group, groups: [group] };
};

const lanesOf = ({ movements = [] }: Group): string[] => movements.map(({ from }) => from);

/** The name of an approach stands for all its lanes. */
const expandApproach = (name: string, { lanes = [] }: Intersection): string[] => {
  const own = lanes.filter(({ approach }) => approach === name).map(({ id }) => id);
  return own.length === 0 || lanes.some(({ id }) => id === name) ? [name] : own;
};

const resolveDetector = (
  entry: ChannelEntry,
  intersection: Intersection,
  report: ReportMistake,
): Sensor | undefined => {
  if (entry.lanes) rejectKeys(entry, ['lane'], 'a channel with lanes', report);
  if (entry.groups) rejectKeys(entry, ['group'], 'a channel with groups', report);
  const written = [...new Set([entry.lanes ?? entry.lane ?? []].flat())];
  const lanes = [...new Set(written.flatMap((name) => expandApproach(name, intersection)))];
  if (lanes.length === 0) {
    report(undefined, `lacks lane; a ${entry.kind} needs the lane that it covers`);
    return undefined;
  }
  const groups = resolveGroups(entry, lanes, intersection, report);
  if (entry.kind === 'loop') {
    rejectKeys(entry, ['nearM', 'farM'], 'a loop, whose length is lengthM', report);
    const distanceM = readMetres(entry, 'distanceM', report) ?? 0;
    const lengthM = readMetres(entry, 'lengthM', report);
    if (lengthM === 0) report('lengthM', 'must be greater than 0; omit it if it is unknown');
    const name = `${distanceM === 0 ? 'stopLine' : 'advance'} ${written.join(' ')}`;
    return {
      kind: 'loop',
      name,
      lanes,
      groups,
      distanceM,
      ...(lengthM !== undefined && { lengthM }),
    };
  }
  rejectKeys(entry, ['distanceM', 'invert', 'debounceMs'], 'a zone', report);
  if (entry.lengthM !== undefined) {
    report(
      'lengthM',
      'does not apply to a zone, which is a camera’s count; for a detector that is on or off, use the kind loop',
    );
  }
  const nearM = readMetres(entry, 'nearM', report) ?? 0;
  const farM = readMetres(entry, 'farM', report) ?? 0;
  if (farM <= nearM) report('farM', `a zone needs farM, greater than nearM (${nearM})`);
  // The node derives the same name from a lane reading.
  return { kind: 'zone', name: `${lanes.join(' ')} ${nearM}`, lanes, groups, nearM, farM };
};

const resolveGroups = (
  entry: ChannelEntry,
  lanes: readonly string[],
  intersection: Intersection,
  report: ReportMistake,
): string[] => {
  const stated = [entry.groups ?? entry.group ?? []].flat();
  if (stated.length > 0) return [...new Set(stated)];
  const vehicles = intersection.groups.filter(({ kind }) => kind !== 'pedestrian');
  const known = [...new Set(vehicles.flatMap(lanesOf))];
  const remedy = known.length > 0 ? `use one of ${known.join(', ')}, or add groups` : 'add groups';
  for (const lane of lanes.filter((one) => !known.includes(one))) {
    report(entry.lanes ? 'lanes' : 'lane', `no movement starts on lane ${lane}; ${remedy}`);
  }
  return vehicles
    .filter((group) => lanesOf(group).some((lane) => lanes.includes(lane)))
    .map(({ id }) => id);
};

/** Returns the lanes on which a sensor detects vehicles that wait at the stop line. */
export const presenceLanesOf = (sensor: Sensor): string[] =>
  sensor.kind === 'zone' || (sensor.kind === 'loop' && sensor.distanceM === 0) ? sensor.lanes : [];

/**
 * Returns the vehicle groups that need recall because one of their lanes has no sensor. Groups with
 * `onCall` are left out: they wait for a call in any case.
 */
export const findUndetectedGroups = ({ groups }: Intersection, sensors: readonly Sensor[]) =>
  groups
    .filter((group) => {
      if (group.kind === 'pedestrian' || group.onCall) return false;
      const covered = sensors
        .filter((one) => one.groups.includes(group.id))
        .flatMap(presenceLanesOf);
      const needed = lanesOf(group);
      // Lanes that the table names itself cannot be compared with those of the district file.
      const hasOwnNames = covered.some((lane) => !groups.flatMap(lanesOf).includes(lane));
      if (covered.length === 0) return true;
      return !hasOwnNames && needed.some((lane) => !covered.includes(lane));
    })
    .map(({ id }) => id);
