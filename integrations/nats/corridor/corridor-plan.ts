/**
 * Computes the plan of a corridor from the parts of its districts, in the same way as a leader
 * computes the plan of one district. The streets are joined at the borders, after which district
 * boundaries are irrelevant.
 *
 * All districts use the longest of their cycle lengths, because the busiest intersection needs it.
 * Each district keeps the proportions of its own splits.
 */
import { corridorsOf } from '../../../machines/coordination/corridors.ts';
import { stageWindows } from '../../../machines/coordination/green-windows.ts';
import { offsetsOf } from '../../../machines/coordination/offsets.ts';
import { changedPlan } from '../../../machines/coordination/plan-changes.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { CorridorPart, CorridorPlan } from './corridor-messages.ts';

export type Parts = readonly (readonly [district: string, part: CorridorPart])[];

/**
 * Prefixes an intersection id with its district, because districts may reuse ids. The result is
 * unambiguous because names contain no slash.
 */
const namedIn = (district: string, id: string): string => `${district}/${id}`;

const qualified = ([district, part]: Parts[number]) => {
  const here = new Set(part.intersections.map(({ id }) => id));
  const rename = <T extends { readonly id: string }>(one: T): T => ({
    ...one,
    id: namedIn(district, one.id),
  });
  const end = (id: string, other = district) => namedIn(here.has(id) ? district : other, id);
  return {
    district,
    intersections: part.intersections.map((one): Intersection => rename(one)),
    planned: part.planned.map(rename),
    links: [...part.links, ...part.borders].map((link): Link & { readonly district?: string } => {
      const other = 'district' in link ? (link.district as string) : district;
      return { ...link, from: end(link.from, other), to: end(link.to, other) };
    }),
  };
};

/**
 * Merges duplicate links. A border street is listed in the files of both districts, and each file
 * may specify only its own signal groups.
 */
const mergedLinks = (links: readonly Link[]): Link[] => {
  const merged = new Map<string, Link>();
  for (const link of links) {
    const key = `${link.from} ${link.to}`;
    merged.set(key, { ...merged.get(key), ...link });
  }
  return [...merged.values()];
};

/** Computes the cycle length, offsets and splits for all intersections of the given parts. */
export const planCorridor = (parts: Parts): Pick<CorridorPlan, 'cycleS' | 'districts'> => {
  const sorted = [...parts].sort(([a], [b]) => (a < b ? -1 : 1));
  const cycleS = Math.max(...sorted.map(([, part]) => part.cycleS));
  const named = sorted.map(qualified);
  const intersections = named.flatMap((one) => one.intersections);
  const links = mergedLinks(named.flatMap((one) => one.links));
  const stretched = new Map(
    sorted.flatMap(([, part], k) => {
      const { planned = [], intersections: own = [] } = named[k] ?? {};
      const plan: Plan = { id: '', cycleS: part.cycleS, intersections: planned };
      const changes = { cycleS, offsets: [], splits: [] };
      return changedPlan(plan, changes, own).intersections.map((one) => [one.id, one] as const);
    }),
  );
  const placed = intersections.flatMap((intersection) => {
    const splits = stretched.get(intersection.id)?.splits;
    if (!splits) return [];
    return [{ intersection, splits, turns: stageWindows(intersection, splits), flows: undefined }];
  });
  const offsets = offsetsOf(placed, corridorsOf(intersections, links), cycleS);
  return {
    cycleS,
    districts: sorted.map(([district, part]) => ({
      district,
      digest: digestOf(part),
      intersections: part.planned.flatMap(({ id }) => {
        const { splits } = stretched.get(namedIn(district, id)) ?? {};
        const offsetS = offsets.get(namedIn(district, id));
        return splits && offsetS !== undefined ? [{ id, offsetS, splits }] : [];
      }),
    })),
  };
};
