/** The options that several of the commands which run SUMO share. */
import { Option } from 'commander';
import { DRIVE_DEFAULTS } from '../../studies/drive/drive-options.ts';
import { parseRedClearance, parseSeconds } from './options.ts';

export const signalTimeOptions = (): Option[] => [
  new Option(
    '--red-clearance <seconds>',
    'red clearance time, or `network` to keep the times in the SUMO network',
  )
    .argParser(parseRedClearance)
    .default(DRIVE_DEFAULTS.redClearanceS),
  new Option('--min-green <seconds>', 'minimum green time')
    .argParser(parseSeconds)
    .default(DRIVE_DEFAULTS.minGreenS),
];

export const teleportOption = (): Option =>
  new Option(
    '--teleport <seconds>',
    'time after which SUMO teleports stuck vehicles; 0 disables teleporting',
  )
    .argParser(parseSeconds)
    .default(DRIVE_DEFAULTS.teleportAfterS);
