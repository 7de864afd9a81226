/** Checks that each part of a district file fits into the log command that replicates it. */
import type { Report } from './check-intersection.ts';
import { type DistrictFile, INTERSECTION_LINKS_MAX, type Link } from './district.ts';

/** Leaves 10,000 bytes of a log command for its other fields and an operator's signature. */
export const PART_BYTES_MAX = 250_000;

const encoder = new TextEncoder();
const countBytes = (value: unknown): number => encoder.encode(JSON.stringify(value)).length;

/** Returns why a part of a file cannot be replicated, or undefined if it can. */
export const describeOversize = (part: unknown, remedy: string): string | undefined => {
  const bytes = countBytes(part);
  if (bytes <= PART_BYTES_MAX) return undefined;
  return `has ${bytes} bytes without spaces, but the nodes can share at most ${PART_BYTES_MAX}; ${remedy}`;
};

/** A node registers its intersection together with the links and borders that end there. */
export const reportDescriptionSizes = (
  { intersections, links = [], borders = [] }: DistrictFile,
  report: Report,
): void => {
  const linksById = new Map(intersections.map(({ id }): [string, Link[]] => [id, []]));
  for (const link of [...links, ...borders]) {
    for (const end of new Set([link.from, link.to])) linksById.get(end)?.push(link);
  }
  intersections.forEach((intersection, k) => {
    const own = linksById.get(intersection.id) ?? [];
    const message =
      own.length > INTERSECTION_LINKS_MAX
        ? `has ${own.length} links, but at most ${INTERSECTION_LINKS_MAX} are allowed; remove some`
        : describeOversize([intersection, own], 'divide it, or shorten its names');
    if (message) report(['intersections', k], message);
  });
};
