/**
 * Encodes events in Econolite's format. Time offsets are 16-bit tenths of a second, so each file
 * holds one hour, like the files of a controller.
 */
import type { LogEvent } from '../log-event.ts';
import { formatTimestamp } from './csv-text.ts';

const HOUR_MS = 3_600_000;
const BYTE_MAX = 255;

/** Returns the start of the hour that contains `at`, which determines the event's file. */
export const hourOf = (at: number): number => Math.floor(at / HOUR_MS) * HOUR_MS;

/** Returns the file name for a device and hour, such as `12_2026_05_12_0800.dat`. */
export const econoliteFileName = (device: string, hour: number): string =>
  `${device}_${formatTimestamp(hour).slice(0, 16).replaceAll(/[- ]/g, '_').replace(':', '')}.dat`;

/** Encodes the text header of a file, which lists the phases in use. */
export const encodeEconoliteHeader = (
  device: string,
  hour: number,
  phases: readonly number[],
): Buffer => {
  const [, year, day, time] = /^(\d{4})-(\d{2}-\d{2}) (.{8})/.exec(formatTimestamp(hour)) ?? [];
  const begin = `${day}-${year} ${time}`;
  const lines = [
    `${begin.padEnd(20)}Version: 1`,
    econoliteFileName(device, hour),
    `Intersection #: ${device}`,
    'IP Address: 127.0.0.1',
    'MAC Address: 00:00:00:00:00:00',
    `Controller data log beginning:,${begin}`,
    `Phases in use:,${phases.join(',')}`,
  ];
  return Buffer.from(lines.map((line) => `${line}\r\n`).join(''));
};

/** Encodes the events of one hour. Events whose code or parameter exceeds one byte are omitted. */
export const encodeEconoliteEvents = (events: readonly LogEvent[], hour: number): Buffer =>
  Buffer.from(
    events.flatMap(({ at, code, parameter }) => {
      const tenths = Math.round((at - hour) / 100);
      const fits = code <= BYTE_MAX && parameter <= BYTE_MAX;
      return fits ? [code, parameter, tenths >> 8, tenths & BYTE_MAX] : [];
    }),
  );
