/**
 * Finds fixed times that stand in for an actuated controller. Its full splits would withhold the time
 * that early gap-outs give to the busiest phases, and so overstate the existing delay.
 */
import type { Controller } from '../../formats/synchro/utdf/controller.ts';
import { readStreets } from '../../formats/synchro/utdf/streets.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import { fixAverageGreens } from '../retime-synchro/analysis/actuated-greens.ts';
import { createServiceModel } from '../retime-synchro/analysis/capacity-profiles.ts';
import { buildNetwork, isActuated } from '../retime-synchro/analysis/network.ts';
import { listPhaseDemands } from '../retime-synchro/analysis/phase-demand.ts';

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
      const { controller } = signal;
      const { running } = createServiceModel(signal)(controller);
      return {
        ...controller,
        ...fixAverageGreens(controller, listPhaseDemands(signal, []), running),
      };
    });
};
