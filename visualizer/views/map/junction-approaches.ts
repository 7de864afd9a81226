/**
 * Sorts the movements of an intersection into approaches, and gives each approach a direction. The
 * direction comes from the names of the movements or from the links. If the district file has
 * neither, it is chosen so that conflicting signal groups cross and compatible ones face each
 * other.
 */
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { type Geometry, recoverGeometry } from '../../../protocol/district/movement-geometry.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import { dot, findApproaches, type Surroundings } from '../../../simulation/traffic/approaches.ts';
import type { TurnDraft } from '../../../simulation/traffic/lane-geometry.ts';
import type { TurnDirection } from '../../../simulation/traffic/road-network.ts';
import type { Vector } from '../../model/geometry.ts';
import { findBest, toScreen } from './curve.ts';
import { hasOnlyPhaseNumbers, placePhase } from './nema-layout.ts';

export interface Movement extends TurnDraft {
  readonly from: string | undefined;
  /** Direction of the exit from the centre of the junction, if the names reveal it. */
  readonly exit: Vector | undefined;
}

export interface Approach {
  /** One intersection may control several junctions, such as both ends of an interchange. */
  readonly junction: string;
  /** Unit vector from the centre of the junction along the approach, in screen orientation. */
  readonly out: Vector;
  readonly movements: Movement[];
}

interface Draft {
  junction?: string | undefined;
  out?: Vector | undefined;
  readonly movements: Movement[];
}

/** Cosine of the largest angle (25°) between two directions that are drawn as the same arm. */
export const SAME_ARM_COSINE = 0.9;
const TURNS = new Map<string, TurnDirection>(
  Object.entries({ l: 'l', L: 'l', r: 'r', R: 'r', t: 't' } as const),
);

export const fromBearing = (degrees: number): Vector => ({
  x: Math.sin((degrees * Math.PI) / 180),
  y: -Math.cos((degrees * Math.PI) / 180),
});

export const areInConflict = ({ conflicts }: Intersection, a: string, b: string): boolean =>
  conflicts.some(([one, other]) => (one === a && other === b) || (one === b && other === a));

export const listApproaches = (surroundings: Surroundings): Approach[] => {
  const { intersection } = surroundings;
  const geometry = recoverGeometry(intersection);
  const groups = intersection.groups.filter(({ kind }) => kind !== 'pedestrian');
  const drafts = hasOnlyPhaseNumbers(surroundings)
    ? groups.flatMap(draftByPhaseNumber)
    : [
        ...draftByStreet(groups, geometry, surroundings),
        ...groups.flatMap((group) => draftWithoutMovements(group, surroundings)),
      ].sort((a, b) => Number(a.out === undefined) - Number(b.out === undefined));
  const junctions = mergeJunctions(drafts);
  const approaches: Approach[] = [];
  for (const draft of drafts) {
    const junction = junctions.get(draft.junction) ?? '';
    const siblings = approaches.filter((other) => other.junction === junction);
    const out = draft.out ?? chooseDirection(draft, siblings, intersection);
    const same = siblings.find((other) => dot(other.out, out) > SAME_ARM_COSINE);
    if (same) same.movements.push(...draft.movements);
    else approaches.push({ junction, out, movements: [...draft.movements] });
  }
  return approaches;
};

const draftByPhaseNumber = (group: Group): Draft[] => {
  const placement = placePhase(group);
  if (!placement) return [];
  const { armDeg, direction } = placement;
  const movement = {
    group: group.id,
    direction,
    isGuessed: true,
    from: undefined,
    exit: undefined,
  };
  return [{ out: fromBearing(armDeg), movements: [movement] }];
};

const draftByStreet = (
  groups: readonly Group[],
  { routes }: Geometry,
  surroundings: Surroundings,
): Draft[] => {
  const drafts = new Map<string, Draft>();
  const fallbacks = new Map<Draft, Vector>();
  for (const group of groups) {
    const { id, movements = [] } = group;
    const streets = [...new Set(movements.map(({ from }) => streetOf(from)))];
    const directions = findApproaches(group, surroundings);
    for (const { from, to, direction = 's' } of movements) {
      const draft: Draft = drafts.getOrInsert(streetOf(from), { movements: [] });
      const route = routes.find((one) => one.from === from && one.to === to);
      draft.junction ??= route?.junction;
      draft.out ??= route && fromBearing(route.entryDeg);
      const exit = route && fromBearing(route.exitDeg);
      const turn = TURNS.get(direction) ?? 's';
      draft.movements.push({ group: id, direction: turn, isGuessed: false, from, exit });
      const fallback = directions[streets.indexOf(streetOf(from)) % directions.length];
      if (fallback && !fallbacks.has(draft)) fallbacks.set(draft, toScreen(fallback));
    }
  }
  return [...drafts.values()].map((draft) => ({
    ...draft,
    out: draft.out ?? fallbacks.get(draft),
  }));
};

/** A signal group that lists no movements is drawn as through traffic on each of its approaches. */
const draftWithoutMovements = (group: Group, surroundings: Surroundings): Draft[] => {
  if (group.movements?.length) return [];
  const movements: Movement[] = [
    { group: group.id, direction: 's', isGuessed: true, from: undefined, exit: undefined },
  ];
  const directions = findApproaches(group, surroundings);
  if (directions.length === 0) return [{ movements }];
  return directions.map((towards) => ({ out: toScreen(towards), movements }));
};

/**
 * Maps each junction to the one as which it is drawn. Junctions stay separate only if they have
 * approaches from the same direction.
 */
const mergeJunctions = (drafts: readonly Draft[]): Map<string | undefined, string> => {
  const merged = new Map<string | undefined, string>();
  const directionsOf = (test: (junction: string) => boolean) =>
    drafts.flatMap(({ junction, out }) =>
      junction !== undefined && out && test(junction) ? [out] : [],
    );
  for (const junction of new Set(drafts.flatMap((draft) => draft.junction ?? []))) {
    const own = directionsOf((other) => other === junction);
    const host = [...merged.values()].find((candidate) =>
      directionsOf((other) => merged.get(other) === candidate).every((taken) =>
        own.every((out) => dot(out, taken) < SAME_ARM_COSINE),
      ),
    );
    merged.set(junction, host ?? junction);
  }
  const [first = ''] = merged.values();
  return merged.set(undefined, first);
};

const DEFAULT_DIRECTIONS = [270, 90, 0, 180].map(fromBearing);
/** Cost of placing an approach on the same arm as another, opposite it, or across it. */
const PLACEMENT_COSTS = {
  conflicting: { same: 10, opposite: 3, across: 0 },
  compatible: { same: 1, opposite: 0, across: 2 },
};

const chooseDirection = (
  { movements }: Draft,
  placed: readonly Approach[],
  intersection: Intersection,
): Vector => {
  const costs = placed.map((other) => {
    const isConflicting = movements.some((own) =>
      other.movements.some(({ group }) => areInConflict(intersection, own.group, group)),
    );
    return { out: other.out, ...PLACEMENT_COSTS[isConflicting ? 'conflicting' : 'compatible'] };
  });
  const score = (candidate: Vector) =>
    costs.reduce((sum, { out, same, opposite, across }) => {
      const cosine = dot(candidate, out);
      return sum - (cosine > 0.7 ? same : cosine < -0.7 ? opposite : across);
    }, 0);
  return findBest(DEFAULT_DIRECTIONS, score) ?? fromBearing(0);
};
