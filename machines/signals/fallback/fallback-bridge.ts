/**
 * Plans the way from a node's last green into the fallback cycle. The lamp driver joins the cycle at
 * its current position, which is right for a node that follows the cycle's plan. A node under sensor
 * control or in transition may be anywhere else, so that the cycle would repeat its last stage or
 * exceed the waiting limit. The driver also waits for every pedestrian clearance, even one that runs
 * beside the next stage. Each sequence therefore carries a *bridge* if it needs one: the stages
 * that the controller would run next without sensors, up to a point at which the cycle can follow.
 * A cycle in free operation has no offset to keep, so the bridge also shifts it.
 *
 * Rejected alternative: a driver that shifts the cycle and then dwells until it is back in step. It
 * would have to know stages, calls and waiting limits.
 */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { Bridge, FallbackCycle } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import {
  type GreenTimes,
  lampIn,
  lastGreenOf,
  mapGreenTimes,
  pruneGreenTimes,
} from '../intersection-model/green-times.ts';
import { fitSequence } from '../intersection-model/sequence-horizon.ts';
import { endAllGreens, type Green } from '../intersection-model/stage-sequence.ts';
import { computeClearedMs } from '../intersection-model/start-up.ts';
import { type GroupTiming, timingTableOf } from '../intersection-model/timing-table.ts';
import { decideNext } from '../signal-control/plans/stage-choice.ts';
import type { ControllerState } from '../signal-control/stages/splits.ts';
import { cyclePositionOf } from '../signal-control/stages/stage-change.ts';
import { findDeadlines } from '../signal-control/stages/waiting-limit.ts';
import { appendGreens, type Recording, recordingOf } from './fallback-cycle.ts';

const STAGES_MAX = 10;
/** A bridge is a lamp sequence, which must end within five minutes, clearances included. */
const BRIDGE_MS_MAX = 220_000;
/** The lamp driver may start a green this much later than the rules allow. */
const JOIN_DELAY_MS = 2_000;

/** The end of a sequence or a bridge, from which the lamps would join the cycle. */
interface Exit {
  readonly green: Green;
  readonly originMs: number;
  /** The time by which a waiting limit would be missed. Lost green time counts as 1 ms. */
  readonly costMs: number;
}

/**
 * Returns the bridge for a sequence that ends with `green`, or undefined if the cycle can follow it
 * directly.
 *
 * @param plan - The district's plan, from which the cycle is computed.
 */
export const planBridge = (
  state: ControllerState,
  { green, plan, at }: { readonly green: Green; readonly plan: Plan | null; readonly at: number },
): Bridge | undefined => {
  const { intersection, offsetMs } = state;
  const recording = recordingOf(intersection, plan);
  const isFree = !recording?.source.plan && !recording?.source.program;
  if (!recording || green.call !== undefined || (offsetMs === null && !isFree)) return undefined;
  const unsensed = withoutSensors(state, recording, at);
  const assess = (last: Green): Exit => {
    const times = endAllGreens(intersection, last);
    const originMs = isFree ? alignCycle(intersection, recording, last, times) : -(offsetMs ?? 0);
    const costMs =
      computeCostMs(state, { ...recording.cycle, originMs }, { ...last, times }, at) ||
      Number(waitsNeedlessly(unsensed, last, times));
    return { green: last, originMs, costMs };
  };
  let best = assess(green);
  if (best.costMs > 0) {
    for (const next of listBridgeGreens(unsensed, green)) {
      const exit = assess(next);
      if (exit.costMs < best.costMs) best = exit;
      if (best.costMs === 0) break;
    }
  }
  const hasStages = best.green !== green;
  if (!hasStages && !isFree) return undefined;
  const greens = { current: green, next: best.green };
  const sequence = hasStages && fitSequence(intersection, greens, green.untilMs);
  return {
    ...(sequence && { timelines: sequence.timelines }),
    ...(isFree && { originMs: best.originMs }),
  };
};

/** Returns the state in which the controller follows the cycle's timing, with every group called. */
const withoutSensors = (
  { intersection, offsetMs, walkCallsMs = {}, startedMs }: ControllerState,
  { source }: Recording,
  at: number,
): ControllerState => {
  const walks = intersection.groups.flatMap(({ id, onCall }) => (onCall ? [id] : []));
  return {
    ...source,
    intersection,
    offsetMs,
    startedMs,
    current: null,
    calls: [],
    walks,
    walkCallsMs: Object.fromEntries(walks.map((id) => [id, walkCallsMs[id] ?? at])),
  };
};

/** Yields the greens after a sequence has ended in red. Each has the times of the earlier ones. */
function* listBridgeGreens(state: ControllerState, green: Green): Generator<Green> {
  const { intersection } = state;
  let times = endAllGreens(intersection, green);
  const endsMs = Object.values(times).flatMap((greens) => greens.at(-1)?.untilMs ?? []);
  let current = { ...green, times, untilMs: Math.max(green.untilMs, ...endsMs) };
  for (let k = 0; k < STAGES_MAX; k += 1) {
    const { next } = decideNext({ ...state, current }, null, current.untilMs);
    if (next.untilMs > green.untilMs + BRIDGE_MS_MAX) return;
    times = appendGreens(times, next.times);
    yield { ...next, times };
    current = { ...next, times: pruneGreenTimes(intersection, next.times, next.fromMs) };
  }
}

