/** A simulated district whose hosts have a calendar, with the ends of its greens. */
import type { District } from '../../../protocol/district/resolved-district.ts';
import {
  createSimulation,
  type SimulationOptions,
} from '../../../simulation/district/simulation.ts';
import type { GreenEnd } from './plan-oracle.ts';

export const createStreet = (
  options: SimulationOptions & { district: District; startWallMs: number },
) => {
  const ends: GreenEnd[] = [];
  const wasGreen = new Set<string>();
  const simulation = createSimulation({
    ...options,
    shown: ({ t, intersection, lamps }) => {
      for (const [group, lamp] of Object.entries(lamps)) {
        const key = `${intersection} ${group}`;
        if (lamp === 'green') wasGreen.add(key);
        else if (wasGreen.delete(key))
          ends.push({ intersection, group, atMs: options.startWallMs + t });
      }
    },
  });
  const isGreen = (intersection: string, group: string) => wasGreen.has(`${intersection} ${group}`);
  return { simulation, ends, isGreen };
};
