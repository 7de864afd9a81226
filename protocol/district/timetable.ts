/**
 * The timetable of a fixed-time program: when each signal group is green within a cycle. Engineers
 * plan signals this way, so it can express what stages cannot: a street that ends before another,
 * a time in which all have red, a green that outlasts that of the walkers beside it.
 *
 * A timetable that would cut a minimum green, an amber or a clearance, or light a conflict, is found
 * here, when the file is read. The lamp driver would refuse it only in the middle of the night.
 */
import type { Problem } from '../assert.ts';
import type { Group, Intersection, Timetable } from './district.ts';

/** Least red between an amber and the next green of the same group. In seconds. */
export const RED_S_MIN = 0.25;
/** Times are written to the millisecond. */
const ROUNDING_S = 0.002;

export interface Part {
  readonly permissive: boolean;
  readonly fromS: number;
  readonly untilS: number;
}

/** A green without interruption, which may be permissive for a time. */
export interface Run {
  readonly group: string;
  readonly fromS: number;
  readonly untilS: number;
  readonly parts: readonly Part[];
  readonly amberS: number;
  /** Red with amber before it: none where the group has had amber just before. */
  readonly redAmberS: number;
  /** It never ends. */
  readonly isEndless: boolean;
}

/** The uninterrupted greens of a group, in the order of their starts. */
export const runsOf = (
  { cycleS, greens }: Timetable,
  { id, amberS, redAmberS = 0 }: Group,
): Run[] => {
  const rows = [...(greens[id] ?? [])].sort((a, b) => a.fromS - b.fromS);
  type Row = (typeof rows)[number];
  const meets = (a: Row, b: Row) => {
    const gapS = mod(b.fromS - a.untilS + ROUNDING_S, cycleS);
    return gapS <= 2 * ROUNDING_S;
  };
  const before = (k: number) => rows.at(k - 1) as Row;
  const starts = rows.flatMap((row, k) => (meets(before(k), row) ? [] : [k]));
  const isEndless = starts.length === 0 && rows.length > 0;
  const runs = (isEndless ? [0] : starts).map((start, k, all): Run => {
    const next = isEndless ? rows.length : (all[k + 1] ?? (all[0] ?? 0) + rows.length);
    const own = Array.from({ length: next - start }, (_, n) => rows[(start + n) % rows.length]);
    const { fromS } = own[0] as Row;
    let atS = fromS;
    const parts = (own as Row[]).map((row): Part => {
      const part = { permissive: row.permissive ?? false, fromS: atS, untilS: 0 };
      atS += row.untilS - row.fromS;
      return { ...part, untilS: atS };
    });
    const last = own.at(-1) as Row;
    const after = { amberS: last.amberS ?? amberS, redAmberS: 0 };
    return { group: id, fromS, untilS: atS, parts, ...after, isEndless };
  });
  return runs.map((run, k) => {
    const last = runs.at(k - 1) as Run;
    const redS = mod(run.fromS - last.untilS, cycleS) - last.amberS;
    const hasRoom = !isEndless && redS >= redAmberS + RED_S_MIN - ROUNDING_S;
    return hasRoom ? { ...run, redAmberS } : run;
  });
};

type Report = (group: string, message: string) => void;
type Described = Pick<Intersection, 'groups' | 'conflicts' | 'yields'>;

/** Why the lamps could not follow a timetable. Empty when they can. */
export const timetableProblems = (
  { groups, conflicts, yields }: Described,
  timetable: Timetable,
): Problem[] => {
  const problems: Problem[] = [];
  const report: Report = (group, message) =>
    problems.push({ path: ['greens', group], message: `${group} ${message}` });
  const known = new Map(groups.map((group) => [group.id, group]));
  for (const id of Object.keys(timetable.greens)) {
    if (!known.has(id)) problems.push({ path: ['greens', id], message: `no group ${id}` });
  }
  const runs = new Map(groups.map((group) => [group.id, runsOf(timetable, group)]));
  for (const group of groups) {
    reportTimes(group, runs.get(group.id) ?? [], { cycleS: timetable.cycleS, report });
  }
  const says = new Set(yields.map(([a, b]) => `${a} ${b}`));
  const pairs = new Map(
    [...conflicts, ...yields].map(([a, b]) => [a < b ? `${a} ${b}` : `${b} ${a}`, [a, b] as const]),
  );
  for (const [a, b] of pairs.values()) {
    const [first, second] = [known.get(a), known.get(b)];
    if (!first || !second) continue;
    for (const [one, other] of [[first, second] as const, [second, first] as const]) {
      const meeting: Meeting = {
        one,
        other,
        cycleS: timetable.cycleS,
        gives: [says.has(`${one.id} ${other.id}`), says.has(`${other.id} ${one.id}`)],
      };
      const clash = clashOf(meeting, runs.get(one.id) ?? [], runs.get(other.id) ?? []);
      if (clash) report(one.id, clash);
    }
  }
  return problems;
};

