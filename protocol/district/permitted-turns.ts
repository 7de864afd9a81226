/**
 * The pairs to which the yellow trap rule applies: every signal group on whose green drivers turn
 * through gaps, with the traffic that they wait for. The controller ends such greens together, and
 * real lamps refuse a sequence that does not.
 *
 * The movements decide, however the file lists a pair: in `opposing`, in `yields`, in `yieldsByLaw`
 * or not at all. A far-side turn waits for the oncoming near-side turn into the same street, and for
 * every through movement of its junction that may be green beside it and leaves by another street.
 * That needs no bearings, because any other such movement is a conflict, or gives way itself.
 *
 * The safety checker finds its pairs with code of its own (`protocol/cabinet/trap-checks.ts`).
 */
import { conflictsOf } from './check-intersection.ts';
import type {
  CycleGreens,
  DrivingSide,
  Group,
  Intersection,
  NumberedIntersection,
  Stage,
} from './district.ts';
import {
  createJunctionTest,
  isOpposite,
  listDirectedRoutes,
  type Route,
} from './movement-geometry.ts';
import { findNearSidePairs, inferDrivingSide } from './near-side-turns.ts';
import { streetOf } from './queries.ts';
import { circularPairsOf } from './shared-faces.ts';
import {
  findCycleGreenTraps,
  findStageTraps,
  type GroupPair,
  hasPair,
  opposingPairsOf,
} from './signal-rules.ts';

export interface PermittedTurn {
  readonly turn: string;
  readonly oncoming: string;
  /** True if drivers turn through gaps on every green of `turn`, not only on a permissive one. */
  readonly isCircular: boolean;
  /** True if `yellowTraps` lets the configured sequence trap the turn. */
  readonly isAccepted: boolean;
}

type Layout = Intersection & Pick<NumberedIntersection, 'drivingSide' | 'yieldsByLaw'>;

/**
 * Lists the permitted turns of an intersection. The description that nodes get lacks `drivingSide`.
 * If nothing else tells the side, traffic keeps right, as in a file without that field. The turns of
 * left-hand traffic then count too, except those that the configured sequence traps: real lamps
 * refuse such a sequence if the file says `left`.
 */
export const listPermittedTurns = (layout: Layout): PermittedTurn[] => {
  const side = layout.drivingSide ?? inferDrivingSide(layout);
  const derived = side
    ? deriveTurns(layout, side)
    : [
        ...deriveTurns(layout, 'right'),
        ...deriveTurns(layout, 'left').filter((one) => !isConfiguredTrap(one, layout)),
      ];
  const stated = opposingPairsOf(layout).map((pair) => toTurn(layout, pair, false));
  const turns = mergeTurns([...stated, ...derived]);
  const faces = turns.flatMap((one) =>
    circularPairsOf(layout, [[one.turn, one.oncoming]]).map(([through]) => ({
      ...one,
      turn: through,
      isCircular: true,
    })),
  );
  return mergeTurns([...turns, ...faces]);
};

const toTurn = (
  { yellowTraps = [] }: Layout,
  [turn, oncoming]: GroupPair,
  isCircular: boolean,
): PermittedTurn => ({
  turn,
  oncoming,
  isCircular,
  isAccepted: hasPair(yellowTraps, turn, oncoming),
});

/** Keeps one entry for each pair, with the strictest of its rules. */
const mergeTurns = (turns: readonly PermittedTurn[]): PermittedTurn[] =>
  [...Map.groupBy(turns, ({ turn, oncoming }) => `${turn} ${oncoming}`).values()].map((same) => ({
    ...(same[0] as PermittedTurn),
    isCircular: same.some(({ isCircular }) => isCircular),
    isAccepted: same.every(({ isAccepted }) => isAccepted),
  }));

