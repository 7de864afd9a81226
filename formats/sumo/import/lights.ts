/**
 * Extracts the traffic lights of a SUMO network: the connections that each link index controls, and
 * the conflicts between link indices.
 *
 * SUMO lists foes per junction, and numbers a junction's connections by incoming lane, not by link
 * index. One traffic light may control several junctions. No right-of-way matrix relates the
 * connections of different junctions, so they are never foes, although their traffic may meet (see
 * `signal-groups.ts`). One link index may control several connections. A relation between two
 * indices must then hold for all their connections, so any ambiguity is treated as a conflict.
 */
import type { DrivingSide, Group } from '../../../protocol/district/district.ts';
import type { Warning } from '../../import/imported-district.ts';
import { computeApproach } from '../network/approach-names.ts';
import type { Point, SumoConnection, SumoJunction, SumoNetwork } from '../network/sumo-network.ts';
import { withCrossingMinimums } from '../programs/crossing-minimums.ts';
import { unrollRings } from '../programs/nema.ts';
import { mergePrograms, orderPhases, type SumoProgram } from '../programs/signal-programs.ts';
import { describeUnknownRules, withPhaseMinimums } from './phase-minimums.ts';

/** One link index of a traffic light, and the connections that it controls. */
export interface Signal {
  readonly link: number;
  readonly kind: Group['kind'];
  readonly movements: readonly SumoConnection[];
  /** Ids of the junctions that contain the connections. */
  readonly junctions: readonly string[];
}

/**
 * Describes whether two link indices of a traffic light conflict, and whether the first must yield.
 */
export interface Relation {
  /** True if some connections of the two links cross, or merge from different edges. */
  readonly isFoe: boolean;
  /**
   * True if the two links have conflicting connections that start on the same edge and end on the
   * same edge.
   */
  readonly isMerge: boolean;
  /**
   * True if the first link must yield to the second at every point where the two links conflict.
   */
  readonly mustYield: boolean;
  /**
   * True if every conflict between the two links involves pedestrians, and the network specifies
   * which side yields.
   */
  readonly isSettled: boolean;
  /** True if the network gives priority to one of the links at some point where they conflict. */
  readonly isRegulated: boolean;
  /** True if the two links have conflicting connections that come from opposite directions. */
  readonly isOncoming: boolean;
}

export interface Light {
  readonly id: string;
  /** The centroid of the junctions that the traffic light controls. */
  readonly position: Point;
  /** SUMO's direction of the turns that cross oncoming traffic: `r` in left-hand traffic. */
  readonly farSide: 'l' | 'r';
  readonly signals: readonly Signal[];
  readonly programs: readonly SumoProgram[];
  /**
   * Returns whether link index `a` conflicts with link index `b`, and whether `a` must yield. The
   * two indices may be equal.
   */
  relation(a: number, b: number): Relation;
}

/** Returns every traffic light that controls at least one connection, in file order. */
export const extractLights = (network: SumoNetwork): { lights: Light[]; warnings: Warning[] } => {
  const drafts = new Map<string, LightDraft>();
  const warnings: Warning[] = [];
  for (const program of mergePrograms(network.programs)) {
    if (!program.type.startsWith('rail_')) {
      getOrCreateDraft(drafts, program.light).programs.push(
        unrollRings(withPhaseMinimums(withCrossingMinimums(program))),
      );
      const message = describeUnknownRules(program);
      const place = `${program.light} program ${program.id}`;
      if (message) warnings.push({ place, message });
      if (orderPhases(program).phases[0] !== program.phases[0])
        warnings.push({
          place,
          message: 'has start-up phases, which are skipped; check the offset',
        });
    }
  }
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
    if (!connection.isDetectorLink) draft?.movements.push(connection);
  }
  const listRows = createRowLister(network);
  const skipReasons = new Map<string, string>();
  for (const junction of network.junctions) {
    // Internal junctions, where turning vehicles wait, have no right-of-way matrix.
    if (junction.type === 'internal') continue;
    const rows = listRows(junction);
    for (const { id, reason } of addJunction(drafts, { junction, rows, network }))
      skipReasons.set(id, reason);
  }
  const lights: Light[] = [];
  for (const [id, draft] of drafts) {
    const reason = skipReasons.get(id);
    if (reason !== undefined)
      warnings.push({ place: id, message: `${reason}; SUMO keeps control of this traffic light` });
    else if (draft.movements.length > 0) lights.push(buildLight(id, draft, network));
    else warnings.push({ place: id, message: 'controls no movement and is skipped' });
  }
  return { lights, warnings };
};

