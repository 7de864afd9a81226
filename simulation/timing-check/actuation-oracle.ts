/**
 * An oracle for the actuation of a dual-ring controller, free or coordinated, in the terms of NEMA
 * TS 2 and the Signal Timing Manual. It knows the timing sheet, and reads only detector edges and
 * lamps. It shares nothing with the controller.
 *
 * - `extension`: an occupied detector extends its green.
 * - `passage`: a green gaps out after its passage time, and neither earlier nor later.
 * - `skipping`: a phase without a call or recall is skipped, and ends no green.
 * - `rings`: each ring advances by itself, passes no call, and does not back up to a leading turn.
 * - `maximum`: the maximum runs from the first conflicting call. Under a plan, the force-off applies.
 *
 * Only the waiting limit or a yellow trap may cut a green short. The run must have no
 * preemption or override, and the signal no overlap. The oracle allows 1 s for the sensors' frames,
 * and lets an estimate extend and call a phase that has an advance loop.
 */
import {
  clip,
  findAt,
  intersect,
  invert,
  lengthOf,
  overlaps,
  prolong,
  subtract,
  unite,
} from './intervals.ts';
import {
  type ActuatedPhase,
  type DetectorRecord,
  FRAME_MS,
  type ObservedPhase,
  observePhase,
} from './phase-record.ts';
import { formatTime, type Interval } from './rules-oracle.ts';

export const ACTUATION_RULES = ['extension', 'passage', 'skipping', 'rings', 'maximum'] as const;
export type ActuationRule = (typeof ACTUATION_RULES)[number];

export interface ActuatedSheet {
  readonly phases: readonly ActuatedPhase[];
  /** Undefined if the signal runs free. */
  readonly plan: { readonly cycleMs: number; readonly hasFixedForceOffs: boolean } | undefined;
}

/** One situation in which a rule applied. */
export interface Verdict {
  readonly rule: ActuationRule;
  /** Undefined if the lamps kept the rule. */
  readonly violation: string | undefined;
}

/** From an edge to a lamp change: one frame, and the 0.2 s by which a lamp command is sent ahead. */
const REACTION_MS = FRAME_MS + 200;

/** A phase, and the others by their relation to it. */
interface Subject extends Pick<ActuatedSheet, 'plan'>, Pick<DetectorRecord, 'period'> {
  readonly phase: ObservedPhase;
  readonly conflicting: readonly ObservedPhase[];
  /** The phases of the other ring on the same side of the barrier. */
  readonly concurrent: readonly ObservedPhase[];
  /** The times at which a call may need the phase's green to end. */
  readonly opposingCalls: readonly Interval[];
  /** The times at which a call may end the green although it is extended. */
  readonly urgentCalls: readonly Interval[];
}

export const judgeActuation = (sheet: ActuatedSheet, record: DetectorRecord): Verdict[] => {
  const { period } = record;
  const phases = sheet.phases.map((phase) => observePhase(phase, record)).map(addTurnCalls);
  const subjects = phases.map((phase) => ({
    plan: sheet.plan,
    period,
    ...relatePhase(phase, phases, sheet.plan),
  }));
  return subjects.flatMap((subject) => [
    ...subject.phase.greens.flatMap((green) =>
      findAt([period], green.untilMs)
        ? [...judgeCause(subject, green), ...judgeEarlyEnd(subject, green)]
        : [],
    ),
    ...judgeLateEnds(subject, subjects),
    ...judgeSkipping(subject),
    ...(sheet.plan ? [] : [...judgeOrder(subject), ...judgeBackup(subject)]),
  ]);
};

/** The call of a protected-permitted turn may also be served by the phase that permits it. */
const addTurnCalls = (phase: ObservedPhase, _: number, all: readonly ObservedPhase[]) => {
  const turns = all.filter(
    ({ isThrough, ring, side }) =>
      phase.permitsTurn && !isThrough && ring !== phase.ring && side === phase.side,
  );
  return { ...phase, possibleCalls: unite([phase, ...turns].flatMap((one) => one.possibleCalls)) };
};

