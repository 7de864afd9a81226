/** Finds the part of a Synchro network on which a study of some signals depends. */
import { findUpstreamApproach, NEIGHBOUR_DISTANCE_MAX_M } from './import/links.ts';
import { ALL_HEADINGS } from './utdf/movements.ts';
import type { SignalNodes } from './utdf/signal-selection.ts';
import { type Approach, LENGTHS, readUnits } from './utdf/streets.ts';
import type { Tables } from './utdf/tables.ts';

/**
 * Returns the ids and nodes of the chosen signals and their neighbours, and the nodes between them.
 * The file may be damaged. A distance that cannot be read counts as 0, so that it hides no neighbour.
 */
export const findNeighbourhood = (
  tables: Tables,
  { signals, chosen }: Readonly<Record<'signals' | 'chosen', readonly SignalNodes[]>>,
): Set<string> => {
  const owners = new Map(signals.flatMap((one) => one.nodes.map((node) => [node, one] as const)));
  const chosenNodes = new Set(chosen.flatMap(({ nodes }) => nodes));
  const unitM = readUnits({ ...tables, onDefect: () => {} }, () => {}).lengthM;
  const read = ({ node, heading }: Approach, record: string): string | undefined =>
    tables.links.get(node)?.get(record)?.get(heading);
  const traceStreet = (last: Approach): string[] => {
    const path = [last.node];
    let lengthM = 0;
    let approach: Approach | undefined = last;
    while (approach) {
      const from: string | undefined = read(approach, 'upid');
      lengthM += unitM * Math.max(0, tables.number(read(approach, 'distance'), LENGTHS) ?? 0);
      if (from === undefined || path.includes(from) || lengthM > NEIGHBOUR_DISTANCE_MAX_M) break;
      path.push(from);
      approach = owners.has(from) ? undefined : findUpstreamApproach(tables, from, approach.node);
    }
    return path;
  };
  const nodes = [...owners.keys()]
    .flatMap((node) => ALL_HEADINGS.map((heading) => traceStreet({ node, heading })))
    .filter((path) => path.some((node) => chosenNodes.has(node)))
    .flat();
  const near = nodes.flatMap((node) => owners.get(node) ?? []);
  return new Set([...nodes, ...near.flatMap((one) => [one.id, ...one.nodes])]);
};
