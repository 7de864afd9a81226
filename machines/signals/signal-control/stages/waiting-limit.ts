/**
 * Keeps the waiting limit under every kind of control. A signal group waits from the end of its
 * last green, even if nothing was detected, because a sensor may miss a road user. A group that is
 * served on call waits from its call. One with `skipWithoutCall` waits from its first detected
 * vehicle, or from the end of the trust in its detectors (`detector-trust.ts`) if that is earlier.
 * No wait begins before the first green after start-up.
 *
 * Before a decision is sent, the controller checks that a *recovery* could follow it in time: any
 * number of stages in the order of the deadlines, and then the minimum cycle (`minimum-cycle.ts`).
 * If not, it starts on a recovery at once. Control is therefore free until the last moment. What
 * remains of a recovery after its first stage is again a recovery, so one is always left.
 *
 * The order of the deadlines alone is not enough. Its stage changes may be so much slower than the
 * file's that the groups that it serves first are late the next time.
 */
import type { Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { DEFAULT_MAX_WAIT_S } from '../../../../protocol/district/signal-rules.ts';
import {
  createGreenTimes,
  type GreenTimes,
  hasGreenAfter,
  lampIn,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import { type GroupTiming, timingTableOf } from '../../intersection-model/timing-table.ts';
import { recallLaneOf } from '../../vehicle-detection/calls/recall.ts';
import {
  allStagesOf,
  DECISION_MS,
  listStagesAfter,
  minimumCycleOf,
  timeCycleChange,
  timeShortestChange,
} from './minimum-cycle.ts';
import { type ControllerState, cycleMsOf } from './splits.ts';
import { type StageChange, type StartedGreen, withoutUncalled } from './stage-change.ts';

/** A green must be scheduled this long before its deadline, to allow for late timers. */
const DEADLINE_MARGIN_MS = 500;
/** The waits of a recovery are checked for this many minimum cycles, after which they repeat. */
const CHECKED_CYCLES = 2;
/** The unit to which `hasSpareTime` rounds. */
const ROUNDING_MS = 10_000;

export interface Deadline {
  readonly group: string;
  readonly atMs: number;
}

/**
 * Returns the waiting limit. A plan or program whose cycle is longer than the limit runs unchanged;
 * reading the file warns about it.
 */
export const limitMsOf = (state: ControllerState): number => {
  const limitMs = (state.intersection.maxWaitS ?? DEFAULT_MAX_WAIT_S) * 1000;
  const isSensorControlled = state.expected && state.intersection.control !== 'coordinated';
  const cycleMs = isSensorControlled && !state.program ? 0 : cycleMsOf(state);
  return cycleMs > limitMs ? 2 * cycleMs : limitMs;
};

/** Returns the time from which a signal group has been waiting, or undefined if it is not. */
const waitingSinceMs = (
  { walkCallsMs = {}, walks, expected, startedMs }: ControllerState,
  { id, group }: GroupTiming,
  { times, atMs }: { readonly times: GreenTimes; readonly atMs: number },
): number | undefined => {
  if (openGreenOf(times, id)) return undefined;
  const endMs = lastGreenOf(times, id)?.untilMs ?? undefined;
  const callMs = walks.includes(id) ? walkCallsMs[id] : undefined;
  const isCalled = callMs !== undefined && (endMs === undefined || endMs <= callMs);
  if (group.onCall) return isCalled ? Math.max(callMs, startedMs ?? callMs) : undefined;
  const sinceMs = endMs ?? startedMs;
  if (!expected || sinceMs === undefined) return sinceMs;
  const trust = expected.trusted?.find((one) => one.group === id);
  if (!group.skipWhenEmpty && !trust) return sinceMs;
  // The virtual vehicle of a failed detector dates from the last green, when the detector still worked.
  const lanes = expected.lanes.filter(({ lane }) => !trust || lane !== recallLaneOf(id));
  const callsMs = lanes.flatMap(({ vehicles }) =>
    vehicles.flatMap(({ groups, waitedS }) => (groups.includes(id) ? [atMs - waitedS * 1000] : [])),
  );
  if (trust && trust.untilMs <= atMs) callsMs.push(trust.untilMs);
  return callsMs.length > 0 ? Math.max(sinceMs, Math.min(...callsMs)) : undefined;
};

const listDeadlines = (
  state: ControllerState,
  sinceMsOf: (timing: GroupTiming) => number | undefined,
): Deadline[] => {
  const [limitMs, stages] = [limitMsOf(state), allStagesOf(state.intersection)];
  return [...timingTableOf(state.intersection).groups.values()]
    .flatMap((timing) => {
      const sinceMs = sinceMsOf(timing);
      const isServed = sinceMs !== undefined && stages.some((stage) => lampIn(stage, timing.id));
      return isServed ? [{ group: timing.id, atMs: sinceMs + limitMs - DEADLINE_MARGIN_MS }] : [];
    })
    .sort((a, b) => a.atMs - b.atMs);
};

/** Returns the latest start of each waiting signal group, earliest first. */
export const findDeadlines = (
  state: ControllerState,
  times: GreenTimes,
  atMs: number,
): Deadline[] => listDeadlines(state, (timing) => waitingSinceMs(state, timing, { times, atMs }));

/** The current time, and the end of the green from which a recovery starts. */
interface Period {
  readonly atMs: number;
  readonly untilMs: number;
}

/** The first stages of a recovery, or all of it. */
interface Recovery {
  readonly green: StartedGreen;
  /** The earliest time of the next change. */
  readonly untilMs: number;
  /** The waits that began before the recovery, and that it has not ended yet. */
  readonly waiting: readonly Deadline[];
  readonly latenessMs: number;
  readonly first?: StageChange & { readonly isInCycle: boolean };
}

/**
 * True if the limit can be kept for ever, whoever calls. A recovery then leaves room for every call
 * and every later wait. Otherwise it serves the groups that are waiting now as well as it can.
 */
const isGuaranteed = (state: ControllerState): boolean =>
  minimumCycleOf(state.intersection).waitMs <= limitMsOf(state);

const assumeCalls = (state: ControllerState, stage: Stage): Stage | null =>
  isGuaranteed(state) ? stage : withoutUncalled(state, stage);

const beginRecovery = (
  state: ControllerState,
  green: StartedGreen,
  { atMs, untilMs }: Period,
): Recovery => {
  const { times } = green;
  const assumesCalls = isGuaranteed(state);
  const mayCall = (id: string) => assumesCalls && !openGreenOf(times, id);
  const waiting = listDeadlines(
    state,
    (timing) =>
      waitingSinceMs(state, timing, { times, atMs }) ??
      (mayCall(timing.id)
        ? Math.max(atMs, lastGreenOf(times, timing.id)?.untilMs ?? atMs)
        : undefined),
  );
  return { green, untilMs, waiting, latenessMs: 0 };
};

const addChange = (
  state: ControllerState,
  before: Recovery,
  change: NonNullable<Recovery['first']>,
): Recovery => {
  const { next } = change;
  const laterLimitMs = isGuaranteed(state)
    ? limitMsOf(state) - DEADLINE_MARGIN_MS
    : Number.POSITIVE_INFINITY;
  const served = greenGroupsOf(next.stage).filter((id) =>
    hasGreenAfter(next.times, id, before.untilMs),
  );
  const latenessesMs = served.map((id) => {
    const [last, previous] = [next.times[id]?.at(-1), next.times[id]?.at(-2)];
    if (!last || last.fromMs === lastGreenOf(before.green.times, id)?.fromMs) return 0;
    const deadline = before.waiting.find(({ group }) => group === id);
    return last.fromMs - (deadline?.atMs ?? (previous?.untilMs ?? last.fromMs) + laterLimitMs);
  });
  return {
    green: next,
    untilMs: next.fromMs + DECISION_MS,
    waiting: before.waiting.filter(({ group }) => !served.includes(group)),
    latenessMs: Math.max(before.latenessMs, ...latenessesMs),
    first: before.first ?? change,
  };
};

/** Returns the groups that wait during a recovery, in the order of their deadlines. */
const listCalls = (state: ControllerState, { green, waiting }: Recovery): string[] => {
  const calls = waiting.map(({ group }) => group);
  if (!isGuaranteed(state)) return calls;
  const later = listDeadlines(state, ({ id }) =>
    calls.includes(id) ? undefined : (lastGreenOf(green.times, id)?.untilMs ?? undefined),
  );
  return [...calls, ...later.map(({ group }) => group)];
};

/** Returns the stage that serves the first of the calls, and most of the next ones. */
const findServingStage = ({ intersection }: ControllerState, calls: readonly string[]): Stage =>
  calls.reduce((stages, group) => {
    const serving = stages.filter((stage) => lampIn(stage, group));
    return serving.length > 0 ? serving : stages;
  }, allStagesOf(intersection))[0] as Stage;

/** Yields `start`, and then the recovery after each further stage in the order of the deadlines. */
function* serveByDeadline(state: ControllerState, start: Recovery): Generator<Recovery> {
  let recovery = start;
  yield recovery;
  for (let k = 0; k < start.waiting.length && recovery.waiting.length > 0; k += 1) {
    const calls = listCalls(state, recovery);
    const stage = assumeCalls(state, findServingStage(state, calls));
    if (!stage) return;
    const options = { atMs: recovery.untilMs, calls };
    const change = timeShortestChange(state.intersection, recovery.green, stage, options);
    recovery = addChange(state, recovery, { ...change, isInCycle: false });
    yield recovery;
  }
}

/** Continues with the minimum cycle. Returns null if that is at least `boundMs` late. */
const completeRecovery = (
  state: ControllerState,
  start: Recovery,
  boundMs: number,
): Recovery | null => {
  const { intersection } = state;
  const cycle = listStagesAfter(intersection, start.green.stage);
  let recovery = start;
  for (const configured of Array.from({ length: CHECKED_CYCLES }, () => cycle).flat()) {
    if (recovery.waiting.length === 0 && !isGuaranteed(state)) break;
    const [stage, atMs] = [assumeCalls(state, configured), recovery.untilMs];
    if (!stage) continue;
    const change = timeCycleChange(intersection, recovery.green, { stage, atMs });
    recovery = addChange(state, recovery, { ...change, isInCycle: true });
    const [urgent] = recovery.waiting;
    const overdueMs = urgent ? recovery.untilMs - urgent.atMs : 0;
    if (Math.max(recovery.latenessMs, overdueMs) >= boundMs) return null;
  }
  return recovery.waiting.length === 0 ? recovery : null;
};

/** Completes the beginnings in turn. Returns the first that is on time, or else the least late. */
const findBestRecovery = (
  state: ControllerState,
  beginnings: Iterable<Recovery>,
): Recovery | null => {
  let best: Recovery | null = null;
  for (const beginning of beginnings) {
    const boundMs: number = best?.latenessMs ?? Number.POSITIVE_INFINITY;
    if (beginning.latenessMs < boundMs) best = completeRecovery(state, beginning, boundMs) ?? best;
    if (best?.latenessMs === 0) break;
  }
  return best;
};

const findLatenessMs = (state: ControllerState, start: Recovery): number =>
  findBestRecovery(state, serveByDeadline(state, start))?.latenessMs ?? 0;

/** True if the minimum cycle is on time even at its slowest. That spares most checks the search. */
const isFarFromDeadlines = (
  state: ControllerState,
  { green, untilMs, waiting }: Recovery,
): boolean => {
  const scheduledMs = Object.values(green.times).flatMap((greens) =>
    greens.map((one) => (one.untilMs ?? one.fromMs) + (one.amberMs ?? 0)),
  );
  const servedMs = Math.max(untilMs, ...scheduledMs) + minimumCycleOf(state.intersection).boundMs;
  const laterMs = untilMs + limitMsOf(state) - DEADLINE_MARGIN_MS;
  return isGuaranteed(state) && servedMs <= Math.min(laterMs, waiting[0]?.atMs ?? laterMs);
};

const spareTimeCache = new WeakMap<GreenTimes, { key: string; isOnTime: boolean }>();

/**
 * True if a recovery is on time even with its start rounded up and its deadlines rounded down. A
 * running green is checked at every sensor update, and the rounding lets them share one search.
 */
const hasSpareTime = (state: ControllerState, start: Recovery): boolean => {
  const { green } = start;
  const untilMs = Math.ceil(start.untilMs / ROUNDING_MS) * ROUNDING_MS;
  const waiting = start.waiting.map(({ group, atMs }) => ({
    group,
    atMs: Math.floor(atMs / ROUNDING_MS) * ROUNDING_MS,
  }));
  const key = JSON.stringify([green.stage.id, untilMs, waiting, limitMsOf(state), state.walks]);
  const cached = spareTimeCache.get(green.times);
  if (cached?.key === key) return cached.isOnTime;
  const isOnTime = findLatenessMs(state, { ...start, untilMs, waiting }) === 0;
  spareTimeCache.set(green.times, { key, isOnTime });
  return isOnTime;
};

/**
 * Returns the time by which `green` itself starts a signal group too late, because of a long
 * intergreen or because it combines several changes. A deadline that has passed does not count.
 */
const computeLateStartMs = (state: ControllerState, green: StartedGreen, atMs: number): number => {
  const before = state.current?.times ?? createGreenTimes(state.intersection);
  if (before === green.times) return 0;
  const latenessesMs = findDeadlines(state, before, atMs).map((deadline) => {
    const next = green.times[deadline.group]?.find(({ fromMs }) => fromMs >= atMs);
    return next && deadline.atMs > atMs ? next.fromMs - deadline.atMs : 0;
  });
  return Math.max(0, ...latenessesMs);
};

/**
 * Returns the time by which a deadline would be missed if `green` lasted until `untilMs`, or 0 if
 * all deadlines could still be met. `atMs` is the current time.
 */
export const computeLatenessMs = (
  state: ControllerState,
  green: StartedGreen,
  period: Period,
): number => {
  const lateStartMs = computeLateStartMs(state, green, period.atMs);
  if (lateStartMs > 0) return lateStartMs;
  const start = beginRecovery(state, green, period);
  if (isFarFromDeadlines(state, start)) return 0;
  const isRunning = green.times === state.current?.times;
  return isRunning && hasSpareTime(state, start) ? 0 : findLatenessMs(state, start);
};

/**
 * Yields the beginnings of all recoveries, the preferred ones first. An earlier check assumed that
 * the groups without a call would call at once. That put them earlier in the order of the deadlines
 * than they are now, and the recovery that it found may be the only one that is on time.
 */
function* listBeginnings(state: ControllerState, start: Recovery): Generator<Recovery> {
  const listChanges = (waiting: readonly Deadline[]) =>
    [...serveByDeadline(state, { ...start, waiting })].slice(1);
  yield* listChanges(start.waiting);
  yield start;
  if (!isGuaranteed(state)) return;
  const earliest = listDeadlines(
    state,
    ({ id }) => lastGreenOf(start.green.times, id)?.untilMs ?? state.startedMs,
  );
  const earliestMs = new Map(earliest.map(({ group, atMs }) => [group, atMs]));
  let tried = start.waiting;
  for (const pivot of start.waiting.toReversed()) {
    const rankOf = ({ group, atMs }: Deadline) =>
      Math.min(atMs, Math.max(pivot.atMs - 1, earliestMs.get(group) ?? atMs));
    const waiting = start.waiting.toSorted((a, b) => rankOf(a) - rankOf(b));
    if (waiting.some((deadline, k) => deadline !== tried[k])) yield* listChanges(waiting);
    tried = waiting;
  }
}

/**
 * Times the first change of a recovery from `green`, which ends at `untilMs`, and names the signal
 * group with the earliest deadline. The order of the deadlines is preferred, because it skips the
 * stages that can wait. A group without a call is left out, unless a later wait depends on its turn.
 */
export const timeUrgentChange = (
  state: ControllerState,
  green: StartedGreen,
  period: Period,
): (StageChange & { readonly group: string }) | null => {
  const { intersection } = state;
  const start = beginRecovery(state, green, period);
  const best = findBestRecovery(state, listBeginnings(state, start));
  const calls = findDeadlines(state, green.times, period.atMs).map(({ group }) => group);
  const [[group], atMs] = [calls, period.untilMs];
  if (!best?.first || group === undefined) return null;
  const { isInCycle, ...assumed } = best.first;
  const stages = isInCycle ? listStagesAfter(intersection, green.stage) : [assumed.next.stage];
  const [stage] = stages.flatMap((one) => withoutUncalled(state, one) ?? []);
  if (!stage || stage === assumed.next.stage) return { ...assumed, group };
  const called = isInCycle
    ? timeCycleChange(intersection, green, { stage, atMs })
    : timeShortestChange(intersection, green, stage, { atMs, calls });
  const after = { atMs: period.atMs, untilMs: called.next.fromMs + DECISION_MS };
  const needsTurn = computeLatenessMs(state, called.next, after) > best.latenessMs;
  return { ...(needsTurn ? assumed : called), group };
};
