/**
 * Finds the links between controllers. A link follows the through movement across bend nodes and
 * unsignalised intersections.
 */
import type { Link } from '../../protocol/district/district.ts';
import { HEADINGS, type Heading } from './controllers.ts';
import type { PhasedGroup } from './signal-groups.ts';
import type { Tables } from './tables.ts';

/** A controller that is imported into the district, with its nodes and signal groups. */
export interface ImportedController {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly lamps: readonly PhasedGroup[];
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

export const findLinks = (tables: Tables, controllers: readonly ImportedController[]): Link[] => {
  const owners = new Map(
    controllers.flatMap((one) => one.nodes.map((node) => [node, one] as const)),
  );
  const found = new Map<string, Link>();
  for (const to of controllers) {
    for (const node of to.nodes) {
      for (const heading of headings) {
        const route = traceUpstream(tables, { node, heading }, (at) => owners.has(at));
        const from = route && owners.get(route.from);
        if (!from || from === to) continue;
        const link: Link = {
          from: from.id,
          to: to.id,
          lengthM: route.lengthM,
          speedMps: route.speedMps,
          ...(route.lanes > 0 && { lanes: route.lanes }),
          fromGroups: findGroupIds(from, (one) => one.node === route.from && one.to === route.next),
          toGroups: findGroupIds(to, (one) => one.node === node && one.heading === heading),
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

const findGroupIds = (
  { lamps }: ImportedController,
  matches: (movement: PhasedGroup['movements'][number]) => boolean,
): string[] =>
  lamps.filter(({ movements }) => movements.some(matches)).map(({ group }) => group.id);

interface Approach {
  readonly node: string;
  readonly heading: Heading;
}

interface Route {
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
const traceUpstream = (
  tables: Tables,
  last: Approach,
  hasSignals: (node: string) => boolean,
): Route | undefined => {
  const units = unitsOf(tables);
  const visited = new Set<string>();
  let approach: Approach | undefined = last;
  let lengthM = 0;
  let seconds = 0;
  while (approach && !visited.has(approach.node)) {
    visited.add(approach.node);
    const { node, heading }: Approach = approach;
    const records = tables.links.get(node);
    const value = (name: string) => tables.number(records?.get(name)?.get(heading)) ?? 0;
    const upstreamNode = records?.get('upid')?.get(heading);
    const [partM, speedMps] = [value('distance') * units.lengthM, value('speed') * units.speedMps];
    if (upstreamNode === undefined || !(partM > 0 && speedMps > 0)) return undefined;
    lengthM += partM;
    seconds += partM / speedMps;
    if (hasSignals(upstreamNode)) {
      const lanes = tables.number(tables.links.get(last.node)?.get('lanes')?.get(last.heading));
      return {
        from: upstreamNode,
        next: node,
        lanes: lanes ?? 0,
        lengthM: roundToHundredths(lengthM),
        speedMps: roundToHundredths(lengthM / seconds),
      };
    }
    approach = findUpstreamApproach(tables, upstreamNode, node);
  }
  return undefined;
};

/** Returns the approach of `node` whose through movement continues to `next`. */
const findUpstreamApproach = (tables: Tables, node: string, next: string): Approach | undefined => {
  const upstream = tables.links.get(node)?.get('upid');
  const approaches = headings.filter((heading) => (upstream?.get(heading) ?? next) !== next);
  const targets = tables.lanes.get(node)?.get('destnode');
  const through =
    approaches.find((heading) => targets?.get(`${heading}t`) === next) ??
    (approaches.length === 1 ? approaches[0] : undefined);
  return through && { node, heading: through };
};

const roundToHundredths = (value: number): number => Math.round(value * 100) / 100;
