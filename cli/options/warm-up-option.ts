/** The `--warm-up` option of `drive` and `bench-traffic`. */
import { Option } from 'commander';
import { parseSeconds } from './options.ts';

export const warmUpOption = (): Option =>
  new Option(
    '--warm-up <seconds>',
    'do not measure the trips that are due in this first part of a run (default: a third, at most 300, ' +
      'for a scenario from a Synchro file or a comparison of less than 20 minutes; otherwise 0)',
  ).argParser(parseSeconds);
