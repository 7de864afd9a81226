/**
 * Converts a node's local events into event log entries: phase terminations, calls, plan changes
 * and detector events. The conversion has no side effects. Its input comes from the node's event
 * bus, or from a saved journal, which contains most of the same events.
 *
 * `lamp-events.ts` produces the signal changes, because the lamp driver knows the lamp states even
 * when no node is running. The termination reason of a green is backdated to its end.
 */
import { isShared } from '../../../protocol/district/queries.ts';
import { ALARM_OFF, ALARM_ON } from '../event-codes.ts';
import { createGapMarker } from '../log-gaps.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import { createCallEvents } from './call-events.ts';
import { createDetectorEvents } from './detector-events.ts';
import type { LogEventSource, RecordingContext } from './log-event-source.ts';
import { createPlanEvents } from './plan-events.ts';
import { createPreemptionEvents } from './preemption-events.ts';
import { createTerminationEvents } from './termination-events.ts';

/**
 * Creates the generator of log events for `node`. If several nodes control the intersection, each
 * node logs only its own signal groups.
 */
export const createControllerEvents = (
  node: string,
  fullContext: RecordingContext,
): Required<LogEventSource> => {
  const context = isShared(fullContext.intersection)
    ? restrictToNode(node, fullContext)
    : fullContext;
  const sources: readonly LogEventSource[] = [
    createTerminationEvents(context),
    createPreemptionEvents(context),
    createPlanEvents(context),
    createCallEvents(context),
    createDetectorEvents(context),
    createAlarmEvents(),
    createSensorGapEvents(),
  ];
  return {
    handle: (fact, at) => sources.flatMap(({ handle }) => handle(fact, at)),
    collectDue: (now) => sources.flatMap(({ collectDue }) => collectDue?.(now) ?? []),
  };
};

const restrictToNode = (
  node: string,
  { intersection, numbers, ...rest }: RecordingContext,
): RecordingContext => {
  const groups = intersection.groups.filter(({ id }) => intersection.nodes?.[id] === node);
  const filterOwn = (all: ReadonlyMap<string, number>) =>
    new Map([...all].filter(([group]) => groups.some(({ id }) => id === group)));
  const { groups: phases, calls, preemptions } = numbers;
  return {
    ...rest,
    intersection: { ...intersection, groups },
    numbers: {
      ...numbers,
      groups: filterOwn(phases),
      calls: filterOwn(calls),
      preemptions: filterOwn(preemptions),
    },
  };
};

/** Marks the time without sensor readings, in which detector events and calls are missing. */
const createSensorGapEvents = (): LogEventSource => {
  const marker = createGapMarker('node');
  let readAt: number | undefined;
  return {
    handle: ({ type }, at) => {
      if (type === 'arrivals.lost' && readAt !== undefined) return marker.start(readAt);
      if (type !== 'sensors.read') return [];
      readAt = at;
      return marker.end(at);
    },
  };
};

/** Maps each Greenwave alarm to the event parameter that identifies it in the event log. */
const ALARMS = { lampDriver: 1, leader: 2 } as const;

/**
 * Logs an alarm event when the node loses or regains contact with its lamp driver or with the
 * cluster leader.
 */
const createAlarmEvents = (): LogEventSource => {
  const active = new Set<number>();
  const set = (parameter: number, isOn: boolean, at: number): CabinetEvent[] => {
    if (active.has(parameter) === isOn) return [];
    if (isOn) active.add(parameter);
    else active.delete(parameter);
    return [{ at, code: isOn ? ALARM_ON : ALARM_OFF, parameter }];
  };
  return {
    handle: ({ type }, at) => {
      if (type === 'lamps.lost') return set(ALARMS.lampDriver, true, at);
      if (type === 'lamps.ready') return set(ALARMS.lampDriver, false, at);
      if (type === 'election.lost') return set(ALARMS.leader, true, at);
      return type === 'election.elected' ? set(ALARMS.leader, false, at) : [];
    },
  };
};
