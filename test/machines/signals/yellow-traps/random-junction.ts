/**
 * Generates four-leg junctions with permitted turns, in every way that a district file can write
 * one: on either side of the road, with and without lane numbers, compass names and directions.
 */
import { conflictsOf } from '../../../../protocol/district/check-intersection.ts';
import type { Group, NumberedIntersection, Stage } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { hasPair } from '../../../../protocol/district/signal-rules.ts';
import type { Random } from '../../../../simulation/district/random.ts';

type Pair = [string, string];
/** The far-side turn shares the through green, has a circular green of its own, or has an arrow. */
const TURNS = [
  'shared',
  'shared',
  'circular',
  'permissive',
  'fiveSection',
  'flashingYellowArrow',
  'protected',
] as const;

export const drawJunction = (random: Random): NumberedIntersection => {
  const drivingSide = random.pick(['right', 'right', 'left'] as const);
  const [far, near] = drivingSide === 'right' ? (['l', 'r'] as const) : (['r', 'l'] as const);
  const naming = random.pick(['compass', 'compass', 'noDirections', 'streets'] as const);
  const hasLanes = random.chance(0.5);
  const tenths = (low: number, high: number) => Math.round(10 * random.between(low, high)) / 10;
  const createMovement = (leg: number, direction: 'l' | 's' | 'r') => {
    const exit = (leg + ' lsr'.indexOf(direction)) % 4;
    const lane = hasLanes ? `_${[near, 's', far].indexOf(direction)}` : '';
    return {
      link: 3 * leg + 'lsr'.indexOf(direction),
      from: (naming === 'streets' ? `in${leg}` : 'NESW'.charAt(leg)) + lane,
      to: naming === 'streets' ? `out${exit}` : 'NESW'.charAt(exit),
      ...(naming !== 'noDirections' && { direction }),
    };
  };
  const createGroup = (id: string, movements: ReturnType<typeof createMovement>[]): Group => ({
    id,
    kind: 'vehicle',
    minGreenS: random.pick([5, 5, 8, 12]),
    maxGreenS: random.pick([15, 30]),
    amberS: tenths(3, 5),
    redClearanceS: tenths(1, 3),
    ...(random.chance(0.2) && { recall: 'minimum' as const }),
    ...(random.chance(0.2) && { redAmberS: 1 }),
    ...(random.chance(0.1) && { flashingGreenS: 3 }),
    movements,
  });
  const legs = [0, 1, 2, 3].map((leg) => {
    const kind = random.pick(naming === 'noDirections' ? TURNS.slice(0, 3) : TURNS);
    const [through, turn, walk] = [`t${leg}`, kind === 'shared' ? `t${leg}` : `f${leg}`, `w${leg}`];
    const own = [
      createMovement(leg, 's'),
      ...(random.chance(0.7) ? [createMovement(leg, near)] : []),
      ...(kind === 'shared' ? [createMovement(leg, far)] : []),
    ];
    const head = kind === 'fiveSection' || kind === 'flashingYellowArrow' ? { head: kind } : {};
    const hasWalk = random.chance(0.5);
    const crossing: Group = {
      id: walk,
      kind: 'pedestrian',
      minGreenS: 7,
      maxGreenS: 7,
      amberS: tenths(6, 16),
      redClearanceS: 2,
      onCall: random.chance(0.7),
    };
    const groups = [
      createGroup(through, own),
      ...(kind === 'shared' ? [] : [{ ...createGroup(turn, [createMovement(leg, far)]), ...head }]),
      ...(hasWalk ? [crossing] : []),
    ];
    const isByLaw = kind === 'shared' || kind === 'circular';
    return { kind, through, turn, walks: hasWalk ? [walk] : [], groups, isByLaw };
  });
  type Leg = (typeof legs)[number];
  const opposite = (leg: Leg) => legs[(legs.indexOf(leg) + 2) % 4] as Leg;
  const idsOf = (...some: Leg[]) => some.flatMap(({ groups }) => groups.map(({ id }) => id));
  const meetings = (leg: Leg) =>
    [opposite(leg).through, ...opposite(leg).walks].map((id): Pair => [leg.turn, id]);
  const [north, east, south, west] = legs as [Leg, Leg, Leg, Leg];
  const conflicts = [
    ...idsOf(north, south).flatMap((a) => idsOf(east, west).map((b): Pair => [a, b])),
    ...legs.filter(({ isByLaw }) => !isByLaw).flatMap(meetings),
  ];
  const yields = legs.flatMap((leg) => {
    if (leg.kind === 'protected') return [];
    return leg.isByLaw
      ? meetings(leg)
          .slice(1)
          .filter(() => random.chance(0.5))
      : meetings(leg);
  });
  const { allows } = conflictsOf({ conflicts, yields });
  const createStage = (id: string, ids: readonly string[]): Stage => {
    const lit = [...new Set(ids)];
    const permissive = lit.filter((one) => lit.some((other) => hasPair(yields, one, other)));
    return { id, green: lit.filter((one) => !permissive.includes(one)), permissive };
  };
  const roads = [north, east].map((first) => {
    const both = [first, opposite(first)];
    const shown = both.flatMap(({ kind, through, turn, walks }) => [
      through,
      ...walks,
      ...(kind === 'protected' ? [] : [turn]),
    ]);
    const main = createStage(`${first.through}+`, shown);
    const alone = both.map((leg) => createStage(leg.through, [leg.through, leg.turn]));
    // Every order begins with the arrows that it has, which is no trap.
    const leading = both.filter(({ isByLaw }) => !isByLaw);
    const [one, other] = leading.map(({ turn }) => turn);
    const isDual = one !== undefined && other !== undefined && allows(one, false, other, false);
    const arrows = isDual ? [createStage(`${one}+${other}`, [one, other])] : [];
    const leads = isDual ? arrows : leading.map((leg) => alone[both.indexOf(leg)] as Stage);
    return { stages: [...leads, main], others: alone.filter((stage) => !leads.includes(stage)) };
  });
  const isVehiclePair = (pair: Pair) => pair.every((id) => !id.startsWith('w'));
  return {
    id: 'x',
    node: 'n1',
    position: [0, 0],
    drivingSide,
    groups: legs.flatMap(({ groups }) => groups),
    conflicts,
    yields,
    yieldsByLaw: legs
      .filter(({ isByLaw }) => isByLaw)
      .map((leg) => [leg.turn, opposite(leg).through]),
    ...(random.chance(0.5) && {
      opposing: yields.filter((pair) => isVehiclePair(pair) && random.chance(0.8)),
    }),
    stages: roads.flatMap(({ stages }) => stages),
    adaptiveStages: roads.flatMap(({ others }) => others),
  };
};

/** Returns a plan that gives every stage 35 s. */
export const createPlan = ({ id, stages }: NumberedIntersection): Plan => {
  const splits = stages.map((stage) => ({ stage: stage.id, splitS: 35 }));
  return { id: 'p', cycleS: 35 * stages.length, intersections: [{ id, offsetS: 0, splits }] };
};
