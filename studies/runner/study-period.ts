/** Chooses one warm-up for all runs of a scenario, so that they measure the same vehicles. */

import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { readScenario, type SumoScenario } from '../../formats/sumo/scenario.ts';
import { computeWarmUpS, listPeriodWarnings } from '../comparison/short-period.ts';
import type { StudyOptions } from '../comparison/study-run.ts';
import { DRIVE_DEFAULTS } from '../drive/drive-options.ts';
import { resolvePeriod } from '../drive/drive-setup.ts';
import { selectDefaultWarmUpS } from '../drive/scenario-defaults.ts';
import { findDemandPeriod } from '../retime-sumo/measured-trips.ts';
import { runWithTrips } from '../retime-sumo/plain-run.ts';

interface StudyPeriod {
  readonly warmUpS: number;
  readonly warnings: readonly string[];
}

/** From this length on, a comparison has the warm-up of a single run. */
const WHOLE_PERIOD_S_MIN = 1200;

/** Throws `OperatorError`. */
export const planPeriod = (file: string, options: StudyOptions = {}): Promise<StudyPeriod> =>
  asOperatorError(async () => {
    const whole = await readScenario(file, { reach: options.rootDirectory });
    const { endS } = resolvePeriod(whole, options);
    const scenario = { ...whole, ...(endS !== undefined && { endS }) };
    const warmUpS = options.warmUpS ?? (await findDefaultWarmUpS(scenario));
    return { warmUpS, warnings: listPeriodWarnings(scenario, warmUpS) };
  });

const findDefaultWarmUpS = async (scenario: SumoScenario): Promise<number> => {
  const { beginS, endS = Number.POSITIVE_INFINITY } = scenario;
  if (scenario.street || endS - beginS >= WHOLE_PERIOD_S_MIN) return selectDefaultWarmUpS(scenario);
  // The demand may begin late or end early, which only a run shows.
  const { seed, teleportAfterS: teleportS } = DRIVE_DEFAULTS;
  const demand = findDemandPeriod(scenario, await runWithTrips(scenario, { seed, teleportS }));
  const warmUpS = computeWarmUpS(demand);
  return warmUpS > 0 ? Math.floor(demand.beginS - beginS) + warmUpS : 0;
};
