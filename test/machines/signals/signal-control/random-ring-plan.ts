/**
 * Generates eight-phase crossroads with missing phases, lead-lag, recalls and overlaps, both as a
 * timing sheet and as an intersection with its plan.
 */
import { conflictsOf } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import type { SheetPhase, TimingSheet } from '../../../../simulation/timing-check/plan-oracle.ts';
import { pick, type Random } from '../../any-intersection.ts';
import { vehicles } from './dual-ring.ts';
import { between } from './random-intersection.ts';

export interface RingPlan {
  readonly sheet: TimingSheet;
  readonly intersection: Intersection;
  readonly plan: IntersectionPlan;
}

/**
 * The stages besides those of the plan. `rings` are the other combinations of phases. `maximal`
 * also gives an arrow to every overlap that fits, as files from earlier SUMO imports do. Both have
 * geometric conflicts. `phased` has the stages of `rings`, and derives its conflicts from them, as the
 * Synchro import does.
 */
export type ExtraStages = 'rings' | 'maximal' | 'phased';

/** `feeds` is the approach whose through traffic leaves on the same street as this right turn. */
const APPROACHES = [
  { name: 'E', oncoming: 'W', feeds: 'S', overlapped: 'N', side: 0, ring: 0 },
  { name: 'W', oncoming: 'E', feeds: 'N', overlapped: 'S', side: 0, ring: 1 },
  { name: 'N', oncoming: 'S', feeds: 'E', overlapped: 'W', side: 1, ring: 0 },
  { name: 'S', oncoming: 'N', feeds: 'W', overlapped: 'E', side: 1, ring: 1 },
] as const;
const CLEARANCE_S = { s: 6, l: 5 };
const MIN_GREEN_S = 5;

type Pair = [string, string];

interface Phase extends Pick<SheetPhase, 'id' | 'ring' | 'side' | 'recall'> {
  readonly fromS: number;
  readonly untilS: number;
  readonly clearanceS: number;
}

/** A turn, and the phases beside which it is protected and permissive. */
interface Turn {
  readonly id: string;
  readonly protectedBy: readonly string[];
  readonly permittedBy: readonly string[];
}

const drawPhases = (random: Random): Phase[] => {
  const [mainS = 0, sideS = 0] = [0, 1].map(() => Math.round(between(random, 36, 60)));
  return APPROACHES.flatMap(({ name, oncoming, side, ring }): Phase[] => {
    const [fromS, untilS] = side === 0 ? [0, mainS] : [mainS, mainS + sideS];
    const leftS = random() < 0.2 ? 0 : pick(random, [12, 12, 13, 16, 20]);
    const isLagging = random() < 0.35;
    const middleS = isLagging ? untilS - leftS : fromS + leftS;
    const [first, second] = [
      { fromS, untilS: middleS },
      { fromS: middleS, untilS },
    ];
    const through: Phase = {
      id: `${name}-s`,
      ring,
      side,
      recall: side === 0 ? 'coordinated' : pick(random, ['none', 'none', 'minimum', 'maximum']),
      clearanceS: CLEARANCE_S.s,
      ...(isLagging ? first : second),
    };
    const left: Phase = {
      id: `${oncoming}-l`,
      ring,
      side,
      recall: pick(random, ['none', 'none', 'none', 'none', 'minimum', 'maximum']),
      clearanceS: CLEARANCE_S.l,
      ...(isLagging ? second : first),
    };
    return leftS === 0 ? [through] : [through, left];
  });
};

/** A left turn is permissive only on a street without a lagging turn, which would be a yellow trap. */
const drawTurns = (random: Random, phases: readonly Phase[]) => {
  const has = (id: string) => phases.some((phase) => phase.id === id);
  const isPermitted = [0, 1].map((side) => {
    const own = phases.filter((phase) => phase.side === side);
    const startS = Math.min(...own.map(({ fromS }) => fromS));
    return own.every(({ id, fromS }) => id.endsWith('s') || fromS === startS) && random() < 0.7;
  });
  const lefts = APPROACHES.map(({ name, oncoming, side }) => ({
    id: `${name}-l`,
    protectedBy: [`${name}-l`].filter(has),
    permittedBy: isPermitted[side] ? [`${name}-s`, `${oncoming}-s`] : [],
  })).filter(({ protectedBy, permittedBy }) => protectedBy.length + permittedBy.length > 0);
  const overlaps = APPROACHES.flatMap(({ name, overlapped }): Turn[] => {
    const [id, arrow, through] = [`${name}-r`, `${overlapped}-l`, `${name}-s`];
    if (!has(arrow) || random() < 0.35) return [];
    return [
      pick(random, [
        { id, protectedBy: [arrow], permittedBy: [through] },
        { id, protectedBy: [arrow], permittedBy: [through] },
        { id, protectedBy: [arrow, through], permittedBy: [] },
        { id, protectedBy: [arrow], permittedBy: [] },
      ]),
    ];
  });
  return { lefts, overlaps };
};

/** A right turn meets the oncoming left turn only if they enter the same lane. */
const listPairs = (ids: readonly string[], { sharesLanes }: { sharesLanes: boolean }) => {
  const exists = (pair: Pair) => pair.every((id) => ids.includes(id));
  const opposing = APPROACHES.map(({ name, oncoming }): Pair => [`${name}-l`, `${oncoming}-s`]);
  const merging = APPROACHES.map(({ name, oncoming }): Pair => [`${name}-l`, `${oncoming}-r`]);
  const crossing = ['E-s', 'E-l', 'W-s', 'W-l'].flatMap((a) =>
    ['N-s', 'N-l', 'S-s', 'S-l'].map((b): Pair => [a, b]),
  );
  const feeding = APPROACHES.map(({ name, feeds }): Pair => [`${name}-r`, `${feeds}-s`]);
  const yields = [...opposing, ...(sharesLanes ? merging : [])].filter(exists);
  return {
    conflicts: [...yields, ...[...crossing, ...feeding].filter(exists)],
    yields,
    opposing: opposing.filter(exists),
  };
};

