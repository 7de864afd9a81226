/**
 * Converts the detector, call and termination events of controller logs into `activity` lines, for
 * one time range at a time. As lines of the journal, they would displace the lamp changes from its
 * bounded history.
 */
import type { Detector } from '../../formats/event-log/detectors.ts';
import * as codes from '../../formats/event-log/event-codes.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import type { ListedCall, ListedDetector } from '../../protocol/district/journal/activity-lines.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import { REASONS, toLocalTime } from './event-log-journal.ts';

const KINDS = new Map<string, ListedDetector['kind']>([
  ['Advance', 'advance'],
  ['Presence', 'stopLine'],
]);

/** The kind of call to which each event refers, and whether the event places or ends the call. */
const CALL_EVENTS = new Map<number, readonly [ListedCall['kind'], boolean]>([
  [codes.PHASE_CALL, ['vehicle', true]],
  [codes.PHASE_CALL_END, ['vehicle', false]],
  [codes.PEDESTRIAN_CALL, ['pedestrian', true]],
  [codes.WALK, ['pedestrian', false]],
  [codes.PREEMPT_CALL, ['preemption', true]],
  [codes.PREEMPT_END, ['preemption', false]],
  [codes.TRANSIT_CALL, ['priority', true]],
  [codes.TRANSIT_CALL_END, ['priority', false]],
]);

const isDetectorEvent = ({ code }: LogEvent): boolean =>
  code === codes.DETECTOR_ON || code === codes.DETECTOR_OFF;

/** `events` must be in chronological order. */
export const createActivityReader = (
  events: readonly LogEvent[],
  table: readonly Detector[],
): ((device: string, range: TimeRange) => JournalLine[]) => {
  const relevant = events.filter(
    (event) => isDetectorEvent(event) || CALL_EVENTS.has(event.code) || REASONS.has(event.code),
  );
  let cabinet: Cabinet | undefined;
  return (device, range) => {
    if (cabinet?.device !== device) cabinet = indexCabinet(device, relevant, table);
    return convertRange(cabinet, range);
  };
};

interface Cabinet {
  readonly device: string;
  /** The events, with the timestamps of the journal. */
  readonly events: readonly LogEvent[];
  readonly detectors: ListedDetector[];
  readonly hasCalls: boolean;
}

const indexCabinet = (
  device: string,
  all: readonly LogEvent[],
  table: readonly Detector[],
): Cabinet => {
  const events = all
    .filter((event) => event.device === device)
    .map((event) => ({ ...event, at: toLocalTime(event.at) }));
  const channels = new Set(events.filter(isDetectorEvent).map(({ parameter }) => parameter));
  const detectors = [...channels]
    .sort((a, b) => a - b)
    .map((channel): ListedDetector => {
      const rows = table.filter((row) => row.device === device && row.channel === channel);
      const [kind = 'loop'] = rows.flatMap(({ purpose }) => KINDS.get(purpose) ?? []);
      return { id: `${channel}`, kind, groups: [...new Set(rows.map(({ phase }) => `${phase}`))] };
    });
  const hasCalls = events.some(({ code }) => CALL_EVENTS.get(code)?.[1]);
  return { device, events, detectors, hasCalls };
};

const convertRange = (cabinet: Cabinet, { fromMs, toMs }: TimeRange): JournalLine[] => {
  const { device, events, detectors, hasCalls } = cabinet;
  const occupied = new Set<string>();
  const calls = new Map<string, ListedCall>();
  const apply = ({ code, parameter }: LogEvent) => {
    if (code === codes.DETECTOR_ON) occupied.add(`${parameter}`);
    if (code === codes.DETECTOR_OFF) occupied.delete(`${parameter}`);
    const [kind, isPlaced] = CALL_EVENTS.get(code) ?? [];
    if (kind === undefined) return;
    if (isPlaced) calls.set(`${kind} ${parameter}`, createCall(kind, parameter));
    else calls.delete(`${kind} ${parameter}`);
  };
  const createLine = (t: number) => ({
    t,
    node: device,
    kind: 'activity' as const,
    intersection: device,
    occupied: [...occupied],
    ...(hasCalls && { calls: [...calls.values()] }),
  });

  const inRange: LogEvent[] = [];
  for (const event of events) {
    if (event.at <= fromMs) apply(event);
    else if (event.at <= toMs) inRange.push(event);
    else break;
  }
  const lines: JournalLine[] = [{ ...createLine(fromMs), detectors }];
  for (const event of inRange) {
    apply(event);
    const reason = REASONS.get(event.code);
    const terminations = reason && [{ group: `${event.parameter}`, reason }];
    lines.push({ ...createLine(event.at), ...(terminations && { terminations }) });
  }
  return lines;
};

/** The parameter of a preemption or priority event is not a phase. */
const createCall = (kind: ListedCall['kind'], parameter: number): ListedCall => {
  if (kind === 'vehicle') return { kind, group: `${parameter}` };
  return kind === 'pedestrian' ? { kind, group: `${parameter} walk` } : { kind };
};