const relatePhase = (
  phase: ObservedPhase,
  phases: readonly ObservedPhase[],
  plan: ActuatedSheet['plan'],
) => {
  const others = phases.filter((other) => other !== phase);
  const conflicting = others.filter(({ ring, side }) => ring === phase.ring || side !== phase.side);
  const concurrent = others.filter((other) => !conflicting.includes(other));
  const pedestrianCalls = [phase, ...concurrent].flatMap((one) => one.pedestrianCalls);
  // A permissive turn must not end while its oncoming green goes on (yellow trap).
  const isOncoming = phase.isThrough && concurrent.some(({ permitsTurn }) => permitsTurn);
  const opposingCalls = unite([
    ...conflicting.flatMap(({ possibleCalls }) => possibleCalls),
    ...(isOncoming ? [...concurrent.flatMap(listWaits), ...pedestrianCalls] : []),
    // The waiting limit changes to a whole stage of the cycle.
    ...concurrent.flatMap(({ deadlines }) => deadlines),
  ]);
  const certainCalls = conflicting.flatMap((other) => other.certainCalls);
  const urgentCalls = [
    ...conflicting.flatMap(({ deadlines }) => deadlines),
    // If nobody else waits, a walk is repeated. That interrupts a yielding turn and its oncoming green.
    ...(isOncoming ? subtract(pedestrianCalls, certainCalls) : []),
    // So does a turn that a plan starts in the other ring.
    ...(isOncoming && plan
      ? concurrent.flatMap((one) => (one.isThrough ? [] : listWaits(one)))
      : []),
  ];
  return { phase, conflicting, concurrent, opposingCalls, urgentCalls };
};

const listWaits = ({ possibleCalls, greens }: ObservedPhase) => subtract(possibleCalls, greens);

/** Returns the phases that come later in the same ring, before the barrier. */
const listFollowing = ({ phase, conflicting }: Subject) =>
  conflicting.filter(({ side, green }) => side === phase.side && green.fromMs > phase.green.fromMs);

const keep = (rule: ActuationRule): Verdict => ({ rule, violation: undefined });

const violate = (rule: ActuationRule, { id }: ActuatedPhase, green: Interval, text: string) => ({
  rule,
  violation: `the green of ${id} from ${formatTime(green.fromMs)} to ${formatTime(green.untilMs)} ${text}`,
});

/**
 * Returns the times at which the change that ends a green may have begun. Phases cross the barrier
 * together, so it begins with the longer clearance, or with the end of a walk that rests. A change that
 * waits for a pedestrian clearance is decided one frame ahead.
 */
const listChangesMs = ({ phase, concurrent }: Subject, { untilMs }: Interval): number[] => {
  const besideMs = concurrent.flatMap(({ greens, clearanceMs }) =>
    greens
      .map((green) => green.untilMs)
      .filter((ms) => Math.abs(ms + clearanceMs - untilMs - phase.clearanceMs) < FRAME_MS),
  );
  const endsMs = [untilMs, ...besideMs];
  const crossingsMs = [phase, ...concurrent].flatMap(({ pedestrianClearances, pedestrianRecall }) =>
    pedestrianClearances
      .filter((one) => endsMs.some((ms) => Math.abs(ms - one.untilMs) < 2 * FRAME_MS))
      .flatMap(({ fromMs }) => [
        untilMs - FRAME_MS,
        ...(pedestrianRecall === 'restInWalk' ? [fromMs] : []),
      ]),
  );
  return [...endsMs, ...crossingsMs];
};

/** Returns the max-out or the force-off of a green whose first conflicting call came at `callMs`. */
const findLimitMs = ({ plan, phase }: Subject, green: Interval, callMs: number): number => {
  const { green: planned, recall } = phase;
  if (!plan) return (recall === 'maximum' ? green.fromMs : callMs) + lengthOf(planned);
  const { cycleMs, hasFixedForceOffs } = plan;
  // A coordinated phase may yield at any time between two of its planned greens.
  if (recall === 'coordinated')
    return planned.untilMs + Math.floor((green.untilMs - planned.fromMs) / cycleMs) * cycleMs;
  const fixedMs = planned.untilMs + Math.ceil((green.fromMs - planned.untilMs) / cycleMs) * cycleMs;
  return hasFixedForceOffs ? fixedMs : Math.min(fixedMs, green.fromMs + lengthOf(planned));
};