/** Groups conflict unless a stage protects both. A permissive turn yields to those beside it. */
const derivePairs = (ids: readonly string[], stages: readonly Stage[]) => {
  const pairs = ids.flatMap((a) => ids.flatMap((b): Pair[] => (a === b ? [] : [[a, b]])));
  const apart = pairs.filter((pair) =>
    stages.every(({ green }) => !pair.every((id) => green.includes(id))),
  );
  const yields = apart.filter(([a, b]) =>
    stages.some(
      ({ green, permissive = [] }) =>
        permissive.includes(a) && [...green, ...permissive].includes(b),
    ),
  );
  const isOpposing = ([a, b]: Pair) =>
    APPROACHES.some(({ name, oncoming }) => a === `${name}-l` && b === `${oncoming}-s`);
  return {
    conflicts: apart.filter(([a, b]) => a < b),
    yields,
    opposing: yields.filter(isOpposing),
  };
};

const buildStage = (running: readonly Phase[], turns: readonly Turn[]): Stage => {
  const ids = running.map(({ id }) => id);
  const runs = (id: string) => ids.includes(id);
  const arrows = turns.filter(({ protectedBy }) => protectedBy.some(runs));
  const permitted = turns.filter(
    (turn) => !arrows.includes(turn) && turn.permittedBy.length > 0 && turn.permittedBy.every(runs),
  );
  return {
    id: ids.join('+'),
    green: [...new Set([...ids, ...arrows.map(({ id }) => id)])],
    permissive: permitted.map(({ id }) => id),
  };
};

export const drawRingPlan = (random: Random, extra: ExtraStages): RingPlan => {
  const phases = drawPhases(random);
  const { lefts, overlaps } = drawTurns(random, phases);
  const turns = [...lefts, ...overlaps];
  const ids = [...new Set([...phases, ...turns].map(({ id }) => id))];
  const groups = ids.map((id, link): Group => {
    const [from = '', direction = ''] = id.split('-');
    const { recall = 'none' } = phases.find((phase) => phase.id === id) ?? {};
    return vehicles(id, {
      minGreenS: MIN_GREEN_S,
      amberS: direction === 's' ? 4 : 3,
      redClearanceS: direction === 'r' && extra !== 'phased' ? 1 : 2,
      ...(recall === 'minimum' || recall === 'maximum' ? { recall } : { skipWhenEmpty: true }),
      movements: [
        { link, from: `${from}_${'rsl'.indexOf(direction)}`, to: `exit${link}_0`, direction },
      ],
    });
  });
  const pairs = listPairs(ids, { sharesLanes: random() < 0.4 });
  const edgesS = [...new Set(phases.map(({ untilS }) => untilS))].sort((a, b) => a - b);
  const steps = edgesS.map((endS, k) => {
    const running = phases.filter(({ fromS, untilS }) => fromS < endS && endS <= untilS);
    return { stage: buildStage(running, turns), splitS: endS - (edgesS[k - 1] ?? 0) };
  });
  const stages = steps.map(({ stage }) => stage);
  const combinations = phases.flatMap((a) =>
    phases.flatMap((b) => (a.side === b.side && a.ring < b.ring ? buildStage([a, b], turns) : [])),
  );
  const table = conflictsOf(pairs);
  const fill = ({ id, green, permissive = [] }: Stage): Stage => {
    const added = overlaps
      .map((overlap) => overlap.id)
      .filter((one) => !green.includes(one))
      .filter((one) => green.every((other) => table.allows(one, false, other, false)));
    const others = permissive.filter((one) => !added.includes(one));
    return { id: `${id}+r`, green: [...green, ...added], permissive: others };
  };
  const toKey = ({ green, permissive }: Stage) => `${green} ${permissive}`;
  const adaptiveStages = (extra === 'maximal' ? combinations.map(fill) : combinations).filter(
    (stage) => !stages.some((other) => toKey(other) === toKey(stage)),
  );
  const cycleS = edgesS.at(-1) ?? 0;
  const offsetS = Math.floor(random() * cycleS);
  const isFixed = random() < 0.5;
  const idsWhere = (isCoordinated: boolean) =>
    phases.flatMap(({ id, recall }) => ((recall === 'coordinated') === isCoordinated ? id : []));
  return {
    sheet: {
      cycleMs: 1000 * cycleS,
      clearanceMs: 1000 * CLEARANCE_S.s,
      phases: phases.map(({ fromS, untilS, clearanceS, ...phase }) => ({
        ...phase,
        green: {
          fromMs: 1000 * (offsetS + fromS),
          untilMs: 1000 * (offsetS + untilS - clearanceS),
        },
        minGreenMs: 1000 * MIN_GREEN_S,
      })),
      overlaps: overlaps.map(({ id, protectedBy }) => ({ id, parents: protectedBy })),
    },
    intersection: {
      id: 'x',
      node: 'n1',
      position: [0, 0],
      control: 'coordinated',
      maxWaitS: 600,
      groups,
      ...pairs,
      ...(extra === 'phased' && derivePairs(ids, combinations)),
      intergreensS: {},
      stages,
      ...(adaptiveStages.length > 0 && { adaptiveStages }),
    },
    plan: {
      id: 'x',
      offsetS,
      splits: steps.map(({ stage, splitS }) => ({ stage: stage.id, splitS })),
      coordinated: idsWhere(true),
      ...(isFixed && { fixedForceOffs: idsWhere(false) }),
    },
  };
};
