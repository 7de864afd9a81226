/** Builds the district that `greenwave drive` runs for a SUMO scenario. */

import type { Warning } from '../../formats/import/imported-district.ts';
import { addMainStreetPriority } from '../../formats/import/main-street-priority.ts';
import {
  type ImportedNetwork,
  type ImportOptions,
  importNetwork,
} from '../../formats/sumo/import/import-network.ts';
import type { TimingOverrides } from '../../formats/sumo/import/signal-times.ts';
import { indexSignals, type SignalIndex } from '../../formats/sumo/match/signal-links.ts';
import { NetworkError } from '../../formats/sumo/network/sumo-network.ts';
import {
  warnAboutUncalledCrossings,
  withStudyCrossings,
} from '../../formats/sumo/programs/uncalled-crossings.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import {
  CITY_INTERSECTIONS_MAX,
  type Control,
  type DistrictFile,
  INTERSECTIONS_MAX,
} from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatLines } from '../../protocol/list-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { warnAboutAssumptions } from './assumptions.ts';
import { DRIVE_DEFAULTS, type DriveOptions } from './drive-options.ts';
import { readEditedDistrict } from './edited-district.ts';
import { findImplausibleTimes } from './implausible-times.ts';
import { type KeptPrograms, selectLeftLights } from './left-lights.ts';
import { selectLights } from './pilot.ts';
import { choosePlan, findIgnoredPlans, type PlanChoice, usesPlans } from './plan-choice.ts';
import { findReplacedClearances } from './replaced-clearances.ts';
import { selectOwnDistrict } from './scenario-defaults.ts';
import { alignWithScenario } from './scenario-time.ts';
import { findUnkeptTimes } from './unkept-times.ts';
import { findUnusedPriority } from './unused-priority.ts';

/** The control strategy and the signal times of a run. Times are in seconds. */
export interface SignalSettings {
  readonly control: Control;
  readonly sensing?: Sensing;
  /** True if the planner decides, with a flawless tracker. */
  readonly tracksVehicles?: boolean;
  readonly amber?: number | undefined;
  readonly redClearance: number | 'network';
  readonly minGreen: number;
  readonly keepsExistingTimes?: boolean | undefined;
  readonly allowsNewPhasing?: boolean | undefined;
  readonly trustsGeometry?: boolean | undefined;
  readonly forecasts: boolean;
}

/**
 * Imports and validates the district of a scenario, with the given control mode and signal times.
 */
export const buildScenarioDistrict = (
  scenario: SumoScenario,
  settings: SignalSettings,
  onWarnings?: WarningListener,
): District =>
  validateScenarioDistrict(
    importScenarioDistrict(scenario, settings, onWarnings).district,
    scenario,
  );

type Scenario = Pick<
  SumoScenario,
  'roads' | 'network' | 'beginS' | 'countedHour' | 'street' | 'districtRecord'
>;
/** The options of a run, with a control mode that nodes can run. */
type GivenOptions = Omit<DriveOptions, 'control'> & { readonly control?: Control | undefined };
type WarningListener = (warnings: readonly Warning[]) => void;

/**
 * Returns the district of a run, in the time of the simulated nodes, those of its lights that
 * stay with SUMO, and the choice of its plan. `options` has only what the user specified, whereas `settings` includes the
 * defaults. Throws `OperatorError`.
 */
export const importScenarioDistrict = (
  original: Scenario,
  settings: SignalSettings,
  onWarnings?: WarningListener,
  options: GivenOptions = {},
): { district: DistrictFile; left: KeptPrograms; planChoice?: PlanChoice } => {
  const programs = original.roads.programs.map(withStudyCrossings);
  const scenario = { ...original, roads: { ...original.roads, programs } };
  const { lights } = options;
  assertNoImportOptions(options);
  const ownFile = selectOwnDistrict(scenario, options);
  const districtFile = options.districtFile ?? ownFile;
  const signals = indexSignals(scenario.roads);
  const {
    district: whole,
    warnings,
    keptPrograms,
  } = districtFile === undefined
    ? importWithSettings(scenario, settings, lights ? CITY_INTERSECTIONS_MAX : INTERSECTIONS_MAX)
    : loadDistrictFile(districtFile, scenario, {
        signals,
        control: ownFile === undefined ? options.control : settings.control,
      });
  const source = districtFile ?? scenario.network;
  const selected = lights ? selectLights(whole, lights, { signals, source }) : whole;
  const { district, warnings: unfavoured } = options.useMainStreetPriority
    ? addMainStreetPriority(selected, lights ? `the selected part of ${source}` : source)
    : { district: selected, warnings: [] };
  const left = selectLeftLights(district, keptPrograms, { ...options, control: settings.control });
  const controlled = district.intersections.filter(({ id }) => !left.has(id));
  const controlledIds = new Set(controlled.map(({ id }) => id));
  const omitted = new Set(
    whole.intersections.flatMap((one) =>
      controlledIds.has(one.id) ? [] : [one.id, signals.findLight(one)],
    ),
  );
  const intersections = district.intersections.map((intersection) => ({
    ...intersection,
    control: intersection.control ?? settings.control,
    ...(!settings.forecasts && { forecasts: false }),
  }));
  const configured = { ...district, intersections };
  const planned = choosePlan(configured, { ...scenario, plan: options.plan });
  const hasOwnPlans = (options.districtFile ?? options.plan) !== undefined;
  const isPlanned = hasOwnPlans && usesPlans(configured);
  const planWarnings = [
    ...(hasOwnPlans ? findIgnoredPlans(configured, options.plan) : []),
    ...(isPlanned ? planned.warnings : []),
  ];
  const suggestsGeometry =
    settings.control === 'adaptive' && !settings.trustsGeometry && districtFile === undefined;
  const unlogged =
    options.eventLogDirectory === undefined
      ? ''
      : ', so it logs no events unless --lights names it';
  const importWithoutClearance = () =>
    importWithSettings(scenario, { ...settings, redClearance: 0 }, CITY_INTERSECTIONS_MAX).district
      .intersections;
  onWarnings?.([
    ...(districtFile === undefined ? findImplausibleTimes(controlled, importWithoutClearance) : []),
    ...[...left.values()].map(({ light, reason }) => ({
      place: light,
      message: `${reason}; SUMO keeps control of this traffic light${unlogged}`,
    })),
    ...(suggestsGeometry ? warnAboutAssumptions(district, scenario.roads) : []),
    ...unfavoured,
    ...planWarnings.map((message) => ({ place: source, message })),
    ...findUnusedPriority(planned.district),
    ...warnings.filter(({ place }) => !omitted.has(place.split(' ')[0])),
    ...(districtFile === undefined ? warnAboutUncalledCrossings(original.roads.programs) : []),
  ]);
  return {
    district: alignWithScenario(planned.district, scenario.beginS),
    left,
    ...(isPlanned && { planChoice: planned.choice }),
  };
};

