/**
 * Combines the links of a traffic light into signal groups, and derives the conflicts between
 * groups.
 *
 * The links of a group always have the same state and come from the same edge, and no two of them
 * are foes, not even merging foes. The relation between two groups follows from their links:
 * - *merge*: all foes share their source edge and their target edge, so vehicles merge alternately.
 *   (Foes from one edge to different edges do cross, such as a right turn and the adjacent bicycle
 *   lane.)
 * - *conflict*: the groups have any other foes.
 * - *assumed conflict*: the program never shows the groups together, and the network does not prove
 *   that their traffic cannot meet. Only the matrix of a common junction can prove that. Groups at
 *   different junctions may be the two ends of road works with a single lane. Only on request
 *   does `trusted-geometry.ts` replace this assumption.
 * - *yield* [a, b], only for a conflict: a safe stage of the network gives `a` a permissive green
 *   while `b` is green or amber, and the right-of-way matrix makes `a` yield to `b` wherever they
 *   are foes.
 *
 * The matrix alone does not justify a yield, because it also lets a minor road wait for a gap in
 * the major road; only the permissive turns that the network's engineers chose are imported. The
 * programs alone do not justify it either, because a `g` link that the matrix does not require to
 * yield never stops.
 *
 * The links of two groups may yield to each other in both directions. A relation between whole
 * groups cannot express this, so such groups are split into single links, which keeps the network's
 * safe stages possible.
 */
import type { Group } from '../../../protocol/district/district.ts';
import { hasPair } from '../../../protocol/district/signal-rules.ts';
import { numberDuplicates } from '../../import/group-names.ts';
import { compassPoint, computeApproach, nameApproaches } from '../network/approach-names.ts';
import type { Point, SumoNetwork } from '../network/sumo-network.ts';
import type { Light, Relation, Signal } from './lights.ts';
import { type CheckedPhase, filterStagePhases } from './phases.ts';

export interface SignalGroup {
  readonly id: string;
  readonly kind: Group['kind'];
  readonly signals: readonly Signal[];
}

export type Pair = [string, string];

export interface GroupRelations {
  readonly conflicts: Pair[];
  readonly yields: Pair[];
  readonly merges: Pair[];
  /** The pairs of `conflicts` that only the program keeps apart. */
  readonly assumed: Pair[];
}

type Signals = readonly Signal[];

export interface GroupedLight {
  readonly light: Light;
  readonly groups: readonly SignalGroup[];
  readonly pairs: GroupRelations;
}

/** Returns the named signal groups of a traffic light, ordered by their first link index. */
export const groupSignals = (
  light: Light,
  phases: readonly CheckedPhase[],
  edges: SumoNetwork['edges'],
): SignalGroup[] => {
  const signalsByKey = Map.groupBy(light.signals, (signal) => groupingKey(signal, phases));
  const candidates = [...signalsByKey.values()].flatMap((signals) =>
    partitionByFoes(light, signals),
  );
  const toSplit = findGroupsToSplit(light, phases, candidates);
  const groups = candidates
    .flatMap((signals) => (toSplit.has(signals) ? signals.map((signal) => [signal]) : [signals]))
    .sort((a, b) => (a[0]?.link ?? 0) - (b[0]?.link ?? 0));
  const ids = nameGroups(groups, edges, light.position);
  return groups.map((signals, k) => ({
    id: ids[k] ?? '',
    kind: signals[0]?.kind ?? 'vehicle',
    signals,
  }));
};

/**
 * Returns a grouping key for a link. Only links with the same key may belong to the same signal
 * group.
 */
const groupingKey = (
  { link, kind, movements }: Signal,
  phases: readonly CheckedPhase[],
): string => {
  const from = [...new Set(movements.map((movement) => movement.from))].sort().join(' ');
  // `Y` and `y` both show yellow: `Y` for a link with priority, and `y` for one without.
  const states = phases
    .map(({ phase, lit }) => `${phase.state[link]?.replace('Y', 'y')}${lit.get(link) ?? ''}`)
    .join('');
  return JSON.stringify([kind, from, states, kind === 'pedestrian' ? link : -1]);
};

const partitionByFoes = (light: Light, signals: Signals): Signal[][] => {
  const groups: Signal[][] = [];
  for (const signal of signals) {
    const compatible = groups.find((group) =>
      group.every(({ link }) => {
        const { isFoe, isMerge } = light.relation(link, signal.link);
        return !isFoe && !isMerge;
      }),
    );
    if (compatible) compatible.push(signal);
    else groups.push([signal]);
  }
  return groups;
};

/**
 * Returns the pairs of conflicting signal groups that are green or yellow together in a safe phase,
 * and for which neither group yields to the other on all links.
 */
const findGroupsToSplit = (
  light: Light,
  phases: readonly CheckedPhase[],
  groups: readonly Signals[],
): Set<Signals> => {
  const toSplit = new Set<Signals>();
  for (const { lit } of filterStagePhases(phases)) {
    const litGroups = groups.filter(([first]) => first && lit.has(first.link));
    for (const a of litGroups) {
      for (const b of litGroups) {
        if (a === b || !areFoes(light, a, b)) continue;
        const yieldsTo = (x: Signals, y: Signals) => isPermissive(lit, x) && mustYield(light, x, y);
        if (!yieldsTo(a, b) && !yieldsTo(b, a)) toSplit.add(a).add(b);
      }
    }
  }
  return toSplit;
};

const isPermissive = (lit: CheckedPhase['lit'], [first]: Signals): boolean =>
  first !== undefined && lit.get(first.link) === true;

