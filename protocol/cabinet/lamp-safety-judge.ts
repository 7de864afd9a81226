/**
 * The lamp safety checker. It detects unsafe lamp states and transitions using only the `lamps`
 * lines of a journal and the description of each intersection. It shares no code with the lamp
 * driver's checks, the district file validation or the machines, so that it cannot share their
 * bugs.
 *
 * Dark and flashing red are always safe, as is any transition from red to either. Conflicting
 * signal groups may both flash amber if an operator ordered it and no group of the intersection
 * shows a steady signal that lets traffic proceed: the traffic signs then apply, and all road users
 * proceed with caution. A transition from green or amber to dark or flashing is reported as unsafe
 * even though a latching driver does this deliberately, because the cause of the latch was itself
 * unsafe.
 */
import type { Group, Intersection } from '../district/district.ts';
import type { Lamp, Lamps } from './lamp.ts';

/** Tolerance for timestamps, which are taken slightly before or after a lamp change. */
export const STAMP_TOLERANCE_MS = 50;
/**
 * Tolerance for the minimum green. If a late timer delays the start of a green, the green still
 * ends on schedule, because its right of way expires then.
 */
export const GREEN_TOLERANCE_MS = 300;
/** Maximum number of violations that are listed. Further violations are only counted. */
const FINDINGS_MAX = 1000;

/**
 * The lamp states of all signal groups of an intersection from Unix time `t` (in milliseconds)
 * onwards. Corresponds to one `lamps` line of a journal.
 */
export interface LampsSeen {
  readonly t: number;
  /**
   * Time `t` on the monotonic clock of the lamp driver's host. If two successive observations have
   * this field, it is used to measure durations, because the wall clock may be adjusted between
   * them.
   */
  readonly nowMs?: number;
  readonly intersection: string;
  readonly lamps: Lamps;
  /** True if the lamps are flashing or dark because of an operator override. */
  readonly byOrder?: boolean;
}

/** An unsafe lamp state or transition, with its time, its intersection and a description. */
export interface Unsafe {
  readonly t: number;
  readonly intersection: string;
  readonly message: string;
}

/**
 * The result of a safety check: the violations found so far (`unsafe`) and the number of
 * observations checked (`lines`).
 */
export interface Verdict {
  readonly unsafe: readonly Unsafe[];
  /** Number of further violations that are not listed in `unsafe`. */
  readonly unlisted: number;
  readonly lines: number;
}

/**
 * Checks a stream of lamp observations for safety violations. `verdict()` returns the result so
 * far.
 */
export interface Judge {
  /** Checks the next observation. The observations of each intersection must be passed in order. */
  see(seen: LampsSeen): void;
  verdict(): Verdict;
}

/**
 * Creates a safety checker, which detects conflicting greens, illegal lamp transitions, and
 * violations of the minimum green, amber and red clearance times.
 *
 * @param intersections - The intersections to check. An observation of any other intersection is
 * reported as a violation.
 * @returns A checker that has seen no observations yet.
 * @example
 * ```ts
 * const checker = createSafetyChecker(district.intersections);
 * for (const line of journal) if (line.kind === 'lamps') checker.see(line);
 * console.log(checker.verdict().unsafe);
 * ```
 */
export const createJudge = (intersections: readonly Intersection[]): Judge => {
  const places = new Map(
    intersections.map((intersection) => [intersection.id, place(intersection)]),
  );
  const unsafe: Unsafe[] = [];
  let unlisted = 0;
  let lines = 0;
  return {
    see(seen) {
      lines += 1;
      const judged = places.get(seen.intersection);
      const messages = judged ? judge(judged, seen) : [`unknown intersection ${seen.intersection}`];
      for (const message of messages) {
        if (unsafe.length < FINDINGS_MAX) {
          unsafe.push({ t: seen.t, intersection: seen.intersection, message });
        } else unlisted += 1;
      }
    },
    verdict: () => ({ unsafe: [...unsafe], unlisted, lines }),
  };
};

/** The observed history of one signal group. */
interface Trace {
  readonly group: Group;
  lamp: Lamp | undefined;
  /**
   * Time at which the current lamp state began. Undefined if it was already shown in the first
   * observation.
   */
  sinceMs: number | undefined;
  greenSinceMs: number | undefined;
  /**
   * True if the last green was permissive. Traffic must then also yield during the following amber.
   */
  wasPermissive: boolean;
  /** Time at which the current green changed from protected to permissive, if it did. */
  turnedMs: number | undefined;
  /** Time at which the signal group last stopped admitting traffic, if it ever did. */
  endedMs: number | undefined;
  endedPermissive: boolean;
}

