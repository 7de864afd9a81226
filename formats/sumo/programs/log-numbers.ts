/**
 * The numbers under which a controller on the street logs its events. `scenario` writes them as
 * `<param>` elements, which SUMO ignores, so that the event log of a study has the same numbers.
 */
import { INTERSECTION_NUMBER_MAX, NUMBER_MAX } from '../../../protocol/district/number-limits.ts';

export interface LogNumbers {
  readonly device?: number;
  /** The phase number of each link index. 0 means not stated. */
  readonly phases?: readonly number[];
}

const DEVICE_KEY = 'greenwave.deviceId';
const PHASES_KEY = 'greenwave.phaseNumbers';

export const formatLogNumbers = ({ device, phases }: LogNumbers = {}): string[][] => [
  ...(device === undefined ? [] : [[DEVICE_KEY, `${device}`]]),
  ...(phases ? [[PHASES_KEY, phases.join(' ')]] : []),
];

/** Returns undefined for any other parameter. Calls `fail` if the value is malformed. */
export const parseLogNumbers = (
  { key, value }: { readonly key: string; readonly value: string },
  fail: (message: string) => never,
): LogNumbers | undefined => {
  const isInRange = (text: string, min: number, max: number) =>
    /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max;
  const isKey = (name: string) => key.trim().toLowerCase() === name.toLowerCase();
  if (isKey(DEVICE_KEY)) {
    return isInRange(value.trim(), 1, INTERSECTION_NUMBER_MAX)
      ? { device: Number(value) }
      : fail(`${key} must be a number from 1 to ${INTERSECTION_NUMBER_MAX}`);
  }
  if (!isKey(PHASES_KEY)) return undefined;
  const parts = value.trim().split(/\s+/);
  return parts.every((part) => isInRange(part, 0, NUMBER_MAX))
    ? { phases: parts.map(Number) }
    : fail(`${key} must list numbers from 0 to ${NUMBER_MAX}, separated by spaces`);
};

/** Returns the numbers of a traffic light. A later program, such as a retimed one, inherits them. */
export const findLogNumbers = (
  programs: readonly { readonly numbers?: LogNumbers }[],
): LogNumbers => Object.assign({}, ...programs.map(({ numbers }) => numbers));
