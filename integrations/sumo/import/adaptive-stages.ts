/**
 * Generates additional stages for adaptive control, which selects stages in any order.
 * Automatically generated programs serve few movements at a time: for example two left turns, with
 * red for all compatible movements. A stage generated here contains as many compatible signal
 * groups as possible.
 *
 * Pedestrian greens are never added to a stage, because they lengthen the transition by the
 * crossing time.
 *
 * Rejected alternative: stages built around two compatible movements from crossing streets. In
 * saturated traffic they are selected often and serve only one direction of a street: in
 * arterial4x4 the mean delay was 840 s with them and is 590 s without.
 */
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import { STAGES_MAX, type Stage } from '../../../protocol/district/district.ts';
import type { SumoNetwork } from '../sumo-network.ts';
import { approachOf } from './approach-names.ts';
import type { SignalGroup } from './signal-groups.ts';
import { type GroupedLight, isDark, isShared } from './stages.ts';

/** The green signal groups of a stage; `true` means permissive. */
type Lit = Map<string, boolean>;

/**
 * Two approaches belong to the same street if their bearings are equal or opposite within this
 * angle.
 */
const ONE_STREET_DEGREES = 45;

/**
 * Extends every stage with all compatible signal groups, and adds stages until each non-conflicting
 * pair of groups on the same street shares a protected green. Duplicates of existing stages are
 * omitted.
 */
export const adaptiveStages = (
  { light, groups, pairs }: GroupedLight,
  stages: readonly Stage[],
  edges: SumoNetwork['edges'],
): Stage[] => {
  const table = conflictsOf(pairs);
  const driven = groups
    .filter((group) => group.kind !== 'pedestrian' && !isDark(light, group))
    .map(({ id }) => id);
  const yielding = new Set(groups.filter((group) => isShared(light, group)).map(({ id }) => id));
  const clear = driven.filter((id) => !yielding.has(id));
  const fill = (lit: Lit): Lit => {
    for (const permissive of [false, true]) {
      for (const id of permissive ? driven : clear) {
        const fits = [...lit].every(([other, is]) => table.allows(id, permissive, other, is));
        if (!lit.has(id) && fits) lit.set(id, permissive);
      }
    }
    return lit;
  };
  const made = stages.map((stage) => fill(litIn(stage)));
  const bearings = new Map(groups.map((group) => [group.id, bearingsOf(group, light, edges)]));
  for (const [a, b] of compatiblePairs(clear, table)) {
    if (!isOneStreet(bearings.get(a) ?? [], bearings.get(b) ?? [])) continue;
    const isServed = made.some((lit) => lit.get(a) === false && lit.get(b) === false);
    if (!isServed) made.push(fill(litIn({ green: [...new Set([a, b])] })));
  }
  const known = new Set(stages.map((stage) => content(litIn(stage))));
  const fresh = made.filter((lit) => {
    const isNew = !known.has(content(lit));
    known.add(content(lit));
    return isNew;
  });
  return fresh.slice(0, STAGES_MAX).map((lit, k) => {
    const permissive = idsOf(lit, true);
    const id = `a${k + 1}`;
    return { id, green: idsOf(lit, false), ...(permissive.length > 0 && { permissive }) };
  });
};

/** Returns the bearings from which a signal group's traffic approaches. */
const bearingsOf = (
  { signals }: SignalGroup,
  { position }: GroupedLight['light'],
  edges: SumoNetwork['edges'],
): number[] =>
  signals
    .flatMap(({ movements }) => movements)
    .flatMap(({ from }) => {
      const edge = edges.get(from);
      return edge ? [approachOf(edge, position).bearing] : [];
    });

const isOneStreet = (some: readonly number[], others: readonly number[]): boolean =>
  some.some((a) =>
    others.some((b) => {
      const difference = Math.abs(a - b) % 180;
      return Math.min(difference, 180 - difference) < ONE_STREET_DEGREES;
    }),
  );

const litIn = ({ green, permissive = [] }: Omit<Stage, 'id'>): Lit =>
  new Map([
    ...green.map((id) => [id, false] as const),
    ...permissive.map((id) => [id, true] as const),
  ]);

const idsOf = (lit: Lit, wanted: boolean): string[] =>
  [...lit].filter(([, permissive]) => permissive === wanted).map(([id]) => id);

const content = (lit: Lit): string =>
  JSON.stringify([idsOf(lit, false).sort(), idsOf(lit, true).sort()]);

const compatiblePairs = (ids: readonly string[], table: ReturnType<typeof conflictsOf>) =>
  ids.flatMap((a, k) =>
    ids
      .slice(k)
      .flatMap((b) => (a === b || table.allows(a, false, b, false) ? [[a, b] as const] : [])),
  );
