/** Helpers for simulations in which clusters of one district meet. */
import { expect } from 'vitest';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { findConvergenceProblem } from '../../../simulation/scenarios/convergence.ts';
import { submitAsOperator } from '../../../simulation/scenarios/maintenance.ts';

export const wait = async (city: Simulation, ms: number) => {
  await city.run(city.now() + ms);
  expect(city.violations).toEqual([]);
};

export const stateOf = (city: Simulation, id: string) =>
  city.node(id).observed.replica()?.state as State;

export const alarmsOf = (city: Simulation, id: string) =>
  city.node(id).alarms.map(({ alarm }) => alarm);

export const give = async (city: Simulation, node: string, command: Command) => {
  submitAsOperator(city, node, command);
  await wait(city, 1_000);
};

const greensOf = new WeakMap<Simulation, Set<string>>();

/** Starts a district that the last node founds alone, so that every new board has a higher rank. */
export const growDistrict = async (district: District) => {
  const greens = new Set<string>();
  const city = createSimulation({
    seed: 47,
    district: { ...district, expect: 1 },
    shown: ({ intersection, lamps }) => {
      if (Object.values(lamps).includes('green')) greens.add(intersection);
    },
  });
  greensOf.set(city, greens);
  city.start(city.ids.slice(-1));
  await wait(city, 6_000);
  city.start();
  await wait(city, 12_000);
  return city;
};

/** Connects all nodes, and returns the state of the one cluster that they form. */
export const expectMerged = async (city: Simulation): Promise<State> => {
  city.heal();
  await wait(city, 30_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  const state = stateOf(city, city.running()[0] as string);
  city.invariants.maintenance.checkFinalState(state);
  expect(city.violations).toEqual([]);
  return state;
};

/** Returns the intersections that start a green, once the greens that were queued have ended. */
export const listCycling = async (city: Simulation): Promise<string[]> => {
  await wait(city, 10_000);
  const greens = greensOf.get(city);
  greens?.clear();
  await wait(city, 40_000);
  return [...(greens ?? [])].sort();
};
