/**
 * The aggregated coordination measure: the pattern, cycle length, actual cycle length and actual
 * offset at the end of each bin. A value is null until it is first logged, and then carries forward.
 * `atspm` has 0 instead, which is also a valid pattern and offset.
 */
import {
  ACTUAL_CYCLE_LENGTH,
  ACTUAL_CYCLE_OFFSET,
  CYCLE_LENGTH_CHANGE,
  PATTERN_CHANGE,
} from '../../formats/event-log/event-codes.ts';
import { binOf, getOrCreate } from './bins.ts';
import type { Measure } from './measure.ts';

export const coordinationAgg: Measure = {
  name: 'coordination_agg',
  title: 'pattern, cycle length, actual cycle length and actual offset at the end of each bin',
  columns: ['TimeStamp', 'DeviceId', 'Pattern', 'CycleLength', 'ActualCycleLength', 'ActualOffset'],
  codes: [PATTERN_CHANGE, CYCLE_LENGTH_CHANGE, ACTUAL_CYCLE_LENGTH, ACTUAL_CYCLE_OFFSET],
  isBinned: true,
  count: ({ device: DeviceId, binMs, completeBins }, emit) => {
    /** The last parameter of each event code, by bin. */
    const changes = new Map<number, Map<number, number>>();
    return {
      add: ({ at, code, parameter }) => {
        getOrCreate(changes, binOf(at, binMs), () => new Map()).set(code, parameter);
      },
      end: () => {
        const values = new Map<number, number>();
        // A change in an incomplete bin still holds afterwards. The row of that bin is omitted.
        const bins = new Set([...changes.keys(), ...completeBins()]);
        for (const bin of [...bins].sort((one, other) => one - other)) {
          for (const [code, parameter] of changes.get(bin) ?? []) values.set(code, parameter);
          emit({
            TimeStamp: new Date(bin),
            DeviceId,
            Pattern: values.get(PATTERN_CHANGE) ?? null,
            CycleLength: values.get(CYCLE_LENGTH_CHANGE) ?? null,
            ActualCycleLength: values.get(ACTUAL_CYCLE_LENGTH) ?? null,
            ActualOffset: values.get(ACTUAL_CYCLE_OFFSET) ?? null,
          });
        }
      },
    };
  },
};
