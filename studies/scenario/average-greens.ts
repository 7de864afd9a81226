/**
 * Finds fixed times that stand in for an actuated controller. Its full splits would withhold the time
 * that early gap-outs give to the busiest phases, and so overstate the existing delay.
 */
import { type Controller, isActuated } from '../../formats/synchro/utdf/controller.ts';
import { readStreets } from '../../formats/synchro/utdf/streets.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import { fixAverageGreens } from '../../machines/signals/timing-search/model/actuated-greens.ts';
import { serveTiming } from '../../machines/signals/timing-search/model/capacity-profiles.ts';
import { listPhaseDemands } from '../../machines/signals/timing-search/model/phase-demand.ts';
import { buildNetwork, toController } from '../retime-synchro/analysis/network.ts';

/** Returns the actuated controllers that have counts, each with the analysis's average greens. */
export const withAverageGreens = (
  tables: Tables,
  controllers: readonly Controller[],
): Controller[] => {
  const warn = () => {};
  const streets = readStreets(tables, warn);
  return buildNetwork(controllers.filter(isActuated), { streets, links: [], warn })
    .filter(({ missingCounts }) => !missingCounts)
    .map((signal) => {
      const { running } = serveTiming(signal, signal.timing);
      return toController(
        signal,
        fixAverageGreens(signal.timing, listPhaseDemands(signal, []), running),
      );
    });
};
