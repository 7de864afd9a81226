/**
 * Generates additional stages for adaptive control, which selects stages in any order.
 * Automatically generated programs serve few movements at a time: for example two left turns, with
 * red for all compatible movements. A stage generated here contains as many compatible signal
 * groups as possible.
 * A group that the program only ever permits stays permissive, because the street may have no arrow
 * for it, unless the user asks for new phasing. Likewise, an overlap that the program also permits
 * gets its arrow only beside a parent. Elsewhere it may have to yield to traffic that the network
 * keeps in other lanes, such as the oncoming left turn.
 * For the same reason, a turn is never added beside through traffic into the same street.
 * Pedestrian greens are never added to a stage, because they lengthen the transition by the
 * crossing time. A permissive turn is never green beside its own red through signal, because only a
 * flashing yellow arrow could display that.
 * Rejected alternative: stages built around two compatible movements from crossing streets. In
 * saturated traffic such stages are selected often and serve only one direction of a street. In the
 * arterial4x4 scenario, the mean delay was 840 s with these stages and is 590 s without them.
 */
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import { STAGES_MAX, type Stage } from '../../../protocol/district/district.ts';
import type { Overlap } from '../../../protocol/district/overlaps.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { computeApproach } from '../network/approach-names.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import type { GroupedLight, SignalGroup } from './signal-groups.ts';
import { hasInternalConflict, isAlwaysRed } from './stages.ts';

/**
 * Maps each signal group that is green in a stage to true if its green is permissive, and to false
 * if it is protected.
 */
type GreenGroups = Map<string, boolean>;

/**
 * Two approaches belong to the same street if their bearings are equal or opposite within this
 * angle.
 */
const SAME_STREET_DEGREES = 45;

interface StageOptions {
  readonly allowsNewPhasing?: boolean;
  /** The overlaps of the program. */
  readonly overlaps?: readonly Overlap[];
}

/**
 * Adds all compatible signal groups to every stage. Then adds new stages until every two
 * non-conflicting signal groups on the same street have a protected green together in some stage.
 * Duplicates of existing stages are omitted.
 */
export const generateAdaptiveStages = (
  { light, groups, pairs }: GroupedLight,
  stages: readonly Stage[],
  edges: SumoNetwork['edges'],
  { allowsNewPhasing = false, overlaps = [] }: StageOptions = {},
): Stage[] => {
  const table = conflictsOf(pairs);
  const vehicleGroups = groups
    .filter((group) => group.kind !== 'pedestrian' && !isAlwaysRed(light, group))
    .map(({ id }) => id);
  const permissiveOnly = new Set(
    groups.filter((group) => hasInternalConflict(light, group)).map(({ id }) => id),
  );
  const tied = overlaps.filter(
    ({ hasArrow, permittedBeside }) => !allowsNewPhasing && hasArrow && permittedBeside.length > 0,
  );
  const protectable = vehicleGroups.filter(
    (id) =>
      !permissiveOnly.has(id) &&
      tied.every((overlap) => overlap.id !== id) &&
      (allowsNewPhasing || stages.some(({ green }) => green.includes(id))),
  );
  const throughGroups = new Map(
    groups.map((group) => [group.id, findThroughGroups(group, groups)]),
  );
  const isNewMerge = (a: string, b: string): boolean =>
    !stages.some((stage) => [a, b].every((id) => greenGroupsOf(stage).includes(id))) &&
    joinsThroughTraffic(groups.filter(({ id }) => id === a || id === b));
  const fill = (greens: GreenGroups): GreenGroups => {
    const add = (id: string, { permissive }: { permissive: boolean }) => {
      const fits = [...greens].every(
        ([other, isPermissive]) =>
          table.allows(id, permissive, other, isPermissive) && !isNewMerge(id, other),
      );
      if (!greens.has(id) && fits) greens.set(id, permissive);
    };
    for (const id of protectable) add(id, { permissive: false });
    for (const { id, parents } of tied) {
      if (parents.some((parent) => greens.get(parent) === false)) add(id, { permissive: false });
    }
    for (const id of vehicleGroups) add(id, { permissive: true });
    for (const [id, permissive] of greens) {
      if (permissive && throughGroups.get(id)?.some((other) => !greens.has(other)))
        greens.delete(id);
    }
    return greens;
  };
  const candidates = stages.map((stage) => fill(toGreenGroups(stage)));
  const bearings = new Map(groups.map((group) => [group.id, computeBearings(group, light, edges)]));
  for (const [a, b] of findCompatiblePairs(protectable, table)) {
    if (!isSameStreet(bearings.get(a) ?? [], bearings.get(b) ?? []) || isNewMerge(a, b)) continue;
    const isServed = candidates.some(
      (greens) => greens.get(a) === false && greens.get(b) === false,
    );
    if (!isServed) candidates.push(fill(toGreenGroups({ green: [...new Set([a, b])] })));
  }
  const seenKeys = new Set(stages.map((stage) => stageKey(toGreenGroups(stage))));
  const unique = candidates.filter((greens) => {
    const isNew = greens.size > 0 && !seenKeys.has(stageKey(greens));
    seenKeys.add(stageKey(greens));
    return isNew;
  });
  return unique.slice(0, STAGES_MAX).map((greens, k) => {
    const permissive = idsOf(greens, true);
    const id = `a${k + 1}`;
    return { id, green: idsOf(greens, false), ...(permissive.length > 0 && { permissive }) };
  });
};