/** Returns the force-offs of the permitted turns with which an oncoming green ends (yellow trap). */
const listTurnForceOffsMs = (subject: Subject, { untilMs }: Interval): number[] =>
  subject.concurrent
    .filter(({ permitsTurn }) => permitsTurn && subject.plan && subject.phase.isThrough)
    .flatMap((phase) =>
      phase.greens
        .filter((green) => green.untilMs === untilMs)
        .map((green) => findLimitMs({ ...subject, phase }, green, green.fromMs)),
    );

/** A green ends only for a conflicting call, so it rests, and outlasts changes of the other ring. */
const judgeCause = (subject: Subject, green: Interval): Verdict[] => {
  const { phase, concurrent, opposingCalls } = subject;
  const end = {
    fromMs: Math.min(...listChangesMs(subject, green)) - REACTION_MS,
    untilMs: green.untilMs,
  };
  if (!overlaps(opposingCalls, end)) {
    const rule = overlaps(concurrent.flatMap(listWaits), end) ? 'rings' : 'skipping';
    return [violate(rule, phase, green, 'ends without a conflicting call')];
  }
  return concurrent
    .flatMap(({ greens }) => greens)
    .filter(({ fromMs }) => fromMs > green.fromMs + phase.minGreenMs && fromMs < green.untilMs)
    .map(() => keep('rings'));
};

/** Returns the gap at a change, without the vehicles that came too late to prevent it. */
const measureGapMs = (actuations: readonly Interval[], changeMs: number): number =>
  changeMs -
  (actuations.findLast(({ fromMs }) => fromMs < changeMs - REACTION_MS)?.untilMs ??
    Number.NEGATIVE_INFINITY);

/** A green that its detectors extend lasts until its limit. */
const judgeEarlyEnd = (subject: Subject, green: Interval): Verdict[] => {
  const { plan, phase, opposingCalls, urgentCalls } = subject;
  const { actuations, passageMs, minGreenMs, recall } = phase;
  const changesMs = listChangesMs(subject, green);
  const commitMs = Math.min(...changesMs) - REACTION_MS;
  // The maximum timer is reset whenever the conflicting calls end.
  const call = clip(opposingCalls, green).find(({ untilMs }) => untilMs > commitMs);
  if (!call || findAt(urgentCalls, green.untilMs)) return [];
  const limitMs = Math.min(
    findLimitMs(subject, green, call.fromMs),
    ...listTurnForceOffsMs(subject, green),
  );
  const isHeld = recall === 'maximum' || recall === 'coordinated';
  const gapMs = Math.max(...changesMs.map((ms) => measureGapMs(actuations, ms)));
  const isExtended = isHeld || gapMs < passageMs - FRAME_MS;
  const maximumMs = green.fromMs + lengthOf(phase.green);
  if (isExtended && green.untilMs < limitMs - FRAME_MS) {
    const text = `ends ${formatTime(limitMs - green.untilMs)} before its limit`;
    if (isHeld || (!plan && green.untilMs > maximumMs - FRAME_MS))
      return [violate('maximum', phase, green, text)];
    return gapMs <= 0
      ? [violate('extension', phase, green, `${text}, while a detector is occupied`)]
      : [violate('passage', phase, green, `${text}, after a gap of ${formatTime(gapMs)}`)];
  }
  if (isHeld) return [];
  const contested = {
    fromMs: Math.max(call.fromMs, green.fromMs + minGreenMs),
    untilMs: Math.min(green.untilMs, limitMs),
  };
  const shortGaps = subtract(prolong(actuations, passageMs - FRAME_MS), actuations);
  // When free, only a late call shows from where the maximum runs.
  const showsLimit = plan
    ? isExtended
    : overlaps(actuations, { ...contested, fromMs: Math.max(contested.fromMs, maximumMs) });
  return [
    ...(overlaps(actuations, contested) ? [keep('extension')] : []),
    ...(overlaps(shortGaps, contested) ? [keep('passage')] : []),
    ...(showsLimit ? [keep('maximum')] : []),
  ];
};

