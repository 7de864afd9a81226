/**
 * Extracts the traffic lights of a SUMO network: the connections that each link index controls, and
 * the conflicts between link indices.
 *
 * SUMO lists foes per junction, and numbers a junction's connections by incoming lane, not by link
 * index. One traffic light may control several junctions; connections of different junctions are
 * never foes, because no right-of-way matrix relates them. One link index may control several
 * connections. A relation between two indices must then hold for all their connections, so any
 * ambiguity is treated as a conflict.
 */
import type { Group } from '../../../protocol/district/district.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { withoutRings } from '../nema.ts';
import { inOrder, mergePrograms, type SumoProgram } from '../signal-programs.ts';
import type { Point, SumoConnection, SumoJunction, SumoNetwork } from '../sumo-network.ts';

/** One link index of a traffic light, and the connections that it controls. */
export interface Signal {
  readonly link: number;
  readonly kind: Group['kind'];
  readonly movements: readonly SumoConnection[];
}

/** The relation between two link indices. */
export interface Relation {
  /** True if some connections of the two links cross, or merge from different edges. */
  readonly isFoe: boolean;
  /**
   * True if some foe connections of the two links share both their source edge and their target
   * edge.
   */
  readonly isMerge: boolean;
  /** True if the first link must yield to the second wherever they are foes. */
  readonly mustYield: boolean;
  /**
   * True if every conflict of the two links involves pedestrians and has a defined right of way.
   */
  readonly isSettled: boolean;
}

export interface Light {
  readonly id: string;
  /** The centroid of the junctions that the traffic light controls. */
  readonly position: Point;
  readonly signals: readonly Signal[];
  readonly programs: readonly SumoProgram[];
  /** Returns the relation of link index `a` to link index `b`, which may be equal to `a`. */
  relation(a: number, b: number): Relation;
}

/** Returns every traffic light that controls at least one connection, in file order. */
export const lightsOf = (network: SumoNetwork): { lights: Light[]; warnings: Warning[] } => {
  const drafts = new Map<string, Draft>();
  for (const program of mergePrograms(network.programs)) {
    if (!program.type.startsWith('rail_')) {
      draftOf(drafts, program.light).programs.push(withoutRings(inOrder(program)));
    }
  }
  const warnings: Warning[] = [];
  for (const [id, { programs }] of drafts) {
    const { waut, atS } = programs.at(-1)?.switched ?? {};
    if (waut === undefined) continue;
    const message = `WAUT ${waut} switches the program at ${atS} s; this switch is ignored`;
    warnings.push({ place: id, message });
  }
  for (const light of new Set(network.connections.map(({ signal }) => signal?.light))) {
    if (light !== undefined && !drafts.has(light)) {
      warnings.push({ place: light, message: 'has no program for road traffic and is skipped' });
    }
  }
  for (const connection of network.connections) {
    const draft = connection.signal && drafts.get(connection.signal.light);
    draft?.movements.push(connection);
  }
  const order = matrixOrder(network);
  const unknown = new Map<string, string>();
  for (const junction of network.junctions) {
    // Internal junctions, where turning vehicles wait, have no right-of-way matrix.
    if (junction.type === 'internal') continue;
    const rows = order(junction);
    for (const { id, reason } of addJunction(drafts, { junction, rows, network }))
      unknown.set(id, reason);
  }
  const lights: Light[] = [];
  for (const [id, draft] of drafts) {
    const reason = unknown.get(id);
    if (reason !== undefined)
      warnings.push({ place: id, message: `${reason}; SUMO keeps control of this traffic light` });
    else if (draft.movements.length > 0) lights.push(lightOf(id, draft, network));
    else warnings.push({ place: id, message: 'controls no movement and is skipped' });
  }
  return { lights, warnings };
};

interface Draft {
  readonly programs: SumoProgram[];
  readonly movements: SumoConnection[];
  readonly positions: Point[];
  readonly relations: Map<string, Relation>;
}

const draftOf = (drafts: Map<string, Draft>, id: string): Draft => {
  const draft = drafts.get(id) ?? {
    programs: [],
    movements: [],
    positions: [],
    relations: new Map(),
  };
  drafts.set(id, draft);
  return draft;
};

const strangers: Relation = { isFoe: false, isMerge: false, mustYield: false, isSettled: true };

const lightOf = (id: string, draft: Draft, { edges }: SumoNetwork): Light => {
  const { movements, positions, programs, relations } = draft;
  const links = [...new Set(movements.map(({ signal }) => signal?.link ?? 0))];
  const signals = links
    .sort((a, b) => a - b)
    .map((link) => {
      const governed = movements.filter(({ signal }) => signal?.link === link);
      const users = new Set(governed.flatMap((movement) => userOf(movement, edges) ?? []));
      const kind = users.size === 1 ? [...users][0] : undefined;
      return { link, movements: governed, kind: kind ?? ('vehicle' as const) };
    });
  const mean = (axis: 0 | 1) =>
    positions.reduce((sum, at) => sum + at[axis], 0) / Math.max(1, positions.length);
  return {
    id,
    position: [mean(0), mean(1)],
    signals,
    programs,
    relation: (a, b) => relations.get(`${a} ${b}`) ?? strangers,
  };
};