interface Place {
  readonly traces: ReadonlyMap<string, Trace>;
  readonly foes: readonly Foes[];
  readonly clock: LineClock;
}

/**
 * Measures the time since the first observation of an intersection. A monotonic timestamp that
 * decreases comes from another process or a rebooted host, so that step is measured with the wall
 * clock.
 */
class LineClock {
  #last: LampsSeen | undefined;
  #ms = 0;

  at(seen: LampsSeen): number {
    const last = this.#last ?? seen;
    const steadyMs = (seen.nowMs ?? Number.NaN) - (last.nowMs ?? Number.NaN);
    this.#ms += steadyMs >= 0 ? steadyMs : seen.t - last.t;
    this.#last = seen;
    return this.#ms;
  }
}

/**
 * Two conflicting signal groups, and whether each yields to the other during a permissive green.
 */
interface Foes {
  readonly pair: readonly [Trace, Trace];
  readonly gives: readonly [boolean, boolean];
}

const place = ({ groups, conflicts, yields }: Intersection): Place => {
  const traces = new Map(groups.map((group) => [group.id, unseen(group)]));
  const foes = [...yields, ...conflicts].flatMap(([first, second]): Foes[] => {
    const [a, b] = [traces.get(first), traces.get(second)];
    if (!a || !b) return [];
    const says = (from: string, to: string) => yields.some(([x, y]) => x === from && y === to);
    return [{ pair: [a, b], gives: [says(first, second), says(second, first)] }];
  });
  // A pair that is listed twice must not be reported twice.
  const names = foes.map(({ pair }) =>
    pair
      .map(({ group }) => group.id)
      .sort()
      .join(' '),
  );
  return {
    traces,
    foes: foes.filter((_, k) => names.indexOf(names[k] ?? '') === k),
    clock: new LineClock(),
  };
};

const unseen = (group: Group): Trace => ({
  group,
  lamp: undefined,
  sinceMs: undefined,
  greenSinceMs: undefined,
  wasPermissive: false,
  turnedMs: undefined,
  endedMs: undefined,
  endedPermissive: false,
});

const judge = ({ traces, foes, clock }: Place, seen: LampsSeen): string[] => {
  const { lamps } = seen;
  const atMs = clock.at(seen);
  const strangers = Object.keys(lamps).filter((id) => !traces.has(id));
  const messages = strangers.map((id) => `unknown signal group ${id} shows ${lamps[id]}`);
  const hasBegun = new Set<Trace>();
  for (const [id, trace] of traces) {
    const lamp = Object.hasOwn(lamps, id) ? lamps[id] : undefined;
    if (lamp === undefined) {
      messages.push(`no lamp state for ${id}`);
      continue;
    }
    if (lamp === trace.lamp) continue;
    const complaint = changeComplaint(trace, lamp, atMs);
    if (complaint) messages.push(`${id}: ${complaint}`);
    // Amber after green creates no conflicts beyond those of the green.
    if (takes(lamp) && (lamp !== 'amber' || !takes(trace.lamp))) hasBegun.add(trace);
    change(trace, lamp, atMs);
  }
  const isSteady = ({ lamp }: Trace) => takes(lamp) && lamp !== 'flashingAmber';
  const doSignsCount = seen.byOrder === true && ![...traces.values()].some(isSteady);
  for (const one of foes) {
    const { pair } = one;
    if (!pair.some((trace) => hasBegun.has(trace))) continue;
    const conflict = doSignsCount ? undefined : together(one);
    const complaint = conflict ?? stillInside(one, hasBegun, atMs) ?? tooSoon(one, hasBegun, atMs);
    if (complaint) messages.push(complaint);
  }
  return messages;
};

/** Returns true if traffic moves, or is about to move, in this lamp state. */
const takes = (lamp: Lamp | undefined): boolean => {
  switch (lamp) {
    case 'green':
    case 'greenPermissive':
    case 'amber':
    case 'redAmber':
    case 'flashingAmber':
      return true;
    default:
      return false;
  }
};

const goes = (lamp: Lamp | undefined) => lamp === 'green' || lamp === 'greenPermissive';

/**
 * Returns true if traffic of this signal group must yield. This includes red-amber, when traffic
 * may not move yet.
 */
const looksOut = ({ lamp, wasPermissive }: Trace): boolean =>
  lamp === 'greenPermissive' || lamp === 'redAmber' || (lamp === 'amber' && wasPermissive);

