/**
 * Splits a city into self-contained district files. Each file contains the district's share of the
 * plans and the streets that cross its borders.
 */

import { type Discovery, discoveryDefault } from '../../../protocol/cluster/timing.ts';
import type { Border, DistrictFile, Link } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import { restrictTimetable } from '../../../protocol/district/plan-timetable.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Vertex } from './bisection.ts';
import { computeCoupling } from './coupling.ts';
import { partition } from './partition.ts';

export interface Split {
  readonly districts: readonly DistrictFile[];
  /**
   * The weight of the links that cross district borders, as a fraction of the weight of all links.
   * A link's weight is its benefit from coordination.
   */
  readonly lostCoupling: number;
}

/**
 * Splits a city into districts of at most `maxIntersections` intersections. The result is
 * deterministic.
 */
export const splitCity = (city: DistrictFile, maxIntersections: number): Split => {
  const { intersections, links = [] } = city;
  const indexById = new Map(intersections.map(({ id }, k) => [id, k]));
  const coupled = intersections.map(() => new Map<number, number>());
  for (const link of links) {
    const [a, b] = [indexById.get(link.from), indexById.get(link.to)];
    const [from, to] = [intersections[a ?? -1], intersections[b ?? -1]];
    if (a === undefined || b === undefined || a === b || !from || !to) continue;
    const coupling = computeCoupling(link, from, to);
    for (const [one, other] of [[a, b] as const, [b, a] as const]) {
      coupled[one]?.set(other, (coupled[one].get(other) ?? 0) + coupling);
    }
  }
  const parts = partition(
    intersections.map(
      ({ position }, k): Vertex => ({ position, coupled: coupled[k] ?? new Map() }),
    ),
    maxIntersections,
  );
  const owners = new Map<string, number>();
  parts.forEach((part, district) => {
    for (const index of part) owners.set(intersections[index]?.id ?? '', district);
  });
  return {
    districts: buildDistricts(city, parts, owners),
    lostCoupling: computeLostCoupling(coupled, parts),
  };
};

const buildDistricts = (
  city: DistrictFile,
  parts: readonly (readonly number[])[],
  owners: ReadonlyMap<string, number>,
): DistrictFile[] => {
  const { name, intersections, plans = [], discovery } = city;
  const { $schema, expect, links: _links, borders: _borders, ...others } = city;
  const names = parts.map((_, k) => buildDistrictName(name, k, parts.length));
  const streets = assignStreets(city, names, owners);
  // Number the devices across the whole city. Otherwise, the device numbers of each district would
  // start at 1.
  const { intersections: numbers } = numbersOf({ intersections });
  return parts.map((part, k) => {
    const members = part.flatMap((index) => intersections[index] ?? []);
    const isLocal = ({ id }: { readonly id: string }) => owners.get(id) === k;
    const own = plans
      .map((plan) => ({ ...plan, intersections: plan.intersections.filter(isLocal) }))
      .filter((plan) => plan.intersections.length > 0);
    const { links = [], borders = [] } = streets[k] ?? {};
    return {
      ...others,
      name: names[k] ?? name,
      expect: members.reduce((sum, one) => sum + nodesOf(one).length, 0),
      intersections: members.map(({ id, ...rest }) => ({
        id,
        number: numbers.get(id)?.device ?? 0,
        ...rest,
      })),
      links,
      ...(borders.length > 0 && { borders }),
      ...(plans.length > 0 && { plans: own }),
      ...(city.timetable && { timetable: restrictTimetable(city.timetable, own) }),
      discovery: buildDiscovery(k, discovery),
    };
  });
};

const NAME_MAX = 64;

/** Builds a district name such as `town-07`, truncating the city name to fit the length limit. */
const buildDistrictName = (city: string, index: number, count: number): string => {
  if (count === 1) return city;
  const suffix = `-${`${index + 1}`.padStart(`${count}`.length, '0')}`;
  return `${[...city].slice(0, NAME_MAX - suffix.length).join('')}${suffix}`;
};

/**
 * Assigns each district its own multicast address. District names already separate the clusters,
 * but separate addresses stop switches from forwarding one district's multicast traffic to another
 * district's hosts.
 */
const buildDiscovery = (index: number, configured: Partial<Discovery> = {}): Discovery => {
  const { address, ...ports } = { ...discoveryDefault, ...configured };
  const network = address.split('.').slice(0, 2).join('.');
  const host = index + 1;
  return { address: `${network}.${host >> 8}.${host & 255}`, ...ports };
};

interface Streets {
  readonly links: Link[];
  readonly borders: Border[];
}

/**
 * Assigns links and borders to districts. If only one end of a link is a known intersection, the
 * link is assigned to that intersection's district.
 */
const assignStreets = (
  { links = [], borders = [] }: DistrictFile,
  names: readonly string[],
  owners: ReadonlyMap<string, number>,
): readonly Streets[] => {
  const streets = names.map((): Streets => ({ links: [], borders: [] }));
  for (const link of links) {
    const [from, to] = [owners.get(link.from), owners.get(link.to)];
    if (from === to || from === undefined || to === undefined) {
      streets[from ?? to ?? 0]?.links.push(link);
      continue;
    }
    streets[from]?.borders.push({ ...link, district: names[to] ?? '' });
    streets[to]?.borders.push({ ...link, district: names[from] ?? '' });
  }
  for (const border of borders) {
    streets[owners.get(border.from) ?? owners.get(border.to) ?? 0]?.borders.push(border);
  }
  return streets;
};

const computeLostCoupling = (
  coupled: readonly ReadonlyMap<number, number>[],
  parts: readonly (readonly number[])[],
): number => {
  const owner = new Map(parts.flatMap((part, k) => part.map((index) => [index, k] as const)));
  let [all, lost] = [0, 0];
  coupled.forEach((others, index) => {
    for (const [neighbour, coupling] of others) {
      all += coupling;
      if (owner.get(neighbour) !== owner.get(index)) lost += coupling;
    }
  });
  return all === 0 ? 0 : lost / all;
};
