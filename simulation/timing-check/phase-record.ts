/**
 * Derives the greens and the calls of a NEMA phase from lamp changes and detector edges, for
 * `actuation-oracle.ts`. Controllers differ in what they take for a call, so there are two kinds: a
 * possible call allows a change, and a certain call demands one.
 */
import { ALWAYS, delay, findAt, invert, lengthOf, prolong, subtract, unite } from './intervals.ts';
import { listArrows, type SheetPhase } from './plan-oracle.ts';
import { type Interval, type LampChange, listGreens } from './rules-oracle.ts';

/** A phase as a timing sheet states it. Without a plan, `green` gives its order and its maximum. */
export interface ActuatedPhase extends SheetPhase {
  readonly passageMs: number;
  /** Amber plus red clearance. */
  readonly clearanceMs: number;
  /** A through phase may run without a call beside a phase of the other ring (dual entry). */
  readonly isThrough: boolean;
  /** The signal group of the phase's crossing. */
  readonly crossing: string | undefined;
  readonly pedestrianRecall: 'none' | 'everyCycle' | 'restInWalk';
  /** True for a through phase in which the turn of its approach yields to oncoming traffic. */
  readonly permitsTurn: boolean;
}

/** The times from each on edge to the next off edge, and the presses of the push button. */
export interface PhaseDetectors {
  readonly stopLine: readonly Interval[];
  /** Undefined if the phase has no advance loop. */
  readonly advance?: readonly Interval[] | undefined;
  /** The stop-line detector of a turn that has no phase of its own. */
  readonly turn?: readonly Interval[] | undefined;
  readonly pressesMs: readonly number[];
}

export interface DetectorRecord {
  readonly changes: readonly LampChange[];
  /** The detectors of each phase, by its signal group. */
  readonly detectors: Readonly<Record<string, PhaseDetectors>>;
  /** The part of the run that is judged. */
  readonly period: Interval;
}

export interface ObservedPhase extends ActuatedPhase {
  /** The protected greens. */
  readonly greens: readonly Interval[];
  readonly permissiveGreens: readonly Interval[];
  readonly walks: readonly Interval[];
  readonly pedestrianClearances: readonly Interval[];
  /** The times at which any of the phase's detectors is occupied. */
  readonly actuations: readonly Interval[];
  /** The times at which the phase may be extended, although its passage time may have expired. */
  readonly possibleExtensions: readonly Interval[];
  readonly possibleCalls: readonly Interval[];
  /** A recall, or a vehicle on the stop-line detector, while the phase is red. */
  readonly certainCalls: readonly Interval[];
  readonly pedestrianCalls: readonly Interval[];
  /** The times at which a call has waited so long that its ring may back up to it. */
  readonly longWaits: readonly Interval[];
  /** The times at which the waiting limit may force a change to the phase. */
  readonly deadlines: readonly Interval[];
}

/** A vehicle that has left the advance loop reaches the stop line, or a queue, within this time. */
const APPROACH_MS = 15_000;
const LONG_WAIT_MS = 120_000;
/** The waiting limit of 180 s, less one round of minimum greens and clearances. */
const DEADLINE_MS = 110_000;
/** The waiting limit serves a phase whose detector has been silent for this long. */
const SILENCE_MS = 1_800_000;
/** A detector may be reported as failed if it is on, or off after many vehicles, for this long. */
const DIAGNOSIS_MS = 300_000;
const MANY_VEHICLES = 20;
/** A detector that seems stuck on recovers in a gap of this length. */
const RECOVERY_MS = 10_000;
/** A shorter gap may fall between two frames. */
export const FRAME_MS = 1000;

/** Returns the times at which a detector may be taken for stuck on. */
const listStuckTimes = (occupied: readonly Interval[]): Interval[] =>
  delay(prolong(occupied, FRAME_MS), DIAGNOSIS_MS).map(({ fromMs }) => ({
    fromMs,
    untilMs: findAt(prolong(occupied, RECOVERY_MS), fromMs)?.untilMs ?? fromMs,
  }));

