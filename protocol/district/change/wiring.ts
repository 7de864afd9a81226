/**
 * The parts of an intersection's description that determine which output lights which lamp. The
 * replicated state validates changes against this definition, so it must not change between
 * releases.
 */
import { canonicalJson } from '../../digest.ts';
import type { Intersection } from '../district.ts';
import { nodesOf } from '../queries.ts';

const serialiseWiring = ({ groups, nodes }: Intersection): string =>
  canonicalJson({
    nodes,
    groups: Object.fromEntries(
      groups.map(({ id, kind, head, movements }) => [id, { kind, head, movements }]),
    ),
  });

/** True if both descriptions have the same signal groups, with the same heads and cabinets. */
export const hasSameWiring = (a: Intersection, b: Intersection): boolean =>
  serialiseWiring(a) === serialiseWiring(b);

/** True if both descriptions are of one intersection and name the same nodes. */
export const hasSameNodes = (a: Intersection, b: Intersection): boolean =>
  a.id === b.id && canonicalJson(nodesOf(a)) === canonicalJson(nodesOf(b));
