/**
 * Derives call events: phase calls from detected vehicles, and pedestrian calls from push buttons.
 * As the Indiana enumerations specify, a recall is not logged as a call. Nor is a vehicle that
 * the node only assumes behind a silent loop.
 */
import { recallLaneOf } from '../../../machines/signals/vehicle-detection/calls/recall.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import {
  PEDESTRIAN_CALL,
  PEDESTRIAN_DETECTOR_OFF,
  PEDESTRIAN_DETECTOR_ON,
  PHASE_CALL,
  PHASE_CALL_END,
} from '../event-codes.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import type { LogEventSource, RecordingContext } from './log-event-source.ts';
import { createPhaseLamps } from './phase-lamps.ts';

export const createCallEvents = ({ intersection, numbers }: RecordingContext): LogEventSource => {
  const vehicles = new Set(
    intersection.groups.flatMap(({ id, kind }) => (kind === 'pedestrian' ? [] : [id])),
  );
  const toPhaseLamps = createPhaseLamps(intersection);
  let lamps: Lamps = {};
  let activeCalls: ReadonlySet<string> = new Set();

  /** The signal groups whose advance loops a vehicle has passed since their last green began. */
  const approached = new Set<string>();
  /** For each signal group with loops: whether they allow that a vehicle is at its stop line. */
  const isDetected = new Map<string, boolean>();

  const updateCalls = (current: ReadonlySet<string>, at: number): CabinetEvent[] => {
    const event = (code: number) => (group: string) => {
      const parameter = numbers.groups.get(group);
      return parameter === undefined ? [] : [{ at, code, parameter }];
    };
    const begun = [...current.difference(activeCalls)];
    const ended = [...activeCalls.difference(current)];
    activeCalls = current;
    return [...ended.flatMap(event(PHASE_CALL_END)), ...begun.flatMap(event(PHASE_CALL))];
  };

  const buttonEvents = (group: string, code: number, at: number): CabinetEvent[] => {
    const [channel, phase] = [numbers.calls.get(group), numbers.groups.get(group)];
    return [
      ...(channel === undefined ? [] : [{ at, code, parameter: channel }]),
      ...(phase === undefined || vehicles.has(group) || code !== PEDESTRIAN_DETECTOR_ON
        ? []
        : [{ at, code: PEDESTRIAN_CALL, parameter: phase }]),
    ];
  };

  return {
    handle: (fact, at) => {
      switch (fact.type) {
        case 'sensors.read':
          isDetected.clear();
          for (const reading of fact.readings) {
            if (reading.kind !== 'loop') continue;
            const isOn = reading.occupancy + reading.passed > 0;
            for (const group of reading.groups) {
              if (isOn && reading.place === 'advance') approached.add(group);
              isDetected.set(group, isDetected.get(group) || isOn || approached.has(group));
            }
          }
          return [];
        case 'lamps.shown': {
          const before = lamps;
          lamps = toPhaseLamps(fact.lamps);
          for (const group of approached)
            if (isGreen(lamps[group]) && !isGreen(before[group])) approached.delete(group);
          return updateCalls(
            new Set([...activeCalls].filter((group) => !isGreen(lamps[group]))),
            at,
          );
        }
        case 'lamps.input':
          if (fact.input !== 'call' || fact.isInternal) return [];
          return buttonEvents(
            fact.group,
            fact.active ? PEDESTRIAN_DETECTOR_ON : PEDESTRIAN_DETECTOR_OFF,
            at,
          );
        case 'arrivals.expected': {
          // A vehicle places no call if a phase that serves it is already green.
          const waiting = fact.lanes.flatMap(({ lane, vehicles: queue }) =>
            queue.flatMap(({ groups }) =>
              groups.some((group) => isGreen(lamps[group]) || lane === recallLaneOf(group))
                ? []
                : groups,
            ),
          );
          return updateCalls(
            new Set(
              waiting.filter(
                (group) =>
                  vehicles.has(group) &&
                  (activeCalls.has(group) || isDetected.get(group) !== false),
              ),
            ),
            at,
          );
        }
        case 'arrivals.lost':
          return updateCalls(new Set(), at);
        default:
          return [];
      }
    },
  };
};
