/**
 * Keeps the conditions of a comparison equal under `--amber` and `--red-clearance`. A light that stays
 * with SUMO keeps its own times, so it must keep them in the baselines too.
 */

import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { summariseLights } from '../drive/controlled-lights.ts';
import { prepareDrive } from '../drive/drive-setup.ts';
import { isBaselineControl } from '../drive/simulator/baseline-programs.ts';
import type { StudyOptions } from './study-run.ts';

/** Returns the lights of the last configuration that sensors control, if it sets such a time. */
export const findTimedLights = async (
  file: string,
  configurations: readonly { readonly options: StudyOptions }[],
): Promise<readonly string[] | undefined> => {
  for (const { options } of configurations.toReversed()) {
    const { control, amberS, redClearanceS } = options;
    if (control === 'fixed' || (control !== undefined && isBaselineControl(control))) continue;
    if (amberS === undefined && typeof redClearanceS !== 'number') continue;
    const setup = await asOperatorError(() =>
      prepareDrive(file, { ...options, control }, () => {}),
    );
    return summariseLights(setup).controlledLights;
  }
  return undefined;
};
