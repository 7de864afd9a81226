/**
 * The lamp safety checker. It detects unsafe lamp states and transitions using only the `lamps`
 * lines of a journal and the description of each intersection. It shares no code with the lamp
 * driver's checks, the district file validation or the machines, so that it cannot share their
 * bugs.
 *
 * Dark and flashing red conflict with nothing. Two signal groups may both flash amber if one yields
 * to the other.
 * `flash-checks.ts` has the stated displays and sequences. A transition to dark or flashing that
 * omits or shortens an amber is reported as unsafe. A lamp driver makes this transition deliberately
 * when it latches after a fault, but the fault itself was unsafe.
 */
import type { Intersection } from '../district/district.ts';
import { createDefaultChecks } from './default-checks.ts';
import { FlashChecks } from './flash-checks.ts';
import type { Lamp, Lamps } from './lamp.ts';
import {
  admitsTraffic,
  GREEN_TOLERANCE_MS,
  type GroupHistory,
  isFlashingOrDark,
  isGreenLamp,
  mustYield,
  recordTransition,
  TIMESTAMP_TOLERANCE_MS,
} from './lamp-history.ts';
import { createTurnChecks, type LampCheck } from './turn-checks.ts';

/** Maximum number of violations that are listed. Further violations are only counted. */
const VIOLATIONS_MAX = 1000;

/**
 * The lamp states of all signal groups of an intersection from Unix time `t` (in milliseconds)
 * onwards. Corresponds to one `lamps` line of a journal.
 */
export interface LampObservation {
  readonly t: number;
  /**
   * The time of the observation on the monotonic clock of the lamp driver's host. If two successive
   * observations have this timestamp, the checker uses it to measure the time between them, because
   * the wall clock may have been adjusted.
   */
  readonly nowMs?: number;
  readonly intersection: string;
  readonly lamps: Lamps;
  /** True if the lamps are flashing or dark because of an operator override. */
  readonly byOrder?: boolean;
}

/** An unsafe lamp state or transition, with its time, its intersection and a description. */
export interface SafetyViolation {
  readonly t: number;
  readonly intersection: string;
  readonly message: string;
}

/**
 * The result of a safety check: the violations found so far (`unsafe`) and the number of
 * observations checked (`lines`).
 */
export interface SafetyResult {
  readonly unsafe: readonly SafetyViolation[];
  /** Number of further violations that are not listed in `unsafe`. */
  readonly unlisted: number;
  readonly lines: number;
}

/**
 * Checks a stream of lamp observations for safety violations. `verdict()` returns the result so
 * far.
 */
export interface SafetyChecker {
  /** Checks the next observation. The observations of each intersection must be passed in order. */
  see(observation: LampObservation): void;
  verdict(): SafetyResult;
}

/**
 * Creates a safety checker, which detects conflicting greens, illegal lamp transitions, and
 * violations of the minimum green, amber and red clearance times. Where an intersection states
 * them, it also checks the intergreen matrix, minimum red, flashing green, yellow traps, leading
 * pedestrian intervals, and the displays and sequences of flash and dark.
 *
 * @param intersections - The intersections to check. An observation of any other intersection is
 * reported as a violation.
 * @param options - `statedRulesOnly` omits the rules that a file need not state: green after
 * red-amber, the yellow traps that the movements show, and clearance between groups that yield to
 * each other.
 * @returns A checker that has seen no observations yet.
 * @example
 * ```ts
 * const checker = createSafetyChecker(district.intersections);
 * for (const line of journal) if (line.kind === 'lamps') checker.see(line);
 * console.log(checker.verdict().unsafe);
 * ```
 */
export const createSafetyChecker = (
  intersections: readonly Intersection[],
  options: { readonly statedRulesOnly?: boolean } = {},
): SafetyChecker => {
  const states = new Map(
    intersections.map((intersection) => [
      intersection.id,
      createIntersectionState(intersection, options),
    ]),
  );
  const unsafe: SafetyViolation[] = [];
  let unlisted = 0;
  let lines = 0;
  return {
    see(observation) {
      lines += 1;
      const state = states.get(observation.intersection);
      const messages = state
        ? checkObservation(state, observation)
        : [`unknown intersection ${observation.intersection}`];
      for (const message of messages) {
        if (unsafe.length < VIOLATIONS_MAX) {
          unsafe.push({ t: observation.t, intersection: observation.intersection, message });
        } else unlisted += 1;
      }
    },
    verdict: () => ({ unsafe: [...unsafe], unlisted, lines }),
  };
};

