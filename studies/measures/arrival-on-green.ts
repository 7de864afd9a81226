/**
 * The arrival on green measure: the proportion of vehicles that arrive while their phase is green.
 * It indicates the quality of coordination.
 */
import { GREEN } from '../../formats/event-log/event-codes.ts';
import { Bins } from './bins.ts';
import { ARRIVAL_CODES, trackArrivals } from './detected-arrivals.ts';
import type { Measure } from './measure.ts';

export const arrivalOnGreen: Measure = {
  name: 'arrival_on_green',
  title: 'proportion of vehicles that arrived on green',
  columns: ['TimeStamp', 'DeviceId', 'Phase', 'Total_Actuations', 'Percent_AOG'],
  purpose: 'Advance',
  codes: ARRIVAL_CODES,
  isBinned: true,
  count: (cabinet, emit) => {
    const { device: DeviceId, binMs } = cabinet;
    const totals = new Bins(binMs, () => ({ all: 0, onGreen: 0 }));
    /**
     * The current signal state of each phase. A phase counts as not green until its first change.
     */
    const signalStates = new Map<number, number>();
    const settings = { purpose: 'Advance', latencyMs: 0 } as const;
    const { add, interrupt, end } = trackArrivals(cabinet, settings, {
      onSignal: (phase, code) => void signalStates.set(phase, code),
      onArrival: (phase, at) => {
        const total = totals.at(at, phase);
        total.all += 1;
        if (signalStates.get(phase) === GREEN) total.onGreen += 1;
      },
    });
    return {
      add,
      interrupt,
      end: () => {
        end();
        for (const [TimeStamp, Phase, { all, onGreen }] of totals) {
          // Omit bins without arrivals on green, as Oregon DOT's `atspm` package does.
          if (onGreen === 0) continue;
          emit({ TimeStamp, DeviceId, Phase, Total_Actuations: all, Percent_AOG: onGreen / all });
        }
      },
    };
  },
};