const reportTimes = (
  { minGreenS, amberS }: Group,
  runs: readonly Run[],
  { cycleS, report }: { readonly cycleS: number; readonly report: Report },
): void => {
  runs.forEach((run, k) => {
    if (run.parts.some(({ fromS, untilS }) => untilS <= fromS)) report(run.group, 'ends too early');
    if (run.isEndless) return;
    const greenS = run.untilS - run.fromS;
    if (greenS < minGreenS - ROUNDING_S) {
      report(
        run.group,
        `is green for ${+greenS.toFixed(3)} s, less than its minimum of ${minGreenS} s`,
      );
    }
    if (run.amberS < amberS - ROUNDING_S) {
      report(run.group, `has ${run.amberS} s of amber, less than its ${amberS} s`);
    }
    const nextS = runs[k + 1]?.fromS ?? (runs[0]?.fromS ?? 0) + cycleS;
    if (nextS < run.untilS + run.amberS + RED_S_MIN - ROUNDING_S) {
      report(
        run.group,
        `has no red between its amber and the green at ${+(nextS % cycleS).toFixed(3)} s`,
      );
    }
  });
};

interface Meeting {
  readonly one: Group;
  readonly other: Group;
  /** Whether the one yields to the other while it is permissive, and the reverse. */
  readonly gives: readonly [boolean, boolean];
  readonly cycleS: number;
}

/** Where a group is green while another is, or has not left yet. */
const clashOf = (
  { one, other, gives: [gives, isGiven], cycleS }: Meeting,
  ones: readonly Run[],
  others: readonly Run[],
): string | undefined => {
  const clash = (mine: Part, its: Part) =>
    !(gives && mine.permissive) && !(isGiven && its.permissive);
  for (const run of ones) {
    const mine = claimsOf(run, one);
    for (const its of others.flatMap(startsOf)) {
      const found = mine.find((claim) => clash(claim, its) && overlap(claim, its, cycleS));
      if (found) return `is lit or not clear at ${mod(its.fromS, cycleS)} s, when ${other.id} is`;
      const turned = run.parts.find(
        (part, k) => part.permissive && run.parts[k - 1]?.permissive === false,
      );
      if (!turned || !clash({ ...turned, permissive: false }, its)) continue;
      const startS = mod(its.fromS - turned.fromS + ROUNDING_S, cycleS);
      if (startS < run.untilS - turned.fromS) {
        return `loses its protection without amber, when ${other.id} starts`;
      }
    }
  }
  return undefined;
};

/** What a group claims of the road: its greens, and the last one until everybody has left. */
const claimsOf = ({ parts, amberS, isEndless }: Run, { redClearanceS }: Group): Part[] =>
  parts.map((part, k) =>
    k < parts.length - 1 || isEndless
      ? part
      : { ...part, untilS: part.untilS + amberS + redClearanceS },
  );

/** The same, while it is lit: from its red with amber. */
const startsOf = ({ parts, amberS, redAmberS, isEndless }: Run): Part[] =>
  parts.map((part, k) => ({
    ...part,
    fromS: part.fromS - (k === 0 ? redAmberS : 0),
    untilS: part.untilS + (k === parts.length - 1 && !isEndless ? amberS : 0),
  }));

/** Whether two spans of a cycle have more than a moment in common. */
const overlap = (a: Part, b: Part, cycleS: number): boolean =>
  mod(b.fromS - a.fromS, cycleS) < a.untilS - a.fromS - ROUNDING_S ||
  mod(a.fromS - b.fromS, cycleS) < b.untilS - b.fromS - ROUNDING_S;

const mod = (value: number, by: number): number => ((value % by) + by) % by;