/** True if the next stage could start during a pedestrian clearance that outlasts the vehicles'. */
const waitsNeedlessly = (state: ControllerState, green: Green, times: GreenTimes): boolean => {
  const { intersection } = state;
  const { groups } = timingTableOf(intersection);
  const soonestMs = computeClearedMs(intersection, times) - JOIN_DELAY_MS;
  const vehicles = mapGreenTimes(times, (greens, id) => (groups.get(id)?.isCrossing ? [] : greens));
  if (computeClearedMs(intersection, vehicles) >= soonestMs) return false;
  const [next] = listBridgeGreens(state, green);
  return Object.values(next?.times ?? {}).some((greens) =>
    greens.some(({ fromMs }) => fromMs > green.untilMs && fromMs < soonestMs),
  );
};

/** Returns the start of a cycle in which the stage of `green` ends when its vehicle greens do. */
const alignCycle = (
  { groups }: Intersection,
  { stageEndsMs }: Recording,
  green: Green,
  times: GreenTimes,
): number => {
  const endsMs = groups.flatMap(({ id, kind, flashingGreenS = 0 }) => {
    const untilMs = kind === 'pedestrian' ? null : lastGreenOf(times, id)?.untilMs;
    return typeof untilMs === 'number' ? [untilMs - flashingGreenS * 1000] : [];
  });
  return Math.max(green.untilMs, ...endsMs) - (stageEndsMs.get(cyclePositionOf(green)) ?? 0);
};

const computeCostMs = (
  state: ControllerState,
  cycle: Required<FallbackCycle>,
  { stage, times }: Green,
  at: number,
): number => {
  const { intersection } = state;
  const starts = estimateStarts(intersection, cycle, computeClearedMs(intersection, times));
  const firstMs = Math.min(...starts.values());
  const isRepeated = [...starts].every(([id, ms]) => ms > firstMs || lampIn(stage, id));
  const latenessesMs = findDeadlines(state, times, at).map(
    ({ group, atMs }) => (starts.get(group) ?? atMs) - atMs,
  );
  return Math.max(isRepeated && intersection.stages.length > 1 ? 1 : 0, ...latenessesMs);
};

interface CycleGreen {
  readonly timing: GroupTiming;
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Returns when each signal group first turns green if the lamps join the cycle from `clearedMs`. The
 * lamp driver skips to a point at which every vehicle green has its minimum left.
 */
const estimateStarts = (
  intersection: Intersection,
  cycle: Required<FallbackCycle>,
  clearedMs: number,
): Map<string, number> => {
  const greens = [...timingTableOf(intersection).groups.values()].flatMap((timing) =>
    listCycleGreens(cycle, timing, clearedMs),
  );
  const fits = ({ timing, fromMs, untilMs }: CycleGreen, atMs: number) =>
    fromMs >= atMs || (untilMs - atMs >= timing.minGreenMs && !timing.group.leadingIntervalS);
  const canJoin = (atMs: number) => {
    const lit = greens.filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs);
    return (
      lit.some((green) => fits(green, atMs)) &&
      lit.every((green) => green.timing.isCrossing || fits(green, atMs))
    );
  };
  const changesMs = greens.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
  const laterMs = changesMs.filter((atMs) => atMs > clearedMs).sort((a, b) => a - b);
  const joinMs = [clearedMs, ...laterMs].find(canJoin) ?? clearedMs;
  const starts = new Map<string, number>();
  for (const green of greens) {
    const { timing, fromMs } = green;
    if (starts.has(timing.id) || !fits(green, joinMs)) continue;
    starts.set(timing.id, fromMs > joinMs ? fromMs : Math.min(joinMs, clearedMs + JOIN_DELAY_MS));
  }
  return starts;
};

/** Lists the greens of a signal group from the cycle before `atMs` to the second one after it. */
const listCycleGreens = (
  { cycleMs, originMs, timelines }: Required<FallbackCycle>,
  timing: GroupTiming,
  atMs: number,
): CycleGreen[] => {
  const greens: CycleGreen[] = [];
  const current = Math.floor((atMs - originMs) / cycleMs);
  let fromMs = originMs + (current - 1) * cycleMs;
  for (let k = current - 1; k <= current + 2; k += 1) {
    for (const step of timelines[timing.id] ?? []) {
      const untilMs = originMs + k * cycleMs + step.untilMs;
      if (isGreen(step.lamp)) {
        const earlier = greens.at(-1)?.untilMs === fromMs ? greens.pop() : undefined;
        greens.push({ timing, fromMs: earlier?.fromMs ?? fromMs, untilMs });
      }
      fromMs = untilMs;
    }
  }
  return greens;
};
