/**
 * The coordination measure: pattern and cycle length changes, and the actual cycle lengths and
 * offsets that MAXTIME controllers log.
 */
import {
  ACTUAL_CYCLE_LENGTH,
  ACTUAL_CYCLE_OFFSET,
  CYCLE_LENGTH_CHANGE,
  PATTERN_CHANGE,
} from '../../formats/event-log/event-codes.ts';
import { binOf } from './bins.ts';
import type { Measure, Row } from './measure.ts';

const CODES = [PATTERN_CHANGE, CYCLE_LENGTH_CHANGE, ACTUAL_CYCLE_LENGTH, ACTUAL_CYCLE_OFFSET];

export const coordination: Measure = {
  name: 'coordination',
  title: 'pattern (131), cycle length (132), actual cycle length (316) and actual offset (318)',
  columns: ['TimeStamp', 'Raw_TimeStamp', 'DeviceId', 'EventId', 'Parameter'],
  codes: CODES,
  isBinned: true,
  count: ({ device, binMs }, emit) => {
    const rows: Row[] = [];
    return {
      add: ({ at, code, parameter }) => {
        rows.push({
          TimeStamp: new Date(binOf(at, binMs)),
          Raw_TimeStamp: new Date(at),
          DeviceId: device,
          EventId: code,
          Parameter: parameter,
        });
      },
      end: () => rows.forEach(emit),
    };
  },
};
