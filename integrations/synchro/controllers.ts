/**
 * Reads the controllers of a UTDF file: their phases, rings and barriers, and the movements that
 * each phase serves. One controller may serve several Synchro nodes.
 */
import { type Records, SynchroError, type Tables } from './tables.ts';

/** A phase in a ring. `startS` is relative to the start of the controller’s local cycle. */
export interface Phase {
  readonly number: number;
  readonly barrier: number;
  readonly ring: number;
  readonly position: number;
  readonly minGreenS: number;
  readonly amberS: number;
  readonly redClearanceS: number;
  readonly startS: number;
  readonly splitS: number;
  readonly recall: number;
  /**
   * The walk time. `flashingDontWalkS` is the pedestrian clearance. Both are 0 without a pedestrian
   * phase.
   */
  readonly walkS: number;
  readonly flashingDontWalkS: number;
}

export type Turn = 's' | 'r' | 'l' | 't';

/** A movement through a Synchro node. Heading `nb` means northbound before the turn. */
export interface Movement {
  readonly node: string;
  readonly heading: Heading;
  readonly turn: Turn;
  /** `from` is the upstream Synchro node of the movement, and `to` is the downstream node. */
  readonly from: string;
  readonly to: string;
  /**
   * The compass direction of the exit leg, if the file specifies it. Streets may meet at any angle.
   */
  readonly exit: string | undefined;
  /** The protected phases of the movement. `permittedBy` lists its permitted phases. */
  readonly protectedBy: readonly number[];
  readonly permittedBy: readonly number[];
}

export interface Controller {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly cycleS: number;
  readonly offsetS: number;
  readonly isCoordinated: boolean;
  readonly phases: readonly Phase[];
  readonly movements: readonly Movement[];
}

/** Maps each UTDF direction of travel to the compass direction of its approach. */
export const HEADINGS = {
  nb: 'S',
  sb: 'N',
  eb: 'W',
  wb: 'E',
  ne: 'SW',
  nw: 'SE',
  se: 'NW',
  sw: 'NE',
} as const;
export type Heading = keyof typeof HEADINGS;

const TURNS: Readonly<Record<string, Turn>> = { t: 's', r: 'r', r2: 'r', l: 'l', l2: 'l', u: 't' };
const COLUMN = /^(nb|sb|eb|wb|ne|nw|se|sw)(t|r2?|l2?|u)$/;
/** Maps the value of the UTDF record `Shared` to the turns that share the through lane. */
const SHARED = ['', 'l', 'r', 'lr'];
/** A movement has up to four protected phases and up to four permitted phases. */
const PHASE_SLOTS = [1, 2, 3, 4];
const COORDINATED = 3;

/** Reads the controllers in file order. Throws `SynchroError` if a required value is missing. */
export const readControllers = (tables: Tables): Controller[] =>
  [...tables.timeplans].flatMap(([id, plan]) => {
    const records = tables.phases.get(id);
    if (!records) return [];
    const setting = (name: string) => tables.number(plan.get(name)?.get('data'));
    const required = (name: string, label: string) =>
      setting(name) ?? throwMissing(`node ${id} has no ${label} in [Timeplans]`);
    const cycleS = required('cyclelength', 'Cycle Length');
    const offsetS = setting('offset') ?? 0;
    const phases = readPhases(tables, { id, records, cycleS, offsetS });
    const nodes = readNodes(plan, id);
    return {
      id,
      nodes,
      cycleS,
      offsetS,
      phases,
      isCoordinated: setting('controltype') === COORDINATED,
      movements: nodes.flatMap((node) => readMovements(tables, node, phases)),
    };
  });

/** Returns the nodes that a controller serves, from the records `Node 0`, `Node 1` and so on. */
const readNodes = (plan: Records, id: string): string[] => {
  const listed = [...plan]
    .filter(([name]) => /^node\d+$/.test(name))
    .flatMap(([, row]) => row.get('data') ?? [])
    .filter((node) => node !== '0');
  return listed.length > 0 ? [...new Set(listed)] : [id];
};

