/**
 * The hour in which the traffic of a scenario was counted. SUMO rejects unknown options, so the
 * configuration states it in a processing instruction: `<?greenwave counts="tue 07:15"?>`.
 */
import { WEEKDAYS } from '../../../protocol/district/calendar.ts';

export interface CountedHour {
  /** One of `WEEKDAYS`, if the counts have a date. */
  readonly weekday?: string | undefined;
  /** The start of the hour, such as `07:15`. */
  readonly from: string;
}

export const INSTRUCTION_TARGET = 'greenwave';
const BODY_PATTERN = new RegExp(
  `^counts=["'](?:(${WEEKDAYS.join('|')}) +)?([01]?\\d|2[0-3]):([0-5]\\d)["']$`,
  'i',
);

export const formatCountedHour = ({ weekday, from }: CountedHour): string =>
  weekday === undefined ? from : `${weekday} ${from}`;

export const formatHourInstruction = (hour: CountedHour): string =>
  `<?${INSTRUCTION_TARGET} counts="${formatCountedHour(hour)}"?>`;

/** Parses the body of the processing instruction. Calls `fail` if it is malformed. */
export const parseHourInstruction = (
  body: string,
  fail: (message: string) => never,
): CountedHour => {
  const [, weekday, hour, minute] = BODY_PATTERN.exec(body.trim()) ?? [];
  if (hour === undefined) {
    const example = formatHourInstruction({ weekday: 'tue', from: '07:15' });
    return fail(`the hour of the counts is malformed; write it as in ${example}`);
  }
  return { weekday: weekday?.toLowerCase(), from: `${hour.padStart(2, '0')}:${minute}` };
};
