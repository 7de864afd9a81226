/**
 * An oracle for actuated coordination (`docs/operate/signal-timing.md`). It knows a plan as a timing
 * sheet states it, by phases and overlaps, and reads only the calls and the lamps. It shares nothing
 * with the controller, which has to derive all of this from stages.
 *
 * Times are milliseconds on the clock of the lamp changes. The run must have no preemption, override
 * or pedestrian overrun, and must not reach the waiting limit.
 */
import { formatTime, type Interval, type LampChange, listGreens } from './rules-oracle.ts';

export interface SheetPhase {
  /** The phase's own signal group. */
  readonly id: string;
  readonly ring: number;
  /** The index of the phase's barrier group. */
  readonly side: number;
  /** The planned green in one of the cycles. */
  readonly green: Interval;
  readonly minGreenMs: number;
  readonly recall: 'none' | 'minimum' | 'maximum' | 'coordinated';
}

export interface TimingSheet {
  readonly cycleMs: number;
  /** The longest amber plus red clearance. */
  readonly clearanceMs: number;
  readonly phases: readonly SheetPhase[];
  readonly overlaps: readonly SheetOverlap[];
}

interface SheetOverlap {
  readonly id: string;
  /** The phases that protect the overlap. */
  readonly parents: readonly string[];
}

export interface PlanRecord {
  readonly changes: readonly LampChange[];
  /** The times during which each signal group has a vehicle. */
  readonly calls: Readonly<Record<string, readonly Interval[]>>;
  /** The part of the run that is judged. The run lasts a cycle longer on each side. */
  readonly period: Interval;
}

/** Covers one sensor update and the lead of a lamp command. */
const REACTION_MS = 2500;
const TOLERANCE_MS = 400;

/** A phase's planned green in one cycle, and the protected greens that began for it. */
interface Turn {
  readonly phase: SheetPhase;
  readonly planned: Interval;
  readonly greens: readonly Interval[];
}

/** Returns a description of every departure from the plan. */
export const findPlanDepartures = (sheet: TimingSheet, record: PlanRecord): string[] => {
  const turns = sheet.phases.flatMap((phase) => listTurns(sheet, record, phase));
  const judged = turns.filter(
    ({ planned }) =>
      planned.fromMs >= record.period.fromMs && planned.untilMs <= record.period.untilMs,
  );
  return [
    ...judged.flatMap((turn) => checkTurn({ sheet, record, turns }, turn)),
    ...sheet.overlaps.flatMap((overlap) => checkArrows(sheet, record, overlap)),
  ];
};

export const listArrows = ({ changes }: Pick<PlanRecord, 'changes'>, id: string): Interval[] =>
  listGreens(changes, id).flatMap(({ parts }) => parts.filter((part) => !part.isPermissive));

/** A green belongs to the first planned green that has not ended when it begins. */
const listTurns = ({ cycleMs }: TimingSheet, record: PlanRecord, phase: SheetPhase): Turn[] => {
  const greens = listArrows(record, phase.id);
  return Array.from({ length: Math.ceil(record.period.untilMs / cycleMs) + 2 }, (_, k) => {
    const shiftMs = (k - 1) * cycleMs;
    const planned = {
      fromMs: phase.green.fromMs + shiftMs,
      untilMs: phase.green.untilMs + shiftMs,
    };
    const isOwn = ({ fromMs }: Interval) =>
      fromMs < planned.untilMs && fromMs >= planned.untilMs - cycleMs;
    return { phase, planned, greens: greens.filter(isOwn) };
  });
};

interface Observation {
  readonly sheet: TimingSheet;
  readonly record: PlanRecord;
  readonly turns: readonly Turn[];
}

