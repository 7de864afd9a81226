/** Options that the subcommands of `greenwave key` share, and parsers for their values. */
import { InvalidArgumentError, Option } from 'commander';
import { parseDuration } from '../../protocol/time-span.ts';
import { positiveDurationUpTo } from './durations.ts';
import { networkOptions } from './options.ts';

export const KEY_WAIT_S = 5;
const WAIT_S_MAX = 3_600;
const DURATION_MS_MAX = 100 * 366 * 86_400_000;

export const outOption = (): Option =>
  new Option('--out <dir>', 'directory for the new key files').default('.', 'the current one');

export const administratorOption = (): Option =>
  new Option('--administrator <name>', 'name of the first administrator').default('admin');

export const offlineOption = (): Option => new Option('--offline', 'do not contact the district');

/** Creates the options of a subcommand that exchanges key records with a district. */
export const sessionOptions = (keyDescription: string): Option[] => [
  new Option('--key-file <file>', keyDescription).makeOptionMandatory(),
  ...networkOptions(),
  new Option('--wait <seconds>', 'how long to wait for all cabinets to respond')
    .argParser(positiveDurationUpTo(WAIT_S_MAX, 's'))
    .default(KEY_WAIT_S),
  new Option('--json', 'print the result as JSON'),
];

const ISO_TIME = /^(\d{4}-\d\d-\d\d)(T\d\d:\d\d(:\d\d)?(Z|[+-]\d\d:\d\d)?)?$/;

/** Parses a time of this computer's time zone, or a duration before (-1) or after (1) now. */
const parseTime = (text: string, direction: 1 | -1): number => {
  const [, date, time] = ISO_TIME.exec(text) ?? [];
  // `Date` takes 30 February for 2 March.
  const isDate = date !== undefined && new Date(date).toJSON()?.startsWith(date);
  const durationMs = /[a-z]$/.test(text) ? parseDuration(text, 's') * 1000 : Number.NaN;
  const atMs = isDate
    ? Date.parse(`${date}${time ?? 'T00:00'}`)
    : Date.now() + direction * Math.round(durationMs);
  if (Number.isNaN(atMs) || durationMs > DURATION_MS_MAX) {
    throw new InvalidArgumentError(
      'It must be a duration such as 12h or 7d, or a time such as 2026-12-24T17:30.',
    );
  }
  if ((atMs - Date.now()) * direction > 0) return atMs;
  throw new InvalidArgumentError(`It must be in the ${direction > 0 ? 'future' : 'past'}.`);
};

export const parseFutureTime = (text: string): number => parseTime(text, 1);

export const parsePastTime = (text: string): number => parseTime(text, -1);
