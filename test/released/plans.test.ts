/** Checks that plans which earlier releases accepted still open, and run under today's rules. */
import { expect, test } from 'vitest';
import { isGreen, isOutOfService, type Lamps } from '../../protocol/cabinet/lamp.ts';
import { withDefaults } from '../../protocol/district/resolved-district.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';

test('a plan without room for the clearance of groups that yield to each other runs with it', async () => {
  const ids = ['north', 'south', 'side'];
  const times = { minGreenS: 5, maxGreenS: 40, amberS: 3, redClearanceS: 2 };
  const splits = Object.entries({ lead: 6, both: 20, side: 14 }).map(([stage, splitS]) => ({
    stage,
    splitS,
  }));
  const district = withDefaults({
    name: 'town',
    intersections: [
      {
        id: 'x',
        node: 'n1',
        position: [0, 0],
        control: 'coordinated',
        groups: ids.map((id) => ({ id, kind: 'vehicle', ...times })),
        conflicts: [
          ['north', 'side'],
          ['south', 'side'],
        ],
        yields: [
          ['north', 'south'],
          ['south', 'north'],
        ],
        stages: [
          { id: 'lead', green: ['north'] },
          { id: 'both', green: [], permissive: ['north', 'south'] },
          { id: 'side', green: ['side'] },
        ],
      },
    ],
    plans: [{ id: 'stored', cycleS: 40, intersections: [{ id: 'x', offsetS: 0, splits }] }],
  });
  const shown: Lamps[] = [];
  const simulation = createSimulation({
    seed: 1,
    district,
    shown: ({ t, lamps }) => {
      if (t > 90_000) shown.push(lamps);
    },
  });
  simulation.start();
  await simulation.run(180_000);
  expect(simulation.violations).toEqual([]);
  expect(simulation.node('n1').observed.replica()?.state.plan?.id).toMatch(/^stored/);
  expect(shown.flatMap(Object.values).filter(isOutOfService)).toEqual([]);
  expect(ids.filter((id) => shown.some((lamps) => isGreen(lamps[id])))).toEqual(ids);
});
