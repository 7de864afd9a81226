/**
 * Makes stages for adaptive control, which chooses its stages freely. Computed programs light few
 * movements at a time: two left turns, for example, with red for everybody who could drive beside
 * them. A stage made here lights as many groups as fit together.
 *
 * Pedestrians get no green that the program does not give them, because a change takes as long as
 * they need to cross.
 *
 * *Not taken:* stages around two movements that fit together but come from streets that cross. Where
 * everything is full, they are chosen often and serve a street on one side only: in arterial4x4 the
 * mean delay was 840 s with them and is 590 s without.
 */
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import { STAGES_MAX, type Stage } from '../../../protocol/district/district.ts';
import type { SumoNetwork } from '../sumo-network.ts';
import { approachOf } from './approach-names.ts';
import type { SignalGroup } from './signal-groups.ts';
import { type GroupedLight, isDark, isShared } from './stages.ts';

/** The groups of a stage; `true` means permissive. */
type Lit = Map<string, boolean>;

/** Approaches whose directions differ by up to this much, or are opposite to within it, are one street. */
const ONE_STREET_DEGREES = 45;

/**
 * Every stage with all groups that fit beside it, and as few more as give each pair of groups of one
 * street that do not conflict a common protected green. Stages that exist already are left out.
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

/** The directions from which the traffic of a group comes. */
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