interface LightDraft {
  readonly programs: SumoProgram[];
  readonly movements: SumoConnection[];
  readonly positions: Point[];
  readonly junctions: Map<SumoConnection, string>;
  /** Indexed by the first link, and then by the second. */
  readonly relations: Map<number, Map<number, Relation>>;
}

const getOrCreateDraft = (drafts: Map<string, LightDraft>, id: string): LightDraft => {
  return drafts.getOrInsertComputed(id, () => ({
    programs: [],
    movements: [],
    positions: [],
    junctions: new Map(),
    relations: new Map(),
  }));
};

const NO_RELATION: Relation = {
  isFoe: false,
  isMerge: false,
  mustYield: false,
  isSettled: true,
  isRegulated: false,
  isOncoming: false,
};

/** Two approaches are oncoming if their bearings differ by more than this angle. */
const ONCOMING_DEGREES = 120;

const buildLight = (id: string, draft: LightDraft, { edges, isLeftHand }: SumoNetwork): Light => {
  const { movements, positions, programs, relations } = draft;
  const links = [...new Set(movements.map(({ signal }) => signal?.link ?? 0))];
  const signals = links
    .sort((a, b) => a - b)
    .map((link) => {
      const controlled = movements.filter(({ signal }) => signal?.link === link);
      const kinds = new Set(
        controlled.flatMap((movement) => roadUserKindOf(movement, edges) ?? []),
      );
      const kind = kinds.size === 1 ? [...kinds][0] : undefined;
      const junctions = [...new Set(controlled.flatMap((one) => draft.junctions.get(one) ?? []))];
      return { link, movements: controlled, junctions, kind: kind ?? ('vehicle' as const) };
    });
  const mean = (axis: 0 | 1) =>
    positions.reduce((sum, at) => sum + at[axis], 0) / Math.max(1, positions.length);
  return {
    id,
    position: [mean(0), mean(1)],
    farSide: isLeftHand ? 'r' : 'l',
    signals,
    programs,
    relation: (a, b) => relations.get(a)?.get(b) ?? NO_RELATION,
  };
};

const roadUserKindOf = ({ from, fromLane, to }: SumoConnection, edges: SumoNetwork['edges']) => {
  const isCrossing = [from, to].some((id) => edges.get(id)?.use === 'crossing');
  return isCrossing ? 'pedestrian' : edges.get(from)?.lanes[fromLane]?.kind;
};

/**
 * Returns a function that lists a junction's connections in the row order of its right-of-way
 * matrix.
 */
const createRowLister = ({ edges, connections }: SumoNetwork) => {
  const use = (id: string) => edges.get(id)?.use ?? 'normal';
  const outgoingByLane = new Map<string, SumoConnection[]>();
  const reverseCrossings = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const { from, fromLane, to } = connection;
    const lane = edges.get(from)?.lanes[fromLane]?.id ?? `${from}_${fromLane}`;
    // Connections between a sidewalk and a walking area have no conflicts and no row in the
    // junction's right-of-way matrix.
    const hasRow =
      use(to) !== 'walkingarea' && (use(from) !== 'walkingarea' || use(to) === 'crossing');
    if (hasRow) outgoingByLane.getOrInsert(lane, []).push(connection);
    else if (use(from) === 'crossing') reverseCrossings.getOrInsert(from, []).push(connection);
  }
  return ({ incoming }: SumoJunction): SumoConnection[][] =>
    incoming
      .flatMap((lane) => outgoingByLane.get(lane) ?? [])
      // The reverse direction of a crossing may have its own link index, with the same foes.
      .map((connection) => [connection, ...(reverseCrossings.get(connection.to) ?? [])]);
};