const deriveTurns = (layout: Layout, side: DrivingSide): PermittedTurn[] => {
  const { allows, yields } = conflictsOf(layout);
  const routes = listDirectedRoutes(layout);
  const { yieldsByLaw = [] } = layout;
  const isAtOneJunction = createJunctionTest(layout);
  const isSameJunction = (a: Route, b: Route) =>
    isAtOneJunction(a, b) || hasPair(yieldsByLaw, a.group.id, b.group.id);
  const [farSide, nearSide] = side === 'right' ? ['l', 'r'] : ['r', 'l'];
  const going = (...letters: string[]) =>
    routes.filter(
      ({ group, direction = '' }) =>
        group.kind === 'vehicle' && letters.includes(direction.toLowerCase()),
    );
  const [farTurns, nearTurns] = [going(farSide, 't'), going(nearSide)];
  const throughs = routes.filter(({ direction }) => direction === 's');
  // Where the main road bends, its traffic makes half a turn.
  const bends = routes.filter(
    ({ from, direction }) =>
      (direction === 'L' || direction === 'R') &&
      throughs.every((one) => streetOf(one.from) !== streetOf(from)),
  );
  // The through traffic of a side street can have a permissive green, on which it gives way itself.
  const givesWay = ({ group }: Route, turn: Route) => {
    const own = throughs.filter((one) => one.group === group);
    return (
      yields(group.id, turn.group.id) &&
      !yields(turn.group.id, group.id) &&
      own.length > 0 &&
      !own.some((through) => isOpposite(layout, turn, through)) &&
      !going(farSide).some((one) => one.group === group)
    );
  };
  const listMeetings = (others: readonly Route[], meets: (turn: Route, other: Route) => boolean) =>
    farTurns.flatMap((turn) =>
      others
        .filter(
          (other) => other.group !== turn.group && streetOf(other.from) !== streetOf(turn.from),
        )
        .filter((other) => meets(turn, other) && allows(turn.group.id, true, other.group.id, true))
        .filter((other) => !givesWay(other, turn))
        .map((other) => {
          const isCircular = allows(turn.group.id, false, other.group.id, true);
          return toTurn(layout, [turn.group.id, other.group.id], isCircular);
        }),
    );
  const merges = (turn: Route, other: Route) => streetOf(turn.to) === streetOf(other.to);
  const crossing = [
    // A U-turn merges with the oncoming traffic, and any other turn crosses it.
    ...listMeetings(
      throughs,
      (a, b) => merges(a, b) === (a.direction === 't') && isSameJunction(a, b),
    ),
    ...listMeetings(
      bends,
      (a, b) => streetOf(b.to) === streetOf(a.from) && streetOf(b.from) !== streetOf(a.to),
    ),
  ];
  // A green arrow may run beside the oncoming near-side turn if the two enter different lanes.
  const hasArrow = (id: Group['id']) =>
    !crossing.some(({ turn, isCircular }) => turn === id && isCircular) &&
    [...throughs, ...nearTurns].every(({ group }) => group.id !== id);
  return [
    ...crossing,
    ...listMeetings(nearTurns, (a, b) => a.direction !== 't' && merges(a, b)).filter(
      ({ turn, oncoming, isCircular }) => (isCircular ? !hasArrow(turn) : yields(turn, oncoming)),
    ),
    ...findNearSidePairs({ ...layout, drivingSide: side }).map((pair) =>
      toTurn(layout, pair, false),
    ),
  ];
};

type TurnRule = Omit<PermittedTurn, 'isAccepted'>;

/** True if a cyclic order of stages ends the turn while its oncoming green continues. */
export const isStageTrap = (
  { turn, oncoming, isCircular }: TurnRule,
  stages: readonly Stage[],
): boolean => {
  const asPermissive = (stage: Stage) =>
    isCircular && stage.green.includes(turn)
      ? { ...stage, permissive: [...(stage.permissive ?? []), turn] }
      : stage;
  return findStageTraps([[turn, oncoming]], stages.map(asPermissive)).length > 0;
};

/** True if the green intervals of a program end the turn while its oncoming green continues. */
export const isProgramTrap = (
  { turn, oncoming, isCircular }: TurnRule,
  { cycleS, greens }: CycleGreens,
): boolean => {
  const own = (greens[turn] ?? []).map((one) => (isCircular ? { ...one, permissive: true } : one));
  const marked = { cycleS, greens: { ...greens, [turn]: own } };
  return findCycleGreenTraps([[turn, oncoming]], marked).length > 0;
};

/** True if the stage order or the first program, which is the only one that runs, traps the turn. */
export const isConfiguredTrap = (rule: TurnRule, { stages, programs }: Intersection): boolean => {
  const timetable = programs?.[0]?.timetable;
  return isStageTrap(rule, stages) || (timetable !== undefined && isProgramTrap(rule, timetable));
};
