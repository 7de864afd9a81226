/**
 * Derives call events: phase calls from detected vehicles, and pedestrian calls from push buttons.
 * As the Indiana enumerations specify, a recall is not logged as a call.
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
        case 'lamps.shown':
          lamps = toPhaseLamps(fact.lamps);
          return updateCalls(
            new Set([...activeCalls].filter((group) => !isGreen(lamps[group]))),
            at,
          );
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
          return updateCalls(new Set(waiting.filter((group) => vehicles.has(group))), at);
        }
        case 'arrivals.lost':
          return updateCalls(new Set(), at);
        default:
          return [];
      }
    },
  };
};
