/**
 * Prepares a SUMO run from its options. This is separate from the run itself, so that a caller can
 * validate its own options against the district before SUMO starts.
 */

import { type ImportWarning, toImportWarning } from '../../formats/import/import-result.ts';
import { placeIntersections } from '../../formats/sumo/match/place-intersections.ts';
import { readScenario, type SumoScenario } from '../../formats/sumo/scenario.ts';
import { splitCity } from '../../gateways/city/split/split-city.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { reviewDetection } from './detection/detection-notes.ts';
import { parseDetection } from './detection/detection-spec.ts';
import {
  DRIVE_DEFAULTS,
  type DriveOptions,
  toSumoTeleportS,
  validateDriveOptions,
} from './drive-options.ts';
import type { DriveSetup } from './drive-run.ts';
import { parseFaults } from './fault-script.ts';
import { restrictDistrict } from './pilot.ts';
import { toRequestSetup, withNodeControl, withRequestFields } from './request-options.ts';
import { selectDefaultDetection, selectDefaultWarmUpS } from './scenario-defaults.ts';
import { importScenarioDistrict, validateScenarioDistrict } from './scenario-district.ts';
import { sensingOf } from './simulator/detection-levels.ts';

/**
 * Reads the scenario, imports its network and parses the faults. `onImport` receives the import
 * warnings before the district is validated. Throws `OperatorError` or `SumoError`.
 */
export const prepareDrive = async (
  file: string,
  given: DriveOptions,
  onImport: (warnings: readonly ImportWarning[]) => void,
): Promise<DriveSetup> => {
  validateDriveOptions(given);
  const options = withNodeControl(given);
  const { maxDistrictSize, killNodes = [], cutLinks = [] } = options;
  const scenario = await readScenario(file, { reach: options.rootDirectory });
  const period = resolvePeriod(scenario, options);
  const { sensing = selectDefaultDetection(scenario), control = DRIVE_DEFAULTS.control } = given;
  const detection = parseDetection(sensing);
  const settings = {
    control: options.control ?? DRIVE_DEFAULTS.control,
    sensing: sensingOf(detection.level),
    tracksVehicles: control === 'adaptive' && sensing === 'vehicles',
    amber: options.amberS,
    redClearance: options.redClearanceS ?? DRIVE_DEFAULTS.redClearanceS,
    minGreen: options.minGreenS ?? DRIVE_DEFAULTS.minGreenS,
    keepsExistingTimes: options.keepClearanceTimes ?? DRIVE_DEFAULTS.keepClearanceTimes,
    allowsNewPhasing: options.allowNewPhasing,
    trustsGeometry: options.trustGeometry,
    forecasts: options.useForecasts ?? DRIVE_DEFAULTS.useForecasts,
  };
  const {
    district: imported,
    left,
    planChoice,
  } = importScenarioDistrict(
    scenario,
    settings,
    (warnings) => onImport(warnings.map(toImportWarning)),
    options,
  );
  const district = validateScenarioDistrict(imported, scenario);
  const intersections = placeIntersections(district.intersections, scenario.roads);
  const { notes, warnings } = reviewDetection({ scenario, intersections, detection });
  if (warnings.length > 0) onImport(warnings.map(toImportWarning));
  const faults = parseFaults({ kill: killNodes, cut: cutLinks }, district);
  if (maxDistrictSize !== undefined && faults.length > 0) {
    throw new OperatorError('--kill and --cut require a single district; omit --max-intersections');
  }
  const ids = new Set(imported.intersections.flatMap(({ id }) => (left.has(id) ? [] : id)));
  const parts = splitDistrict(restrictDistrict(imported, ids), maxDistrictSize).map((part) =>
    validateScenarioDistrict(part, scenario),
  );
  return {
    scenario,
    district: withRequestFields(district, options),
    parts: parts.map((part) => withRequestFields(part, options)),
    keptPrograms: left,
    planChoice,
    ...toRequestSetup(given),
    faults,
    sensing: detection.level,
    detection,
    detectionNotes: notes,
    seed: options.seed ?? DRIVE_DEFAULTS.seed,
    ...period,
    teleportS: toSumoTeleportS(options.teleportAfterS ?? DRIVE_DEFAULTS.teleportAfterS),
    eventLog: options.eventLogDirectory,
    force: options.force,
    journal: options.onJournalLine,
    onProgress: options.onProgress,
  };
};

const splitDistrict = (
  district: DistrictFile,
  size: number | undefined,
): readonly DistrictFile[] => {
  if (district.intersections.length === 0) return [];
  return size === undefined ? [district] : splitCity(district, size).districts;
};

/** Throws `OperatorError` if the options leave no time to measure. */
export const resolvePeriod = (
  scenario: SumoScenario,
  {
    endS: untilS,
    warmUpS = selectDefaultWarmUpS(scenario, untilS),
  }: Pick<DriveOptions, 'endS' | 'warmUpS'>,
): Pick<DriveSetup, 'endS' | 'measuredFromS'> => {
  const { beginS } = scenario;
  if (untilS !== undefined && untilS <= beginS)
    throw new OperatorError(`--until must be later than the scenario's begin time of ${beginS} s`);
  const endS = untilS ?? scenario.endS;
  if (!warmUpS) return { endS };
  if (endS !== undefined && warmUpS >= endS - beginS)
    throw new OperatorError(`--warm-up must be shorter than the run of ${endS - beginS} s`);
  return { endS, measuredFromS: beginS + warmUpS };
};