/** Returns the times at which a green has certainly gapped out, or has reached its limit. */
const listExpiries = (subject: Subject) => {
  const { phase, conflicting } = subject;
  const { greens, recall, actuations, passageMs, possibleExtensions } = phase;
  const calls = unite(conflicting.flatMap(({ certainCalls }) => certainCalls));
  const timed = greens.flatMap((one) =>
    clip([one], { ...one, fromMs: one.fromMs + phase.minGreenMs }),
  );
  const gaps = invert([...prolong(actuations, passageMs), ...possibleExtensions]);
  const limits = greens.flatMap((green) =>
    clip(calls, green).flatMap((call) =>
      clip([call], { ...call, fromMs: findLimitMs(subject, green, call.fromMs) }),
    ),
  );
  // A coordinated phase that has passed its yield point may dwell until the next one.
  return {
    gapOuts: recall === 'none' || recall === 'minimum' ? intersect(gaps, timed) : [],
    limits: recall === 'coordinated' ? [] : intersect(limits, timed),
  };
};

/** Under a plan, a call is not served if the minimum green of its phase no longer fits. */
const listTimelyCalls = ({ plan, phase, period }: Subject, called: ObservedPhase) => {
  if (!plan) return called.certainCalls;
  const lateTimes = Array.from({ length: period.untilMs / plan.cycleMs + 1 }, (_, k) => {
    const forceOffMs = called.green.untilMs + k * plan.cycleMs;
    const fromMs = forceOffMs - called.minGreenMs - phase.clearanceMs - REACTION_MS;
    return { fromMs, untilMs: forceOffMs + called.clearanceMs };
  });
  return subtract(called.certainCalls, lateTimes);
};

/**
 * A green that has expired ends for the next phase of its ring at once. For any other call, it waits
 * at the barrier until the other ring has expired too, and has served its calls.
 */
const judgeLateEnds = (subject: Subject, all: readonly Subject[]): Verdict[] => {
  const { phase, conflicting, concurrent, period } = subject;
  const { gapOuts, limits } = listExpiries(subject);
  const others = all.filter((other) => concurrent.includes(other.phase));
  const busyTimes = others.flatMap((other) => [
    ...listWaits(other.phase),
    ...subtract(
      prolong(other.phase.greens, other.phase.clearanceMs),
      Object.values(listExpiries(other)).flat(),
    ),
  ]);
  const atBarrier = subtract(
    conflicting.flatMap(({ certainCalls }) => certainCalls),
    busyTimes,
  );
  // A phase that permits a turn may have to wait for its oncoming green (yellow trap).
  const inRing = phase.permitsTurn
    ? []
    : listFollowing(subject).flatMap((one) => listTimelyCalls(subject, one));
  const walkTimes = [phase, ...concurrent].flatMap((one) => [
    ...one.walks,
    ...one.pedestrianClearances,
  ]);
  const slackMs = Math.max(0, ...concurrent.map((one) => one.clearanceMs - phase.clearanceMs));
  const cases = [
    ['passage', intersect(gapOuts, atBarrier), 'goes on after a gap'],
    ['maximum', intersect(limits, atBarrier), 'goes on after its limit'],
    ['rings', intersect([...gapOuts, ...limits], inRing), 'keeps its ring waiting'],
  ] as const;
  return cases.flatMap(([rule, due, text]) =>
    clip(subtract(due, walkTimes), period)
      .filter((late) => lengthOf(late) > REACTION_MS + slackMs)
      .map((late) =>
        violate(
          rule,
          phase,
          findAt(phase.greens, late.fromMs) ?? late,
          `${text} from ${formatTime(late.fromMs)}`,
        ),
      ),
  );
};

