/** Formats the settings and the results of `greenwave drive`. */

import { formatExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { roundNumbers } from '../../studies/comparison/rounded-figures.ts';
import type { DetectionSpec } from '../../studies/drive/detection/detection-spec.ts';
import { formatSimulatedFailure } from '../../studies/drive/detection/failed-sensors.ts';
import type { DriveOutcome } from '../../studies/drive/drive-run.ts';
import { formatFallback } from '../../studies/drive/fallback-time.ts';
import { describePlans } from '../../studies/drive/plan-history.ts';
import type { DriveControl } from '../../studies/drive/request-options.ts';
import type { RedClearance } from '../options/options.ts';
import { type RequestArguments, summariseRequestSettings } from '../options/request-options.ts';
import { formatBreakdown, formatVehicleAccount } from './breakdown-text.ts';
import { formatRequests } from './request-text.ts';

export interface DriveSettings extends RequestArguments {
  readonly control: DriveControl;
  readonly detection: DetectionSpec;
  readonly seed: number;
  readonly amber?: number;
  readonly redClearance: RedClearance;
  readonly minGreen: number;
  readonly teleport: number;
  readonly forecasts: boolean;
  readonly maxIntersections?: number;
}

/** The settings that are `'district'` if a district file determines them, and a pilot's lights. */
interface DistrictSettings {
  readonly control: string;
  readonly amberS: number | string;
  readonly redClearanceS: number | string;
  readonly minGreenS: number | string;
  readonly lights?: readonly string[];
  readonly asFiled?: boolean;
  readonly newPhasing?: true;
  readonly trustGeometry?: true;
}

export const formatImportSettings = ({
  asFiled,
  newPhasing,
  trustGeometry,
}: Pick<DistrictSettings, 'asFiled' | 'newPhasing' | 'trustGeometry'>): string =>
  (asFiled === false ? ', short pedestrian clearances and reds lengthened' : '') +
  (newPhasing ? ', new phasing' : '') +
  (trustGeometry ? ', conflicts and intergreens from the geometry' : '');

export const formatTimeSetting = (seconds: number | string): string =>
  typeof seconds === 'number' ? `${seconds} s` : `from the ${seconds}`;

/** Returns the settings of a run in the form that is printed with its results. */
export const summariseDriveSettings = ({
  control,
  detection,
  seed,
  amber,
  redClearance,
  minGreen,
  teleport,
  forecasts,
  maxIntersections,
  ...requests
}: DriveSettings) => ({
  control,
  sense: detection,
  seed,
  amberS: amber ?? 'network',
  redClearanceS: redClearance,
  minGreenS: minGreen,
  teleportS: teleport,
  forecasts,
  ...(maxIntersections !== undefined && { most: maxIntersections }),
  ...summariseRequestSettings(requests),
});

/**
 * Returns the results that `--json` prints. They include the paths of the diagram files and omit
 * the recorded diagram data.
 */
export const toJsonResults = (
  { findings, ...figures }: DriveOutcome,
  diagrams: readonly string[],
): object =>
  roundNumbers(
    Object.fromEntries(
      Object.entries(figures).map(([key, value]) =>
        key === 'recording' ? ['diagrams', diagrams] : [key, value],
      ),
    ),
  );

const s = (value: number): string => value.toFixed(1);

export const formatDriveOutcome = (
  outcome: DriveOutcome,
  settings: Omit<ReturnType<typeof summariseDriveSettings>, keyof DistrictSettings> &
    DistrictSettings,
  diagrams: readonly string[],
): string => {
  const { meanDelayS, meanTripS, meanWaitingS, meanStops, vehicles, arrived } = outcome;
  const { control, sense, seed, amberS, redClearanceS, minGreenS } = settings;
  const forecastNote = settings.forecasts ? '' : ', without forecasts from neighbours';
  const requested = settings.controllerCommand ? 'own controller' : control;
  const controlName = outcome.controlledLights.length > 0 ? requested : 'existing program';
  const weighing =
    (settings.weigh === 'people' ? ', weighing people' : '') +
    (settings.pedestrianPriority ? ', pedestrian priority' : '') +
    (settings.mainStreetPriority ? ', main-street priority' : '');
  return [
    `${controlName}${weighing}, sensing ${sense}, seed ${seed}${forecastNote}: amber ${formatTimeSetting(amberS)}, red ` +
      `clearance ${formatTimeSetting(redClearanceS)}, minimum green ${formatTimeSetting(minGreenS)}` +
      formatImportSettings(settings),
    ...(settings.lights ? [`controlled lights: ${settings.lights.join(', ')}`] : []),
    ...(outcome.plan ? [`plan: ${describePlans(outcome.plan)}`] : []),
    `mean delay ${s(meanDelayS)} s; trip ${s(meanTripS)} s, waiting ` +
      `${s(meanWaitingS)} s, ${s(meanStops)} stops per vehicle`,
    `${pluralise(vehicles, 'vehicle')}, ${arrived} arrived, ${outcome.waitingOutside} could not ` +
      `depart; ${outcome.co2Kg.toFixed(0)} kg of CO2 according to ${outcome.sumo}`,
    ...formatVehicleAccount(outcome),
    ...formatEndToEnd(outcome),
    ...(outcome.people > 0
      ? [
          `${pluralise(outcome.people, 'pedestrian')}, mean delay ` +
            `${s(outcome.meanPeopleDelayS)} s; mean wait at signals ` +
            `${s(outcome.meanPeopleWaitingS)} s, maximum ` +
            `${s(outcome.longestPeopleWaitingS)} s`,
        ]
      : []),
    `${s(outcome.arrivalsOnGreenPercent)} % arrivals on green`,
    `${pluralise(outcome.teleports, 'teleport')}, ${pluralise(outcome.collisions, 'collision')}, ${pluralise(outcome.emergencyStops, 'emergency stop')}`,
    ...(outcome.junctionCollisionsChecked
      ? []
      : [
          'collisions inside junctions were not checked: the scenario has no internal lanes, or its own collision options',
        ]),
    outcome.longestRedS > 0
      ? `longest wait at red: ${s(outcome.longestRedS)} s (${outcome.longestRedAt})`
      : 'no waits at red',
    ...(outcome.waitedInLine > 0
      ? [
          `${pluralise(outcome.waitedInLine, 'road user')} waited through more than one red ` +
            `interval, for up to ${s(outcome.longestInLineS)} s (${outcome.longestInLineAt})`,
        ]
      : []),
    ...outcome.failedSensors.map(formatSimulatedFailure),
    ...formatRequests(outcome),
    ...formatFallback(outcome),
    ...(outcome.notRetimed ?? []).map(
      (one) => `the leader does not retime ${formatExclusion(one)}`,
    ),
    ...formatFaults(outcome),
    ...diagrams.map((file) => `diagram: ${file}`),
    ...formatBreakdown(outcome),
    formatPlanning(outcome),
    `safety violations: ${outcome.unsafe}; run time ${s(outcome.wallS)} s, including ` +
      `${s(outcome.sumoS)} s in SUMO; ${outcome.memoryMB.toFixed(0)} MB`,
  ].join('\n');
};

const formatEndToEnd = ({ endToEnd }: DriveOutcome): string[] =>
  endToEnd
    ? [
        `from end to end (signals ${endToEnd.lights[0]} to ${endToEnd.lights.at(-1)}): ` +
          `${pluralise(endToEnd.vehicles, 'trip')} of ${s(endToEnd.meanTripS)} s, ` +
          `${endToEnd.meanStops.toFixed(2)} stops per trip`,
      ]
    : [];

const formatPlanning = ({ planning }: DriveOutcome): string => {
  const { steps, wallPercent, medianMs, p99Ms, maxMs } = planning;
  const ms = [medianMs, p99Ms, maxMs].map((value) => value.toFixed(2));
  return (
    `planning: ${s(wallPercent)} % of the run time, ${pluralise(steps, 'step')}; per step ` +
    `${ms[0]} ms (median), ${ms[1]} ms (p99), ${ms[2]} ms (max)`
  );
};

/**
 * Formats the injected faults, leader changes and flashing periods. Returns no lines if there were
 * none.
 */
const formatFaults = ({
  deeds: faults,
  leaders,
  leaderlessS,
  flashing,
}: DriveOutcome): string[] => {
  const leaderTexts = leaders.map(({ atS, leader, term, district }) => {
    const districtSuffix = district === undefined ? '' : ` of ${district}`;
    return `${leader}${districtSuffix} from ${s(atS)} s (term ${term})`;
  });
  const showsLeaders = faults.length > 0 || leaders.length > 1 || leaderlessS > 0;
  return [
    ...faults.map(({ atS, what }) => `at ${s(atS)} s: ${what}`),
    ...(showsLeaders
      ? [`leaders: ${leaderTexts.join(', ')}; no leader for ${s(leaderlessS)} s`]
      : []),
    ...flashing.map(
      ({ intersection, atS, forS }) => `${intersection} flashed for ${s(forS)} s from ${s(atS)} s`,
    ),
  ];
};