const importWithSettings = (scenario: Scenario, settings: SignalSettings, lightsMax: number) => {
  const {
    control,
    sensing,
    amber,
    redClearance: clearance,
    minGreen,
    keepsExistingTimes,
  } = settings;
  // These modes start from the program, whose greens may be shorter than the default minimum.
  const runsProgram = control === 'fixed' || control === 'coordinated';
  const times: TimingOverrides = {
    ...(amber !== undefined && { amberS: amber }),
    ...((keepsExistingTimes || control === 'fixed') && { keepsExistingTimes: true }),
    replacesPlaceholders: control !== 'fixed',
    ...((!runsProgram || minGreen !== DRIVE_DEFAULTS.minGreenS) && { minGreenS: minGreen }),
    ...(settings.allowsNewPhasing && { allowsNewPhasing: true }),
  };
  // Simulated loops also lie inside the junction before a very short lane, so they need no recall.
  const skipsRecall = control === 'fixed' || sensing === 'vehicles' || sensing === 'loops';
  const options = {
    ...times,
    skipsRecall,
    tracksVehicles: settings.tracksVehicles ?? false,
    lightsMax,
    trustsGeometry: settings.trustsGeometry ?? false,
  };
  const original = importNetworkFile(scenario, options);
  // Fixed-time control runs the program as SUMO does, even with a red clearance of 0.
  if (clearance === 'network' || (control === 'fixed' && clearance === 0)) return original;
  const { district, warnings, keptPrograms } = importNetworkFile(scenario, {
    ...options,
    redClearanceS: clearance,
  });
  const replaced = findReplacedClearances(original.district.intersections, district.intersections);
  return { district, warnings: [...replaced, ...warnings], keptPrograms };
};

/** The options that change an import, with their names on the command line. */
const IMPORT_OPTIONS = [
  ['amberS', '--amber'],
  ['redClearanceS', '--red-clearance'],
  ['minGreenS', '--min-green'],
  ['fromNetwork', '--from-network'],
  ['allowNewPhasing', '--new-phasing'],
  ['trustGeometry', '--trust-geometry'],
] as const;

const assertNoImportOptions = ({ districtFile, ...options }: GivenOptions): void => {
  const flags = [
    ...IMPORT_OPTIONS.flatMap(([option, flag]) =>
      (options[option] ?? false) === false ? [] : flag,
    ),
    ...(options.keepClearanceTimes === false ? ['--no-as-filed'] : []),
  ];
  if (districtFile === undefined || flags.length === 0) return;
  throw new OperatorError(
    `${flags.join(' and ')} cannot be used with --district, because ${districtFile} sets the signal times and stages; ` +
      'edit the file, or create it again with greenwave import',
  );
};

const loadDistrictFile = (
  file: string,
  scenario: Scenario,
  { signals, control }: { readonly signals: SignalIndex; readonly control: Control | undefined },
): ImportedNetwork => {
  const { district, warnings } = readEditedDistrict(file, {
    scenario,
    signals,
    importIntersections: () =>
      importNetworkFile(scenario, { skipsRecall: true, lightsMax: CITY_INTERSECTIONS_MAX }).district
        .intersections,
    control,
  });
  return {
    district,
    keptPrograms: new Map(),
    warnings: [...warnings, ...findUnkeptTimes(district.intersections, scenario.roads, signals)],
  };
};

export const validateScenarioDistrict = (
  districtFile: DistrictFile,
  { file }: SumoScenario,
): District => {
  const result = checkDistrict(districtFile);
  if ('district' in result) return result.district;
  const problems = result.problems.map(({ path, message }) => `${path.join('.')}: ${message}`);
  throw new OperatorError(`${file} does not produce a valid district:${formatLines(problems)}`);
};

/** Imports a network, and prefixes any `NetworkError` message with the network's file name. */
const importNetworkFile = ({ network: file, roads }: Scenario, options: Partial<ImportOptions>) => {
  try {
    return importNetwork(roads, { name: 'driven', isNumbered: true, ...options });
  } catch (error) {
    throw error instanceof NetworkError ? new OperatorError(`${file}: ${error.message}`) : error;
  }
};
