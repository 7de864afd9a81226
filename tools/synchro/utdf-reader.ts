/**
 * A small reader for comma-separated UTDF files. The comparisons in this folder use it instead of
 * `formats/synchro`, so that a mistake in the import cannot hide itself.
 */

export interface UtdfPhase {
  readonly number: number;
  /** `Start` and `End`, which count from the start of the common cycle. */
  readonly startS: number;
  readonly endS: number;
  /** `Yellow` + `AllRed`. */
  readonly changeS: number;
  readonly hasCrossing: boolean;
  /** The time by which the split exceeds `MinSplit`. */
  readonly slackS: number;
}

export interface UtdfMovement {
  readonly node: string;
  /** The column of the table [Lanes], such as `NBL`. */
  readonly column: string;
  readonly upNode: string;
  readonly destNode: string;
  readonly protectedPhases: readonly number[];
  readonly permittedPhases: readonly number[];
  readonly lanes: number;
  readonly volumePerHour: number;
  readonly speedMph: number;
}

export interface UtdfController {
  readonly id: string;
  readonly isPretimed: boolean;
  readonly isCoordinated: boolean;
  readonly cycleS: number;
  readonly offsetS: number;
  /** `Referenced To`: the event of the reference phases that the offset refers to. */
  readonly referenceEvent: number;
  readonly referencePhases: readonly number[];
  readonly phases: readonly UtdfPhase[];
  readonly movements: readonly UtdfMovement[];
}

type Row = Readonly<Record<string, string>>;

/** Indexes the rows by table, node and record, as in `[Phases] 3 Yellow`. Omits empty cells. */
export const indexRows = (text: string): Map<string, Row> => {
  const rows = new Map<string, Row>();
  let [table, header] = ['', [''] as readonly string[]];
  for (const line of text.split(/\r?\n/)) {
    const [record = '', node = '', ...cells] = line.split(',');
    if (record.startsWith('[')) table = record;
    else if (record === 'RECORDNAME') header = cells;
    else {
      const filled = cells.flatMap((cell, k) => (cell === '' ? [] : [[header[k], cell]]));
      rows.set(`${table} ${node} ${record}`, Object.fromEntries(filled));
    }
  }
  return rows;
};

const SLOTS = [1, 2, 3, 4];
const NODES_MAX = 8;

export const readUtdfControllers = (text: string): UtdfController[] => {
  const rows = indexRows(text);
  const ids = [...rows.keys()].flatMap((key) => /^\[Phases\] (\d+) BRP$/.exec(key)?.[1] ?? []);
  return ids.map((id) => {
    const setting = (record: string) => Number(rows.get(`[Timeplans] ${id} ${record}`)?.['DATA']);
    const nodes = Array.from({ length: NODES_MAX }, (_, k) => setting(`Node ${k}`)).filter(Boolean);
    const reference = setting('Reference Phase');
    return {
      id,
      isPretimed: setting('Control Type') === 0,
      isCoordinated: setting('Control Type') === 3,
      cycleS: setting('Cycle Length'),
      offsetS: setting('Offset'),
      referenceEvent: setting('Referenced To'),
      referencePhases: [Math.floor(reference / 100), reference % 100].filter(Boolean),
      phases: readPhases(rows, id),
      movements: nodes.flatMap((node) => readMovements(rows, `${node}`)),
    };
  });
};

const readPhases = (rows: ReadonlyMap<string, Row>, id: string): UtdfPhase[] =>
  Object.keys(rows.get(`[Phases] ${id} Start`) ?? {}).map((column) => {
    const value = (record: string) => Number(rows.get(`[Phases] ${id} ${record}`)?.[column]);
    return {
      number: Number(column.slice(1)),
      startS: value('Start'),
      endS: value('End'),
      changeS: value('Yellow') + value('AllRed'),
      slackS: value('MaxGreen') + value('Yellow') + value('AllRed') - value('MinSplit'),
      hasCrossing: value('Walk') > 0,
    };
  });

const readMovements = (rows: ReadonlyMap<string, Row>, node: string): UtdfMovement[] =>
  Object.entries(rows.get(`[Lanes] ${node} Dest Node`) ?? {}).map(([column, destNode]) => {
    const cell = (record: string) => rows.get(`[Lanes] ${node} ${record}`)?.[column];
    const phasesIn = (record: string) =>
      SLOTS.map((slot) => Number(cell(`${record}${slot}`))).filter((phase) => phase > 0);
    return {
      node,
      column,
      destNode,
      upNode: cell('Up Node') ?? '',
      protectedPhases: phasesIn('Phase'),
      permittedPhases: phasesIn('PermPhase'),
      lanes: Number(cell('Lanes') ?? 0),
      volumePerHour: Number(cell('Volume') ?? 0),
      speedMph: Number(rows.get(`[Links] ${node} Speed`)?.[column.slice(0, 2)]),
    };
  });
