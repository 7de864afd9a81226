/**
 * The splits measure: the actual splits that MAXTIME controllers log, with one event code for each
 * phase and one for the cycle length.
 */
import { SPLIT_FIRST, SPLIT_LAST } from '../../formats/event-log/event-codes.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';

export const splits: Measure = {
  name: 'splits',
  title: 'mean splits in seconds (MAXTIME; code 300 is phase 1, 316 is the cycle length)',
  columns: ['TimeStamp', 'DeviceId', 'EventId', 'Services', 'Average_Split'],
  codes: Array.from({ length: SPLIT_LAST - SPLIT_FIRST + 1 }, (_, k) => SPLIT_FIRST + k),
  isBinned: true,
  count: ({ device, binMs }, emit) => {
    const sums = new Bins(binMs, () => ({ services: 0, seconds: 0 }));
    return {
      add: ({ at, code, parameter }) => {
        const sum = sums.at(at, code);
        sum.services += 1;
        sum.seconds += parameter;
      },
      end: () => {
        for (const [TimeStamp, EventId, { services, seconds }] of sums) {
          const Average_Split = seconds / services;
          emit({ TimeStamp, DeviceId: device, EventId, Services: services, Average_Split });
        }
      },
    };
  },
};
