/** Selects what a log that omits its earliest events must still say at its start. */
import {
  ADDITIONAL_CYCLE_LENGTH,
  FLASH_CHANGE,
  GREEN,
  GREEN_END,
  PATTERN_CHANGE,
  SPLIT_CHANGE_17,
  SPLIT_CHANGE_FIRST,
} from '../event-codes.ts';
import type { LogEvent } from '../log-event.ts';

/** Each of the two ranges of split codes covers this many phases. */
const SPLIT_CODES = 16;

/** True for an event whose parameter holds until the next one: a plan's values, or the flash status. */
export const isSetting = (code: number): boolean =>
  (code >= PATTERN_CHANGE && code < SPLIT_CHANGE_FIRST + SPLIT_CODES) ||
  (code >= SPLIT_CHANGE_17 && code < SPLIT_CHANGE_17 + SPLIT_CODES) ||
  code === ADDITIONAL_CYCLE_LENGTH ||
  code === FLASH_CHANGE;

/** Returns the settings and the greens that are in force after the `omitted` events, dated `at`. */
export const listOpeningEvents = (omitted: readonly LogEvent[], at: number): LogEvent[] => {
  const inForce = new Map<string, LogEvent>();
  for (const event of omitted) {
    const { device, code, parameter } = event;
    if (isSetting(code)) inForce.set(`${device} setting ${code}`, event);
    else if (code === GREEN) inForce.set(`${device} green ${parameter}`, event);
    else if (code === GREEN_END) inForce.delete(`${device} green ${parameter}`);
  }
  return [...inForce.values()].map((event) => ({ ...event, at }));
};