interface PhaseContext {
  readonly id: string;
  readonly records: Records;
  readonly cycleS: number;
  readonly offsetS: number;
}

const readPhases = ({ number }: Tables, { id, records, cycleS, offsetS }: PhaseContext): Phase[] =>
  [...(records.get('brp') ?? throwMissing(`node ${id} has no BRP in [Phases]`))].flatMap(
    ([column, brp]) => {
      const value = (name: string) => number(records.get(name)?.get(column));
      // The UTDF file specifies a barrier, ring and position (BRP) for every phase, but only the
      // phases that have timing values are in use.
      if (!/^d\d+$/.test(column) || value('mingreen') === undefined) return [];
      const phase = Number(column.slice(1));
      const required = (name: string, label: string) =>
        value(name) ?? throwMissing(`phase ${phase} of node ${id} has no ${label} in [Phases]`);
      const [barrier = 0, ring = 0, position = 0] = [...brp].map(Number);
      const [amberS, redClearanceS] = [required('yellow', 'Yellow'), required('allred', 'AllRed')];
      const [start, end] = [value('start'), value('end')];
      const startS = value('localstart') ?? (start ?? required('start', 'Start')) - offsetS;
      const splitS =
        start === undefined || end === undefined
          ? required('maxgreen', 'MaxGreen') + amberS + redClearanceS
          : wrapToCycle(end - start, cycleS) || cycleS;
      const walkS = value('walk') ?? 0;
      return {
        number: phase,
        barrier,
        ring,
        position,
        amberS,
        redClearanceS,
        splitS,
        walkS,
        minGreenS: required('mingreen', 'MinGreen'),
        startS: wrapToCycle(startS, cycleS),
        recall: value('recall') ?? 0,
        flashingDontWalkS: walkS > 0 ? (value('dontwalk') ?? 0) : 0,
      };
    },
  );

const readMovements = (
  { links, lanes, number }: Tables,
  node: string,
  phases: readonly Phase[],
): Movement[] => {
  const records = lanes.get(node);
  const upstream = links.get(node)?.get('upid');
  const phaseNumbers = new Set(phases.map((phase) => phase.number));
  const phasesIn = (column: string, name: string) =>
    PHASE_SLOTS.flatMap((k) => number(records?.get(`${name}${k}`)?.get(column)) ?? []).filter(
      (phase) => phaseNumbers.has(phase),
    );
  const sharedTurnsOf = (column: string) =>
    SHARED[number(records?.get('shared')?.get(column)) ?? 0] ?? '';
  return [...(records?.get('destnode') ?? [])].flatMap(([column, to]) => {
    const [, heading, turnCode = ''] = COLUMN.exec(column) ?? [];
    const turn = TURNS[turnCode];
    if (heading === undefined || turn === undefined) return [];
    const protectedBy = phasesIn(column, 'phase');
    const ownPermitted = phasesIn(column, 'permphase');
    // A turn without its own phases is permitted during the phases of the through lane that it
    // shares.
    const isSharing =
      protectedBy.length + ownPermitted.length === 0 && sharedTurnsOf(`${heading}t`).includes(turn);
    const permittedBy = isSharing ? phasesIn(`${heading}t`, 'phase') : ownPermitted;
    if (protectedBy.length + permittedBy.length === 0) return [];
    const from = upstream?.get(heading) ?? '';
    const exit = Object.entries(HEADINGS).find(([back]) => upstream?.get(back) === to)?.[1];
    return {
      node,
      turn,
      from,
      to,
      exit,
      protectedBy,
      permittedBy,
      heading: heading as Heading,
    };
  });
};

const throwMissing = (problem: string): never => {
  throw new SynchroError(`${problem}; export the file again with all timings`);
};

/** Rounds seconds to the nearest millisecond. */
export const roundToMs = (seconds: number): number => Math.round(seconds * 1000) / 1000;

export const wrapToCycle = (seconds: number, cycleS: number): number => {
  const rest = ((seconds % cycleS) + cycleS) % cycleS;
  return roundToMs(rest) % cycleS;
};
