/** The actuations measure: the number of detector-on events per detector and bin. */
import { DETECTOR_ON } from '../event-codes.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';

export const actuations: Measure = {
  name: 'actuations',
  title: 'number of actuations per detector',
  columns: ['TimeStamp', 'DeviceId', 'Detector', 'Total'],
  isBinned: true,
  count: ({ device, binMs }, emit) => {
    const totals = new Bins(binMs, () => ({ count: 0 }));
    return {
      add: ({ at, code, parameter }) => {
        if (code === DETECTOR_ON) totals.at(at, parameter).count += 1;
      },
      end: () => {
        for (const [TimeStamp, Detector, { count }] of totals) {
          emit({ TimeStamp, DeviceId: device, Detector, Total: count });
        }
      },
    };
  },
};
