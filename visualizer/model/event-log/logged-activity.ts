/**
 * Converts the detector, call and termination events of a log into `activity` lines, for one time
 * range at a time. As lines of the journal, they would displace the lamp changes from its bounded
 * history.
 */
import * as codes from '../../../formats/event-log/event-codes.ts';
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import type {
  ListedCall,
  ListedDetector,
} from '../../../protocol/district/journal/activity-lines.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { EndReason } from '../measures/green-ends.ts';
import { OUTAGES, type Outage } from './log-outages.ts';
import { createGroupLookup, type LoggedSignal } from './logged-signal.ts';

export const REASONS: ReadonlyMap<number, EndReason> = new Map([
  [codes.GAP_OUT, 'gapOut'],
  [codes.MAX_OUT, 'maxOut'],
  [codes.FORCE_OFF, 'forceOff'],
]);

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

/** Stands for the start of an outage, across which no call or detection is known to last. */
const RESET = -1;

const isDetectorEvent = ({ code }: CabinetEvent): boolean =>
  code === codes.DETECTOR_ON || code === codes.DETECTOR_OFF;

const listDetectors = (signal: LoggedSignal): ListedDetector[] => {
  const groupsOf = createGroupLookup(signal, 'vehicle');
  const channels = new Set(signal.events.filter(isDetectorEvent).map(({ parameter }) => parameter));
  return [...channels]
    .sort((a, b) => a - b)
    .map((channel) => {
      const rows = signal.detectors.filter((row) => row.channel === channel);
      const [kind = 'loop'] = rows.flatMap(({ purpose }) => KINDS.get(purpose) ?? []);
      const groups = new Set(rows.flatMap(({ phase }) => groupsOf(phase)));
      return { id: `${channel}`, kind, groups: [...groups] };
    });
};

export const createActivityReader = (
  signal: LoggedSignal,
  outages: readonly Outage[],
): ((range: TimeRange) => JournalLine[]) => {
  const { intersection, preemptions } = signal;
  const [node = ''] = nodesOf(intersection);
  const vehiclesOf = createGroupLookup(signal, 'vehicle');
  const walksOf = createGroupLookup(signal, 'pedestrian');
  const resets = outages
    .filter(({ kind }) => OUTAGES[kind].hidesCalls)
    .map(({ fromMs }) => ({ at: fromMs, code: RESET, parameter: 0 }));
  const events = signal.events
    .filter((one) => isDetectorEvent(one) || CALL_EVENTS.has(one.code) || REASONS.has(one.code))
    .concat(resets)
    .sort((a, b) => a.at - b.at);
  const detectors = listDetectors(signal);
  const hasCalls = events.some(({ code }) => CALL_EVENTS.get(code)?.[1]);
  /** The parameter of a preemption or priority event is not a phase. */
  const createCalls = (kind: ListedCall['kind'], parameter: number): ListedCall[] => {
    const groups =
      kind === 'vehicle' || kind === 'pedestrian'
        ? (kind === 'vehicle' ? vehiclesOf : walksOf)(parameter)
        : [...preemptions].flatMap(([id, number]) => (number === parameter ? id : []));
    return groups.length === 0 ? [{ kind }] : groups.map((group) => ({ kind, group }));
  };

  return ({ fromMs, toMs }) => {
    const occupied = new Set<string>();
    const calls = new Map<string, ListedCall[]>();
    const apply = ({ code, parameter }: CabinetEvent) => {
      if (code === RESET) for (const state of [occupied, calls]) state.clear();
      if (code === codes.DETECTOR_ON) occupied.add(`${parameter}`);
      if (code === codes.DETECTOR_OFF) occupied.delete(`${parameter}`);
      const [kind, isPlaced] = CALL_EVENTS.get(code) ?? [];
      if (kind === undefined) return;
      if (isPlaced) calls.set(`${kind} ${parameter}`, createCalls(kind, parameter));
      else calls.delete(`${kind} ${parameter}`);
    };
    const createLine = (t: number) => ({
      t,
      node,
      kind: 'activity' as const,
      intersection: intersection.id,
      occupied: [...occupied],
      ...(hasCalls && { calls: [...calls.values()].flat() }),
    });

    const inRange: CabinetEvent[] = [];
    for (const event of events) {
      if (event.at <= fromMs) apply(event);
      else if (event.at <= toMs) inRange.push(event);
      else break;
    }
    const lines: JournalLine[] = [{ ...createLine(fromMs), detectors }];
    for (const event of inRange) {
      apply(event);
      const reason = REASONS.get(event.code);
      const terminations =
        reason && vehiclesOf(event.parameter).map((group) => ({ group, reason }));
      lines.push({ ...createLine(event.at), ...(terminations && { terminations }) });
    }
    return lines;
  };
};
