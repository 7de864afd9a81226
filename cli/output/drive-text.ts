/** The settings and the figures of `greenwave drive`, in words. */

import type { DriveOutcome } from '../../integrations/sumo/drive/drive-run.ts';
import type { Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import type { Control } from '../../protocol/district/district.ts';
import type { RedClearance } from '../options/options.ts';

export interface DriveSettings {
  readonly control: Control;
  readonly sense: Sensing;
  readonly seed: number;
  readonly amber?: number;
  readonly redClearance: RedClearance;
  readonly minGreen: number;
  readonly teleport: number;
  readonly forecasts: boolean;
  readonly most?: number;
}

export const timeText = (seconds: number | string): string =>
  typeof seconds === 'number' ? `${seconds} s` : 'of the network';

/** The settings of a run, as printed beside its figures. */
export const settingsOf = ({
  control,
  sense,
  seed,
  amber,
  redClearance,
  minGreen,
  teleport,
  forecasts,
  most,
}: DriveSettings) => ({
  control,
  sense,
  seed,
  amberS: amber ?? 'network',
  redClearanceS: redClearance,
  minGreenS: minGreen,
  teleportS: teleport,
  forecasts,
  ...(most !== undefined && { most }),
});

/** Rounds figures for printing: more than two decimals would be noise. */
export const rounded = <T extends object>(figures: T): T =>
  Object.fromEntries(
    Object.entries(figures).map(([key, value]) => [
      key,
      typeof value === 'number' ? Math.round(value * 100) / 100 : value,
    ]),
  ) as T;

/** Returns the figures that `--json` prints, with the diagram paths in place of the recording. */
export const jsonFigures = (
  { findings, ...figures }: DriveOutcome,
  diagrams: readonly string[],
): object =>
  rounded(
    Object.fromEntries(
      Object.entries(figures).map(([key, value]) =>
        key === 'recording' ? ['diagrams', diagrams] : [key, value],
      ),
    ),
  );

const s = (value: number): string => value.toFixed(1);

export const textOf = (
  outcome: DriveOutcome,
  settings: ReturnType<typeof settingsOf>,
  diagrams: readonly string[],
): string => {
  const { meanDelayS, meanTripS, meanWaitingS, meanStops, vehicles, arrived } = outcome;
  const { control, sense, seed, amberS, redClearanceS, minGreenS } = settings;
  const deaf = settings.forecasts ? '' : ', without neighbours’ forecasts';
  return [
    `${control}, sensing ${sense}, seed ${seed}${deaf}: amber ${timeText(amberS)}, red clearance ${timeText(redClearanceS)}, least green ${minGreenS} s`,
    `mean delay ${s(meanDelayS)} s; trip ${s(meanTripS)} s, waiting ${s(meanWaitingS)} s, ${s(meanStops)} stops a vehicle`,
    `${vehicles} vehicles, ${arrived} arrived, ${outcome.waitingOutside} could not begin; ${outcome.co2Kg.toFixed(0)} kg of CO2 by ${outcome.sumo}`,
    ...(outcome.people > 0
      ? [
          `${outcome.people} people on foot, who lost ${s(outcome.meanPeopleDelayS)} s each; waiting at lights ${s(outcome.meanPeopleWaitingS)} s, ${s(outcome.longestPeopleWaitingS)} s at most`,
        ]
      : []),
    `${s(outcome.arrivalsOnGreenPercent)} % arrivals on green`,
    `${outcome.teleports} teleports, ${outcome.collisions} collisions, ${outcome.emergencyStops} emergency stops`,
    outcome.longestRedS > 0
      ? `longest red before somebody who waits: ${s(outcome.longestRedS)} s (${outcome.longestRedAt})`
      : 'nobody waited at red',
    ...(outcome.waitedInLine > 0
      ? [
          `${outcome.waitedInLine} waited in line for longer than one red, ${s(outcome.longestInLineS)} s at most (${outcome.longestInLineAt})`,
        ]
      : []),
    ...deedsIn(outcome),
    ...diagrams.map((file) => `drawn: ${file}`),
    planningIn(outcome),
    `unsafe: ${outcome.unsafe}; took ${s(outcome.wallS)} s, of which SUMO ${s(outcome.sumoS)} s; ${outcome.memoryMB.toFixed(0)} MB`,
  ].join('\n');
};

const planningIn = ({ planning }: DriveOutcome): string => {
  const { steps, wallPercent, medianMs, p99Ms, maxMs } = planning;
  const ms = [medianMs, p99Ms, maxMs].map((value) => value.toFixed(2));
  return `planning: ${s(wallPercent)} % of the time it took, ${steps} steps; a step ${ms[0]} ms (median), ${ms[1]} ms (p99), ${ms[2]} ms (most)`;
};

/** The injected faults and their effects; empty when nothing happened. */
const deedsIn = ({ deeds, leaders, leaderlessS, flashing }: DriveOutcome): string[] => {
  const led = leaders.map(({ atS, leader, term, district }) => {
    const place = district === undefined ? '' : ` of ${district}`;
    return `${leader}${place} from ${s(atS)} s (term ${term})`;
  });
  const hasMoved = deeds.length > 0 || leaders.length !== 1 || leaderlessS > 0;
  return [
    ...deeds.map(({ atS, what }) => `at ${s(atS)} s: ${what}`),
    ...(hasMoved ? [`led: ${led.join(', ')}; nobody for ${s(leaderlessS)} s`] : []),
    ...flashing.map(
      ({ intersection, atS, forS }) => `${intersection} flashed for ${s(forS)} s from ${s(atS)} s`,
    ),
  ];
};