/** A call still counts during the change that it has caused, which takes at most this long. */
const measureChangeMs = ({ conflicting }: Subject): number =>
  Math.max(...conflicting.map(({ clearanceMs }) => clearanceMs)) + 2 * FRAME_MS;

/**
 * True if a phase starts only because its ring must run something beside a called phase. That is its
 * through phase (dual entry), with two exceptions: a yellow trap has ended both through phases, or the
 * ring crosses the barrier too late for the force-off of its through phase.
 */
const isEnteredBeside = (subject: Subject, { fromMs }: Interval): boolean => {
  const { plan, phase, conflicting, concurrent } = subject;
  const changeMs = measureChangeMs(subject);
  const crossesBarrier = conflicting.some(
    ({ side, greens }) => side !== phase.side && findAt(prolong(greens, changeMs), fromMs),
  );
  const isLate = plan !== undefined && crossesBarrier && listFollowing(subject).length === 0;
  const isPermitted = concurrent.some(({ permitsTurn }) => permitsTurn);
  return concurrent.some((other) => {
    const { possibleCalls, deadlines, greens, permissiveGreens } = other;
    const mayJoin = phase.isThrough || isLate || (isPermitted && !other.isThrough);
    return (
      findAt(prolong(mayJoin ? possibleCalls : deadlines, changeMs), fromMs) &&
      overlaps([...greens, ...permissiveGreens], { fromMs, untilMs: fromMs + changeMs })
    );
  });
};

/** Judges each time without a call. */
const judgeSkipping = (subject: Subject): Verdict[] => {
  const { phase, conflicting, period } = subject;
  const changeMs = measureChangeMs(subject);
  const uncalledTimes = clip(invert(prolong(phase.possibleCalls, changeMs)), period);
  return uncalledTimes.flatMap((uncalled) => {
    const startsWithin = ({ fromMs }: Interval) => findAt([uncalled], fromMs) !== undefined;
    const green = phase.greens.find((one) => startsWithin(one) && !isEnteredBeside(subject, one));
    if (green) return violate('skipping', phase, green, 'has no call');
    const isPassed = conflicting.some(({ greens }) => greens.filter(startsWithin).length > 1);
    return isPassed ? keep('skipping') : [];
  });
};

/** While a call waits, no conflicting phase is chosen twice. */
const judgeOrder = (subject: Subject): Verdict[] => {
  const { phase, conflicting, period } = subject;
  const changeMs = measureChangeMs(subject);
  return clip(phase.certainCalls, period).flatMap((call) =>
    conflicting.flatMap((other) => {
      const [, second] = other.greens.filter(
        ({ fromMs }) => fromMs > call.fromMs + changeMs && fromMs < call.untilMs,
      );
      // A green that a yellow trap has interrupted starts again.
      const isRestart =
        second &&
        other.greens.some(
          ({ untilMs }) => untilMs <= second.fromMs && untilMs > second.fromMs - changeMs,
        );
      return second && !isRestart
        ? violate('rings', other, second, `is its second while ${phase.id} waits`)
        : [];
    }),
  );
};

/** A leading turn does not end the oncoming green to go from its permissive green to its arrow. */
const judgeBackup = (subject: Subject): Verdict[] => {
  const { phase, conflicting, concurrent, period } = subject;
  const isLeading = listFollowing(subject).length > 0;
  const reasons = [
    ...phase.longWaits,
    ...phase.deadlines,
    ...concurrent.flatMap(listWaits),
    ...conflicting.flatMap(({ deadlines }) => deadlines),
  ];
  return clip(isLeading ? phase.permissiveGreens : [], period).flatMap(({ untilMs }) => {
    const change = { fromMs: untilMs - measureChangeMs(subject), untilMs };
    const arrow = phase.greens.find(
      ({ fromMs }) => fromMs >= untilMs && fromMs < untilMs + lengthOf(change),
    );
    return arrow && !overlaps(reasons, change) ? violate('rings', phase, arrow, 'backs up') : [];
  });
};
