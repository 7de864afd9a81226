/** What a steering decision is based on, and the queries that both control modes share. */
import type { TrafficEstimate } from '../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import type { MappedStage, PhaseMap } from '../controller/phase-map.ts';
import type { Numbers, Status } from '../controller/status.ts';

/** A time for some of the phases. */
export type PhaseTimes = Readonly<Record<number, number>>;

export interface Target {
  readonly stage: MappedStage;
  readonly sinceMs: number;
}

/** The times since which phases have been green, and since which calls have waited. */
export interface Timers {
  readonly greenSinceMs: PhaseTimes;
  readonly walkSinceMs: PhaseTimes;
  readonly callSinceMs: PhaseTimes;
  readonly pedCallSinceMs: PhaseTimes;
}

export interface Situation extends Timers {
  readonly intersection: Intersection;
  readonly map: PhaseMap;
  /** The signal groups that have advance detectors. */
  readonly advanceGroups: readonly string[];
  readonly plan: IntersectionPlan | null;
  readonly status: Status;
  readonly expected: TrafficEstimate | null;
  /** The stage that was last requested. */
  readonly target: Target | null;
}

/** A force-off may be sent this early, because the controller completes the minimum green. */
const FORCE_OFF_LEAD_MS = 1_000;

/** Keeps the last poll of an ordinary walk from being taken for a rest. */
const WALK_MARGIN_MS = 300;

/** Keeps the times of the `present` phases, and starts the others at `atMs`. */
export const trackTimes = (times: PhaseTimes, present: Numbers, atMs: number): PhaseTimes =>
  Object.fromEntries(present.map((phase) => [phase, times[phase] ?? atMs]));

/** `status` must list only the detectors that act (`detector-filter.ts`). */
export const updateTimers = (timers: Timers, map: PhaseMap, status: Status): Timers => {
  const { atMs, greens, walks, vehicleCalls, pedCalls, detectors } = status;
  const detected = map.detectors
    .filter(({ number }) => detectors.includes(number))
    .map(({ phase }) => phase);
  const called = map.phases
    .filter(({ number: n, recall }) => recall || vehicleCalls.includes(n) || detected.includes(n))
    .map(({ number }) => number)
    .filter((n) => !greens.includes(n));
  const pedCalled = map.phases
    .filter(({ number, walkS }) => walkS > 0 && pedCalls.includes(number))
    .map(({ number }) => number)
    .filter((number) => !walks.includes(number));
  return {
    greenSinceMs: trackTimes(timers.greenSinceMs, greens, atMs),
    walkSinceMs: trackTimes(timers.walkSinceMs, walks, atMs),
    callSinceMs: trackTimes(timers.callSinceMs, called, atMs),
    pedCallSinceMs: trackTimes(timers.pedCallSinceMs, pedCalled, atMs),
  };
};

/** Returns the phases with a vehicle or pedestrian call, the oldest call first. */
export const listCalls = ({ callSinceMs, pedCallSinceMs }: Timers) =>
  [...Object.entries(callSinceMs), ...Object.entries(pedCallSinceMs)]
    .map(([phase, sinceMs]) => ({ phase: Number(phase), sinceMs }))
    .sort((a, b) => a.sinceMs - b.sinceMs);

export const elapsedGreenMs = ({ status, greenSinceMs }: Situation, phase: number): number =>
  status.atMs - (greenSinceMs[phase] ?? status.atMs);

/** True during a walk's programmed time. A longer walk rests until another phase is requested. */
export const isTimingWalk = ({ map, status, walkSinceMs }: Situation, phase: number): boolean => {
  const walkS = map.phases.find(({ number }) => number === phase)?.walkS ?? 0;
  return status.atMs - (walkSinceMs[phase] ?? -Infinity) <= walkS * 1000 + WALK_MARGIN_MS;
};

export const includesAll = ({ phases }: MappedStage, some: Numbers): boolean =>
  some.every((phase) => phases.includes(phase));

/** Returns the phases that cannot end yet: the next ones, and those in their minimum green. */
export const listCommittedPhases = (situation: Situation): Numbers => {
  const { greens, nexts } = situation.status;
  return situation.map.phases
    .filter(({ number, minGreenS = 0 }) =>
      greens.includes(number)
        ? elapsedGreenMs(situation, number) < minGreenS * 1000 - FORCE_OFF_LEAD_MS
        : nexts.includes(number),
    )
    .map(({ number }) => number);
};

/** Returns the stages that can follow the given phases without a yellow trap. */
export const listSafeStages = ({ stages, traps }: PhaseMap, from: Numbers): MappedStage[] =>
  stages.filter(({ phases: to }) =>
    traps.every(({ phase, oncoming, followers }) => {
      if (!from.includes(phase) || to.includes(phase)) return true;
      const staysGreen = from.includes(oncoming) && to.includes(oncoming);
      return !staysGreen && !followers.some((follower) => to.includes(follower));
    }),
  );

/** Returns the stage with the highest score. Of equal stages, the first wins. */
export const findBestStage = (
  stages: readonly MappedStage[],
  score: (stage: MappedStage) => number,
): MappedStage | undefined => stages.toSorted((a, b) => score(b) - score(a))[0];

/** Rates a stage by its phases that are committed, then green, and then called. */
export const scoreStage = (situation: Situation): ((stage: MappedStage) => number) => {
  const committed = listCommittedPhases(situation);
  const called = listCalls(situation).map(({ phase }) => phase);
  return ({ phases }) => {
    const count = (some: Numbers) => phases.filter((phase) => some.includes(phase)).length;
    return 100 * count(committed) + 10 * count(situation.status.greens) + count(called);
  };
};

/** Returns the next stage towards a phase. Avoiding a yellow trap may take a detour. */
export const findFirstStep = (situation: Situation, phase: number): MappedStage | undefined => {
  const { map, status } = situation;
  const score = scoreStage(situation);
  const routes = listSafeStages(map, status.greens)
    .toSorted((a, b) => score(b) - score(a))
    .map((first) => ({ first, last: first }));
  for (const { first, last } of routes) {
    if (last.phases.includes(phase)) return first;
    const unvisited = listSafeStages(map, last.phases).filter((stage) =>
      routes.every((route) => route.last !== stage),
    );
    routes.push(...unvisited.map((stage) => ({ first, last: stage })));
  }
  return undefined;
};