const checkTurn = (observation: Observation, turn: Turn): string[] => {
  const { phase, planned, greens } = turn;
  const name = `${phase.id}, planned for ${formatTime(planned.fromMs)},`;
  if (phase.recall === 'coordinated') {
    const isCovered = listArrows(observation.record, phase.id).some(
      ({ fromMs, untilMs }) =>
        fromMs <= planned.fromMs + TOLERANCE_MS && untilMs >= planned.untilMs - TOLERANCE_MS,
    );
    return isCovered ? [] : [`coordination: ${name} is not green throughout`];
  }
  const laterMs = findLaterStartMs(observation, turn);
  const callMs = findDueCallMs(observation, turn, laterMs);
  if (callMs === undefined) return [];
  const served = greens.filter(({ untilMs }) => untilMs > callMs);
  if (served.length === 0) return [`service: ${name} is skipped`];
  if (served.every(({ fromMs }) => fromMs > laterMs))
    return [`order: ${name} follows the later phase that starts at ${formatTime(laterMs)}`];
  const longestMs = Math.max(...served.map(({ fromMs, untilMs }) => untilMs - fromMs));
  const isShort = longestMs < planned.untilMs - planned.fromMs - TOLERANCE_MS;
  return phase.recall === 'maximum' && isShort
    ? [`maximum recall: ${name} gets only ${formatTime(longestMs)}`]
    : [];
};

/** Returns the first start of a conflicting phase that follows a turn, up to the coordinated phases. */
const findLaterStartMs = ({ turns }: Observation, { phase, planned }: Turn): number => {
  const later = turns.filter(
    (other) =>
      other.planned.fromMs > planned.fromMs &&
      other.phase !== phase &&
      (other.phase.ring === phase.ring || other.phase.side !== phase.side),
  );
  const endMs = Math.min(
    ...later.flatMap((one) => (one.phase.recall === 'coordinated' ? one.planned.untilMs : [])),
  );
  return Math.min(
    ...later.flatMap((one) =>
      one.planned.fromMs < endMs ? one.greens.map(({ fromMs }) => fromMs) : [],
    ),
  );
};

/**
 * Returns the start of a call that obliges the controller to serve a turn. Such a call comes before
 * the controller changes to a later phase, and early enough for another minimum green and its own.
 * An overlap's call counts if it has no other way to be served.
 */
const findDueCallMs = ({ sheet, record }: Observation, turn: Turn, laterMs: number) => {
  const { phase, planned } = turn;
  if (phase.recall !== 'none') return Number.NEGATIVE_INFINITY;
  const changeMs = Math.max(...sheet.phases.map((one) => one.minGreenMs)) + 2 * sheet.clearanceMs;
  const lastMs = Math.min(laterMs, planned.untilMs - phase.minGreenMs) - changeMs - REACTION_MS;
  const isWaiting = ({ fromMs, untilMs }: Interval) =>
    fromMs <= lastMs && untilMs > Math.min(laterMs, planned.untilMs);
  const overlaps = sheet.overlaps.filter(({ parents }) => `${parents}` === phase.id);
  const waiting = [phase, ...overlaps].flatMap(({ id }) => record.calls[id] ?? []).find(isWaiting);
  // A call that its green has answered ends before the turn does.
  const answered = record.calls[phase.id]?.find(
    ({ fromMs, untilMs }) =>
      fromMs <= lastMs && turn.greens.some((one) => one.fromMs >= fromMs && one.fromMs <= untilMs),
  );
  return (waiting ?? answered)?.fromMs;
};

/** An arrow is on only during the green of a parent, or in the change from one parent to another. */
const checkArrows = (
  { clearanceMs }: TimingSheet,
  record: PlanRecord,
  { id, parents }: SheetOverlap,
): string[] => {
  const greens = parents
    .flatMap((parent) => listArrows(record, parent))
    .sort((a, b) => a.fromMs - b.fromMs);
  const isCovered = ({ fromMs, untilMs }: Interval) => {
    const beside = greens.filter((green) => green.fromMs < untilMs && green.untilMs > fromMs);
    let coveredMs = fromMs;
    for (const [k, green] of beside.entries()) {
      if (green.fromMs > coveredMs + TOLERANCE_MS + (k > 0 ? clearanceMs : 0)) return false;
      coveredMs = Math.max(coveredMs, green.untilMs);
    }
    return coveredMs + TOLERANCE_MS >= untilMs;
  };
  return listArrows(record, id)
    .filter(({ fromMs }) => fromMs >= record.period.fromMs && fromMs < record.period.untilMs)
    .filter((arrow) => !isCovered(arrow))
    .map(({ fromMs }) => `overlap: the arrow of ${id} from ${formatTime(fromMs)} lacks its phase`);
};
