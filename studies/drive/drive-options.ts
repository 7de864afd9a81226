/** The options of a SUMO run, with the defaults and limits that `greenwave drive` also uses. */

import { INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { assertInRange, assertOneOf } from '../../runtime/option-checks.ts';
import { type DetectionSpec, parseDetection } from './detection/detection-spec.ts';
import {
  DRIVE_CONTROLS,
  type DriveControl,
  type RequestOptions,
  validateRequestOptions,
} from './request-options.ts';

/** The progress of a run, in simulated seconds since the start of the scenario. */
export interface DriveProgress {
  readonly simulatedS: number;
  /**
   * The duration of the run. Undefined if the scenario has no end time, in which case it runs until
   * the last vehicle arrives.
   */
  readonly totalS: number | undefined;
}

/** Options of `driveScenario`. Times are in seconds, from 0 to 86,400. */
export interface DriveOptions extends RequestOptions {
  /** The signal control strategy. Default: `'adaptive'`. */
  readonly control?: DriveControl | undefined;
  /**
   * The path of a district file to run. It may come from the
   * network, or from the Synchro file of the scenario. Its offsets count from SUMO time 0.
   * Traffic lights that it omits keep SUMO's program. `control`, if given, replaces the
   * file's control modes; the options that change signal times are refused. Default: the district
   * that `greenwave scenario` wrote, under adaptive control, or else an import of the network.
   */
  readonly districtFile?: string | undefined;
  /**
   * Imports the network even if the scenario has its own district. The options that change signal
   * times or phasing imply this. Default: false.
   */
  readonly fromNetwork?: boolean | undefined;
  /**
   * The id of the district's plan to run throughout. Default: the plan that is due in the hour of the
   * scenario's counts, or the plan of its Synchro file. In other scenarios, the schedule applies, with
   * SUMO time as the time of day.
   */
  readonly plan?: string | undefined;
  /** The ids of the traffic lights to control. The others keep SUMO's program. Default: all. */
  readonly lights?: readonly string[] | undefined;
  /**
   * The level of detail of the vehicle detectors and their imperfections, in the syntax of
   * `--detection`, such as `'existing'` or `'loops,missed=10%'`. Default: `'existing'` if the scenario
   * knows the street's detectors, and otherwise `'vehicles'`.
   */
  readonly sensing?: DetectionSpec | undefined;
  /** The random seed of SUMO and of the nodes, from 0 to 2³¹ − 1. Default: 1. */
  readonly seed?: number | undefined;
  /** The amber time for vehicles. Default: the amber time in the network's programs. */
  readonly amberS?: number | undefined;
  /** The red clearance time. Default: `'network'`, which keeps the times of the programs. */
  readonly redClearanceS?: number | 'network' | undefined;
  /** The minimum green time. Default: 5. */
  readonly minGreenS?: number | undefined;
  /**
   * Keeps the programs' pedestrian clearances, ambers and minimum reds even where they are short, so
   * that a comparison with those programs has equal conditions. Default: true.
   */
  readonly keepClearanceTimes?: boolean | undefined;
  /**
   * Lets adaptive control give a protected green to movements that the programs only permit, as if
   * the street had arrows for them. Default: false.
   */
  readonly allowNewPhasing?: boolean | undefined;
  /**
   * Lets the geometry replace the conflicts and intergreens that the import only assumes between
   * the junctions of one traffic light. Each change is a warning. Default: false.
   */
  readonly trustGeometry?: boolean | undefined;
  /**
   * The time that a vehicle may be stuck before SUMO teleports it; 0 disables this. Default: 300.
   */
  readonly teleportAfterS?: number | undefined;
  /** Whether nodes use their neighbours' forecasts of approaching vehicles. Default: true. */
  readonly useForecasts?: boolean | undefined;
  /** Splits the network into districts of at most this many intersections. Default: no split. */
  readonly maxDistrictSize?: number | undefined;
  /** The SUMO time at which the run ends. Default: the scenario's end time. */
  readonly endS?: number | undefined;
  /**
   * The figures of trips omit those that are due in this first part of the run. Default: a third of
   * the run, at most 300, if the scenario was built from a Synchro file, and otherwise 0.
   */
  readonly warmUpS?: number | undefined;
  /** The directory that all files of the scenario must be in. Default: the scenario's directory. */
  readonly rootDirectory?: string | undefined;
  /** Nodes to kill, in the syntax of `--kill`, such as `'leader@600'` or `'n3@600..900'`. */
  readonly killNodes?: readonly string[] | undefined;
  /** Network links to cut, in the syntax of `--cut`, such as `'n1-n2@600..900'`. */
  readonly cutLinks?: readonly string[] | undefined;
  /** A directory to write `events.csv` and `detectors.csv` to, as input for `computeMeasures`. */
  readonly eventLogDirectory?: string | undefined;
  /** Replaces those files even if they have other content, as `--force` does. Default: false. */
  readonly force?: boolean | undefined;
  /** Called with each journal line of the nodes. */
  readonly onJournalLine?: ((line: JournalLine) => void) | undefined;
  /** Called after each simulation step. */
  readonly onProgress?: ((progress: DriveProgress) => void) | undefined;
}

export const DRIVE_DEFAULTS = {
  control: 'adaptive',
  keepClearanceTimes: true,
  seed: 1,
  redClearanceS: 'network',
  minGreenS: 5,
  teleportAfterS: 300,
  useForecasts: true,
} as const satisfies DriveOptions;

export const SEED_MAX = 2 ** 31 - 1;
const SECONDS = { min: 0, max: 86_400 };

/** Throws `OperatorError` for the first invalid option. */
export const validateDriveOptions = (options: DriveOptions): void => {
  const { control, sensing, seed, redClearanceS, maxDistrictSize } = options;
  if (control !== undefined) assertOneOf('control', control, DRIVE_CONTROLS);
  validateRequestOptions(options);
  if (sensing !== undefined) parseDetection(sensing);
  assertInRange('seed', seed, { min: 0, max: SEED_MAX, isInteger: true });
  assertInRange('maxDistrictSize', maxDistrictSize, {
    min: 1,
    max: INTERSECTIONS_MAX,
    isInteger: true,
  });
  if (redClearanceS !== 'network') assertInRange('redClearanceS', redClearanceS, SECONDS);
  for (const option of ['amberS', 'minGreenS', 'teleportAfterS', 'endS', 'warmUpS'] as const) {
    assertInRange(option, options[option], SECONDS);
  }
};

/** Converts `teleportAfterS` to SUMO's `--time-to-teleport`, where -1 disables teleporting. */
export const toSumoTeleportS = (teleportAfterS: number): number =>
  teleportAfterS === 0 ? -1 : teleportAfterS;
