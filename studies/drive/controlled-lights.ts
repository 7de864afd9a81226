/** Tells the traffic lights that Greenwave controls in a run from those that stay with SUMO. */

import type { KeptProgram } from '../../formats/sumo/import/kept-programs.ts';
import { listPlaceholderLights } from '../../formats/sumo/import/placeholder-durations.ts';
import { indexSignals } from '../../formats/sumo/match/signal-links.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { KeptPrograms } from './left-lights.ts';
import { listFixedTimeLights } from './simulator/baseline-programs.ts';

interface Lights {
  readonly scenario: SumoScenario;
  readonly district: District;
  readonly keptPrograms?: KeptPrograms | undefined;
}

export interface LightSummary {
  /** The ids of the traffic lights that Greenwave controlled. */
  readonly controlledLights: readonly string[];
  /** The number of traffic lights for road traffic in the network. */
  readonly lightCount: number;
  /** The lights that stayed with SUMO, because sensors should not control them. */
  readonly keptPrograms: readonly KeptProgram[];
  /** The controlled lights whose existing program has placeholder durations, if any. */
  readonly placeholderLights?: readonly string[];
  /** The controlled lights whose existing program has fixed times, if any. */
  readonly fixedTimeLights?: readonly string[];
}

/** Returns the district without the intersections that stay with SUMO. */
export const selectControlled = ({ district, keptPrograms }: Lights): District => ({
  ...district,
  intersections: district.intersections.filter(({ id }) => !keptPrograms?.has(id)),
  links: district.links.filter(
    ({ from, to }) => !keptPrograms?.has(from) && !keptPrograms?.has(to),
  ),
});

export const summariseLights = (lights: Lights): LightSummary => {
  const { roads } = lights.scenario;
  const signals = indexSignals(roads);
  const controlledLights = selectControlled(lights).intersections.flatMap(
    (one) => signals.findLight(one) ?? [],
  );
  const placeholderLights = listPlaceholderLights(roads, controlledLights);
  const fixedTimeLights = listFixedTimeLights(roads).filter((id) => controlledLights.includes(id));
  const all = roads.programs.flatMap(({ type, light }) => (type.startsWith('rail_') ? [] : light));
  return {
    controlledLights,
    lightCount: new Set(all).size,
    keptPrograms: [...(lights.keptPrograms?.values() ?? [])],
    ...(placeholderLights.length > 0 && { placeholderLights }),
    ...(fixedTimeLights.length > 0 && { fixedTimeLights }),
  };
};
