/** The option of `greenwave ntcip` that states the lengths of the controller's detectors. */
import { InvalidArgumentError, Option } from 'commander';
import type { DetectorLengths } from '../../gateways/ntcip/steering/sensor-frames.ts';
import { SENSOR_RANGE_M } from '../../protocol/cabinet/sensor-readings.ts';
import { parseLength } from '../../protocol/district/length.ts';
import { commaSeparatedList } from './list-option.ts';

const addLength = (lengths: DetectorLengths, item: string): DetectorLengths => {
  const [, number, length = item] = /^(\d+)\s*=(.*)$/.exec(item) ?? [];
  const lengthM = parseLength(length);
  if (!(lengthM > 0 && lengthM <= SENSOR_RANGE_M)) {
    throw new InvalidArgumentError(
      `"${item}" must be a length above 0 and up to ${SENSOR_RANGE_M} m, such as 15, 1.8m or 50ft, or a detector’s number and its length, such as 3=6ft.`,
    );
  }
  const key = number === undefined ? 'stopLine' : Number(number);
  if (lengths.has(key)) {
    throw new InvalidArgumentError(
      key === 'stopLine'
        ? 'Only one length can apply to all detectors. Write decimals with a point, and exceptions as 3=6ft.'
        : `Detector ${key} has two lengths. Remove one.`,
    );
  }
  return new Map([...lengths, [key, lengthM]]);
};

export const detectorLengthOption = (): Option =>
  new Option(
    '--detector-length <lengths>',
    'for --steer: length of the stop-line detectors, and exceptions by detector number, such as 50ft,3=6ft (default: unknown)',
  ).argParser((text: string, previous: DetectorLengths = new Map()) =>
    commaSeparatedList()(text).reduce(addLength, previous),
  );
