/**
 * Matches the controllers of opened event logs with the intersections of a district file. A
 * controller that no file describes gets a signal group for each phase that it logs.
 */
import type { Detector } from '../../formats/event-log/detectors.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import { listDetectors, statesChannels } from '../../formats/event-log/writing/detectors-text.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { VEHICLE_LAMPS, WALK_LAMPS } from '../model/event-log/logged-lamps.ts';
import type { LoggedSignal } from '../model/event-log/logged-signal.ts';

/** Event logs contain no positions, so controllers are drawn in a row, this far apart. */
const SPACING_M = 300;

/**
 * Shifts a log timestamp so that the web UI, which formats the times of a file in the browser's time
 * zone, displays the cabinet's local time.
 */
const toBrowserTime = (at: number): number => at + new Date(at).getTimezoneOffset() * 60_000;

type Description = Pick<LoggedSignal, 'intersection' | 'groups' | 'preemptions' | 'detectors'>;

const inferDescription = (id: string, events: readonly LogEvent[], index: number): Description => {
  const groups = new Map<string, number>();
  for (const { code, parameter } of events) {
    if (VEHICLE_LAMPS.has(code)) groups.set(`${parameter}`, parameter);
    else if (WALK_LAMPS.has(code)) groups.set(`${parameter} walk`, parameter);
  }
  const ids = [...groups.keys()].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const times = { minGreenS: 0, maxGreenS: 0, amberS: 0, redClearanceS: 0 };
  return {
    groups,
    preemptions: new Map(),
    detectors: [],
    intersection: {
      id,
      node: id,
      position: [index * SPACING_M, 0],
      groups: ids.map((group) => ({
        id: group,
        kind: group.endsWith(' walk') ? 'pedestrian' : 'vehicle',
        ...times,
      })),
      conflicts: [],
      yields: [],
      stages: [],
    },
  };
};

/** A log names its controller by the intersection's number or, in its file name, by the id. */
const findDescription = (district: District, device: string): Description | undefined => {
  const numbers = numbersOf(district).intersections;
  const intersection =
    district.intersections.find(({ id }) => `${numbers.get(id)?.device}` === device) ??
    district.intersections.find(({ id }) => id === device);
  const own = intersection && numbers.get(intersection.id);
  if (!intersection || !own) return undefined;
  const hasDefaultChannels = !statesChannels(district, intersection);
  const detectors = listDetectors(district, intersection, { hasDefaultChannels });
  return { intersection, groups: own.groups, preemptions: own.preemptions, detectors };
};

/** `events` must be in chronological order. Throws if `district` lacks one of the controllers. */
export const describeSignals = (
  events: readonly LogEvent[],
  table: readonly Detector[],
  district?: District,
): LoggedSignal[] => {
  const byDevice = [...Map.groupBy(events, ({ device }) => device)];
  const signals = byDevice.flatMap(([device, own], k): LoggedSignal[] => {
    const described = district
      ? findDescription(district, device)
      : inferDescription(device, own, k);
    if (!described?.intersection.groups.length) return [];
    const stated = table.filter((row) => row.device === device);
    const shifted = own.map(({ at, code, parameter }) => ({
      at: toBrowserTime(at),
      code,
      parameter,
    }));
    return [{ ...described, ...(stated.length > 0 && { detectors: stated }), events: shifted }];
  });
  if (district && signals.length < byDevice.length) {
    const unknown = byDevice.find(([device]) => !findDescription(district, device))?.[0];
    throw new Error(
      `${district.name} has no intersection with the number ${unknown}; open the log without the district file`,
    );
  }
  return signals;
};
