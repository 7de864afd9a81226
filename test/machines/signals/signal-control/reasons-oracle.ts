/**
 * An oracle for the gap-outs, max-outs and force-offs of an event log. It reads only the lamps, the
 * detectors and a timing sheet, and shares no code with the controller. The run must have no
 * crossing, preemption or override, and must not reach the waiting limit.
 */
import type { SheetPhase, TimingSheet } from '../../../../simulation/timing-check/plan-oracle.ts';

export interface LoggedRun {
  readonly sheet: TimingSheet;
  /** The maximum green of each signal group under actuated control. Absent under the plan. */
  readonly maxGreensMs?: Readonly<Record<string, number>>;
  readonly changes: readonly { atMs: number; lamps: Readonly<Record<string, string>> }[];
  /** The times during which each signal group's detector is occupied. */
  readonly calls: Readonly<Record<string, readonly { fromMs: number; untilMs: number }[]>>;
  /** Events 4 to 6 of the Indiana enumerations. */
  readonly events: readonly { atMs: number; group: string; code: number }[];
}

const [GAP_OUT, MAX_OUT, FORCE_OFF] = [4, 5, 6];
/** Covers one sensor update, the lead of a lamp command, and the difference between clearances. */
const DECISION_MS = 3500;
const TOLERANCE_MS = 400;

interface EndedGreen {
  readonly group: string;
  readonly fromMs: number;
  /** The start of its last protected or permissive part. */
  readonly partFromMs: number;
  readonly untilMs: number;
  readonly isProtected: boolean;
}

const listEndedGreens = ({ changes }: LoggedRun): EndedGreen[] => {
  const greens: EndedGreen[] = [];
  const open = new Map<string, { lamp: string; fromMs: number; partFromMs: number }>();
  for (const { atMs, lamps } of changes) {
    for (const [group, lamp] of Object.entries(lamps)) {
      const green = open.get(group);
      if (lamp === green?.lamp) continue;
      if (lamp.startsWith('green')) {
        open.set(group, { lamp, fromMs: green?.fromMs ?? atMs, partFromMs: atMs });
      } else if (green) {
        greens.push({ ...green, group, untilMs: atMs, isProtected: green.lamp === 'green' });
        open.delete(group);
      }
    }
  }
  return greens;
};

/** Returns what a detector may have reported when the end of a green was decided. */
const readDetector = ({ calls }: LoggedRun, group: string, { untilMs: endMs }: EndedGreen) => {
  const [fromMs, occupied] = [endMs - DECISION_MS, calls[group] ?? []];
  return {
    wasOccupied: occupied.some((call) => call.fromMs <= endMs && call.untilMs > fromMs),
    wasEmpty: !occupied.some((call) => call.fromMs <= fromMs && call.untilMs > endMs),
  };
};

const phaseOf = ({ sheet }: LoggedRun, group: string) =>
  sheet.phases.find(({ id }) => id === group);

/** Lists the events that would be true of a green under actuated control. */
const listActuatedCodes = (run: LoggedRun, green: EndedGreen, maxMs: number): number[] => {
  const { wasOccupied, wasEmpty } = readDetector(run, green.group, green);
  const isRecalled = phaseOf(run, green.group)?.recall === 'maximum';
  const isExtended = isRecalled || wasOccupied;
  const hasReachedMaximum = green.untilMs - green.fromMs >= maxMs;
  const { parents = [] } = run.sheet.overlaps.find(({ id }) => id === green.group) ?? {};
  const endsWithParent = run.events.some(
    ({ group, atMs }) => parents.includes(group) && Math.abs(atMs - green.untilMs) <= DECISION_MS,
  );
  return [
    ...(isExtended && green.isProtected && endsWithParent ? [FORCE_OFF] : []),
    ...(wasEmpty && !isRecalled ? [GAP_OUT] : []),
    ...(isExtended && hasReachedMaximum ? [MAX_OUT] : []),
  ];
};

/** True if a phase has had its planned green, or ends at or after the end of that in the cycle. */
const hasReachedForceOff = ({ sheet }: LoggedRun, phase: SheetPhase, green: EndedGreen) => {
  const { fromMs, untilMs } = phase.green;
  const cycles = Math.floor((green.untilMs + TOLERANCE_MS - untilMs) / sheet.cycleMs);
  const hasPassedPoint = untilMs + cycles * sheet.cycleMs > green.partFromMs - sheet.clearanceMs;
  const hasFloated = green.untilMs - green.partFromMs + TOLERANCE_MS >= untilMs - fromMs;
  return hasPassedPoint || (hasFloated && phase.recall !== 'coordinated');
};

/** Lists the events that would be true of a green under the plan. */
const listPlannedCodes = (run: LoggedRun, green: EndedGreen): number[] => {
  const { group, untilMs, isProtected } = green;
  const phase = isProtected ? phaseOf(run, group) : undefined;
  const overlaps = run.sheet.overlaps.filter(({ parents }) => phase && parents.includes(group));
  const detectors = [group, ...overlaps.map(({ id }) => id)].map((id) =>
    readDetector(run, id, green),
  );
  const recall = phaseOf(run, group)?.recall;
  const isHeld = recall === 'maximum' || recall === 'coordinated';
  const gapOut = !isHeld && readDetector(run, group, green).wasEmpty ? [GAP_OUT] : [];
  const isExtended = isHeld || detectors.some(({ wasOccupied }) => wasOccupied);
  if (phase)
    return isExtended && hasReachedForceOff(run, phase, green) ? [...gapOut, FORCE_OFF] : gapOut;
  // An overlap or a permissive turn has no timer of its own, and ends with the other greens.
  const beside = run.events.filter(
    (event) =>
      event.group !== group &&
      !run.sheet.overlaps.some(({ id }) => id === event.group) &&
      Math.abs(event.atMs - untilMs) <= DECISION_MS,
  );
  const isForced =
    isExtended || beside.length === 0 || beside.some(({ code }) => code === FORCE_OFF);
  return isForced ? [...gapOut, FORCE_OFF] : gapOut;
};

/** Describes every green that ends within `period` and does not have exactly one true event. */
export const findFalseReasons = (
  run: LoggedRun,
  period: { readonly fromMs: number; readonly untilMs: number },
): string[] =>
  listEndedGreens(run).flatMap((green) => {
    const { group, fromMs, untilMs } = green;
    if (untilMs < period.fromMs || untilMs > period.untilMs) return [];
    const maxMs = run.maxGreensMs?.[group];
    const allowed =
      maxMs === undefined ? listPlannedCodes(run, green) : listActuatedCodes(run, green, maxMs);
    const codes = run.events.flatMap((event) =>
      event.group === group && event.atMs === untilMs ? event.code : [],
    );
    if (codes.length === 1 && codes.every((code) => allowed.includes(code))) return [];
    return `${group}, green from ${fromMs} to ${untilMs} ms, has events [${codes}], not one of [${allowed}]`;
  });
