/**
 * The safety checker's rule against the yellow trap, for the pairs that a file need not state.
 *
 * It finds them with no code of the controller (`permitted-turns.ts`), and asks no conflict table
 * which groups may be green together, because it sees that. It knows only which five-section heads
 * repeat their through signal, since that decides what the bulbs show.
 */
import type { Group, Intersection, NumberedIntersection } from '../district/district.ts';
import { sharedFacesOf } from '../district/shared-faces.ts';
import type { GroupHistory } from './lamp-history.ts';
import { createTrapCheck, type LampCheck } from './turn-checks.ts';

type Described = Intersection & Pick<NumberedIntersection, 'drivingSide' | 'yieldsByLaw'>;

interface Path {
  readonly group: string;
  readonly approach: string;
  readonly exit: string;
  readonly lane: number;
  /** `s`, `l`, `r` or `t`. */
  readonly direction: string | undefined;
  readonly isHalfTurn: boolean;
}

/** With more approaches, a signal may control several junctions. */
const ONE_JUNCTION_APPROACHES_MAX = 4;

export const createUnstatedTrapChecks = (
  intersection: Described,
  histories: ReadonlyMap<string, GroupHistory>,
): LampCheck[] => {
  const { groups, yields, opposing, yellowTraps = [], yieldsByLaw = [] } = intersection;
  const vehicles = groups.filter(({ kind }) => kind === 'vehicle');
  const traffic = groups.filter(({ kind }) => kind !== 'pedestrian');
  const paths = traffic.flatMap(listPaths);
  const farSide = findFarSide(intersection, paths);
  const nearSide = farSide === 'l' ? 'r' : 'l';
  const isOneJunction = hasOneJunction(paths);
  const faces = new Map(sharedFacesOf(intersection));
  const pathsOf = (id: string, direction: string) =>
    paths.filter((one) => one.group === id && one.direction === direction);
  const merges = (turn: Path, other: Path) =>
    other.direction === nearSide && other.exit === turn.exit && other.approach !== turn.approach;
  const isOncoming = (turn: Path, other: Path): boolean => {
    if (other.approach === turn.approach) return false;
    const approach = paths.filter((one) => one.approach === other.approach);
    if (other.isHalfTurn && approach.every(({ direction }) => direction !== 's'))
      return other.exit === turn.approach && other.approach !== turn.exit;
    if (other.direction !== 's') return false;
    if (turn.direction === 't') return other.exit === turn.exit;
    return (
      other.exit !== turn.exit &&
      (isOneJunction ||
        includesPair(yieldsByLaw, turn.group, other.group) ||
        approach.some((one) => merges(turn, one)))
    );
  };

  /** Returns whether the turn waits for the other group on every green, or on a permissive one. */
  const classify = (turn: string, other: string): 'circular' | 'permissive' | undefined => {
    const own = pathsOf(turn, farSide);
    const isSideStreet =
      includesPair(yields, other, turn) &&
      !includesPair(yields, turn, other) &&
      pathsOf(other, farSide).length === 0 &&
      pathsOf(other, 's').some(({ exit }) =>
        paths.every((one) => one.group !== turn || one.approach !== exit),
      );
    if (isSideStreet) return undefined;
    const others = paths.filter(({ group }) => group === other);
    const turns = [...own, ...pathsOf(turn, 't')];
    if (turns.some((one) => others.some((path) => isOncoming(one, path)))) return 'circular';
    if (!vehicles.some(({ id }) => id === other)) return undefined;
    const isMerging = own.some((one) => pathsOf(other, nearSide).some((near) => merges(one, near)));
    if (isMerging && pathsOf(turn, 's').length + pathsOf(turn, nearSide).length > 0)
      return 'circular';
    if (!includesPair(yields, turn, other)) return undefined;
    // Without `opposing`, a group that states no directions may contain any movement.
    const mayGo = (id: string, direction: string) =>
      pathsOf(id, direction).length > 0 || paths.every((one) => one.group !== id || !one.direction);
    const isAssumed = !opposing && mayGo(turn, 'l') && mayGo(other, 's');
    return isMerging || isAssumed ? 'permissive' : undefined;
  };

  return vehicles.flatMap(({ id: turn }) =>
    traffic.flatMap(({ id: other }) => {
      const isStated = includesPair([...(opposing ?? []), ...yellowTraps], turn, other);
      const kind =
        turn === other || includesPair(yellowTraps, turn, other)
          ? undefined
          : classify(turn, other);
      const [own, oncoming] = [histories.get(turn), histories.get(other)];
      if (!kind || !own || !oncoming) return [];
      const face = isStated ? undefined : histories.get(faces.get(turn) ?? '');
      return [
        // `turn-checks.ts` checks the permissive green of a stated pair, and its shared face.
        ...(isStated ? [] : [createTrapCheck(own, oncoming, { greens: 'permissive' })]),
        ...(kind === 'circular' ? [createTrapCheck(own, oncoming, { greens: 'protected' })] : []),
        ...(face && face !== oncoming ? [createTrapCheck(face, oncoming, { greens: 'all' })] : []),
      ];
    }),
  );
};

