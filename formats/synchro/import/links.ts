/**
 * Finds the links between controllers. A link follows the through movement across bend nodes and
 * unsignalised intersections.
 */

import { roundToHundredths } from '../../../protocol/arithmetic.ts';
import type { Link } from '../../../protocol/district/district.ts';
import { ALL_HEADINGS } from '../utdf/movements.ts';
import type { Approach, Streets } from '../utdf/streets.ts';
import type { Tables } from '../utdf/tables.ts';
import type { PhasedGroup } from './signal-groups.ts';

/** Platoons have dispersed after a mile, so signals that are further apart are not neighbours. */
export const NEIGHBOUR_DISTANCE_MAX_M = 1650;

/** A controller that is imported into the district, with its nodes and signal groups. */
export interface ImportedController {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly lamps: readonly PhasedGroup[];
}

export const findLinks = (streets: Streets, controllers: readonly ImportedController[]): Link[] => {
  const owners = new Map(
    controllers.flatMap((one) => one.nodes.map((node) => [node, one] as const)),
  );
  const found = new Map<string, Link>();
  for (const to of controllers) {
    for (const node of to.nodes) {
      for (const heading of ALL_HEADINGS) {
        const route = traceUpstream(streets, { node, heading }, (at) => owners.has(at));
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
export const traceUpstream = (
  streets: Streets,
  last: Approach,
  hasSignals: (node: string) => boolean,
): Route | undefined => {
  const visited = new Set<string>();
  let approach: Approach | undefined = last;
  let lengthM = 0;
  let seconds = 0;
  while (approach && !visited.has(approach.node)) {
    visited.add(approach.node);
    const { node }: Approach = approach;
    const upstreamNode = streets.readUpstreamNode(approach);
    if (upstreamNode === undefined) return undefined;
    const [partM, speedMps] = [streets.readLengthM(approach), streets.readSpeedMps(approach)];
    if (!partM || !speedMps) return undefined;
    lengthM += partM;
    seconds += partM / speedMps;
    if (hasSignals(upstreamNode)) {
      return {
        from: upstreamNode,
        next: node,
        lanes: streets.readLaneCount(last) ?? 0,
        lengthM: roundToHundredths(lengthM),
        speedMps: roundToHundredths(lengthM / seconds),
      };
    }
    approach = findUpstreamApproach(streets.tables, upstreamNode, node);
  }
  return undefined;
};

/** Returns the approach of `node` whose through movement continues to `next`. */
export const findUpstreamApproach = (
  tables: Tables,
  node: string,
  next: string,
): Approach | undefined => {
  const upstream = tables.links.get(node)?.get('upid');
  const approaches = ALL_HEADINGS.filter((heading) => (upstream?.get(heading) ?? next) !== next);
  const targets = tables.lanes.get(node)?.get('destnode');
  const through =
    approaches.find((heading) => targets?.get(`${heading}t`) === next) ??
    (approaches.length === 1 ? approaches[0] : undefined);
  return through && { node, heading: through };
};
