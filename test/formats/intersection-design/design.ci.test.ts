/** Validates and simulates many generated intersections. */
import { describe, expect, test } from 'vitest';
import type { Description } from '../../../formats/intersection-design/description.ts';
import { findConflictWarnings } from '../../../protocol/district/conflict-warnings.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { findTimingWarnings } from '../../../protocol/district/timing-warnings.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { sized } from '../../size.ts';
import { createRandomJunction, design } from './sites.ts';

const SITES = sized(8, 80);
const junctions = ['left', 'right'].flatMap((side) =>
  Array.from({ length: SITES }, (_, seed) => createRandomJunction(100 + seed, side)),
);
const roads = ['US', 'DE', 'GB'].flatMap((country): Description[] => [
  { layout: 'crossing', country, speed: '60', lanes: '2' },
  { layout: 'shuttle', country, length: '300', clearingSpeed: country === 'DE' ? '10' : '6' },
]);

test('no generated file has a warning, and a deleted crossing conflict causes one', () => {
  for (const description of [...junctions, ...roads]) {
    const { intersection, text } = design(description);
    const label = JSON.stringify(description);
    expect(findTimingWarnings(intersection), label).toEqual([]);
    const found = findConflictWarnings({ ...intersection, conflicts: [], yields: [] });
    const messages = found.map(({ message }) => message).join('\n');
    for (const [, reason, a, b] of text.matchAll(/\/\/ (.*)\n *\["(.+)", "(.+)"\]/g)) {
      if (!/crosses|passes over|same lane/.test(reason ?? '')) continue;
      expect(messages, label).toContain(JSON.stringify([a, b]));
    }
  }
});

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

  test('every signal group is served, and the lamp driver refuses nothing', async () => {
    const count = Math.ceil(SITES / 8);
    for (const description of [
      ...junctions.slice(0, count),
      ...junctions.slice(-count),
      ...roads.slice(-1),
    ]) {
      const { starts, intersection } = await simulate(description, [20], 420);
      expect(new Set(starts), JSON.stringify(description)).toEqual(
        new Set(intersection.stages.flatMap(greenGroupsOf)),
      );
    }
  });
});
