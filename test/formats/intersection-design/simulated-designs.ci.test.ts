/** Runs designed intersections in the simulation. */
import { describe, expect, test } from 'vitest';
import type { Description } from '../../../formats/intersection-design/description.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { design } from './sites.ts';

describe('in simulation', () => {
  const simulate = async (description: Description, presses: readonly number[], untilS: number) => {
    const { district, intersection } = design(description);
    const starts: string[] = [];
    const problems: string[] = [];
    let lit: string[] = [];
    const simulation = createSimulation({
      seed: 1,
      district,
      shown: ({ lamps }) => {
        const green = Object.keys(lamps).filter((id) => lamps[id]?.startsWith('green'));
        starts.push(...green.filter((id) => !lit.includes(id)));
        lit = green;
      },
      journal: (line) => {
        if (line.kind === 'fact' && line.event.type === 'lamps.refused')
          problems.push(line.event.reason);
      },
    });
    simulation.start();
    for (const atS of presses) {
      await simulation.run(atS * 1000);
      for (const { id: group } of intersection.groups.filter(({ onCall }) => onCall)) {
        for (const active of [true, false])
          simulation.node('n1').cabinet?.input({ input: 'call', group, active });
      }
    }
    await simulation.run(untilS * 1000);
    expect([...problems, ...simulation.violations], JSON.stringify(description)).toEqual([]);
    return { starts, intersection };
  };

  test('a crossing without detectors rests in green, and serves each press once', async () => {
    const { starts } = await simulate({ layout: 'crossing', country: 'GB' }, [120], 400);
    expect(starts).toEqual(['road', 'walk', 'road']);
  });

  test('the all-red after a host suspension counts from the end of the watchdog’s flash', async () => {
    const { district } = design({ layout: 'crossing', country: 'GB', width: '20' });
    const simulation = createSimulation({ seed: 1, district });
    simulation.start();
    await simulation.run(60_000);
    simulation.node('n1').cabinet?.input({ input: 'call', group: 'walk', active: true });
    for (let atMs = 61_000; atMs < 600_000; atMs += 47_000) {
      simulation.at(atMs, () => simulation.suspend('n1', 1000));
    }
    await simulation.run(600_000);
    expect(simulation.violations).toEqual([]);
  });
});
