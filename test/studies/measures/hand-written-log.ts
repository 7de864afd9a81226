/**
 * Computes measures from a log that is written inline in a test: one line per event, with its time,
 * code and parameter.
 */
import type { Detector, Purpose } from '../../../formats/event-log/detectors.ts';
import { parseTimestamp } from '../../../formats/event-log/formats/timestamp-text.ts';
import { compareEvents, type LogEvent } from '../../../formats/event-log/log-event.ts';
import { binOf } from '../../../studies/measures/bins.ts';
import type { Cabinet, Measure, Row } from '../../../studies/measures/measure.ts';

const DAY = '2026-05-12';
const DEVICE = 'Main St';
const BIN_MS = 15 * 60_000;

/** Converts a time of day to a timestamp on `DAY`. */
export const at = (time: string): Date => new Date(parseTimestamp(`${DAY} ${time}`) ?? Number.NaN);

/** Parses an inline log. Simultaneous events can share a line: `8:00:04 7 2, 8 2`. */
export const eventsIn = (log: string, device = DEVICE): LogEvent[] =>
  log
    .trim()
    .split('\n')
    .flatMap((line) => {
      const [, time = '', rest = ''] = /^\s*(\S+) (.*)$/.exec(line) ?? [];
      return rest.split(',').map((event) => {
        const [code = Number.NaN, parameter = Number.NaN] = event.trim().split(' ').map(Number);
        return { at: at(time).getTime(), device, code, parameter };
      });
    })
    .sort(compareEvents);

/** Maps each detector channel to its function and phase. */
type Detectors = Readonly<Record<number, readonly [Purpose, phase: number]>>;

export const detectorsIn = (detectors: Detectors): Detector[] =>
  Object.entries(detectors).map(([channel, [purpose, phase]]) => {
    return { device: DEVICE, channel: Number(channel), purpose, phase };
  });

/**
 * Computes the rows of a measure, treating every bin that contains an event as complete. Omits the
 * constant `DeviceId` column.
 */
export const rowsOf = (
  measure: Measure,
  log: string,
  detectors: Detectors = {},
  settings: Partial<Cabinet> = {},
): Row[] => {
  const events = eventsIn(log);
  const rows: Row[] = [];
  const bins = new Set(events.map((event) => binOf(event.at, BIN_MS)));
  const { add, end } = measure.count(
    {
      device: DEVICE,
      detectors: detectorsIn(detectors),
      lastAt: () => events.at(-1)?.at ?? 0,
      toLocalTime: (time) => time,
      binMs: BIN_MS,
      completeBins: () => [...bins],
      ...settings,
    },
    ({ DeviceId, ...row }) => void rows.push(row),
  );
  events.filter(({ code }) => measure.codes.includes(code)).forEach(add);
  end();
  return rows;
};
