/** Derives `Dest Node` for the nodes of [Lanes] that lack the record, from the streets of [Links]. */
import type { Records } from './records.ts';

/** The directions of travel, clockwise in steps of 45 degrees. */
const DIRECTIONS = ['nb', 'ne', 'eb', 'se', 'sb', 'sw', 'wb', 'nw'];
/** The steps by which a movement turns clockwise. */
const TURN_STEPS: Readonly<Record<string, number>> = { t: 0, r: 2, u: 4, l: 6 };

type Table = ReadonlyMap<string, Records>;

/** Assumes right angles. A movement without such a street gets no value, and is reported later. */
export const withDestinations = (lanes: Table, links: Table): Table => {
  const findUpstream = (node: string, step: number) =>
    links
      .get(node)
      ?.get('upid')
      ?.get(DIRECTIONS[step % DIRECTIONS.length] ?? '');
  const findDestination = (node: string, key: string): [string, string][] => {
    const [heading, turn] = [DIRECTIONS.indexOf(key.slice(0, 2)), TURN_STEPS[key.slice(2)]];
    if (heading < 0 || turn === undefined) return [];
    // A one-way street that leads away is listed only at its far end.
    const to =
      findUpstream(node, heading + turn + DIRECTIONS.length / 2) ??
      [...links.keys()].find((other) => findUpstream(other, heading + turn) === node);
    return to === undefined ? [] : [[key, to]];
  };
  return new Map(
    [...lanes].map(([node, records]) => {
      if (records.has('destnode')) return [node, records];
      const keys = ['lanes', 'volume'].flatMap((name) => [...(records.get(name)?.keys() ?? [])]);
      const row = new Map(keys.flatMap((key) => findDestination(node, key)));
      return [node, new Map(records).set('destnode', row)];
    }),
  );
};