const userOf = ({ from, fromLane, to }: SumoConnection, edges: SumoNetwork['edges']) => {
  const isCrossing = [from, to].some((id) => edges.get(id)?.use === 'crossing');
  return isCrossing ? 'pedestrian' : edges.get(from)?.lanes[fromLane]?.kind;
};

/**
 * Returns a function that lists a junction's connections in the row order of its right-of-way
 * matrix.
 */
const matrixOrder = ({ edges, connections }: SumoNetwork) => {
  const use = (id: string) => edges.get(id)?.use ?? 'normal';
  const leaving = new Map<string, SumoConnection[]>();
  const back = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const { from, fromLane, to } = connection;
    const lane = edges.get(from)?.lanes[fromLane]?.id ?? `${from}_${fromLane}`;
    // Connections between a sidewalk and a walking area have no foes and no matrix row.
    const hasRow =
      use(to) !== 'walkingarea' && (use(from) !== 'walkingarea' || use(to) === 'crossing');
    if (hasRow) append(leaving, lane, connection);
    else if (use(from) === 'crossing') append(back, from, connection);
  }
  return ({ incoming }: SumoJunction): SumoConnection[][] =>
    incoming
      .flatMap((lane) => leaving.get(lane) ?? [])
      // The reverse direction of a crossing may have its own link index, with the same foes.
      .map((connection) => [connection, ...(back.get(connection.to) ?? [])]);
};

const append = <T>(lists: Map<string, T[]>, key: string, item: T) => {
  const list = lists.get(key);
  if (list) list.push(item);
  else lists.set(key, [item]);
};

interface JunctionRows {
  readonly junction: SumoJunction;
  readonly rows: readonly SumoConnection[][];
  readonly network: SumoNetwork;
}

/**
 * Adds a junction's conflicts to its traffic lights. If its right-of-way matrix is incomplete,
 * returns the affected traffic lights with the reason.
 */
const addJunction = (
  drafts: Map<string, Draft>,
  { junction, rows, network: { edges } }: JunctionRows,
): { readonly id: string; readonly reason: string }[] => {
  const controlled = rows.flatMap((row, index) =>
    row.flatMap((connection) => {
      const draft = connection.signal && drafts.get(connection.signal.light);
      return draft && connection.signal ? [{ connection, index, draft, ...connection.signal }] : [];
    }),
  );
  if (controlled.length === 0) return [];
  const { id, position, requests } = junction;
  const matrix = new Map(requests.map((request) => [request.index, request]));
  if (requests.length !== rows.length || rows.some((_, index) => !matrix.has(index))) {
    const reason =
      `junction ${id} has ${requests.length} right-of-way rows for ${rows.length} movements, ` +
      'so its conflicts are unknown';
    return [...new Set(controlled.map(({ light }) => light))].map((light) => ({
      id: light,
      reason,
    }));
  }
  for (const draft of new Set(controlled.map(({ draft }) => draft))) draft.positions.push(position);
  const yields = (a: number, b: number) => matrix.get(a)?.response.has(b) === true;
  const meets = (a: number, b: number) => matrix.get(a)?.foes.has(b) || yields(a, b);
  for (const a of controlled) {
    for (const b of controlled) {
      if (a.light !== b.light) continue;
      if (!meets(a.index, b.index) && !meets(b.index, a.index)) continue;
      const { from, to } = a.connection;
      const isMerge = from === b.connection.from && to === b.connection.to;
      const isWalked = [a, b].some((one) => userOf(one.connection, edges) === 'pedestrian');
      widen(a.draft.relations, `${a.link} ${b.link}`, {
        isFoe: !isMerge,
        isMerge,
        mustYield: !isMerge && yields(a.index, b.index),
        isSettled: isMerge || (isWalked && (yields(a.index, b.index) || yields(b.index, a.index))),
      });
    }
  }
  return [];
};

/** Merges the relation of one pair of connections into the relation of their two link indices. */
const widen = (relations: Map<string, Relation>, key: string, found: Relation) => {
  const known = relations.get(key) ?? strangers;
  relations.set(key, {
    isFoe: known.isFoe || found.isFoe,
    isMerge: known.isMerge || found.isMerge,
    mustYield: found.isFoe ? found.mustYield && (known.mustYield || !known.isFoe) : known.mustYield,
    isSettled: known.isSettled && found.isSettled,
  });
};
