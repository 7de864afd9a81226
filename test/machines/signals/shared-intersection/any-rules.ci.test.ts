/**
 * Property test: random shared intersections with random timing rules break none of them, under
 * preemptions, unavailable nodes and losses of cluster time.
 */
import { expect, test } from 'vitest';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import { greenGroupsOf, isShared, nodesOf } from '../../../../protocol/district/queries.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection, pick, type Random } from '../../any-intersection.ts';
import { ScheduledLamps } from './scheduled-lamps.ts';

const SEEDS = 120;

const withAnyRules = (random: Random, group: Group): Group => ({
  ...group,
  ...(random() < 0.3 && { minRedS: 1 + 5 * random() }),
  ...(random() < 0.5 &&
    (group.kind === 'pedestrian'
      ? { leadingIntervalS: pick(random, [0, 3]) }
      : { flashingGreenS: group.minGreenS / 3 })),
});

/** Groups that yield to each other share a node, as the file check demands. */
const anySharedIntersection = (random: Random): Intersection => {
  const { node: _, ...plain } = anyIntersection(random);
  const groups = plain.groups.map((group) => withAnyRules(random, group));
  const isCrossing = (id: string) =>
    groups.some((one) => one.id === id && one.kind === 'pedestrian');
  const yields = plain.yields.filter(([turn]) => !isCrossing(turn));
  const conflicts = plain.conflicts.filter(
    (pair) => !plain.yields.some((one) => `${one}` === `${pair}`),
  );
  const nodeOf = (id: string) => (yields.flat().includes(id) ? 'a' : pick(random, ['a', 'b', 'c']));
  const isConflict = (a: Group, b: Group) =>
    [...conflicts, ...yields].some((pair) => a !== b && pair.includes(a.id) && pair.includes(b.id));
  const rowOf = (a: Group) =>
    groups
      .filter((b) => isConflict(a, b) && random() < 0.7)
      .map((b) => [b.id, Math.max(a.amberS, b.redAmberS ?? 0) + 7 * random()]);
  return {
    ...plain,
    nodes: Object.fromEntries(groups.map(({ id }) => [id, nodeOf(id)])),
    groups,
    conflicts,
    yields,
    opposing: yields.filter(([, to]) => !isCrossing(to)),
    intergreensS: Object.fromEntries(groups.map((a) => [a.id, Object.fromEntries(rowOf(a))])),
  };
};

test('a random shared intersection breaks no rule, and serves every signal group afterwards', () => {
  let count = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const random = seeded(seed);
    const intersection = anySharedIntersection(random);
    if (!isShared(intersection) || checkIntersection(intersection).length > 0) continue;
    count += 1;
    const members = [{ node: 'a', store: 'a', links: [], intersection }];
    const plan = random() < 0.6 ? buildPlan({ voters: [], members }, 'p') : undefined;
    const lamps = new ScheduledLamps(intersection, plan);
    const nodes = nodesOf(intersection);
    for (let round = 0; round < 12; round += 1) {
      lamps.run(1 + Math.floor(25 * random()));
      lamps.preempted = random() < 0.4 ? pick(random, intersection.groups).id : undefined;
      lamps.availableNodes = nodes.filter(() => random() < 0.85);
      lamps.unsynchronised = nodes.filter(() => random() < 0.15);
    }
    Object.assign(lamps, { preempted: undefined, availableNodes: nodes, unsynchronised: [] });
    const calmS = lamps.nowMs / 1000;
    lamps.run(260);
    const unserved = intersection.stages
      .flatMap(greenGroupsOf)
      .filter((id) => !lamps.lampOf(id)?.match(/green/i))
      .filter((id) => lamps.greensOf(id).every(({ untilS }) => untilS < calmS));
    expect({ seed, problems: lamps.problems(), unserved }).toEqual({
      seed,
      problems: [],
      unserved: [],
    });
  }
  expect(count).toBeGreaterThan(SEEDS / 3);
});
