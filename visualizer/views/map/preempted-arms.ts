/** Finds the approach of a preemption in the plan of its intersection. */
import type { PreemptionView } from '../../model/preemptions.ts';
import { type Arm, listSignals } from './arm.ts';
import type { Site } from './scene.ts';

/** Returns the arms on which the vehicle may arrive. On a route, that is not the arm that it leaves by. */
export const findApproaches = (site: Site, { group, previous, next }: PreemptionView): Arm[] => {
  const links = [...site.armByLink];
  const [, entry] = links.find(([{ from }]) => from === previous) ?? [];
  const [, exit] = links.find(([{ to }]) => to === next) ?? [];
  const arms = site.arms.filter((arm) => listSignals(arm).some((one) => one.group === group));
  if (entry && arms.includes(entry)) return [entry];
  return arms.length > 1 ? arms.filter((arm) => arm !== exit) : arms;
};
