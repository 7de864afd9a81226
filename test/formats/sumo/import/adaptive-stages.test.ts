/** Tests the additional stages that the importer generates for adaptive control. */
import { expect, test } from 'vitest';
import { generateAdaptiveStages } from '../../../../formats/sumo/import/adaptive-stages.ts';
import type { GroupedLight } from '../../../../formats/sumo/import/signal-groups.ts';
import type { SumoEdge } from '../../../../formats/sumo/network/sumo-network.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import { conflictsOf } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { importText, twoLights } from '../read-fixture.ts';
import { buildNetwork } from './network-sketch.ts';

const importIntersections = async (): Promise<readonly Intersection[]> => {
  const { district } = await importText(twoLights, { allowsNewPhasing: true });
  expect(checkDistrict(district)).toHaveProperty('district');
  return district.intersections;
};

test('with new phasing, every pair of compatible vehicle groups has a stage in which both have a protected green', async () => {
  for (const { id, groups, stages, adaptiveStages = [], ...pairs } of await importIntersections()) {
    const table = conflictsOf(pairs);
    const all = [...stages, ...adaptiveStages];
    const vehicleGroups = groups
      .filter(({ kind }) => kind !== 'pedestrian')
      .map((group) => group.id);
    const apart = vehicleGroups.flatMap((a) =>
      vehicleGroups
        .filter((b) => table.allows(a, false, b, false))
        .filter((b) => !all.some(({ green }) => green.includes(a) && green.includes(b)))
        .map((b) => `${id}: ${a} with ${b}`),
    );
    expect(apart).toEqual([]);
  }
});

test('generated stages are maximal, and give no pedestrian greens beyond those in the program', async () => {
  for (const { groups, stages, adaptiveStages = [], ...pairs } of await importIntersections()) {
    const table = conflictsOf(pairs);
    const walks = new Set(groups.filter(({ kind }) => kind === 'pedestrian').map(({ id }) => id));
    const walkers = (green: readonly string[]) => green.filter((id) => walks.has(id)).join(' ');
    const known = new Set(['', ...stages.map(({ green }) => walkers(green))]);
    for (const { green, permissive = [] } of adaptiveStages) {
      const lit = [...green, ...permissive];
      const left = groups.filter(({ id }) => !walks.has(id) && !lit.includes(id));
      const fitting = left.filter(
        ({ id }) =>
          green.every((other) => table.allows(id, false, other, false)) &&
          permissive.every((other) => table.allows(id, false, other, true)),
      );
      expect(fitting).toEqual([]);
      expect(known).toContain(walkers(green));
    }
  }
});

test('generated stages do not duplicate the stages of the program', async () => {
  const content = ({ green, permissive = [] }: Intersection['stages'][number]) =>
    JSON.stringify([[...green].sort(), [...permissive].sort()]);
  for (const { stages, adaptiveStages = [] } of await importIntersections()) {
    const all = [...stages, ...adaptiveStages].map(content);
    expect(new Set(all).size).toBe(all.length);
  }
});

/** The upstream end of each approach. All approaches end at the origin. */
const ENDS = { N: [0, 100], E: [100, 0], S: [0, -100], W: [-100, 0] } as const;

/**
 * Builds four approaches, each with a through movement and a left turn. Some movements of crossing
 * streets are compatible.
 */
const crossing = (): { light: GroupedLight; edges: Map<string, SumoEdge> } => {
  const approaches = Object.keys(ENDS) as (keyof typeof ENDS)[];
  const edges = new Map(
    approaches.map((id) => {
      const shape = [ENDS[id], [0, 0]] as const;
      const lanes = [{ id: `${id}_0`, shape }] as unknown as SumoEdge['lanes'];
      return [id, { id, use: 'normal', crosses: [], lanes }];
    }),
  );
  const groups = approaches
    .flatMap((from) => ['s', 'l'].map((direction) => ({ from, direction })))
    .map(({ from, direction }, link) => ({
      id: `${from}-${direction}`,
      kind: 'vehicle' as const,
      signals: [
        { link, kind: 'vehicle' as const, movements: [{ from, to: `exit ${link}`, direction }] },
      ],
    }));
  const fitting = new Set(
    [
      'N-s S-s',
      'N-l S-l',
      'N-s N-l',
      'S-s S-l',
      'E-s W-s',
      'E-l W-l',
      'E-s E-l',
      'W-s W-l',
      'N-l W-s',
      'E-l N-s',
      'S-l E-s',
      'W-l S-s',
    ].flatMap((pair) => [pair, pair.split(' ').reverse().join(' ')]),
  );
  const ids = groups.map(({ id }) => id);
  const conflicts = ids.flatMap((a, k) =>
    ids.slice(k + 1).flatMap((b) => (fitting.has(`${a} ${b}`) ? [] : [[a, b]])),
  );
  const relation = () => ({ isFoe: false, isMerge: false, mustYield: false, isSettled: true });
  const light = { id: 'x', position: [0, 0], relation };
  const pairs = { conflicts, yields: [], merges: [] };
  return { light: { light, groups, pairs } as unknown as GroupedLight, edges };
};

test('no stage combines movements of crossing streets, even if they are compatible', () => {
  const { light, edges } = crossing();
  const through = { id: 's1', green: ['N-s', 'S-s'] };
  const stages = generateAdaptiveStages(light, [through], edges, { allowsNewPhasing: true }).map(
    ({ green }) => [...green].sort(),
  );
  expect(stages).toEqual([
    ['N-l', 'N-s'],
    ['N-l', 'S-l'],
    ['E-l', 'E-s'],
    ['E-s', 'W-s'],
    ['E-l', 'W-l'],
    ['S-l', 'S-s'],
    ['W-l', 'W-s'],
  ]);
});

test('a turn that the program only permits gets no protected green, and other combinations stay', () => {
  const { light, edges } = crossing();
  const yields: [string, string][] = [
    ['N-l', 'S-s'],
    ['S-l', 'N-s'],
  ];
  const program = [
    { id: 's1', green: ['N-s', 'S-s'], permissive: ['N-l', 'S-l'] },
    { id: 's2', green: ['E-l', 'W-l'] },
    { id: 's3', green: ['E-s', 'W-s'] },
  ];
  const permitting = { ...light, pairs: { ...light.pairs, yields } };
  const stages = generateAdaptiveStages(permitting, program, edges);
  expect(stages.map(({ green }) => [...green].sort())).toEqual([
    ['E-l', 'E-s'],
    ['W-l', 'W-s'],
  ]);
});

test('no generated stage shows a turn beside cross traffic into another lane of its street', async () => {
  const xml = buildNetwork({
    links: ['W>N l', 'S>N s', 'W>E s', 'W>S r'],
    foes: ['1>2'],
    program: '10 Grrr, 3 yrrr, 20 rrGr, 3 rryr, 20 rGrG, 3 ryry',
    sharesExits: true,
  });
  const { adaptiveStages = [] } = (await importText(xml)).district.intersections[0] as Intersection;
  const joined = adaptiveStages.filter(
    ({ green }) => green.includes('W-l') && green.includes('S-s'),
  );
  expect(adaptiveStages).not.toEqual([]);
  expect(joined).toEqual([]);
});