const hasRelation = (light: Light, a: Signals, b: Signals, test: (one: Relation) => boolean) =>
  a.some((one) => b.some((other) => test(light.relation(one.link, other.link))));

const areFoes = (light: Light, a: Signals, b: Signals): boolean =>
  hasRelation(light, a, b, ({ isFoe }) => isFoe);

const areMerging = (light: Light, a: Signals, b: Signals): boolean =>
  hasRelation(light, a, b, ({ isMerge }) => isMerge);

const mustYield = (light: Light, a: Signals, b: Signals): boolean =>
  !hasRelation(light, a, b, (relation) => relation.isFoe && !relation.mustYield);

/** True if the network does not rule out that two signal groups without foes meet. */
const mayMeet = (light: Light, a: Signals, b: Signals): boolean => {
  const listTargets = (signals: Signals) =>
    signals
      .filter(({ kind }) => kind !== 'pedestrian')
      .flatMap(({ movements }) => movements.map(({ to, toLane }) => `${to}_${toLane}`));
  const otherTargets = listTargets(b);
  return (
    new Set([...a, ...b].flatMap(({ junctions }) => junctions)).size > 1 ||
    areMerging(light, a, b) ||
    listTargets(a).some((lane) => otherTargets.includes(lane))
  );
};

/** Computes the conflicts, yields and merges between signal groups. */
export const computeGroupRelations = (
  light: Light,
  groups: readonly SignalGroup[],
  phases: readonly CheckedPhase[],
): GroupRelations => {
  const pairs: GroupRelations = { conflicts: [], yields: [], merges: [], assumed: [] };
  // Include yellow phases, because permissive turns often start while oncoming traffic has yellow.
  const isUsed = (a: SignalGroup, b: SignalGroup) =>
    phases.some(({ lit }) => isPermissive(lit, a.signals) && lit.has(b.signals[0]?.link ?? -1));
  const isShown = ({ signals: [first] }: SignalGroup, { phase }: CheckedPhase) =>
    /[gyo]/i.test(phase.state[first?.link ?? -1] ?? 'r');
  const isApart = (a: SignalGroup, b: SignalGroup) =>
    !phases.some((phase) => isShown(a, phase) && isShown(b, phase));
  groups.forEach((a, k) => {
    for (const b of groups.slice(k + 1)) {
      if (areFoes(light, a.signals, b.signals)) {
        pairs.conflicts.push([a.id, b.id]);
        for (const [x, y] of [[a, b] as const, [b, a] as const]) {
          if (mustYield(light, x.signals, y.signals) && isUsed(x, y))
            pairs.yields.push([x.id, y.id]);
        }
      } else if (isApart(a, b) && mayMeet(light, a.signals, b.signals)) {
        pairs.conflicts.push([a.id, b.id]);
        pairs.assumed.push([a.id, b.id]);
      } else if (areMerging(light, a.signals, b.signals)) {
        pairs.merges.push([a.id, b.id]);
      }
    }
  });
  return pairs;
};

/** Removes assumed conflicts. */
export const withoutConflicts = (
  pairs: GroupRelations,
  dropped: readonly Pair[],
): GroupRelations => {
  const isKept = ([a, b]: Pair) => !hasPair(dropped, a, b);
  return {
    ...pairs,
    conflicts: pairs.conflicts.filter(isKept),
    assumed: pairs.assumed.filter(isKept),
  };
};

const TURNS = ['s', 'r', 'l', 't'];
const SUFFIX = { vehicle: '', pedestrian: '-ped', bicycle: '-bike', transit: '-transit' } as const;

/**
 * Returns signal group ids that consist of the approach and its turns, so that field engineers can
 * read them: `N-sr`, `N-l`, `E-ped`.
 */
const nameGroups = (
  groups: readonly Signals[],
  edges: SumoNetwork['edges'],
  centre: Point,
): string[] => {
  const from = new Set(
    groups.flatMap((signals) => signals.flatMap(({ movements }) => movements.map((m) => m.from))),
  );
  const approaches = [...from].flatMap((id) => {
    const edge = edges.get(id);
    return edge?.use === 'normal' ? [computeApproach(edge, centre)] : [];
  });
  const names = nameApproaches(approaches);
  return numberDuplicates(
    groups.map((signals) => {
      const movements = signals.flatMap((signal) => signal.movements);
      const kind = signals[0]?.kind ?? 'vehicle';
      if (kind === 'pedestrian') return `${nameCrossing(movements, { edges, names, centre })}-ped`;
      const approachIds = [...new Set(movements.map((m) => names.get(m.from) ?? 'X'))].sort();
      const directions = new Set(movements.map(({ direction }) => direction.toLowerCase()));
      const turns = TURNS.filter((turn) => directions.has(turn)).join('');
      return `${approachIds.join('+')}${turns && `-${turns}`}${SUFFIX[kind]}`;
    }),
  );
};

interface NamingContext {
  readonly edges: SumoNetwork['edges'];
  readonly names: ReadonlyMap<string, string>;
  readonly centre: Point;
}

/**
 * Names a pedestrian crossing after the approach that it crosses or, failing that, after its
 * compass direction.
 */
const nameCrossing = (movements: Signal['movements'], { edges, names, centre }: NamingContext) => {
  const crossing = movements
    .flatMap(({ from, to }) => [edges.get(to), edges.get(from)])
    .find((edge) => edge?.use === 'crossing');
  const approach = crossing?.crosses.find((edge) => names.has(edge));
  const [start, end = start] = crossing?.lanes[0]?.shape ?? [];
  if (approach !== undefined) return names.get(approach);
  if (!start || !end) return 'X';
  return compassPoint(centre, [(start[0] + end[0]) / 2, (start[1] + end[1]) / 2]);
};
