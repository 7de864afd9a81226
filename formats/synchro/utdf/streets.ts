/** Reads the street network of a UTDF file in metres and seconds: positions, names and approaches. */
import { integers, readCells, type Warn } from './cells.ts';
import { HEADINGS, type Heading, LANE_COUNTS } from './movements.ts';
import { NODE_IDS, type Tables } from './tables.ts';

/** Factors that convert the file's units to metres and to metres per second. */
interface Units {
  readonly lengthM: number;
  readonly speedMps: number;
}

const METRIC: Units = { lengthM: 1, speedMps: 1 / 3.6 };
const IMPERIAL: Units = { lengthM: 0.3048, speedMps: 0.44704 };

export const readUnits = (tables: Tables, warn: Warn): Units => {
  const column = { table: 'Network', node: '', records: tables.settings, key: 'data' };
  const cells = readCells(tables, column, warn);
  return cells.expected('Metric', integers(0, 1), 'lengths are read as feet') ? METRIC : IMPERIAL;
};

export interface Approach {
  readonly node: string;
  readonly heading: Heading;
}

/** The street network. Its methods warn of empty cells, and throw `SynchroError` for damaged ones. */
export interface Streets {
  readonly tables: Tables;
  readUpstreamNode(approach: Approach): string | undefined;
  readLengthM(approach: Approach): number | undefined;
  readSpeedMps(approach: Approach): number | undefined;
  readLaneCount(approach: Approach): number | undefined;
  /** Returns the centroid of a controller's nodes. */
  readCentroid(nodes: readonly string[]): [number, number];
  /** Returns the names of the streets at a controller's nodes, such as `Elm Ave / Oak St`. */
  readName(nodes: readonly string[]): string;
}

export const LENGTHS = { min: 0, max: 10_000_000, plausible: { min: 10, max: 100_000 } };
export const COORDINATES = { min: -1_000_000_000, max: 1_000_000_000 };
/** The speeds, in miles or kilometres per hour, that a district file can state. */
const SPEEDS = { min: 0, max: 150 };
const NAME_LENGTH_MAX = 100;

export const readStreets = (tables: Tables, warn: Warn): Streets => {
  const units = readUnits(tables, warn);
  const cellsOf = ({ node, heading }: Approach) => {
    const column = { table: 'Links', node, records: tables.links.get(node), key: heading };
    return readCells(tables, { ...column, label: heading.toUpperCase() }, warn);
  };
  const scale = (value: number | undefined, factor: number) => value && value * factor;
  const readCoordinate = (node: string, axis: 'X' | 'Y') => {
    // [Nodes] has one row for each node, so each of its columns is presented as a record.
    const row = [...(tables.nodes.get(node) ?? [])];
    const records = new Map(row.map(([name, text]) => [name, new Map([['data', text]])]));
    const cells = readCells(tables, { table: 'Nodes', node, records, key: 'data' }, warn);
    return cells.expected(axis, COORDINATES, 'the coordinate is 0') ?? 0;
  };
  return {
    tables,
    readUpstreamNode: (approach) => {
      const cells = cellsOf(approach);
      if (cells.text('Distance') === undefined) cells.optional('Up ID', NODE_IDS);
      else cells.expected('Up ID', NODE_IDS, 'it has no link');
      return cells.text('Up ID');
    },
    readLengthM: (approach) =>
      scale(cellsOf(approach).expected('Distance', LENGTHS, 'it has no link'), units.lengthM),
    readSpeedMps: (approach) =>
      scale(cellsOf(approach).expected('Speed', SPEEDS, 'it has no link or speed'), units.speedMps),
    readLaneCount: (approach) => cellsOf(approach).optional('Lanes', LANE_COUNTS),
    readCentroid: (nodes) => {
      const mean = (axis: 'X' | 'Y') => {
        const sum = nodes.reduce((total, node) => total + readCoordinate(node, axis), 0);
        return Math.round((100 * sum * units.lengthM) / nodes.length) / 100;
      };
      return [mean('X'), mean('Y')];
    },
    readName: (nodes) => {
      const names = nodes.flatMap((node) =>
        Object.keys(HEADINGS).flatMap((key) => tables.links.get(node)?.get('name')?.get(key) ?? []),
      );
      return [...new Set(names)]
        .join(' / ')
        .replace(/\p{Cc}/gu, ' ')
        .slice(0, NAME_LENGTH_MAX);
    },
  };
};