/** Returns the time from `fromMs` to the next start of one of the intervals. */
const awaitStart = (intervals: readonly Interval[], fromMs: number): Interval => ({
  fromMs,
  untilMs: intervals.find((one) => one.fromMs > fromMs)?.fromMs ?? ALWAYS.untilMs,
});

/** Returns the times at which a detector may be taken for dead. Its next vehicle disproves that. */
const listSilences = (occupied: readonly Interval[]): Interval[] => {
  const busyMs = occupied[MANY_VEHICLES - 1]?.fromMs ?? ALWAYS.untilMs;
  return [
    ...invert(prolong(occupied, SILENCE_MS)),
    ...invert(prolong(occupied, DIAGNOSIS_MS)).filter(({ fromMs }) => fromMs > busyMs),
    ...listStuckTimes(occupied).map(({ untilMs }) => awaitStart(occupied, untilMs)),
  ];
};

const observeCrossing = (phase: ActuatedPhase, { changes, detectors }: DetectorRecord) => {
  const { id, crossing = '', pedestrianRecall } = phase;
  const walks = listGreens(changes, crossing);
  const presses = detectors[id]?.pressesMs.map((atMs) => awaitStart(walks, atMs)) ?? [];
  return {
    walks,
    pedestrianClearances: walks.map(({ untilMs: fromMs }) => {
      const end = changes.find(({ atMs, lamps }) => atMs > fromMs && lamps[crossing] === 'red');
      return { fromMs, untilMs: end?.atMs ?? ALWAYS.untilMs };
    }),
    pedestrianCalls: pedestrianRecall === 'none' ? unite(presses) : invert(walks),
  };
};

export const observePhase = (phase: ActuatedPhase, record: DetectorRecord): ObservedPhase => {
  const { id, recall, passageMs, clearanceMs } = phase;
  const { stopLine = [], advance, turn } = record.detectors[id] ?? {};
  const loops = [stopLine, advance, turn].filter((loop) => loop !== undefined);
  const presences = [...stopLine, ...(turn ?? [])];
  const [greens, anyGreens] = [listArrows(record, id), listGreens(record.changes, id)];
  const crossing = observeCrossing(phase, record);
  const { pedestrianCalls } = crossing;
  const actuations = unite(loops.flat());
  const permissiveGreens = subtract(anyGreens, greens);
  const stuckTimes = loops.flatMap(listStuckTimes);
  const recalls = recall === 'none' ? [] : [ALWAYS];
  // Vehicles that an advance loop has counted keep their call if the green does not gap out.
  const remembered = (advance ? anyGreens : [])
    .filter(
      (green) =>
        findAt(prolong(actuations, passageMs), green.untilMs) ||
        lengthOf(green) > lengthOf(phase.green) - FRAME_MS,
    )
    .map(({ untilMs }) => awaitStart(anyGreens, untilMs));
  const vehicleCalls = unite([
    ...prolong(presences, passageMs),
    ...prolong(advance ?? [], APPROACH_MS),
    ...remembered,
    // Such vehicles may also be waiting for a gap, ahead of the stop-line detector or behind it.
    ...(advance ? permissiveGreens : []),
    ...stuckTimes,
  ]);
  const possibleCalls = unite([
    ...recalls,
    ...vehicleCalls,
    ...pedestrianCalls,
    ...loops.flatMap(listSilences),
  ]);
  return {
    ...phase,
    ...crossing,
    greens,
    permissiveGreens,
    actuations,
    // An estimate of the vehicles between two loops may extend a green.
    possibleExtensions: advance ? [ALWAYS] : stuckTimes,
    possibleCalls,
    certainCalls: subtract([...recalls, ...presences], prolong(anyGreens, clearanceMs)),
    longWaits: delay(subtract([...recalls, ...vehicleCalls], greens), LONG_WAIT_MS - FRAME_MS),
    deadlines: delay(subtract(possibleCalls, anyGreens), DEADLINE_MS),
  };
};
