/**
 * Generates large intersections, as an import makes of a traffic light that controls several
 * junctions. Their intergreens span several stages, and only the file's stage order is fast.
 */
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { requiredIntergreenMs } from '../../../../simulation/timing-check/rules-oracle.ts';
import { pick, type Random } from '../../any-intersection.ts';
import { between, shuffle } from './random-intersection.ts';

const GROUPS_MAX = 48;
const STAGES_MAX = 24;
const INTERGREEN_S_MAX = 180;
/** The share of lights with many stages, which take ten times as long to run. */
const LARGE_SHARE = 0.1;

type Pair = [string, string];

const randomGroup = (random: Random, id: string, kind: Group['kind']): Group => {
  const minGreenS = between(random, 2, pick(random, [5, 5, 12]));
  const isCrossing = kind === 'pedestrian';
  const demands = isCrossing
    ? [{ onCall: true }, { onCall: true }, { restInWalk: true }]
    : [{}, {}, {}, { onCall: true }, { skipWhenEmpty: true }, { recall: 'minimum' as const }];
  return {
    id,
    kind,
    minGreenS,
    maxGreenS: minGreenS + between(random, 0, 60),
    amberS: between(random, 2, isCrossing ? 8 : 4),
    redClearanceS: between(random, 0, 1),
    ...pick<Partial<Group>>(random, [{}, ...demands]),
    ...(!isCrossing && random() < 0.1 && { redAmberS: 1 }),
  };
};

/** Each stage has a vehicle group of its own. The others run in several stages, mostly consecutive. */
const randomStages = (random: Random, groups: readonly Group[], count: number): Stage[] => {
  const stages = Array.from({ length: count }, (_, k) => ({ id: `s${k}`, green: [`g${k}`] }));
  for (const { id } of groups.slice(count)) {
    const first = Math.floor(random() * count);
    const length = 1 + Math.floor(random() ** 4 * count);
    const indices = Array.from({ length }, (_, k) => (first + k) % count);
    if (random() < 0.2) indices.push(Math.floor(random() * count));
    for (const index of new Set(indices)) stages[index]?.green.push(id);
  }
  return stages;
};

export const randomJoinedLight = (random: Random): Intersection => {
  const [fewest, most] = random() < LARGE_SHARE ? [8, STAGES_MAX] : [2, 7];
  const count = fewest + Math.floor(random() * (most - fewest + 1));
  const length = count + Math.floor(random() * (Math.min(3 * count, GROUPS_MAX) - count + 1));
  const groups = Array.from({ length }, (_, k) =>
    randomGroup(random, `g${k}`, k >= count && random() < 0.35 ? 'pedestrian' : 'vehicle'),
  );
  const stages = randomStages(random, groups, count);
  const density = pick(random, [0.4, 0.8, 1]);
  const conflicts = groups.flatMap(({ id: a }, k) =>
    groups
      .slice(0, k)
      .filter(({ id: b }) => !stages.some(({ green }) => green.includes(a) && green.includes(b)))
      .flatMap(({ id: b }): Pair[] => (random() < density ? [[a, b]] : [])),
  );
  const layout: Intersection = {
    id: 'x',
    node: 'n1',
    position: [0, 0],
    groups: shuffle(random, groups),
    conflicts,
    yields: [],
    stages,
  };
  return { ...layout, intergreensS: randomIntergreens(random, layout) };
};

/** Most long intergreens are a part of the gap that the file's order leaves. A few are arbitrary. */
const randomIntergreens = (random: Random, layout: Intersection) => {
  const greens = runMinimumCycles(layout, 3);
  const [gapShare, arbitraryShare] = [pick(random, [0, 0.3, 1]), pick(random, [0, 0, 0.5, 2])];
  const pairs = layout.conflicts.flatMap(([a, b]): Pair[] => [
    [a, b],
    [b, a],
  ]);
  const intergreensS: Record<string, Record<string, number>> = {};
  for (const [a, b] of pairs) {
    const gapsS = (greens.get(a) ?? []).flatMap(({ untilS }) =>
      (greens.get(b) ?? []).flatMap(({ fromS }) => (fromS > untilS ? [fromS - untilS] : [])),
    );
    const drawnS =
      random() < arbitraryShare / pairs.length
        ? between(random, 0, INTERGREEN_S_MAX)
        : random() < gapShare
          ? Math.floor(Math.min(...gapsS) * pick(random, [1, random()]))
          : 0;
    const { amberS = 0 } = layout.groups.find(({ id }) => id === a) ?? {};
    if (drawnS <= amberS + 1) continue;
    intergreensS[a] = { ...intergreensS[a], [b]: Math.min(drawnS, INTERGREEN_S_MAX) };
  }
  return intergreensS;
};

interface Run {
  readonly fromS: number;
  untilS: number;
}

/**
 * Returns the greens of the file's order, without the controller's code. A stage ends once the
 * groups that end with it have had their minimum, and each group starts as early as it may. A walk
 * that does not rest gets only its minimum.
 */
export const runMinimumCycles = (intersection: Intersection, cycles: number) => {
  const { groups, stages, conflicts } = intersection;
  const conflicting = new Set(conflicts.flatMap(([a, b]) => [`${a} ${b}`, `${b} ${a}`]));
  const greens = new Map(groups.map(({ id }): [string, Run[]] => [id, []]));
  const lastOf = ({ id }: Group) => greens.get(id)?.at(-1);
  let [lit, nowS]: [Group[], number] = [[], 0];
  for (const stage of Array.from({ length: cycles }, () => stages).flat()) {
    const wanted = groups.filter(({ id }) => greenGroupsOf(stage).includes(id));
    const ending = lit.filter((group) => !wanted.includes(group));
    const minimumOf = (group: Group) => (lastOf(group)?.fromS ?? 0) + group.minGreenS;
    const endS = Math.max(nowS, ...ending.map(minimumOf));
    for (const group of ending) {
      const isShortWalk = group.kind === 'pedestrian' && !group.restInWalk;
      (lastOf(group) as Run).untilS = isShortWalk ? minimumOf(group) : endS;
    }
    for (const group of wanted.filter((one) => !lit.includes(one))) {
      const readyS = groups.flatMap((other) => {
        const { untilS = Number.NEGATIVE_INFINITY } = lastOf(other) ?? {};
        if (other === group) return untilS + group.amberS + 1 + (group.redAmberS ?? 0);
        if (!conflicting.has(`${other.id} ${group.id}`)) return [];
        return untilS + requiredIntergreenMs(intersection, other, group) / 1000;
      });
      const fromS = Math.max(endS + (group.redAmberS ?? 0), ...readyS);
      greens.get(group.id)?.push({ fromS, untilS: Number.POSITIVE_INFINITY });
      nowS = Math.max(nowS, fromS);
    }
    lit = wanted;
  }
  return greens;
};

/** Returns the longest wait of the file's order, from the end of a green to the group's next. */
export const computeConfiguredWaitS = (intersection: Intersection): number =>
  Math.max(
    ...[...runMinimumCycles(intersection, 5).values()].flatMap((runs) =>
      runs.map(({ fromS }, k) => fromS - (runs[k - 1]?.untilS ?? 0)),
    ),
  );
