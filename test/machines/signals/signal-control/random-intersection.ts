/**
 * Generates valid intersections that use every timing rule. Half are four-leg junctions with two
 * rings, as in the street. The others have arbitrary conflicts, which no engineer would design but
 * a district file may contain.
 */
import { conflictsOf } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { findStageTraps, hasPair } from '../../../../protocol/district/signal-rules.ts';
import { pick, type Random } from '../../any-intersection.ts';

type Pair = [string, string];
type Layout = Pick<Intersection, 'groups' | 'conflicts' | 'yields' | 'stages' | 'adaptiveStages'>;

/** Returns a random multiple of 0.1 from `low` to `high`. */
export const between = (random: Random, low: number, high: number): number =>
  Math.round((low + random() * (high - low)) * 10) / 10;

export const shuffle = <Item>(random: Random, items: readonly Item[]): Item[] =>
  items
    .map((item) => ({ item, key: random() }))
    .sort((a, b) => a.key - b.key)
    .map(({ item }) => item);

export const randomIntersection = (random: Random): Intersection => {
  const layout = random() < 0.5 ? fourLegLayout(random) : arbitraryLayout(random);
  return {
    id: 'x',
    node: 'n1',
    position: [0, 0],
    ...layout,
    ...(random() < 0.6 && { intergreensS: randomMatrix(random, layout) }),
    ...(random() < 0.7 && randomOpposingPairs(random, layout)),
  };
};

const randomGroup = (random: Random, id: string, kind: Group['kind']): Group => {
  const minGreenS = between(random, 2, 9);
  const demand = pick<Partial<Group>>(random, [{}, {}, { onCall: true }, { recall: 'minimum' }]);
  const common = {
    id,
    kind,
    minGreenS,
    maxGreenS: minGreenS + Math.floor(random() * 40),
    redClearanceS: pick(random, [0, between(random, 0, 4), between(random, 0, 4)]),
    ...(random() < 0.3 && { minRedS: between(random, 0.3, 6) }),
    ...(random() < 0.4 && {
      preemptRanks: { local: pick(random, [1, 10, 30]), remote: pick(random, [5, 10, 20]) },
    }),
  };
  if (kind === 'pedestrian') {
    return {
      ...common,
      ...demand,
      amberS: between(random, 2, 16),
      ...(random() < 0.5 && { leadingIntervalS: pick(random, [0, between(random, 1, 7)]) }),
      ...(random() < 0.3 && { restInWalk: true }),
    };
  }
  return {
    ...common,
    ...pick<Partial<Group>>(random, [
      demand,
      demand,
      { skipWhenEmpty: true },
      { recall: 'maximum' },
    ]),
    amberS: between(random, 2, 5),
    ...(random() < 0.3 && { redAmberS: between(random, 1, 2) }),
    ...(random() < 0.25 && { flashingGreenS: between(random, 1, Math.min(4, minGreenS - 0.5)) }),
    ...(random() < 0.5 && { passageS: between(random, 0, 5) }),
  };
};

const LEGS = ['N', 'S', 'E', 'W'] as const;
type Leg = (typeof LEGS)[number];
const OPPOSITE = { N: 'S', S: 'N', E: 'W', W: 'E' } as const;

/**
 * Each leg has a through group (`N`), a left turn (`NL`) and possibly a parallel crossing (`NP`).
 * The left turn yields to the oncoming traffic and to the crossing beside it.
 */
const fourLegLayout = (random: Random): Layout => {
  const permitted = LEGS.filter(() => random() < 0.7);
  const arrows = permitted.filter(() => random() < 0.4);
  const crossed = LEGS.filter(() => random() < 0.5);
  const groupsOf = (leg: Leg): Group[] => {
    const movement = (lane: number, direction: string) => ({
      movements: [
        { link: LEGS.indexOf(leg) * 2 + lane, from: `${leg}_${lane}`, to: 'o', direction },
      ],
    });
    return [
      { ...randomGroup(random, leg, 'vehicle'), ...movement(0, 's') },
      {
        ...randomGroup(random, `${leg}L`, 'vehicle'),
        ...movement(1, 'l'),
        ...(arrows.includes(leg) && { head: 'flashingYellowArrow' as const }),
      },
      ...(crossed.includes(leg) ? [randomGroup(random, `${leg}P`, 'pedestrian')] : []),
    ];
  };
  const groups = LEGS.flatMap(groupsOf);
  const idsOf = (legs: string) =>
    groups.map(({ id }) => id).filter((id) => legs.includes(id[0] ?? ''));
  const straightOf = (leg: Leg) => idsOf(leg).filter((id) => !id.endsWith('L'));
  const crossingPairsOf = (leg: Leg) =>
    straightOf(OPPOSITE[leg]).map((id): Pair => [`${leg}L`, id]);
  const stageOf = (through: Leg[], left: Leg[]): Stage => ({
    id: [...through, ...left.map((leg) => `${leg}L`)].join('+'),
    green: [...through.flatMap(straightOf), ...left.map((leg) => `${leg}L`)],
    permissive: permitted
      .filter((leg) => !left.includes(leg))
      .filter((leg) => through.includes(arrows.includes(leg) ? OPPOSITE[leg] : leg))
      .map((leg) => `${leg}L`),
  });
  const streets = (['N', 'E'] as const).map((a) => {
    const b = OPPOSITE[a];
    const all = [stageOf([], [a, b]), stageOf([a], [a]), stageOf([a, b], []), stageOf([b], [b])];
    // Leading lefts, leading lefts of unequal length, lead-lag, and lagging lefts.
    const order = pick(random, [
      [0, 2],
      [0, 1, 2],
      [1, 2, 3],
      [2, 0],
    ]);
    return {
      stages: order.map((k) => all[k] as Stage),
      others: all.filter((_, k) => !order.includes(k)),
    };
  });
  return {
    groups,
    conflicts: [
      ...idsOf('NS').flatMap((a) => idsOf('EW').map((b): Pair => [a, b])),
      ...LEGS.filter((leg) => !permitted.includes(leg)).flatMap(crossingPairsOf),
    ],
    yields: permitted.flatMap(crossingPairsOf),
    stages: streets.flatMap(({ stages }) => stages),
    ...(random() < 0.6 && { adaptiveStages: streets.flatMap(({ others }) => others) }),
  };
};