interface IntersectionState {
  readonly histories: ReadonlyMap<string, GroupHistory>;
  readonly conflictPairs: readonly ConflictPair[];
  readonly lampChecks: readonly LampCheck[];
  readonly flashChecks: FlashChecks | undefined;
  readonly clock: ObservationClock;
}

/**
 * Measures the time since the first observation of an intersection. The monotonic timestamp can
 * decrease between two observations if they come from different processes or the host was rebooted.
 * In that case, the interval is measured with the wall clock.
 */
class ObservationClock {
  #last: LampObservation | undefined;
  #ms = 0;

  at(observation: LampObservation): number {
    const last = this.#last ?? observation;
    const monotonicMs = (observation.nowMs ?? Number.NaN) - (last.nowMs ?? Number.NaN);
    this.#ms += monotonicMs >= 0 ? monotonicMs : observation.t - last.t;
    this.#last = observation;
    return this.#ms;
  }
}

/**
 * Two conflicting signal groups, and whether each yields to the other during a permissive green.
 */
interface ConflictPair {
  readonly pair: readonly [GroupHistory, GroupHistory];
  readonly mayYield: readonly [boolean, boolean];
  readonly mayFlashTogether: boolean;
  /** The stated intergreen from each signal group to the other. It replaces the red clearance. */
  readonly intergreensS: readonly [number | undefined, number | undefined];
  /** False at a shared intersection, where one lamp driver may restart while the others run. */
  readonly hasOneDriver: boolean;
}

const createIntersectionState = (
  intersection: Intersection,
  { statedRulesOnly = false },
): IntersectionState => {
  const { groups, conflicts, yields, intergreensS = {}, nodes } = intersection;
  const { flashYields = [], flashSequence } = intersection;
  const histories = new Map<string, GroupHistory>(
    groups.map((group) => [group.id, { group, wasPermissive: false, endedPermissive: false }]),
  );
  const matrix = new Map(
    Object.entries(intergreensS).flatMap(([from, row]) =>
      Object.entries(row).map(([to, seconds]) => [`${from} ${to}`, seconds] as const),
    ),
  );
  const conflictPairs = [...yields, ...conflicts].flatMap(([first, second]): ConflictPair[] => {
    const [a, b] = [histories.get(first), histories.get(second)];
    if (!a || !b) return [];
    const yieldsTo = (from: string, to: string) => yields.some(([x, y]) => x === from && y === to);
    return [
      {
        pair: [a, b],
        mayYield: [yieldsTo(first, second), yieldsTo(second, first)],
        mayFlashTogether: [...yields, ...flashYields].some(
          (ids) => ids.includes(first) && ids.includes(second),
        ),
        intergreensS: [matrix.get(`${first} ${second}`), matrix.get(`${second} ${first}`)],
        hasOneDriver: nodes === undefined,
      },
    ];
  });
  // If the configuration lists a pair of conflicting signal groups twice, each violation must still
  // be reported only once.
  const names = conflictPairs.map(({ pair }) =>
    pair
      .map(({ group }) => group.id)
      .sort()
      .join(' '),
  );
  return {
    histories,
    conflictPairs: conflictPairs.filter((_, k) => names.indexOf(names[k] ?? '') === k),
    lampChecks: [
      ...createTurnChecks(intersection, histories),
      ...(statedRulesOnly ? [] : createDefaultChecks(intersection, histories)),
    ],
    flashChecks:
      flashSequence && new FlashChecks(intersection, flashSequence, [...histories.values()]),
    clock: new ObservationClock(),
  };
};

