/**
 * Finds the links between controllers. A link follows the through movement across bend nodes and
 * unsignalised intersections.
 */
import type { Link } from '../../protocol/district/district.ts';
import { HEADINGS, type Heading } from './controllers.ts';
import type { Lamps } from './signal-groups.ts';
import type { Tables } from './tables.ts';

/** A controller that is imported into the district, with its nodes and signal groups. */
export interface Served {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly lamps: readonly Lamps[];
}

/** Factors that convert the file's units to metres and to metres per second. */
interface Units {
  readonly lengthM: number;
  readonly speedMps: number;
}

const METRIC: Units = { lengthM: 1, speedMps: 1 / 3.6 };
const IMPERIAL: Units = { lengthM: 0.3048, speedMps: 0.44704 };

export const unitsOf = ({ settings, number }: Tables): Units =>
  number(settings.get('metric')?.get('data')) === 1 ? METRIC : IMPERIAL;

const headings = Object.keys(HEADINGS) as Heading[];

export const streetsOf = (tables: Tables, served: readonly Served[]): Link[] => {
  const owners = new Map(served.flatMap((one) => one.nodes.map((node) => [node, one] as const)));
  const found = new Map<string, Link>();
  for (const to of served) {
    for (const node of to.nodes) {
      for (const heading of headings) {
        const way = wayTo(tables, { node, heading }, (at) => owners.has(at));
        const from = way && owners.get(way.from);
        if (!from || from === to) continue;
        const link: Link = {
          from: from.id,
          to: to.id,
          lengthM: way.lengthM,
          speedMps: way.speedMps,
          ...(way.lanes > 0 && { lanes: way.lanes }),
          fromGroups: groupsOf(from, (one) => one.node === way.from && one.to === way.next),
          toGroups: groupsOf(to, (one) => one.node === node && one.heading === heading),
        };
        const key = `${from.id} ${to.id}`;
        // If several streets connect two controllers, keep only the shortest.
        if ((found.get(key)?.lengthM ?? Number.POSITIVE_INFINITY) > link.lengthM)
          found.set(key, link);
      }
    }
  }
  return [...found.values()];
};

const groupsOf = (
  { lamps }: Served,
  isWanted: (movement: Lamps['movements'][number]) => boolean,
): string[] =>
  lamps.filter(({ movements }) => movements.some(isWanted)).map(({ group }) => group.id);

interface Arm {
  readonly node: string;
  readonly heading: Heading;
}

interface Way {
  readonly from: string;
  /** The first node downstream of `from`. */
  readonly next: string;
  readonly lengthM: number;
  readonly speedMps: number;
  readonly lanes: number;
}

/**
 * Traces an approach upstream to the nearest signalised node. Returns undefined if there is none.
 */
const wayTo = (
  tables: Tables,
  last: Arm,
  hasSignals: (node: string) => boolean,
): Way | undefined => {
  const units = unitsOf(tables);
  const passed = new Set<string>();
  let arm: Arm | undefined = last;
  let lengthM = 0;
  let seconds = 0;
  while (arm && !passed.has(arm.node)) {
    passed.add(arm.node);
    const { node, heading }: Arm = arm;
    const records = tables.links.get(node);
    const value = (name: string) => tables.number(records?.get(name)?.get(heading)) ?? 0;
    const before = records?.get('upid')?.get(heading);
    const [partM, speedMps] = [value('distance') * units.lengthM, value('speed') * units.speedMps];
    if (before === undefined || !(partM > 0 && speedMps > 0)) return undefined;
    lengthM += partM;
    seconds += partM / speedMps;
    if (hasSignals(before)) {
      const lanes = tables.number(tables.links.get(last.node)?.get('lanes')?.get(last.heading));
      return {
        from: before,
        next: node,
        lanes: lanes ?? 0,
        lengthM: rounded(lengthM),
        speedMps: rounded(lengthM / seconds),
      };
    }
    arm = armBefore(tables, before, node);
  }
  return undefined;
};

/** Returns the approach of `node` whose through movement continues to `next`. */
const armBefore = (tables: Tables, node: string, next: string): Arm | undefined => {
  const upstream = tables.links.get(node)?.get('upid');
  const arms = headings.filter((heading) => (upstream?.get(heading) ?? next) !== next);
  const targets = tables.lanes.get(node)?.get('destnode');
  const ahead =
    arms.find((heading) => targets?.get(`${heading}t`) === next) ??
    (arms.length === 1 ? arms[0] : undefined);
  return ahead && { node, heading: ahead };
};

const rounded = (value: number): number => Math.round(value * 100) / 100;
