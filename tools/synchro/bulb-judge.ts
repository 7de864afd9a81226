/**
 * Judges the bulbs of an intersection against the UTDF file from which it was imported. It shares no
 * code with the import: it reads the file itself, and takes only the wiring from the district.
 */
import type { Group } from '../../protocol/district/district.ts';

export interface BulbChange {
  readonly atS: number;
  readonly lit: Readonly<Record<string, readonly string[]>>;
}

const TOLERANCE_S = 0.02;
const ROADS = [
  ['NB', 'SB'],
  ['EB', 'WB'],
  ['NE', 'SW'],
  ['NW', 'SE'],
];

/** The rows of a comma-separated UTDF file, keyed by `record,node` and then by column. */
type Rows = ReadonlyMap<string, Readonly<Record<string, string>>>;

export const readRows = (text: string): Rows => {
  let header: string[] = [];
  return new Map(
    text.split(/\r?\n/).map((line) => {
      const cells = line.split(',');
      if (cells[0] === 'RECORDNAME') header = cells;
      const values = header.map((name, k) => [name, cells[k] ?? ''] as const).slice(2);
      return [`${cells[0]},${cells[1]}`, Object.fromEntries(values)];
    }),
  );
};

/** Finds the column of each movement by the nodes that it comes from and goes to. */
const listMovements = (rows: Rows, controller: string, group: Group) =>
  (group.movements ?? []).map(({ from, to, direction = 's' }) => {
    const [node] = from.split('.');
    const row = (record: string) => rows.get(`${record},${node}`) ?? {};
    const column = Object.keys(row('Dest Node')).find(
      (name) =>
        name[2] === 'TULR'['stlr'.indexOf(direction)] &&
        row('Up ID')[name.slice(0, 2)] === from.split(/[-_]/)[1] &&
        row('Dest Node')[name] === to.split('-')[1],
    );
    if (!column) throw new Error(`the file has no movement from ${from} to ${to}`);
    const heading = column.slice(0, 2);
    const listAmbersS = (record: string, name = column) =>
      [1, 2, 3, 4].flatMap(
        (slot) =>
          Number(rows.get(`Yellow,${controller}`)?.[`D${row(`${record}${slot}`)[name]}`]) || [],
      );
    const [protectedS, permittedS] = [listAmbersS('Phase'), listAmbersS('PermPhase')];
    const road = ROADS.findIndex((pair) => pair.includes(heading));
    return {
      group,
      node,
      column,
      heading,
      road,
      direction,
      protectedS,
      permittedS,
      throughS: listAmbersS('Phase', `${heading}T`),
    };
  });
type Movement = ReturnType<typeof listMovements>[number];

/** The only green of a protected left turn with a head of its own must be taken for an arrow. */
const arrowBulbOf = ({ group, protectedS }: Movement): string =>
  group.head !== 'fiveSection' &&
  protectedS.length > 0 &&
  group.movements?.every(({ direction }) => direction === 'l' || direction === 't')
    ? 'green'
    : 'greenArrow';

const hasColour = (change: BulbChange | undefined, { group }: Movement, colour: string) =>
  change?.lit[group.id]?.some((bulb) => bulb.startsWith(colour)) === true;

/** Measures the amber after each green of one shape: `''` for circular bulbs, or `Arrow`. */
const measureAmbers = (movement: Movement, changes: readonly BulbChange[], shape: string) =>
  changes.flatMap((change, k) => {
    const { group, column, protectedS, permittedS, throughS } = movement;
    const isLit = (one: BulbChange | undefined, colour: string) =>
      one?.lit[group.id]?.includes(colour + shape) === true;
    if (!isLit(changes[k - 1], 'green') || isLit(change, 'green')) return [];
    const wasArrow = `green${shape}` === arrowBulbOf(movement);
    // A circular green may give way to a green arrow without an amber.
    if (!wasArrow && !isLit(change, 'amber') && hasColour(change, movement, 'green')) return [];
    const end = changes.slice(k).find((later) => !isLit(later, 'amber'));
    const expectedS = [wasArrow ? protectedS : permittedS, protectedS, throughS].find(
      ({ length }) => length > 0,
    );
    return end && expectedS
      ? { column, shownS: end.atS - change.atS, expectedS: Math.min(...expectedS) }
      : [];
  });

/** Returns the number of ambers that were measured, and each distinct violation. */
export const judgeBulbs = (
  rows: Rows,
  { id, groups }: { readonly id: string; readonly groups: readonly Group[] },
  changes: readonly BulbChange[],
) => {
  const movements = groups.flatMap((group) => listMovements(rows, id, group));
  const ambers = movements.flatMap((movement) =>
    ['', 'Arrow'].flatMap((shape) => measureAmbers(movement, changes, shape)),
  );
  const violations = ambers
    .filter(({ shownS, expectedS }) => shownS < expectedS - TOLERANCE_S)
    .map(
      ({ column, shownS, expectedS }) =>
        `${column} has ${shownS.toFixed(1)} s of amber instead of ${expectedS} s`,
    );
  /** True for an amber that ends no green, and therefore flashes. */
  const isFlashing = (one: Movement, k: number) =>
    hasColour(changes[k], one, 'amber') &&
    !hasColour(
      changes.slice(0, k).findLast((change) => !hasColour(change, one, 'amber')),
      one,
      'green',
    );
  for (const a of movements) {
    for (const b of movements.filter(({ node }) => node === a.node)) {
      if (a.road < b.road && changes.some((_, k) => isFlashing(a, k) && isFlashing(b, k)))
        violations.push(`${a.heading} and ${b.heading} both flash amber`);
      const isOncoming =
        a.road === b.road &&
        a.heading !== b.heading &&
        b.direction === 's' &&
        'lt'.includes(a.direction);
      const isOpposed = (change: BulbChange) =>
        change.lit[a.group.id]?.includes(arrowBulbOf(a)) && hasColour(change, b, 'green');
      if (isOncoming && changes.some(isOpposed))
        violations.push(`${a.column} has a green arrow against ${b.column}`);
    }
  }
  return { ambers: ambers.length, violations: [...new Set(violations)] };
};