const checkObservation = (
  { histories, conflictPairs, lampChecks, flashChecks, clock }: IntersectionState,
  observation: LampObservation,
): string[] => {
  const { lamps } = observation;
  const atMs = clock.at(observation);
  const unknownGroups = Object.keys(lamps).filter((id) => !histories.has(id));
  const messages = unknownGroups.map((id) => `unknown signal group ${id} shows ${lamps[id]}`);
  if (flashChecks) messages.push(...flashChecks.check(observation, atMs));
  const started = new Set<GroupHistory>();
  for (const [id, history] of histories) {
    const lamp = Object.hasOwn(lamps, id) ? lamps[id] : undefined;
    if (lamp === undefined) {
      messages.push(`no lamp state for ${id}`);
      continue;
    }
    if (lamp === history.lamp) continue;
    const isExitAmber = flashChecks?.startsExitAmber(history, lamps) === true;
    const violation = isExitAmber ? undefined : checkTransition(history, lamp, atMs);
    if (violation) messages.push(`${id}: ${violation}`);
    // The end of a green cannot create a new conflict.
    const isEnding = (lamp === 'amber' || lamp === 'flashingGreen') && admitsTraffic(history.lamp);
    if (admitsTraffic(lamp) && !isEnding) started.add(history);
    recordTransition(history, lamp, atMs);
    history.isExitAmber = isExitAmber;
  }
  for (const conflictPair of conflictPairs) {
    const { pair } = conflictPair;
    if (!pair.some((history) => started.has(history))) continue;
    if (keepsPriority(conflictPair, started)) continue;
    const violation =
      checkConflict(conflictPair) ??
      checkIntergreen(conflictPair, started, atMs) ??
      checkProtectionLoss(conflictPair, started, atMs) ??
      checkRedClearance(conflictPair, started, atMs);
    if (violation) messages.push(violation);
  }
  for (const check of lampChecks) {
    const violation = check(atMs);
    if (violation) messages.push(violation);
  }
  return messages;
};

const isCautious = ({ lamp, isExitAmber = false }: GroupHistory): boolean =>
  lamp === 'flashingAmber' || isExitAmber;

/** True if a pair only changes within flash, in a way that gives no conflicting priority. */
const keepsPriority = ({ pair, mayFlashTogether }: ConflictPair, started: Set<GroupHistory>) =>
  pair.every((one) => {
    if (!started.has(one)) return isCautious(one) || !admitsTraffic(one.lamp);
    return one.isExitAmber || (mayFlashTogether && isCautious(one));
  });

const checkTransition = (history: GroupHistory, lamp: Lamp, atMs: number): string | undefined => {
  const { group, lamp: before, sinceMs, amberEndedMs } = history;
  if (before === undefined) return undefined;
  if (isGreenLamp(before)) return checkGreenEnd(history, lamp, atMs);
  if (before === 'amber') {
    if (admitsTraffic(lamp)) return `changed from amber to ${lamp} without red`;
    const amberMs = elapsedMs(sinceMs, atMs);
    const requiredS =
      (history.wasPermissive && !history.isExitAmber && group.permissiveAmberS) || group.amberS;
    return checkMinDuration(amberMs, requiredS, TIMESTAMP_TOLERANCE_MS, 'amber');
  }
  if (lamp === 'amber' || lamp === 'flashingGreen') return `changed from ${before} to ${lamp}`;
  if (isGreenLamp(lamp) && isFlashingOrDark(before)) {
    return `changed from ${before} to ${lamp} without steady red`;
  }
  if (before !== 'red' || (!isGreenLamp(lamp) && lamp !== 'redAmber')) return undefined;
  const redMs = elapsedMs(amberEndedMs, atMs);
  return checkMinDuration(redMs, group.minRedS ?? 0, TIMESTAMP_TOLERANCE_MS, 'red');
};

/** Checks a change from a protected, permissive or flashing green. */
const checkGreenEnd = (history: GroupHistory, lamp: Lamp, atMs: number): string | undefined => {
  const { group, lamp: before, sinceMs, greenSinceMs } = history;
  const wasFlashing = before === 'flashingGreen';
  if (isGreenLamp(lamp) && !wasFlashing) return undefined;
  if (lamp !== 'amber') return `changed from ${before} to ${lamp} without amber`;
  const flashingMs = wasFlashing ? elapsedMs(sinceMs, atMs) : 0;
  return (
    checkMinDuration(elapsedMs(greenSinceMs, atMs), group.minGreenS, GREEN_TOLERANCE_MS, 'green') ??
    checkMinDuration(flashingMs, group.flashingGreenS ?? 0, GREEN_TOLERANCE_MS, 'flashing green')
  );
};

/** An interval whose start was not observed counts as long enough. */
const elapsedMs = (sinceMs: number | undefined, atMs: number): number =>
  sinceMs === undefined ? Number.POSITIVE_INFINITY : atMs - sinceMs;

const checkMinDuration = (ms: number, requiredS: number, toleranceMs: number, interval: string) =>
  ms < requiredS * 1000 - toleranceMs
    ? `${interval} lasted ${Math.round(ms)} ms, less than the minimum of ${requiredS} s`
    : undefined;

