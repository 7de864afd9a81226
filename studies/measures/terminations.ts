/** The phase termination measure: the number of gap-outs, max-outs and force-offs per phase. */
import { FORCE_OFF, GAP_OUT, MAX_OUT } from '../../formats/event-log/event-codes.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';

const REASONS: Readonly<Record<number, string>> = {
  [GAP_OUT]: 'GapOut',
  [MAX_OUT]: 'MaxOut',
  [FORCE_OFF]: 'ForceOff',
};

export const terminations: Measure = {
  name: 'terminations',
  title: 'phase terminations by gap-out, max-out and force-off',
  columns: ['TimeStamp', 'DeviceId', 'Phase', 'PerformanceMeasure', 'Total'],
  codes: [GAP_OUT, MAX_OUT, FORCE_OFF],
  isBinned: true,
  count: ({ device, binMs }, emit) => {
    const totals = new Bins(binMs, () => new Map<string, number>());
    return {
      add: ({ at, code, parameter }) => {
        const reason = REASONS[code];
        if (reason === undefined) return;
        const total = totals.at(at, parameter);
        total.set(reason, (total.get(reason) ?? 0) + 1);
      },
      end: () => {
        for (const [TimeStamp, Phase, total] of totals) {
          for (const [PerformanceMeasure, Total] of total) {
            emit({ TimeStamp, DeviceId: device, Phase, PerformanceMeasure, Total });
          }
        }
      },
    };
  },
};
