/** Builds the district that `greenwave drive` runs for a SUMO scenario. */

import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { Control, DistrictFile } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { importNetwork } from '../import/import-network.ts';
import type { TimesWanted } from '../import/signal-times.ts';
import type { SumoScenario } from '../scenario.ts';
import { NetworkError, type SumoNetwork } from '../sumo-network.ts';
import { DRIVE_DEFAULTS } from './drive-options.ts';
import { CITY_AHEAD_S } from './drive-run.ts';

/** The control strategy and the signal times of a run. Times are in seconds. */
export interface SignalSettings {
  readonly control: Control;
  readonly amber?: number | undefined;
  readonly redClearance: number | 'network';
  readonly minGreen: number;
  readonly forecasts: boolean;
}

/**
 * Imports and validates the district of a scenario, with the given control mode and signal times.
 */
export const districtOf = (
  scenario: SumoScenario,
  settings: SignalSettings,
  tell?: Parameters<typeof filedDistrict>[2],
): District => soundDistrict(filedDistrict(scenario, settings, tell), scenario);

export const filedDistrict = (
  { roads, network, beginS }: SumoScenario,
  { control, amber, redClearance: clearance, minGreen, forecasts }: SignalSettings,
  tell?: (warnings: readonly Warning[]) => void,
): DistrictFile => {
  const times: TimesWanted = {
    ...(amber !== undefined && { amberS: amber }),
    // Fixed-time control keeps the program's own clearance times, as SUMO does.
    ...((control === 'fixed' || clearance === 'network') && { asFiled: true }),
    ...(clearance !== 'network' &&
      (control !== 'fixed' || clearance > 0) && { redClearanceS: clearance }),
    ...((control !== 'fixed' || minGreen !== DRIVE_DEFAULTS.minGreenS) && { minGreenS: minGreen }),
  };
  const { district: made, warnings } = importRoads(network, roads, times);
  tell?.(warnings);
  const intersections = made.intersections.map((one) => ({
    ...one,
    programs: (one.programs ?? []).map((program) => ({
      ...program,
      offsetS: program.offsetS + CITY_AHEAD_S - beginS,
    })),
    control,
    ...(!forecasts && { forecasts }),
  }));
  return { ...made, intersections };
};

export const soundDistrict = (filed: DistrictFile, { file }: SumoScenario): District => {
  const result = checkDistrict(filed);
  if ('district' in result) return result.district;
  const problems = result.problems.map(({ path, message }) => `  ${path.join('.')}: ${message}`);
  throw new OperatorError(`${file} does not produce a valid district:\n${problems.join('\n')}`);
};

/** Imports a network, and prefixes any `NetworkError` message with the network's file name. */
const importRoads = (file: string, roads: SumoNetwork, times: TimesWanted) => {
  try {
    return importNetwork(roads, { name: 'driven', isNumbered: true, ...times });
  } catch (error) {
    throw error instanceof NetworkError ? new OperatorError(`${file}: ${error.message}`) : error;
  }
};
