/** Builds the district that `greenwave drive` runs for a SUMO scenario. */

import type { Sensing } from '../../../protocol/cabinet/sensor-readings.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { Control, DistrictFile } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { type ImportOptions, importNetwork } from '../import/import-network.ts';
import type { TimingOverrides } from '../import/signal-times.ts';
import type { SumoScenario } from '../scenario.ts';
import { NetworkError, type SumoNetwork } from '../sumo-network.ts';
import { DRIVE_DEFAULTS } from './drive-options.ts';
import { computeWarmUpS } from './warm-up.ts';

/** The control strategy and the signal times of a run. Times are in seconds. */
export interface SignalSettings {
  readonly control: Control;
  readonly sensing?: Sensing;
  readonly amber?: number | undefined;
  readonly redClearance: number | 'network';
  readonly minGreen: number;
  readonly forecasts: boolean;
}

/**
 * Imports and validates the district of a scenario, with the given control mode and signal times.
 */
export const buildScenarioDistrict = (
  scenario: SumoScenario,
  settings: SignalSettings,
  onWarnings?: Parameters<typeof importScenarioDistrict>[2],
): District =>
  validateScenarioDistrict(importScenarioDistrict(scenario, settings, onWarnings), scenario);

export const importScenarioDistrict = (
  { roads, network, beginS }: Pick<SumoScenario, 'roads' | 'network' | 'beginS'>,
  { control, sensing, amber, redClearance: clearance, minGreen, forecasts }: SignalSettings,
  onWarnings?: (warnings: readonly Warning[]) => void,
): DistrictFile => {
  const times: TimingOverrides = {
    ...(amber !== undefined && { amberS: amber }),
    // Fixed-time control runs the program as SUMO does, even with a red clearance of 0.
    ...(control === 'fixed' && { asFiled: true }),
    ...(clearance !== 'network' &&
      (control !== 'fixed' || clearance > 0) && { redClearanceS: clearance }),
    ...((control !== 'fixed' || minGreen !== DRIVE_DEFAULTS.minGreenS) && { minGreenS: minGreen }),
  };
  const { district: imported, warnings } = importNetworkFile(network, roads, {
    ...times,
    skipsRecall: control === 'fixed' || sensing === 'vehicles',
  });
  onWarnings?.(warnings);
  const warmUpS = computeWarmUpS(imported.intersections);
  const intersections = imported.intersections.map((intersection) => ({
    ...intersection,
    programs: (intersection.programs ?? []).map((program) => ({
      ...program,
      offsetS: program.offsetS + warmUpS - beginS,
    })),
    control: intersection.control ?? control,
    ...(!forecasts && { forecasts }),
  }));
  return { ...imported, intersections };
};

export const validateScenarioDistrict = (
  districtFile: DistrictFile,
  { file }: SumoScenario,
): District => {
  const result = checkDistrict(districtFile);
  if ('district' in result) return result.district;
  const problems = result.problems.map(({ path, message }) => `  ${path.join('.')}: ${message}`);
  throw new OperatorError(`${file} does not produce a valid district:\n${problems.join('\n')}`);
};

/** Imports a network, and prefixes any `NetworkError` message with the network's file name. */
const importNetworkFile = (file: string, roads: SumoNetwork, options: Partial<ImportOptions>) => {
  try {
    return importNetwork(roads, { name: 'driven', isNumbered: true, ...options });
  } catch (error) {
    throw error instanceof NetworkError ? new OperatorError(`${file}: ${error.message}`) : error;
  }
};
