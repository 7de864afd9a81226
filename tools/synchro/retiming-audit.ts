/**
 * Checks a retimed UTDF file against its original. It shares no code with `greenwave retime` or the
 * import, so that a mistake in either cannot hide itself. Times are in tenths of a second.
 */
import { indexRows } from './utdf-reader.ts';

type Rows = ReturnType<typeof indexRows>;

/** The records that a retiming may change. All safety times are in others. */
const TIMING_RECORD =
  /^(\[Timeplans\] \d+ (Cycle Length|Offset)|\[Phases\] \d+ (BRP|MaxGreen|ActGreen|End|(Local)?(Start|Yield|Yield170)))$/;

export interface Audit {
  readonly controllers: number;
  readonly retimed: number;
  readonly phases: number;
  readonly problems: readonly string[];
}

export const auditRetiming = (original: string, retimed: string): Audit => {
  const [before, after] = [indexRows(original), indexRows(retimed)];
  const keys = [...new Set([...before.keys(), ...after.keys()])];
  const changed = keys.filter(
    (key) => JSON.stringify(before.get(key)) !== JSON.stringify(after.get(key)),
  );
  const ids = keys.flatMap((key) => /^\[Phases\] (\d+) BRP$/.exec(key)?.[1] ?? []);
  const problems = ids.flatMap((id) => {
    const timing = readTiming(after, id);
    const found = [
      ...checkSplits(readTiming(before, id), timing),
      ...checkRings(timing),
      ...checkOrder(readTiming(before, id), timing, listPermittedLeftPhases(before, id)),
    ];
    return found.map((problem) => `controller ${id}: ${problem}`);
  });
  return {
    controllers: ids.length,
    retimed: new Set(changed.map((key) => key.split(' ')[1])).size,
    phases: ids.flatMap((id) => readTiming(after, id).phases).length,
    problems: [
      ...changed.filter((key) => !TIMING_RECORD.test(key)).map((key) => `${key} was changed`),
      ...problems,
    ],
  };
};

const readTiming = (rows: Rows, id: string) => {
  const cycle = Math.round(10 * Number(rows.get(`[Timeplans] ${id} Cycle Length`)?.['DATA']));
  const phases = Object.keys(rows.get(`[Phases] ${id} MinGreen`) ?? {}).map((column) => {
    const cell = (record: string) => rows.get(`[Phases] ${id} ${record}`)?.[column] ?? '0';
    const time = (record: string) => Math.round(10 * Number(cell(record)));
    const change = time('Yellow') + time('AllRed');
    const green = Math.max(time('MinGreen'), time('Walk') + time('DontWalk'));
    return {
      name: `phase ${column.slice(1)}`,
      brp: cell('BRP'),
      start: time('Start'),
      split: (time('End') - time('Start') + cycle) % cycle || cycle,
      splitByMaxGreen: time('MaxGreen') + change,
      minimum: Math.max(green + change, time('MinSplit')),
    };
  });
  return { cycle, phases: phases.sort((a, b) => Number(a.brp) - Number(b.brp)) };
};
type Timing = ReturnType<typeof readTiming>;

/** Lists the phases in which a left turn or U-turn is permitted, or that protect one that also is. */
const listPermittedLeftPhases = (rows: Rows, id: string): string[] => {
  const listed = [...rows].filter(([key]) => key.startsWith(`[Timeplans] ${id} Node `));
  return [id, ...listed.map(([, row]) => row['DATA'])].flatMap((node) => {
    const read = (prefix: string, column: string) =>
      [1, 2, 3, 4]
        .map((slot) => rows.get(`[Lanes] ${node} ${prefix}${slot}`)?.[column] ?? '')
        .filter((phase) => Number(phase) > 0);
    return Object.keys(rows.get(`[Lanes] ${node} Lanes`) ?? {})
      .filter((column) => /^..(L2?|U)$/.test(column) && read('PermPhase', column).length > 0)
      .flatMap((column) => [...read('PermPhase', column), ...read('Phase', column)])
      .map((phase) => `phase ${phase}`);
  });
};

/** A phase may move only within its ring and barrier, and only where no yellow trap can arise. */
const checkOrder = (before: Timing, after: Timing, permitted: readonly string[]): string[] =>
  before.phases.flatMap(({ name, brp }) => {
    const moved = after.phases.find((one) => one.name === name)?.brp ?? '';
    if (moved === brp) return [];
    if (moved.slice(0, 2) !== brp.slice(0, 2)) return `${name} has another ring or barrier`;
    return before.phases.some((one) => one.brp[0] === brp[0] && permitted.includes(one.name))
      ? `${name} changes its place beside a permitted left turn`
      : [];
  });

/** A split that was already below its minimum may stay, but must not shrink. */
const checkSplits = (before: Timing, after: Timing): string[] =>
  before.phases.flatMap(({ name, minimum, split: oldSplit, splitByMaxGreen: oldByMaxGreen }) => {
    const { split = 0, splitByMaxGreen } = after.phases.find((one) => one.name === name) ?? {};
    // Some originals contradict themselves.
    const isUnchanged = split === oldSplit && splitByMaxGreen === oldByMaxGreen;
    const least = Math.min(minimum, oldSplit);
    return [
      ...(split >= least ? [] : [`${name} has ${split / 10} s, but needs ${least / 10} s`]),
      ...(isUnchanged || split === splitByMaxGreen
        ? []
        : [`MaxGreen of ${name} does not match its split`]),
    ];
  });

/** Each ring must run its phases in order and without gaps, from one barrier to the next. */
const checkRings = ({ cycle, phases }: Timing): string[] => {
  const problems: string[] = [];
  const origin = phases[0]?.start ?? 0;
  let barrierTime = origin;
  for (const barrier of new Set(phases.map(({ brp }) => brp[0]))) {
    const ringEnds = new Map<string | undefined, number>();
    for (const { name, brp, start, split } of phases.filter((one) => one.brp[0] === barrier)) {
      const due = ringEnds.get(brp[1]) ?? barrierTime;
      if ((start - due) % cycle !== 0) problems.push(`${name} does not follow its predecessor`);
      ringEnds.set(brp[1], due + split);
    }
    if (new Set(ringEnds.values()).size > 1)
      problems.push(`the rings differ at barrier ${barrier}`);
    barrierTime = Math.max(...ringEnds.values());
  }
  if (barrierTime - origin !== cycle) problems.push('the splits do not add up to the cycle');
  return problems;
};
