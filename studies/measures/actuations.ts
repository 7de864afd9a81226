/** The actuations measure: the number of detector-on events per detector and bin. */
import { DETECTOR_ON } from '../../formats/event-log/event-codes.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';

export const actuations: Measure = {
  name: 'actuations',
  title: 'number of actuations per detector',
  columns: ['TimeStamp', 'DeviceId', 'Detector', 'Total'],
  codes: [DETECTOR_ON],
  isBinned: true,
  count: ({ device, binMs, fillInMissing, completeBins }, emit) => {
    const totals = new Bins(binMs, () => ({ count: 0 }));
    return {
      add: ({ at, parameter }) => {
        totals.at(at, parameter).count += 1;
      },
      end: () => {
        if (fillInMissing) totals.fill(completeBins());
        for (const [TimeStamp, Detector, { count }] of totals) {
          emit({ TimeStamp, DeviceId: device, Detector, Total: count });
        }
      },
    };
  },
};
