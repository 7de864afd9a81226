/** The `--warm-up` option of `drive` and `bench-traffic`. */
import { Option } from 'commander';
import { parseSeconds } from './options.ts';

export const warmUpOption = (): Option =>
  new Option(
    '--warm-up <seconds>',
    'do not measure the trips that are due in this first part of a run (default: 0; in a ' +
      'comparison of less than 20 minutes, a third of the demand period, at most 300)',
  ).argParser(parseSeconds);
