/** Reads a wiring table. All mistakes are reported together, each with its line. */
import { dirname } from 'node:path';
import type { Problem } from '../../../protocol/assert.ts';
import {
  type ChannelEntry,
  type WiringFile,
  wiringSchema,
} from '../../../protocol/cabinet/wiring-table.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { findSchemaProblems } from '../../../protocol/schema-problems.ts';
import { parseFile } from '../../../runtime/district/files/district-file.ts';
import { problemsError } from '../../../runtime/files/json-text.ts';
import type { ReportMistake } from './entry-checks.ts';
import { resolveAddress } from './resolve-address.ts';
import { findUndetectedGroups, presenceLanesOf, resolveSensor } from './resolve-sensor.ts';
import { resolveSource } from './resolve-source.ts';
import {
  type Address,
  type ChannelWiring,
  describeAddress,
  type Sensor,
  type Wiring,
} from './wiring.ts';

const DEFAULT_DEBOUNCE_MS = 20;
const DEFAULT_MAX_PRESENCE_S = 120;
const DEFAULT_NO_ACTIVITY_S = 300;

const wiringCheck = schemaCheck(wiringSchema);

/** Throws an `OperatorError` that lists the mistakes of the table. */
export const readWiring = (file: string, intersections: readonly Intersection[]): Wiring => {
  const { value, list } = parseFile(file, 'wiring');
  const { problems, malformed } = findSchemaProblems(value, wiringCheck);
  const isTable = !malformed.some((pointer) =>
    /^(\/(channels|sources|intersection))?$/.test(pointer),
  );
  // The outline of the table is valid, and `resolveWiring` skips the entries that are not.
  const wiring = isTable
    ? resolveWiring(value as WiringFile, { folder: dirname(file), intersections, problems })
    : undefined;
  if (wiring && problems.length === 0) return wiring;
  const lines = list(problems.map(suggestKey));
  throw problemsError(file, lines.sort(byPosition), 'no input was read');
};

const byPosition = new Intl.Collator('en', { numeric: true }).compare;

/** Keys that users are likely to try in a source or channel, and what to do instead. */
const KEY_REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/^password$/, 'put the password in a file, and name that file in passwordFile'],
  [/^(?!lengthM$)[lL]ength/, 'unknown key; state a loop’s length like "lengthM": "50 ft"'],
];

const suggestKey = (problem: Problem): Problem => {
  const [, , key = ''] = problem.path;
  const remedy = KEY_REMEDIES.find(([pattern]) => pattern.test(`${key}`));
  return remedy ? { ...problem, message: remedy[1] } : problem;
};

interface Scope {
  readonly folder: string;
  readonly intersections: readonly Intersection[];
  /** The schema errors. Further mistakes are appended. */
  readonly problems: Problem[];
}

const resolveWiring = (
  table: WiringFile,
  { folder, intersections, problems }: Scope,
): Wiring | undefined => {
  const invalid = new Set(problems.map(({ path }) => path.slice(0, 2).join('/')));
  const reportAt =
    (...path: (string | number)[]): ReportMistake =>
    (key, message) =>
      problems.push({ path: key === undefined ? path : [...path, key], message });
  const sources = new Map(
    Object.entries(table.sources ?? {}).map(([name, entry]) => {
      const scope = { folder, report: reportAt('sources', name) };
      return [name, invalid.has(`sources/${name}`) ? undefined : resolveSource(name, entry, scope)];
    }),
  );
  const intersection = selectIntersection(table, intersections, reportAt());
  const sensors = new Map<number, Sensor>();
  const channels = new Map<number, ChannelWiring>();
  for (const [k, entry] of table.channels.entries()) {
    if (invalid.has(`channels/${k}`)) continue;
    const report = reportAt('channels', k);
    const address = resolveAddress(entry, { folder, sources, report });
    const sensor = intersection && resolveSensor(entry, intersection, report);
    if (sensor) sensors.set(k, sensor);
    if (sensor && address) channels.set(k, withDefaults(entry, sensor, address));
  }
  for (const [k, channel] of channels)
    checkDuplicates(k, channel, channels, reportAt('channels', k));
  const presenceLanes = [...sensors.values()].flatMap(presenceLanesOf);
  for (const [k, sensor] of sensors.size === table.channels.length ? sensors : []) {
    const lane = sensor.kind === 'loop' && sensor.lanes.find((one) => !presenceLanes.includes(one));
    if (lane)
      reportAt('channels', k)('distanceM', `lane ${lane} also needs a loop at the stop line`);
  }
  if (!intersection) return undefined;
  const undetected = findUndetectedGroups(intersection, [...sensors.values()]);
  return { intersection, channels: [...channels.values()], undetected };
};

const selectIntersection = (
  { intersection: id }: WiringFile,
  intersections: readonly Intersection[],
  report: ReportMistake,
): Intersection | undefined => {
  if (id === undefined && intersections.length === 1) return intersections[0];
  const found = intersections.find((one) => one.id === id);
  const known = intersections.map((one) => one.id).join(', ');
  if (!found) report('intersection', `must be one of the district’s intersections: ${known}`);
  return found;
};

export const withDefaults = (
  entry: ChannelEntry,
  sensor: Sensor,
  address: Address,
): ChannelWiring => {
  const isContact = sensor.kind === 'button' || sensor.kind === 'preempt';
  const isMqtt = address.kind === 'mqtt';
  const isUnmonitored = isMqtt && address.source.heartbeatTopic === undefined;
  const {
    name = 'group' in sensor ? `${sensor.kind} ${sensor.group}` : sensor.name,
    invert = false,
    debounceMs = isMqtt || sensor.kind === 'zone' ? 0 : DEFAULT_DEBOUNCE_MS,
    maxPresenceS = isContact ? DEFAULT_MAX_PRESENCE_S : Number.POSITIVE_INFINITY,
    noActivityS = isUnmonitored ? DEFAULT_NO_ACTIVITY_S : Number.POSITIVE_INFINITY,
  } = entry;
  return {
    name,
    sensor,
    address,
    isInverted: invert,
    debounceMs,
    maxPresenceMs: maxPresenceS * 1000,
    noActivityMs: noActivityS * 1000,
  };
};

/** Returns true if the node would count the vehicles of two sensors twice, or ignore one of them. */
const isSamePlace = (one: Sensor, other: Sensor): boolean => {
  if (!('lanes' in one && 'lanes' in other)) return false;
  if (!one.lanes.some((lane) => other.lanes.includes(lane))) return false;
  if (one.kind === 'loop' && other.kind === 'loop')
    return (one.distanceM === 0) === (other.distanceM === 0);
  return (
    one.kind === 'zone' && other.kind === 'zone' && one.nearM < other.farM && other.nearM < one.farM
  );
};

const checkDuplicates = (
  index: number,
  { sensor, address }: ChannelWiring,
  channels: ReadonlyMap<number, ChannelWiring>,
  report: ReportMistake,
): void => {
  for (const [k, other] of channels) {
    if (k >= index) return;
    // One button may call several crossings.
    const mayShare = sensor.kind === 'button' && other.sensor.kind === 'button';
    const place = describeAddress(address);
    if (
      place === describeAddress(other.address) &&
      !(mayShare && sensor.name !== other.sensor.name)
    )
      report(undefined, `${place} is already wired to ${other.name} (channels[${k}])`);
    if (isSamePlace(sensor, other.sensor))
      report(undefined, `covers the same part of a lane as ${other.name} (channels[${k}])`);
  }
};