/** A street that traffic leaves by and arrives on joins two junctions, unless it is two-way. */
const hasOneJunction = (paths: readonly Path[]): boolean => {
  const approaches = new Set(paths.map(({ approach }) => approach));
  const onward = paths.filter(({ approach, exit }) => exit !== approach && approaches.has(exit));
  const isTwoWay = ({ approach, exit }: Path) =>
    findCompassDirection(approach, exit) !== undefined ||
    onward.some((back) => back.approach === exit && back.exit === approach);
  const junctions = new Set([...approaches].map((street) => street.split('.').slice(0, -1).join()));
  if (onward.some(isTwoWay)) return junctions.size === 1;
  return approaches.size <= ONE_JUNCTION_APPROACHES_MAX && onward.length === 0;
};

const includesPair = (pairs: readonly (readonly string[])[], a: string, b: string): boolean =>
  pairs.some(([first, second]) => first === a && second === b);

const listPaths = ({ id, movements = [] }: Group): Path[] =>
  movements.map(({ from, to, direction }) => {
    const [approach = '', exit = ''] = [from, to].map((lane) => lane.replace(/_\d+$/, ''));
    return {
      group: id,
      approach,
      exit,
      lane: Number(from.slice(approach.length + 1) || Number.NaN),
      direction: /^([slrLRt]$|left|right|straight)/.test(direction ?? '')
        ? direction?.charAt(0).toLowerCase()
        : findCompassDirection(approach, exit),
      isHalfTurn: direction === 'L' || direction === 'R',
    };
  });

/** Returns the direction between two streets that are named after the four points of the compass. */
const findCompassDirection = (approach: string, exit: string): string | undefined => {
  const [from = -1, to = -1] = [approach, exit].map((street) => {
    const [, point = '?'] =
      /(?:^|\.)(n|e|s|w|north|east|south|west)(?:[-_][^.]*)?$/i.exec(street) ?? [];
    return 'nesw'.indexOf(point.charAt(0).toLowerCase());
  });
  return from < 0 || to < 0 ? undefined : 'tlsr'.charAt((to - from + 4) % 4);
};

/** Returns the direction of the turns that cross oncoming traffic. Lanes count from the kerb. */
const findFarSide = (intersection: Described, paths: readonly Path[]) => {
  const { drivingSide, opposing, yields, conflicts, yieldsByLaw = [], stages } = intersection;
  if (drivingSide) return drivingSide === 'right' ? 'l' : 'r';
  const throughs = paths.filter(({ direction }) => direction === 's');
  const meetsThrough = (turn: Path, isListed: (through: string) => boolean) =>
    throughs.some(
      ({ group, approach, exit }) =>
        approach !== turn.approach && exit !== turn.exit && isListed(group),
    );
  const runsBeside = (turn: Path, id: string) =>
    stages.some(({ green, permissive = [] }) => {
      const lit = [...green, ...permissive];
      return (
        lit.includes(id) &&
        throughs.some((one) => one.approach === turn.approach && lit.includes(one.group))
      );
    });
  const isConflict = (a: string, b: string) =>
    includesPair(conflicts, a, b) || includesPair(conflicts, b, a);
  // The first of these signs that the two directions show unequally decides.
  const signs: ((turn: Path) => boolean)[] = [
    (turn) => meetsThrough(turn, (id) => includesPair(opposing ?? yields, turn.group, id)),
    (turn) =>
      paths.some(
        (one) =>
          one.approach === turn.approach &&
          one.lane < turn.lane &&
          ['l', 'r'].includes(one.direction ?? '') &&
          one.direction !== turn.direction,
      ),
    (turn) => meetsThrough(turn, (id) => isConflict(turn.group, id) && runsBeside(turn, id)),
    (turn) => meetsThrough(turn, (id) => includesPair(yieldsByLaw, turn.group, id)),
  ];
  const count = (direction: string, shows: (turn: Path) => boolean) =>
    paths.filter((one) => one.direction === direction && shows(one)).length;
  const balance = signs.map((shows) => count('l', shows) - count('r', shows)).find(Boolean) ?? 0;
  return balance < 0 ? 'r' : 'l';
};
