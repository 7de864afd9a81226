/** The pedestrian delay measure: the time from a push-button actuation to the start of walk. */
import { Bins } from './bins.ts';
import { findPedestrianDelays, PEDESTRIAN_DELAY_CODES } from './intervals.ts';
import type { Measure } from './measure.ts';
import { DURATION_MS_MIN } from './timeline.ts';

export const pedDelay: Measure = {
  name: 'ped_delay',
  title: 'mean pedestrian delay from button press to walk, in seconds',
  columns: ['TimeStamp', 'DeviceId', 'Phase', 'AvgPedDelay', 'Samples'],
  codes: PEDESTRIAN_DELAY_CODES,
  isBinned: true,
  count: ({ device: DeviceId, binMs }, emit) => {
    const sums = new Bins(binMs, () => ({ ms: 0, count: 0 }));
    const { add, interrupt } = findPedestrianDelays(({ value, from, to }) => {
      if (value === null || to - from < DURATION_MS_MIN) return;
      const sum = sums.at(to, value);
      sum.ms += to - from;
      sum.count += 1;
    });
    return {
      add,
      interrupt,
      end: () => {
        for (const [TimeStamp, Phase, { ms, count }] of sums) {
          emit({ TimeStamp, DeviceId, Phase, AvgPedDelay: ms / count / 1000, Samples: count });
        }
      },
    };
  },
};
