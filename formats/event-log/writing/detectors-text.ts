/** Formats the detectors of an intersection as a CSV file for `greenwave measures --detectors`. */

import type { Intersection, NumberedIntersection } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { formatCsv } from '../../csv/csv-text.ts';
import type { Detector } from '../detectors.ts';

export const DETECTORS_HEADER = 'DeviceId,Phase,Function,Parameter\n';

interface DetectorOptions {
  /**
   * True if a loop without a channel in the file has its default channel, as in the log of a node.
   * A controller of another make numbers its detectors itself.
   */
  readonly hasDefaultChannels: boolean;
}

const findLanes = (district: District, { id }: Intersection) => {
  const intersections: readonly NumberedIntersection[] = (district.numbered ?? district)
    .intersections;
  return intersections.find((one) => one.id === id)?.lanes ?? [];
};

/** True if the district file states the channel of any loop of the intersection. */
export const statesChannels = (district: District, intersection: Intersection): boolean =>
  findLanes(district, intersection).some(
    (lane) => (lane.number ?? lane.advanceNumber) !== undefined,
  );

/** Lists each combination of a lane's loop and a phase that serves the lane. */
export const listDetectors = (
  district: District,
  intersection: Intersection,
  { hasDefaultChannels }: DetectorOptions,
): Omit<Detector, 'device'>[] => {
  const { id, groups } = intersection;
  const numbers = numbersOf(district).intersections.get(id);
  const stated = (field: 'number' | 'advanceNumber') =>
    new Map(findLanes(district, intersection).map((lane) => [lane.id, lane[field]]));
  const loops = [
    ['Advance', hasDefaultChannels ? numbers?.advances : stated('advanceNumber')],
    ['Presence', hasDefaultChannels ? numbers?.stopLines : stated('number')],
  ] as const;
  return groups.flatMap(({ id: group, kind, movements = [] }) => {
    const lanes = kind === 'pedestrian' ? [] : [...new Set(movements.map(({ from }) => from))];
    const phase = numbers?.groups.get(group);
    return lanes.flatMap((lane) =>
      loops.flatMap(([purpose, channels]) => {
        const channel = channels?.get(lane);
        return channel === undefined || phase === undefined ? [] : [{ phase, purpose, channel }];
      }),
    );
  });
};

export const formatDetectorRows = (
  district: District,
  intersection: Intersection,
  options: DetectorOptions,
): string => {
  const device = numbersOf(district).intersections.get(intersection.id)?.device;
  const detectors = listDetectors(district, intersection, options);
  return formatCsv(
    detectors.map(({ phase, purpose, channel }) => [device, phase, purpose, channel]),
  );
};
