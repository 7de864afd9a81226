/**
 * Reads the traffic lights of a SUMO network: what each signal index controls, and which indices
 * conflict.
 *
 * SUMO lists foes by junction, and numbers a junction's movements by their incoming lanes, not by
 * signal index. One light may control several junctions; movements of different junctions are no
 * foes, because no junction's matrix lists them. One index may control several movements; what
 * holds for two indices must then hold for all their movements, so that every doubt ends in a
 * conflict.
 */
import type { Group } from '../../../protocol/district/district.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { withoutRings } from '../nema.ts';
import { inOrder, mergePrograms, type SumoProgram } from '../signal-programs.ts';
import type { Point, SumoConnection, SumoJunction, SumoNetwork } from '../sumo-network.ts';

/** What one index of a light's state controls. */
export interface Signal {
  readonly link: number;
  readonly kind: Group['kind'];
  readonly movements: readonly SumoConnection[];
}

/** The relation between two signal indices. */
export interface Relation {
  /** Some of their movements cross, or merge from different edges. */
  readonly isFoe: boolean;
  /** Some of their movements leave one edge and end in one edge. */
  readonly isMerge: boolean;
  /** Wherever they are foes, the first must yield to the second. */
  readonly mustYield: boolean;
  /** Wherever they are foes, those who turn must yield to those who walk, or the reverse. */
  readonly isSettled: boolean;
}

export interface Light {
  readonly id: string;
  /** The centre of its junctions. */
  readonly position: Point;
  readonly signals: readonly Signal[];
  readonly programs: readonly SumoProgram[];
  /** The relation of signal index `a` to `b`, which may be the same index. */
  relation(a: number, b: number): Relation;
}

/** Every traffic light that controls something, in the order of the file. */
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
    const message = `WAUT ${waut} switches its program at ${atS} s, which is not followed`;
    warnings.push({ place: id, message });
  }
  for (const light of new Set(network.connections.map(({ signal }) => signal?.light))) {
    if (light !== undefined && !drafts.has(light)) {
      warnings.push({ place: light, message: 'has no road signals’ program; it is left out' });
    }
  }
  for (const connection of network.connections) {
    const draft = connection.signal && drafts.get(connection.signal.light);
    draft?.movements.push(connection);
  }
  const order = matrixOrder(network);
  const unknown = new Map<string, string>();
  for (const junction of network.junctions) {
    // SUMO makes small junctions inside others where turns wait; they have no matrix.
    if (junction.type === 'internal') continue;
    const rows = order(junction);
    for (const { id, why } of addJunction(drafts, { junction, rows, network }))
      unknown.set(id, why);
  }
  const lights: Light[] = [];
  for (const [id, draft] of drafts) {
    const why = unknown.get(id);
    if (why !== undefined)
      warnings.push({ place: id, message: `${why}; the light is left to SUMO` });
    else if (draft.movements.length > 0) lights.push(lightOf(id, draft, network));
    else warnings.push({ place: id, message: 'controls no movement; it is left out' });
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

/** Returns the connections of a junction's matrix rows, in the order of the rows. */
const matrixOrder = ({ edges, connections }: SumoNetwork) => {
  const use = (id: string) => edges.get(id)?.use ?? 'normal';
  const leaving = new Map<string, SumoConnection[]>();
  const back = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const { from, fromLane, to } = connection;
    const lane = edges.get(from)?.lanes[fromLane]?.id ?? `${from}_${fromLane}`;
    // The ways between a sidewalk and its corner cross no movement, and have no row.
    const hasRow =
      use(to) !== 'walkingarea' && (use(from) !== 'walkingarea' || use(to) === 'crossing');
    if (hasRow) append(leaving, lane, connection);
    else if (use(from) === 'crossing') append(back, from, connection);
  }
  return ({ incoming }: SumoJunction): SumoConnection[][] =>
    incoming
      .flatMap((lane) => leaving.get(lane) ?? [])
      // A crossing walked in the other direction may have an index of its own, with the same foes.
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

/** Returns the lights whose conflicts this junction does not tell, and why. */
const addJunction = (
  drafts: Map<string, Draft>,
  { junction, rows, network: { edges } }: JunctionRows,
): { readonly id: string; readonly why: string }[] => {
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
    const why =
      `junction ${id} has ${requests.length} rows of right of way for ${rows.length} movements: ` +
      'who meets whom is unknown';
    return [...new Set(controlled.map(({ light }) => light))].map((light) => ({ id: light, why }));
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

/** Adds the relation of one pair of movements to that of their two indices. */
const widen = (relations: Map<string, Relation>, key: string, found: Relation) => {
  const known = relations.get(key) ?? strangers;
  relations.set(key, {
    isFoe: known.isFoe || found.isFoe,
    isMerge: known.isMerge || found.isMerge,
    mustYield: found.isFoe ? found.mustYield && (known.mustYield || !known.isFoe) : known.mustYield,
    isSettled: known.isSettled && found.isSettled,
  });
};
