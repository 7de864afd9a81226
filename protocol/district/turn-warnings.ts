/** Timing warnings about permissive turns: yellow traps, signal heads and late walks. */
import type { Problem } from '../assert.ts';
import { findLateWalks } from './cycle-greens.ts';
import { findUnenforcedRules, listCrossingPairs } from './default-rules.ts';
import type { Group, Intersection, Stage } from './district.ts';
import { findUnstatedNearSidePairs } from './near-side-turns.ts';
import { isProgramTrap, isStageTrap, listPermittedTurns } from './permitted-turns.ts';
import { greenGroupsOf } from './queries.ts';
import { classifyFiveSectionHeads, sharedFacesOf } from './shared-faces.ts';
import { adjacentPairsOf, hasPair } from './signal-rules.ts';
import type { TimingWarning } from './timing-warning.ts';

/** A cyclic order of stages, and where the file states it. */
export interface StageOrder {
  readonly name: string;
  readonly path: Problem['path'];
  readonly stages: readonly Stage[];
}

const TIMETABLE_PATH = ['programs', 0, 'timetable'];

export const findTurnWarnings = (
  intersection: Intersection,
  planOrders: readonly StageOrder[],
): TimingWarning[] => {
  const { stages } = intersection;
  const orders = [{ name: 'the stage order', path: ['stages'], stages }, ...planOrders];
  return [
    ...findTrapWarnings(intersection, orders),
    ...findHeadWarnings(intersection),
    ...findUnsharedFaces(intersection),
    ...findSharedGreens(intersection).map(
      (group): TimingWarning => ({
        code: 'sharedGreen',
        path: ['groups', intersection.groups.indexOf(group)],
        message: `${group.id} shows its protected and its permissive green on one bulb, which must not be an arrow; set head to fiveSection or flashingYellowArrow`,
      }),
    ),
    ...findLateWalkWarnings(intersection, orders),
    ...findUnenforcedRules(intersection).map(({ pair: _, ...warning }) => warning),
    ...findNearSideWarnings(intersection),
  ];
};

/** Reports each pair once, at the first sequence that contains its trap. */
const findTrapWarnings = (
  intersection: Intersection,
  orders: readonly StageOrder[],
): TimingWarning[] => {
  const timetable = intersection.programs?.[0]?.timetable;
  const rules = listPermittedTurns(intersection);
  const faces = sharedFacesOf(intersection);
  return rules.flatMap((rule): TimingWarning[] => {
    const { turn, oncoming, isAccepted } = rule;
    const repeats = (head: string) =>
      rules.some((one) => one.turn === head && one.oncoming === oncoming);
    if (faces.some(([head, through]) => through === turn && repeats(head))) return [];
    const source =
      timetable && isProgramTrap(rule, timetable)
        ? { name: 'the program', path: [...TIMETABLE_PATH, 'greens', turn] }
        : orders.find(({ stages }) => isStageTrap(rule, stages));
    if (isAccepted) {
      const { name, path } = source ?? { name: 'the file', path: ['yellowTraps'] };
      const message = `${name} lets the permissive green of ${turn} end while ${oncoming} stays green (yellow trap); end both together, or keep a flashingYellowArrow on`;
      return [{ code: 'yellowTrap', path, message }];
    }
    const { head } = intersection.groups.find(({ id }) => id === turn) ?? {};
    if (!source || head === 'flashingYellowArrow') return [];
    const message = `${source.name} has a yellow trap, which the controller avoids by interrupting ${oncoming} when ${turn} ends; reorder the stages, or use a flashingYellowArrow head`;
    return [{ code: 'avoidedYellowTrap', path: source.path, message }];
  });
};