const checkConflict = ({ pair, mayYield, intergreensS }: ConflictPair): string | undefined => {
  const [a, b] = pair;
  if (!admitsTraffic(a.lamp) || !admitsTraffic(b.lamp)) return undefined;
  const isAllowed = pair.some(
    (history, k) =>
      (mayYield[k] && mustYield(history)) ||
      // A matrix entry may be so short that red-amber overlaps the conflicting amber.
      (intergreensS[k] !== undefined &&
        history.lamp === 'amber' &&
        pair[1 - k]?.lamp === 'redAmber'),
  );
  return isAllowed
    ? undefined
    : `${a.group.id} shows ${a.lamp} while ${b.group.id} shows ${b.lamp}`;
};

/**
 * Detects a green that starts before its entry in the intergreen matrix has elapsed since the last
 * conflicting green, or since the end of flashing or dark operation.
 */
const checkIntergreen = (
  { pair, mayYield, intergreensS, hasOneDriver }: ConflictPair,
  started: Set<GroupHistory>,
  atMs: number,
): string | undefined => {
  for (const [k, ending] of pair.entries()) {
    const [starter, requiredS] = [pair[1 - k], intergreensS[k]];
    if (requiredS === undefined || !starter || !started.has(starter)) continue;
    if (!isGreenLamp(starter.lamp) || (mayYield[1 - k] && mustYield(starter))) continue;
    const sinceMs = Math.min(
      elapsedMs(mayYield[k] ? ending.protectionEndedMs : ending.greenEndedMs, atMs),
      elapsedMs(hasOneDriver ? ending.flashEndedMs : undefined, atMs),
    );
    if (sinceMs < requiredS * 1000 - TIMESTAMP_TOLERANCE_MS) {
      return `${starter.group.id} shows ${starter.lamp} ${Math.round(sinceMs)} ms after ${ending.group.id} ended, less than the intergreen of ${requiredS} s`;
    }
  }
  return undefined;
};

/**
 * Detects a signal group that starts too soon after a conflicting green changed from protected to
 * permissive without amber. Motorists who entered on the protected green do not expect conflicting
 * traffic, so they need the full amber and red clearance time to leave the intersection.
 */
const checkProtectionLoss = (
  { pair, mayYield, intergreensS }: ConflictPair,
  started: Set<GroupHistory>,
  atMs: number,
) => {
  for (const [k, yielding] of pair.entries()) {
    const starter = pair[1 - k];
    const { group, permissiveSinceMs } = yielding;
    if (
      !starter ||
      !mayYield[k] ||
      permissiveSinceMs === undefined ||
      !admitsTraffic(yielding.lamp)
    )
      continue;
    if (intergreensS[k] !== undefined) continue;
    if (!started.has(starter) || !admitsTraffic(starter.lamp)) continue;
    if (mayYield[1 - k] && mustYield(starter)) continue;
    const sinceMs = atMs - permissiveSinceMs;
    const requiredS = group.amberS + group.redClearanceS;
    if (sinceMs < requiredS * 1000 - TIMESTAMP_TOLERANCE_MS) {
      return `${starter.group.id} shows ${starter.lamp} ${Math.round(sinceMs)} ms after the green of ${group.id} became permissive without amber, less than the required ${requiredS} s`;
    }
  }
  return undefined;
};

/**
 * Detects a signal group that starts before the red clearance of a conflicting group has elapsed.
 */
const checkRedClearance = (
  { pair, mayYield, intergreensS }: ConflictPair,
  started: Set<GroupHistory>,
  atMs: number,
): string | undefined => {
  for (const [k, starter] of pair.entries()) {
    const other = pair[1 - k];
    if (!other || !started.has(starter) || admitsTraffic(other.lamp)) continue;
    const { endedMs, endedPermissive, group } = other;
    if (endedMs === undefined || intergreensS[1 - k] !== undefined) continue;
    if ((mayYield[k] && mustYield(starter)) || (mayYield[1 - k] && endedPermissive)) continue;
    const clearMs = atMs - endedMs;
    if (clearMs < group.redClearanceS * 1000 - TIMESTAMP_TOLERANCE_MS) {
      return `${starter.group.id} shows ${starter.lamp} ${Math.round(clearMs)} ms after ${group.id} ended, less than the red clearance of ${group.redClearanceS} s`;
    }
  }
  return undefined;
};
