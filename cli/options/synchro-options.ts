/** The options that choose signals, counts and a timing plan from a Synchro file. */
import { InvalidArgumentError, Option } from 'commander';
import type { DayPeriod } from '../../formats/synchro/counts/peak-hour.ts';
import { parseTimeOfDay } from '../../formats/synchro/counts/volume-file.ts';
import { commaSeparatedList } from './list-option.ts';

const collect = (text: string, earlier: readonly string[] = []): string[] => [...earlier, text];

const parseSignals = (text: string, earlier: readonly string[] = []): string[] => {
  const signals = text
    .trim()
    .replaceAll('-', '..')
    .split(/[\s,]+/);
  if (signals.every((signal) => /^\d+(\.\.\d+)?$/.test(signal))) return [...earlier, ...signals];
  throw new InvalidArgumentError('It must be node numbers or ranges, such as 3,7,10..14.');
};

const parsePeriod = (text: string): DayPeriod => {
  const [fromMinute, untilMinute] = text.split(/\.\.|-/).map(parseTimeOfDay);
  if (fromMinute !== undefined && untilMinute !== undefined && untilMinute >= fromMinute + 60)
    return { fromMinute, untilMinute };
  throw new InvalidArgumentError('It must be at least an hour of one day, such as 06:00..10:00.');
};

export const signalOptions = (): Option[] => [
  new Option(
    '--street <name>',
    'choose the signals on this street; may be repeated (default: all signals)',
  ).argParser(collect),
  new Option('--signals <numbers>', 'choose signals by node number, such as 3,7,10..14').argParser(
    parseSignals,
  ),
];

/** Their values form `SynchroInputOptions`. */
export const synchroOptions = (): Option[] => [
  ...signalOptions(),
  new Option(
    '--counts <file>',
    'UTDF volume file whose peak hour replaces the volumes; may be repeated',
  ).argParser(collect),
  new Option(
    '--days <days>',
    'use the mean of these weekdays or dates of the counts, such as tue..thu or 2026-10-13, or `busiest` for the busiest day (default: Tuesday to Thursday of the latest count)',
  ).argParser(commaSeparatedList()),
  new Option(
    '--period <range>',
    'times of day in which to find the peak hour, such as 06:00..10:00',
  ).argParser(parsePeriod),
  new Option('--plan <id>', 'timing plan of the Synchro file (default: the first)'),
];