/** True if a turn of one signal group enters the same street as the through traffic of the other. */
const joinsThroughTraffic = (pair: readonly SignalGroup[]): boolean => {
  const movements = pair
    .filter(({ kind }) => kind === 'vehicle')
    .flatMap(({ id, signals }) =>
      signals.flatMap((one) => one.movements.map((m) => ({ ...m, id }))),
    );
  return movements.some((turn) =>
    movements.some(
      ({ id, to, direction }) =>
        id !== turn.id && to === turn.to && direction === 's' && turn.direction !== 's',
    ),
  );
};

/** Returns the through signal groups of a turn's own approach. Empty for a through group. */
const findThroughGroups = (turn: SignalGroup, groups: readonly SignalGroup[]): string[] => {
  const movementsOf = ({ signals }: SignalGroup) => signals.flatMap(({ movements }) => movements);
  const approaches = movementsOf(turn).map(({ from }) => from);
  const isThrough = (group: SignalGroup) =>
    movementsOf(group).some(
      ({ from, direction }) => direction === 's' && approaches.includes(from),
    );
  if (isThrough(turn)) return [];
  return groups.filter((group) => group.kind === 'vehicle' && isThrough(group)).map(({ id }) => id);
};

/** Returns the bearings from which a signal group's traffic approaches. */
const computeBearings = (
  { signals }: SignalGroup,
  { position }: GroupedLight['light'],
  edges: SumoNetwork['edges'],
): number[] =>
  signals
    .flatMap(({ movements }) => movements)
    .flatMap(({ from }) => {
      const edge = edges.get(from);
      return edge ? [computeApproach(edge, position).bearing] : [];
    });

const isSameStreet = (some: readonly number[], others: readonly number[]): boolean =>
  some.some((a) =>
    others.some((b) => {
      const difference = Math.abs(a - b) % 180;
      return Math.min(difference, 180 - difference) < SAME_STREET_DEGREES;
    }),
  );

const toGreenGroups = ({ green, permissive = [] }: Omit<Stage, 'id'>): GreenGroups =>
  new Map([
    ...green.map((id) => [id, false] as const),
    ...permissive.map((id) => [id, true] as const),
  ]);

const idsOf = (greens: GreenGroups, isPermissive: boolean): string[] =>
  [...greens].filter(([, permissive]) => permissive === isPermissive).map(([id]) => id);

const stageKey = (greens: GreenGroups): string =>
  JSON.stringify([idsOf(greens, false).sort(), idsOf(greens, true).sort()]);

const findCompatiblePairs = (ids: readonly string[], table: ReturnType<typeof conflictsOf>) =>
  ids.flatMap((a, k) =>
    ids
      .slice(k)
      .flatMap((b) => (a === b || table.allows(a, false, b, false) ? [[a, b] as const] : [])),
  );
