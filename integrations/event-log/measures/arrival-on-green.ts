/** The share of vehicles that came while their phase was green: how well coordination works. */
import { GREEN } from '../event-codes.ts';
import { Bins } from './bins.ts';
import { detectedArrivals } from './detected-arrivals.ts';
import type { Measure } from './measure.ts';

export const arrivalOnGreen: Measure = {
  name: 'arrival_on_green',
  title: 'share of vehicles that came on green',
  columns: ['TimeStamp', 'DeviceId', 'Phase', 'Total_Actuations', 'Percent_AOG'],
  purpose: 'Advance',
  isBinned: true,
  count: (cabinet, give) => {
    const { device: DeviceId, binMs } = cabinet;
    const totals = new Bins(binMs, () => ({ all: 0, onGreen: 0 }));
    /** What each phase shows. Before its first change nothing is known, and it is no green. */
    const shown = new Map<number, number>();
    const settings = { purpose: 'Advance', latencyMs: 0 } as const;
    const { add, end } = detectedArrivals(cabinet, settings, {
      signal: (phase, code) => void shown.set(phase, code),
      arrival: (phase, at) => {
        const total = totals.at(at, phase);
        total.all += 1;
        if (shown.get(phase) === GREEN) total.onGreen += 1;
      },
    });
    return {
      add,
      end: () => {
        end();
        for (const [TimeStamp, Phase, { all, onGreen }] of totals) {
          // Oregon's package has no row without green.
          if (onGreen === 0) continue;
          give({ TimeStamp, DeviceId, Phase, Total_Actuations: all, Percent_AOG: onGreen / all });
        }
      },
    };
  },
};
