/**
 * Reads a SUMO network (`.net.xml`), as far as signals need it: edges with their lanes, junctions
 * with their right-of-way matrix, connections, and signal programs. It is read as a stream, because
 * a city's network has hundreds of megabytes of which a few are kept. Every error names the line,
 * because these files are written by other programs and edited by hand.
 */
import type { Group } from '../../protocol/district/district.ts';
import { type Element, number, text, words } from './element.ts';
import { programElements, type SumoProgram } from './signal-programs.ts';
import { type XmlHandler, xmlReader } from './xml.ts';

export type Point = readonly [x: number, y: number];

export interface SumoLane {
  readonly id: string;
  readonly kind: Group['kind'];
  readonly lengthM: number;
  readonly speedMps: number;
  /** Of the first lane of a street or crossing alone: a city has millions of corners. */
  readonly shape: readonly Point[];
}

export interface SumoEdge {
  readonly id: string;
  /** SUMO's `function`: `normal`, `internal`, `crossing`, `walkingarea` or `connector`. */
  readonly use: string;
  /** The junctions where it begins and ends; edges inside junctions have none. */
  readonly start?: string;
  readonly end?: string;
  /** For a crossing: the edges that it leads across. */
  readonly crosses: readonly string[];
  readonly lanes: SumoLane[];
}

/** One row of a junction's matrix: the foes of a movement, and those to which it must yield. */
export interface SumoRequest {
  readonly index: number;
  readonly foes: ReadonlySet<number>;
  readonly response: ReadonlySet<number>;
  /** Whether the movement may wait inside the junction. */
  readonly cont: boolean;
}

export interface SumoJunction {
  readonly id: string;
  readonly type: string;
  readonly position: Point;
  /** Lanes that lead in, in the order of the matrix. */
  readonly incoming: readonly string[];
  readonly requests: SumoRequest[];
}

export interface SumoConnection {
  readonly from: string;
  readonly fromLane: number;
  readonly to: string;
  readonly toLane: number;
  /** The lane inside the junction. */
  readonly via?: string;
  /** The traffic light that controls it, and its index in that light's states. */
  readonly signal?: { readonly light: string; readonly link: number };
  /** SUMO’s `dir`; a U-turn is `t` on either side of the road. */
  readonly direction: string;
  /** Whether it has priority by the signs, which hold while its light is off. */
  readonly hasPriority: boolean;
}

export interface SumoNetwork {
  /** The version of SUMO's network files, such as 1.9. */
  readonly version?: string;
  readonly edges: ReadonlyMap<string, SumoEdge>;
  readonly junctions: readonly SumoJunction[];
  readonly connections: readonly SumoConnection[];
  readonly programs: readonly SumoProgram[];
}

/** An error in a network file. The message is ready to print after the file's name. */
export class NetworkError extends Error {
  override readonly name = 'NetworkError';
}

/**
 * Reads a network from pieces of text. Rejects with `NetworkError`, and never returns half a
 * network. `check` sees every element first.
 */
export const readSumoNetwork = async (
  chunks: AsyncIterable<string> | Iterable<string>,
  check?: XmlHandler['open'],
): Promise<SumoNetwork> => {
  const reader = networkReader(check);
  for await (const chunk of chunks) reader.write(chunk);
  return reader.end();
};

export interface NetworkReader {
  write(text: string): void;
  /** To be called once, after the last piece. */
  end(): SumoNetwork;
}

/** The same, with the caller passing the pieces. Both functions throw `NetworkError`. */
export const networkReader = (check?: XmlHandler['open']): NetworkReader => {
  const draft: Draft = {
    edges: [],
    junctions: [],
    connections: [],
    programs: [],
    rows: new Map(),
    names: new Map(),
  };
  let isRooted = false;
  let version: string | undefined;
  const { write, end } = xmlReader({
    open: (name, attributes, fail) => {
      if (!isRooted && name !== 'net') fail(`<${name}> is the root, but a SUMO network’s is <net>`);
      if (!isRooted) version = attributes['version'];
      isRooted = true;
      check?.(name, attributes, fail);
      const read = Object.hasOwn(elements, name) ? elements[name] : undefined;
      read?.(draft, { attributes, name, fail });
    },
    fail: (message) => {
      throw new NetworkError(message);
    },
  });
  return {
    write,
    end: () => {
      end();
      if (!isRooted) throw new NetworkError('line 1: there is no network in the file');
      const { junctions, connections, programs } = draft;
      const edges = new Map(draft.edges.map((edge) => [edge.id, edge]));
      return { edges, junctions, connections, programs, ...(version !== undefined && { version }) };
    },
  };
};

