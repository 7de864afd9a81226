/** Runs a SUMO scenario under the control of simulated nodes. */

import { hasSumo } from '../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import type { Sensing } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Control } from '../../../protocol/district/district.ts';
import { type DriveSetup, drive } from '../../../studies/drive/drive-run.ts';
import { parseFaults } from '../../../studies/drive/fault-script.ts';
import { buildScenarioDistrict } from '../../../studies/drive/scenario-district.ts';
import { isInstalled } from '../../simulation/traffic/small-town.ts';

export const canRun = isInstalled && hasSumo('netgenerate', process.env);

export interface RunOptions extends Partial<DriveSetup> {
  readonly control: Control;
  readonly kill?: readonly string[];
  readonly cut?: readonly string[];
}

export const runScenario = async (
  file: string,
  { control, kill = [], cut = [], ...rest }: RunOptions,
) => {
  const scenario = await readScenario(file);
  const district = buildScenarioDistrict(scenario, {
    control,
    amber: 3,
    redClearance: 0,
    minGreen: 5,
    forecasts: true,
  });
  return drive({
    scenario,
    district,
    sensing: 'vehicles' as Sensing,
    seed: 1,
    endS: scenario.endS,
    teleportS: 300,
    faults: parseFaults({ kill, cut }, district),
    ...rest,
  });
};