interface JunctionRows {
  readonly junction: SumoJunction;
  readonly rows: readonly SumoConnection[][];
  readonly network: SumoNetwork;
}

/**
 * Adds a junction's conflicts to the traffic lights that control it. If the junction's right-of-way
 * matrix is incomplete, returns those traffic lights with an error description.
 */
const addJunction = (
  drafts: Map<string, LightDraft>,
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
  for (const { draft, connection } of controlled) draft.junctions.set(connection, id);
  const bearings = controlled.map(({ connection }) => {
    const edge = edges.get(connection.from);
    return edge?.use === 'normal' ? computeApproach(edge, position).bearing : Number.NaN;
  });
  const yields = (a: number, b: number) => matrix.get(a)?.response.has(b) === true;
  const conflicts = (a: number, b: number) => matrix.get(a)?.foes.has(b) || yields(a, b);
  for (const [i, a] of controlled.entries()) {
    for (const [k, b] of controlled.entries()) {
      if (a.light !== b.light) continue;
      if (!conflicts(a.index, b.index) && !conflicts(b.index, a.index)) continue;
      const { from, to } = a.connection;
      const isMerge = from === b.connection.from && to === b.connection.to;
      const involvesPedestrians = [a, b].some(
        (one) => roadUserKindOf(one.connection, edges) === 'pedestrian',
      );
      const isRegulated = yields(a.index, b.index) || yields(b.index, a.index);
      const angle = Math.abs((bearings[i] ?? Number.NaN) - (bearings[k] ?? Number.NaN));
      mergeRelation(a.draft.relations, [a.link, b.link], {
        isFoe: !isMerge,
        isMerge,
        mustYield: !isMerge && yields(a.index, b.index),
        isSettled: isMerge || (involvesPedestrians && isRegulated),
        isRegulated: !isMerge && isRegulated,
        isOncoming: Math.min(angle, 360 - angle) > ONCOMING_DEGREES,
      });
    }
  }
  return [];
};

/**
 * Merges the relation (conflict, merge, yield) of one pair of connections into the stored relation
 * of their two link indices.
 */
const mergeRelation = (
  relations: LightDraft['relations'],
  [a, b]: readonly [number, number],
  added: Relation,
) => {
  const row = relations.getOrInsertComputed(a, () => new Map());
  const existing = row.get(b) ?? NO_RELATION;
  row.set(b, {
    isFoe: existing.isFoe || added.isFoe,
    isMerge: existing.isMerge || added.isMerge,
    mustYield: added.isFoe
      ? added.mustYield && (existing.mustYield || !existing.isFoe)
      : existing.mustYield,
    isSettled: existing.isSettled && added.isSettled,
    isRegulated: existing.isRegulated || added.isRegulated,
    isOncoming: existing.isOncoming || added.isOncoming,
  });
};

export const drivingSideOf = ({ farSide }: Light): DrivingSide =>
  farSide === 'l' ? 'right' : 'left';

/** How a connection crosses its junction. A U-turn is a far-side turn. */
export type Turn = 'straight' | 'nearSide' | 'farSide';

export const turnOf = ({ farSide }: Light, { direction }: SumoConnection): Turn => {
  const side = direction.toLowerCase();
  if (side === farSide || side === 't') return 'farSide';
  return side === 'l' || side === 'r' ? 'nearSide' : 'straight';
};

/** Names a link index and its first connection, for warnings. */
export const describeLink = ({ signals }: Light, index: number): string => {
  const [movement] = signals.find(({ link }) => link === index)?.movements ?? [];
  return `link ${index} (${movement?.from ?? '?'} → ${movement?.to ?? '?'})`;
};
