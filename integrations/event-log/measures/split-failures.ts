/**
 * Cycles in which not all who waited got through: vehicles stood at the stop line nearly all the green,
 * and still did in the first seconds of red. All detectors of a phase at the line count as one.
 */
import { DETECTOR_OFF } from '../event-codes.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';
import { occupiedCycles } from './occupied-cycles.ts';

/** From this share on, a green or red counts as occupied all the time. */
const OCCUPIED = 0.8;

export const splitFailures: Measure = {
  name: 'split_failures',
  title: 'cycles in which not all who waited got through',
  columns: [
    'TimeStamp',
    'DeviceId',
    'Phase',
    'Green_Time',
    'Green_Occupancy',
    'Red_Occupancy',
    'Split_Failure',
  ],
  purpose: 'Presence',
  code: DETECTOR_OFF,
  isBinned: true,
  count: (cabinet, give) => {
    const sums = new Bins(cabinet.binMs, () => ({
      cycles: 0,
      s: 0,
      green: 0,
      red: 0,
      failures: 0,
    }));
    const { add, end } = occupiedCycles(cabinet, ({ phase, at, greenS, onGreen, onRed }) => {
      const sum = sums.at(at, phase);
      sum.cycles += 1;
      sum.s += greenS;
      sum.green += onGreen;
      sum.red += onRed;
      if (onGreen >= OCCUPIED && onRed >= OCCUPIED) sum.failures += 1;
    });
    let hasOffs = false;
    return {
      add: (event) => {
        hasOffs ||= event.code === DETECTOR_OFF;
        add(event);
      },
      end: () => {
        // Some cabinets only log vehicles that come. How long they stood there is not known then.
        if (!hasOffs) return;
        end();
        for (const [TimeStamp, Phase, { cycles, s, green, red, failures }] of sums) {
          give({
            TimeStamp,
            DeviceId: cabinet.device,
            Phase,
            Green_Time: s / cycles,
            Green_Occupancy: green / cycles,
            Red_Occupancy: red / cycles,
            Split_Failure: failures,
          });
        }
      },
    };
  },
};