const changeComplaint = (trace: Trace, lamp: Lamp, atMs: number): string | undefined => {
  const { group, lamp: before, sinceMs, greenSinceMs } = trace;
  if (goes(before) && !goes(lamp)) {
    if (lamp !== 'amber') return `changed from ${before} to ${lamp} without amber`;
    const greenMs = greenSinceMs === undefined ? Number.POSITIVE_INFINITY : atMs - greenSinceMs;
    return shortBy(greenMs, group.minGreenS, GREEN_TOLERANCE_MS, 'green');
  }
  if (before === 'amber') {
    if (takes(lamp)) return `changed from amber to ${lamp} without red`;
    const amberMs = sinceMs === undefined ? Number.POSITIVE_INFINITY : atMs - sinceMs;
    return shortBy(amberMs, group.amberS, STAMP_TOLERANCE_MS, 'amber');
  }
  if (lamp === 'amber' && before !== undefined) return `changed from ${before} to amber`;
  if (goes(lamp) && (before === 'flashingAmber' || before === 'flashingRed' || before === 'dark')) {
    return `changed from ${before} to ${lamp} without steady red`;
  }
  return undefined;
};

const shortBy = (ms: number, leastS: number, toleranceMs: number, what: string) =>
  ms < leastS * 1000 - toleranceMs
    ? `${what} lasted ${Math.round(ms)} ms, less than the minimum of ${leastS} s`
    : undefined;

const change = (trace: Trace, lamp: Lamp, atMs: number): void => {
  const isFirst = trace.lamp === undefined;
  if (takes(trace.lamp) && !takes(lamp)) {
    trace.endedMs = atMs;
    trace.endedPermissive = looksOut(trace);
  }
  if (goes(lamp) && !goes(trace.lamp)) trace.greenSinceMs = isFirst ? undefined : atMs;
  if (trace.lamp === 'green' && lamp === 'greenPermissive') trace.turnedMs = atMs;
  else if (goes(lamp)) trace.turnedMs = undefined;
  if (goes(lamp)) trace.wasPermissive = lamp === 'greenPermissive';
  trace.sinceMs = isFirst ? undefined : atMs;
  trace.lamp = lamp;
};

const together = ({ pair: [a, b], gives: [aGives, bGives] }: Foes): string | undefined => {
  if (!takes(a.lamp) || !takes(b.lamp)) return undefined;
  if ((aGives && looksOut(a)) || (bGives && looksOut(b))) return undefined;
  return `${a.group.id} shows ${a.lamp} while ${b.group.id} shows ${b.lamp}`;
};

/**
 * Detects a signal group that starts too soon after a conflicting green changed from protected to
 * permissive without amber. Drivers who entered under protection do not expect conflicting traffic,
 * so they need the full amber and red clearance time to leave.
 */
const stillInside = ({ pair, gives }: Foes, hasBegun: Set<Trace>, atMs: number) => {
  for (const [k, turn] of pair.entries()) {
    const starter = pair[1 - k];
    const { group, turnedMs } = turn;
    if (!starter || !gives[k] || turnedMs === undefined || !takes(turn.lamp)) continue;
    if (!hasBegun.has(starter) || !takes(starter.lamp)) continue;
    if (gives[1 - k] && looksOut(starter)) continue;
    const sinceMs = atMs - turnedMs;
    const leastS = group.amberS + group.redClearanceS;
    if (sinceMs < leastS * 1000 - STAMP_TOLERANCE_MS) {
      return `${starter.group.id} shows ${starter.lamp} ${Math.round(sinceMs)} ms after the green of ${group.id} became permissive without amber, less than the required ${leastS} s`;
    }
  }
  return undefined;
};

/**
 * Detects a signal group that starts before the red clearance of a conflicting group has elapsed.
 */
const tooSoon = ({ pair, gives }: Foes, hasBegun: Set<Trace>, atMs: number): string | undefined => {
  for (const [k, starter] of pair.entries()) {
    const other = pair[1 - k];
    if (!other || !hasBegun.has(starter) || takes(other.lamp)) continue;
    const { endedMs, endedPermissive, group } = other;
    if (endedMs === undefined) continue;
    if ((gives[k] && looksOut(starter)) || (gives[1 - k] && endedPermissive)) continue;
    const clearMs = atMs - endedMs;
    if (clearMs < group.redClearanceS * 1000 - STAMP_TOLERANCE_MS) {
      return `${starter.group.id} shows ${starter.lamp} ${Math.round(clearMs)} ms after ${group.id} ended, less than the red clearance of ${group.redClearanceS} s`;
    }
  }
  return undefined;
};