const arbitraryLayout = (random: Random): Layout => {
  const kinds = ['vehicle', 'vehicle', 'vehicle', 'pedestrian', 'pedestrian', 'bicycle'] as const;
  const groups = Array.from({ length: 2 + Math.floor(random() * 6) }, (_, k) => {
    const group = randomGroup(random, `g${k}`, k === 0 ? 'vehicle' : pick(random, kinds));
    const hasArrow = group.kind === 'vehicle' && random() < 0.25;
    return { ...group, ...(hasArrow && { head: 'flashingYellowArrow' as const }) };
  });
  const conflicts: Pair[] = [];
  const yields: Pair[] = [];
  for (const [k, group] of groups.entries()) {
    for (const other of groups.slice(0, k)) {
      const [a, b] = shuffle(random, [group, other]) as [Group, Group];
      const relation = random();
      if (relation < 0.4) conflicts.push([a.id, b.id]);
      else if (relation < 0.75 && a.kind !== 'pedestrian') yields.push([a.id, b.id]);
    }
  }
  const table = conflictsOf({ conflicts, yields });
  const ids = groups.map(({ id }) => id);
  const stageWith = (first: string, id: string): Stage => {
    const lit = new Map<string, boolean>();
    for (const group of new Set([first, ...shuffle(random, ids).filter(() => random() < 0.8)])) {
      const isPermissive = yields.some(([turn]) => turn === group) && random() < 0.6;
      if ([...lit].every((other) => table.allows(group, isPermissive, ...other)))
        lit.set(group, isPermissive);
    }
    const permissive = ids.filter((group) => lit.get(group) === true);
    return { id, green: ids.filter((group) => lit.get(group) === false), permissive };
  };
  const stages: Stage[] = [];
  for (const id of shuffle(random, ids)) {
    const isServed = stages.some((stage) => greenGroupsOf(stage).includes(id));
    if (!isServed || random() < 0.25) stages.push(stageWith(id, `s${stages.length}`));
  }
  const adaptiveStages = ids.filter(() => random() < 0.2).map((id) => stageWith(id, `a${id}`));
  return { groups, conflicts, yields, stages, adaptiveStages };
};

/** States most intergreens. Some are shorter than the default, and some are longer. */
const randomMatrix = (random: Random, { groups, conflicts, yields }: Layout) => {
  const pairs = [...conflicts, ...yields];
  const rowOf = (ending: Group) =>
    groups
      .filter(({ id }) => hasPair(pairs, ending.id, id) || hasPair(pairs, id, ending.id))
      .filter(() => random() < 0.8)
      .map(({ id, redAmberS = 0 }) => {
        const leastS = Math.max(ending.amberS, redAmberS);
        return [id, random() < 0.2 ? leastS : between(random, leastS, leastS + 6)] as const;
      });
  return Object.fromEntries(groups.map((group) => [group.id, Object.fromEntries(rowOf(group))]));
};

/** Lists the opposing pairs, and accepts some of the traps that the stage order contains. */
const randomOpposingPairs = (random: Random, { groups, yields, stages }: Layout) => {
  const isVehicle = (id: string) => groups.some((one) => one.id === id && one.kind === 'vehicle');
  const opposing = yields.filter((pair) => pair.every(isVehicle) && random() < 0.9);
  const configured = findStageTraps(opposing, stages);
  return {
    opposing,
    yellowTraps: opposing.filter((pair) => configured.includes(pair) && random() < 0.3),
  };
};
