/** Formats the detectors of an intersection as a CSV file for `greenwave measures --detectors`. */
import type { Intersection } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';

/** Returns one CSV row for each combination of a lane's loop and a phase that serves the lane. */
export const formatDetectorsCsv = (district: District, { id, groups }: Intersection): string => {
  const numbers = numbersOf(district).intersections.get(id);
  const loops = [
    ['Advance', numbers?.advances],
    ['Presence', numbers?.stopLines],
  ] as const;
  const rows = groups.flatMap(({ id: group, kind, movements = [] }) => {
    const lanes = kind === 'pedestrian' ? [] : [...new Set(movements.map(({ from }) => from))];
    const phase = numbers?.groups.get(group);
    return lanes.flatMap((lane) =>
      loops.flatMap(([purpose, channels]) => {
        const channel = channels?.get(lane);
        return channel === undefined ? [] : [[numbers?.device, phase, purpose, channel].join(',')];
      }),
    );
  });
  return ['DeviceId,Phase,Function,Parameter', ...rows, ''].join('\n');
};
