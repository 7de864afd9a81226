/** Reads the signalised movements of a Synchro node from the table [Lanes], with their phases. */
import { COMPASS } from '../../import/group-names.ts';
import { type Cells, integers, readCells, type Warn } from './cells.ts';
import type { Phase } from './phases.ts';
import { NODE_IDS, type Tables } from './tables.ts';

export type Turn = 's' | 'r' | 'l' | 't';

/** A movement through a Synchro node. Heading `nb` means northbound before the turn. */
export interface Movement {
  readonly node: string;
  /** The column of [Lanes] in lower case, such as `nbl`. */
  readonly column: string;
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
export const ALL_HEADINGS = Object.keys(HEADINGS) as Heading[];

/** The turn of each column suffix, from the left of an approach to its right. */
export const TURNS: Readonly<Record<string, Turn>> = {
  u: 't',
  l2: 'l',
  l: 'l',
  t: 's',
  r: 'r',
  r2: 'r',
};
export const MOVEMENT_COLUMN = /^(nb|sb|eb|wb|ne|nw|se|sw)(t|r2?|l2?|u)$/;
/** Maps the value of the UTDF record `Shared` to the turns that share the through lane. */
const SHARED = ['', 'l', 'r', 'lr'];
/** A movement has up to four protected phases and up to four permitted phases. */
const PHASE_SLOTS = [1, 2, 3, 4];
/** The phase number of a free turn, which has no signal. */
export const FREE = -1;
export const LANE_COUNTS = integers(0, 99);

interface NodeContext {
  readonly node: string;
  readonly phases: readonly Phase[];
}

export const readMovements = (
  tables: Tables,
  { node, phases }: NodeContext,
  warn: Warn,
): Movement[] => {
  const records = tables.lanes.get(node);
  const upstream = tables.links.get(node)?.get('upid');
  const cellsOf = (key: string) =>
    readCells(tables, { table: 'Lanes', node, records, key, label: key.toUpperCase() }, warn);
  const isTimed = (phase: number) => phases.some(({ number }) => number === phase);
  const keys = ['destnode', 'phase1', 'permphase1', 'lanes', 'volume'].flatMap((record) => [
    ...(records?.get(record)?.keys() ?? []),
  ]);
  return [...new Set(keys)].flatMap((key) => {
    const [, heading, turnCode = ''] = MOVEMENT_COLUMN.exec(key) ?? [];
    const turn = TURNS[turnCode];
    if (!isHeading(heading) || turn === undefined) return [];
    const [cells, through] = [cellsOf(key), cellsOf(`${heading}t`)];
    const [ownProtected, ownPermitted] = [readSlots(cells, 'Phase'), readSlots(cells, 'PermPhase')];
    const own = [...ownProtected, ...ownPermitted];
    for (const { record, phase } of own.filter((one) => one.phase > 0 && !isTimed(one.phase))) {
      cells.warn(`has ${record} ${phase}, which has no timing,`, 'it is not served in that phase');
    }
    const timed = (slots: typeof own) => slots.map(({ phase }) => phase).filter(isTimed);
    // A turn without its own phases is permitted during the phases of the through lane that it
    // shares.
    const sharedTurns = SHARED[through.optional('Shared', integers(0, 3)) ?? 0] ?? '';
    const isSharing = timed(own).length === 0 && sharedTurns.includes(turn);
    const protectedBy = timed(ownProtected);
    const listed = isSharing ? readSlots(through, 'Phase') : ownPermitted;
    const hasPhases = own.length + listed.length > 0;
    const permittedBy = timed(
      hasPhases ? listed : readSharedLaneSlots((code) => cellsOf(`${heading}${code}`), turnCode),
    );
    if (protectedBy.length + permittedBy.length === 0) {
      if (own.length === 0 && cells.optional('Lanes', LANE_COUNTS)) {
        cells.warn('has lanes but no Phase1 or PermPhase1', 'it has no signal group');
      } else if (own.length + listed.length === 0 && tables.number(cells.text('Volume'))) {
        cells.warn(
          'has a volume but no Phase1 or PermPhase1',
          'it has no signal group of its own, and a capacity analysis counts it in the nearest lane of its approach, if there is one; check Lanes and Shared',
        );
      }
      return [];
    }
    if (cells.expected('Dest Node', NODE_IDS, 'it has no signal group') === undefined) return [];
    const to = cells.text('Dest Node') ?? '';
    const from = upstream?.get(heading) ?? '';
    const exit = findExit(tables, { node, to });
    return { node, column: key, heading, turn, from, to, exit, protectedBy, permittedBy };
  });
};

/** Returns the compass direction of the leg that leads from a node to `to`, if [Links] has it. */
export const findExit = (
  { links }: Tables,
  { node, to }: Pick<Movement, 'node' | 'to'>,
): string | undefined => {
  const upstream = links.get(node)?.get('upid');
  const back = ALL_HEADINGS.find((heading) => upstream?.get(heading) === to);
  return back && HEADINGS[back];
};

/**
 * Returns the phases of the lane that a left or right turn without a lane shares. At a T junction,
 * that is the lane of the opposite turn.
 */
const readSharedLaneSlots = (cellsOf: (turnCode: string) => Cells, turnCode: string) => {
  const turn = TURNS[turnCode];
  if (turn !== 'l' && turn !== 'r') return [];
  const codes = turn === 'l' ? Object.keys(TURNS) : Object.keys(TURNS).reverse();
  const lane = codes
    .slice(codes.indexOf(turnCode))
    .map(cellsOf)
    .find((cells) => cells.optional('Lanes', LANE_COUNTS));
  if (!lane || !SHARED[lane.optional('Shared', integers(0, 3)) ?? 0]?.includes(turn)) return [];
  // A left turn must not run on the overlap arrow of a right turn.
  const records = turn === 'l' ? ['PermPhase', 'Phase'] : ['Phase', 'PermPhase'];
  return records.map((record) => readSlots(lane, record)).find(({ length }) => length > 0) ?? [];
};

const isHeading = (text: string | undefined): text is Heading =>
  text !== undefined && Object.hasOwn(HEADINGS, text);

/** Reads the records `Phase1` to `Phase4`, or `PermPhase1` to `PermPhase4`. */
export const readSlots = (cells: Cells, prefix: string) =>
  PHASE_SLOTS.map((slot) => {
    const record = `${prefix}${slot}`;
    return { record, phase: cells.optional(record, integers(FREE, 255)) ?? 0 };
  }).filter(({ phase }) => phase !== 0);

/**
 * The clockwise angle from a movement's approach leg to its exit leg, in multiples of 45 degrees.
 */
const EIGHTHS = { s: 4, l: 2, r: 6, t: 0 };

/**
 * Returns the compass direction of a movement's exit leg, assuming that streets meet at right
 * angles.
 */
export const defaultExitOf = ({ heading, turn }: Pick<Movement, 'heading' | 'turn'>): string =>
  COMPASS[(COMPASS.indexOf(HEADINGS[heading]) + EIGHTHS[turn]) % COMPASS.length] ?? '';

/** True for a left turn or a U-turn, both of which cross oncoming traffic. */
export const isLeftTurn = ({ turn }: Movement): boolean => turn === 'l' || turn === 't';

/** True if `other` is the through movement that runs against the approach of `movement`. */
export const isOpposite = (movement: Movement, other: Movement): boolean =>
  other.turn === 's' &&
  other.node === movement.node &&
  (other.exit ?? defaultExitOf(other)) === HEADINGS[movement.heading];

/** True if `other` is the oncoming through movement that the turn crosses. */
export const isOncoming = (turn: Movement, other: Movement): boolean =>
  isLeftTurn(turn) && isOpposite(turn, other);

/** Formats a movement as in the UTDF column headers, such as `NBT`. */
export const formatMovement = ({ heading, turn }: Movement): string =>
  `${heading}${{ s: 't', t: 'u', l: 'l', r: 'r' }[turn]}`.toUpperCase();
