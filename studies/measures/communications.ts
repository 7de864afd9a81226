/**
 * The communications measure: the mean values of the statistics that a MAXVIEW central system logs
 * about its connection to a controller.
 */
import { COMMUNICATION_CODES } from '../../formats/event-log/event-codes.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';

export const communications: Measure = {
  name: 'communications',
  title: 'mean communication statistics (MAXVIEW codes 400, 502 and 503)',
  columns: ['TimeStamp', 'DeviceId', 'EventId', 'Average'],
  codes: COMMUNICATION_CODES,
  isBinned: true,
  count: ({ device: DeviceId, binMs }, emit) => {
    const sums = new Bins(binMs, () => ({ total: 0, count: 0 }));
    return {
      add: ({ at, code, parameter }) => {
        const sum = sums.at(at, code);
        sum.total += parameter;
        sum.count += 1;
      },
      end: () => {
        for (const [TimeStamp, EventId, { total, count }] of sums) {
          emit({ TimeStamp, DeviceId, EventId, Average: total / count });
        }
      },
    };
  },
};