/** Returns the turns whose protected and permissive greens look the same. */
export const findSharedGreens = ({
  groups,
  stages,
  adaptiveStages = [],
}: Pick<Intersection, 'groups' | 'stages' | 'adaptiveStages'>): Group[] => {
  const all = [...stages, ...adaptiveStages];
  return groups.filter(
    ({ id, kind, head, movements = [] }) =>
      kind === 'vehicle' &&
      head === undefined &&
      movements.every(({ direction }) => direction !== 's') &&
      all.some(({ green }) => green.includes(id)) &&
      all.some(({ permissive }) => permissive?.includes(id)),
  );
};

const findHeadWarnings = (intersection: Intersection): TimingWarning[] => {
  const adjacent = adjacentPairsOf(intersection);
  const stages = [...intersection.stages, ...(intersection.adaptiveStages ?? [])];
  return intersection.groups.flatMap(({ id }, g): TimingWarning[] => {
    const throughs = adjacent.flatMap(([turn, through]) => (turn === id ? [through] : []));
    const stage = stages.find(
      (one) =>
        one.permissive?.includes(id) && !greenGroupsOf(one).some((lit) => throughs.includes(lit)),
    );
    if (!stage || throughs.length === 0) return [];
    const message = `stage ${stage.id} gives ${id} a permissive green beside the red of ${throughs.join(', ')}; use a flashingYellowArrow head, or remove ${id} from the stage`;
    return [{ code: 'turnBesideRed', path: ['groups', g], message }];
  });
};

const findUnsharedFaces = (intersection: Intersection): TimingWarning[] =>
  classifyFiveSectionHeads(intersection).flatMap((head): TimingWarning[] => {
    if (!('obstacle' in head)) return [];
    const g = intersection.groups.findIndex(({ id }) => id === head.turn);
    const message = `the five-section head of ${head.turn} cannot repeat its through signal (MUTCD 4F.07), because ${head.obstacle}; correct that, or use a flashingYellowArrow head`;
    return [{ code: 'unsharedFace', path: ['groups', g, 'head'], message }];
  });

const findLateWalkWarnings = (
  intersection: Intersection,
  orders: readonly StageOrder[],
): TimingWarning[] => {
  const timetable = intersection.programs?.[0]?.timetable;
  const lateWalks = timetable ? findLateWalks(intersection, timetable) : [];
  return listCrossingPairs(intersection).flatMap(([turn, crossing]): TimingWarning[] => {
    if (hasPair(lateWalks, turn, crossing)) {
      const message = `the program starts the walk of ${crossing} after the green of ${turn}, which yields to it; start the walk first`;
      return [{ code: 'lateWalk', path: [...TIMETABLE_PATH, 'greens', crossing], message }];
    }
    const order = orders.find(({ stages }) =>
      stages.some((stage, k) => {
        const [before, after] = [greenGroupsOf(stages.at(k - 1) ?? stage), greenGroupsOf(stage)];
        const isContinuing = stages.at(k - 1)?.permissive?.includes(turn) && after.includes(turn);
        return isContinuing && after.includes(crossing) && !before.includes(crossing);
      }),
    );
    if (!order) return [];
    const message = `${order.name} starts the walk of ${crossing} during the green of ${turn}, so the controller interrupts ${turn}; start both in the same stage`;
    return [{ code: 'lateWalk', path: order.path, message }];
  });
};

const findNearSideWarnings = (intersection: Intersection): TimingWarning[] =>
  findUnstatedNearSidePairs(intersection).map(([turn, oncoming]) => {
    const opposed = (intersection.adaptiveStages ?? [])
      .filter((stage) => stage.green.includes(oncoming) && greenGroupsOf(stage).includes(turn))
      .map(({ id }) => id);
    return {
      code: 'unstatedOpposing',
      path: [intersection.opposing ? 'opposing' : 'yields'],
      message:
        `${turn} waits for ${oncoming}, which turns into the same street, but the lamp driver does not prevent that yellow trap; ` +
        `import the file again, or list [${turn}, ${oncoming}] in yields and opposing, and in yellowTraps if the sequence has that trap` +
        (opposed.length > 0 ? `, and delete ${opposed.join(', ')} from adaptiveStages` : ''),
    };
  });