interface Draft {
  readonly edges: SumoEdge[];
  readonly junctions: SumoJunction[];
  readonly connections: SumoConnection[];
  readonly programs: SumoProgram[];
  readonly rows: Map<string, ReadonlySet<number>>;
  readonly names: Map<string, string>;
}

/** How each relevant element is read. All others are skipped. */
const elements: Readonly<Record<string, (draft: Draft, element: Element) => void>> = {
  edge: ({ edges, names }, element) => {
    const id = text(element, 'id');
    const { function: use = 'normal', crossingEdges = '', from, to } = element.attributes;
    const ends = from !== undefined && to !== undefined ? { start: from, end: to } : {};
    names.set(id, id);
    edges.push({
      id,
      use: once(names, use, () => use),
      ...ends,
      crosses: words(crossingEdges),
      lanes: [],
    });
  },
  lane: ({ edges }, element) => {
    const edge = edges.at(-1) ?? element.fail('<lane> outside an <edge>');
    const { allow = '' } = element.attributes;
    edge.lanes.push({
      id: text(element, 'id'),
      kind: kindOf(words(allow)),
      lengthM: number(element, 'length'),
      speedMps: number(element, 'speed'),
      shape: edge.lanes.length === 0 && !UNDRAWN.has(edge.use) ? shapeOf(element) : [],
    });
  },
  junction: ({ junctions }, element) => {
    const { incLanes = '' } = element.attributes;
    junctions.push({
      id: text(element, 'id'),
      type: text(element, 'type'),
      position: [number(element, 'x'), number(element, 'y')],
      incoming: words(incLanes),
      requests: [],
    });
  },
  request: ({ junctions, rows }, element) => {
    const junction = junctions.at(-1) ?? element.fail('<request> outside a <junction>');
    const { cont } = element.attributes;
    junction.requests.push({
      index: number(element, 'index'),
      foes: once(rows, text(element, 'foes'), bits),
      response: once(rows, text(element, 'response'), bits),
      cont: cont === '1',
    });
  },
  connection: ({ connections, names }, element) => {
    const { via, tl: light, dir: direction = '', state = '' } = element.attributes;
    const name = (id: string) => once(names, id, () => id);
    connections.push({
      from: name(text(element, 'from')),
      fromLane: number(element, 'fromLane'),
      to: name(text(element, 'to')),
      toLane: number(element, 'toLane'),
      ...(via !== undefined && { via: name(via) }),
      ...(light !== undefined && {
        signal: { light: name(light), link: number(element, 'linkIndex') },
      }),
      direction: name(direction === 'T' ? 't' : direction),
      hasPriority: state === 'O' || state === 'M',
    });
  },
  include: (_, { attributes: { href }, fail }) =>
    fail(`the network includes ${href}; name one file with all of it (netconvert -s … -o …)`),
  ...programElements,
};

/** The indices of a matrix row. SUMO writes index 0 rightmost. */
const bits = (row: string): Set<number> =>
  new Set([...row].flatMap((bit, k) => (bit === '1' ? [row.length - 1 - k] : [])));

/** Keeps equal values once: a city repeats the same few millions of times. */
const once = <K, V>(known: Map<K, V>, key: K, make: (key: K) => V): V => {
  const found = known.get(key) ?? make(key);
  known.set(key, found);
  return found;
};

/** What lies inside junctions. */
const UNDRAWN = new Set(['internal', 'walkingarea']);

const shapeOf = ({ attributes: { shape = '' }, fail }: Element): Point[] =>
  words(shape).map((corner) => {
    const [x = Number.NaN, y = Number.NaN] = corner.split(',').map(Number);
    return Number.isFinite(x + y) ? [x, y] : fail(`<lane> has a shape with “${corner}”`);
  });

const WALKERS = new Set(['pedestrian', 'wheelchair']);
const RIDERS = new Set([...WALKERS, 'bicycle', 'scooter']);
const CARRIERS = new Set([
  'bus',
  'coach',
  'tram',
  'rail',
  'rail_urban',
  'rail_electric',
  'rail_fast',
  'subway',
  'taxi',
  'bicycle',
  'emergency',
  'authority',
]);

/** The users of a lane that allows only these classes. An empty list allows all. */
const kindOf = (allowed: readonly string[]): Group['kind'] => {
  if (allowed.length === 0) return 'vehicle';
  if (allowed.every((user) => WALKERS.has(user))) return 'pedestrian';
  if (allowed.every((user) => RIDERS.has(user))) return 'bicycle';
  return allowed.every((user) => CARRIERS.has(user)) ? 'transit' : 'vehicle';
};
