/**
 * Computes the signal plan of a corridor that spans several districts, with the same algorithm that
 * a leader uses for one district. The streets that the districts publish are first joined into one
 * network. All districts use the longest of their cycle lengths, because the busiest intersection
 * needs it. Each district's splits are scaled to that cycle length.
 */
import { findCorridors } from '../../../machines/signals/coordination/corridors.ts';
import { computeStageWindows } from '../../../machines/signals/coordination/green-windows.ts';
import { computePlanOffsets } from '../../../machines/signals/coordination/offsets.ts';
import { applyPlanChanges } from '../../../machines/signals/coordination/plan-changes.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { CorridorPart, CorridorPlan } from './corridor-messages.ts';

export type CorridorParts = readonly (readonly [district: string, part: CorridorPart])[];

/**
 * Prefixes an intersection id with its district, because districts may reuse ids. The result is
 * unambiguous because names contain no slash.
 */
const qualifyId = (district: string, id: string): string => `${district}/${id}`;

const qualifyPart = ([district, part]: CorridorParts[number]) => {
  const localIds = new Set(part.intersections.map(({ id }) => id));
  const rename = <T extends { readonly id: string }>(one: T): T => ({
    ...one,
    id: qualifyId(district, one.id),
  });
  const qualifyEndpoint = (id: string, other = district) =>
    qualifyId(localIds.has(id) ? district : other, id);
  return {
    district,
    intersections: part.intersections.map((one): Intersection => rename(one)),
    planned: part.planned.map(rename),
    links: [...part.links, ...part.borders].map((link): Link & { readonly district?: string } => {
      const other = 'district' in link ? (link.district as string) : district;
      return {
        ...link,
        from: qualifyEndpoint(link.from, other),
        to: qualifyEndpoint(link.to, other),
      };
    }),
  };
};

/**
 * Merges duplicate links. A border street is listed in the files of both districts, and each file
 * may specify only its own signal groups.
 */
const mergeLinks = (links: readonly Link[]): Link[] => {
  const merged = new Map<string, Link>();
  for (const link of links) {
    const key = `${link.from} ${link.to}`;
    merged.set(key, { ...merged.get(key), ...link });
  }
  return [...merged.values()];
};

/**
 * Computes the cycle length, offsets and splits for all intersections of the given corridor
 * sections.
 */
export const planCorridor = (parts: CorridorParts): Pick<CorridorPlan, 'cycleS' | 'districts'> => {
  const sorted = [...parts].sort(([a], [b]) => (a < b ? -1 : 1));
  // A district without a timed intersection on the corridor, such as a free one, imposes no cycle.
  const timed = sorted.filter(([, part]) => part.planned.length > 0);
  const cycleS = Math.max(...(timed.length > 0 ? timed : sorted).map(([, part]) => part.cycleS));
  const qualifiedParts = sorted.map(qualifyPart);
  const intersections = qualifiedParts.flatMap((one) => one.intersections);
  const links = mergeLinks(qualifiedParts.flatMap((one) => one.links));
  const rescaledPlans = new Map(
    sorted.flatMap(([, part], k) => {
      const { planned = [], intersections: own = [] } = qualifiedParts[k] ?? {};
      const plan: Plan = { id: '', cycleS: part.cycleS, intersections: planned };
      const changes = { cycleS, offsets: [], splits: [] };
      return applyPlanChanges(plan, changes, own).intersections.map(
        (one) => [one.id, one] as const,
      );
    }),
  );
  const timedIntersections = intersections.flatMap((intersection) => {
    const splits = rescaledPlans.get(intersection.id)?.splits;
    if (!splits) return [];
    return [
      {
        intersection,
        splits,
        windows: computeStageWindows(intersection, splits),
      },
    ];
  });
  const offsets = computePlanOffsets(
    timedIntersections,
    findCorridors(intersections, links),
    cycleS,
  );
  return {
    cycleS,
    districts: sorted.map(([district, part]) => ({
      district,
      digest: digestOf(part),
      intersections: part.planned.flatMap(({ id }) => {
        const timing = rescaledPlans.get(qualifyId(district, id));
        const offsetS = offsets.get(qualifyId(district, id));
        if (!timing || offsetS === undefined) return [];
        return [{ ...timing, id, offsetS: offsetS % (timing.cycleS ?? cycleS) }];
      }),
    })),
  };
};
