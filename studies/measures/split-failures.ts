/**
 * The split failures measure: cycles in which the green did not clear the queue. A split failure is
 * a high stop line occupancy during both the green and the first five seconds of red. All presence
 * detectors of a phase are combined into one.
 */
import { DETECTOR_OFF } from '../../formats/event-log/event-codes.ts';
import { Bins } from './bins.ts';
import { OCCUPANCY_CODES, trackCycleOccupancy } from './cycle-occupancy.ts';
import type { Measure } from './measure.ts';

/** A cycle is a split failure if both its green and red occupancy ratios reach this threshold. */
const OCCUPANCY_THRESHOLD = 0.8;

export const splitFailures: Measure = {
  name: 'split_failures',
  title: 'cycles in which the green did not clear the queue',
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
  requiredCode: DETECTOR_OFF,
  codes: OCCUPANCY_CODES,
  isBinned: true,
  count: (cabinet, emit) => {
    const sums = new Bins(cabinet.binMs, () => ({
      cycles: 0,
      s: 0,
      green: 0,
      red: 0,
      failures: 0,
    }));
    const { add, interrupt, end } = trackCycleOccupancy(
      cabinet,
      ({ phase, at, greenS, onGreen, onRed }) => {
        const sum = sums.at(at, phase);
        sum.cycles += 1;
        sum.s += greenS;
        sum.green += onGreen;
        sum.red += onRed;
        if (onGreen >= OCCUPANCY_THRESHOLD && onRed >= OCCUPANCY_THRESHOLD) sum.failures += 1;
      },
    );
    let hasOffEvents = false;
    return {
      add: (event) => {
        hasOffEvents ||= event.code === DETECTOR_OFF;
        add(event);
      },
      interrupt,
      end: () => {
        // Some controllers log only detector-on events, from which occupancy cannot be computed.
        if (!hasOffEvents) return;
        end();
        for (const [TimeStamp, Phase, { cycles, s, green, red, failures }] of sums) {
          emit({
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
