/**
 * Converts the splits of a plan into one window per green of each signal group, with its force-off
 * point. `actuated-coordination.ts` serves these windows. Times are in milliseconds from the start
 * of the intersection's cycle.
 */
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../protocol/district/plan.ts';
import { lampIn } from '../intersection-model/green-times.ts';
import { changeDurationMs } from '../intersection-model/stage-sequence.ts';
import { type GroupTiming, timingTableOf } from '../intersection-model/timing-table.ts';
import { walkClearanceMs } from '../intersection-model/walks.ts';

/** A run of consecutive stages that serve a signal group. */
export interface Window {
  /** Time at which the change to the window's first stage begins. */
  readonly opensMs: number;
  /** Planned start of the window's first stage. */
  readonly fromMs: number;
  /** Time at which the change from the window's last stage begins. */
  readonly forceOffMs: number;
  /** Planned end of the group's green (for pedestrians, of walk). */
  readonly greenUntilMs: number;
  /** Planned start of the stage after the window. */
  readonly untilMs: number;
  /** True if the group could be green in the stage before, but the plan starts it later. */
  readonly startsAlone: boolean;
  /** True if the group could stay green in the stage after, but the plan ends it earlier. */
  readonly endsAlone: boolean;
  /** True if the group has a permissive green just before the window, as a lagging turn has. */
  readonly followsPermissive: boolean;
}

export interface PlannedGroup {
  readonly timing: GroupTiming;
  readonly windows: readonly Window[];
  /** The stages that serve the group: with a protected green, if the plan has one for it. */
  readonly stages: ReadonlySet<Stage>;
  readonly isProtected: boolean;
  /** True if the group is served in every cycle, and stays green until its force-off. */
  readonly isCoordinated: boolean;
  readonly hasFixedForceOff: boolean;
}

export interface PlanWindows {
  readonly cycleMs: number;
  readonly groups: readonly PlannedGroup[];
  /** The plan's stages first, then all others. */
  readonly stages: readonly Stage[];
  /** The time at which each stage change begins. */
  readonly forceOffsMs: readonly number[];
}

/** True if some stage serves both signal groups. */
export const areCompatible = (a: Pick<PlannedGroup, 'stages'>, b: typeof a): boolean =>
  [...a.stages].some((stage) => b.stages.has(stage));

const cache = new WeakMap<IntersectionPlan, { intersection: Intersection; plan: PlanWindows }>();

export const planWindowsOf = (intersection: Intersection, plan: IntersectionPlan): PlanWindows => {
  const cached = cache.get(plan);
  if (cached?.intersection === intersection) return cached.plan;
  const windows = buildPlanWindows(intersection, plan);
  cache.set(plan, { intersection, plan: windows });
  return windows;
};

/** One stage of the plan, with the change that follows it. */
interface Slot {
  readonly stage: Stage;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly changeMs: number;
  readonly forceOffMs: number;
}

const buildSlots = (intersection: Intersection, { splits }: IntersectionPlan): Slot[] => {
  const found = splits.flatMap(({ stage: id, splitS }) => {
    const stage = intersection.stages.find((one) => one.id === id);
    return stage ? [{ stage, splitMs: Math.round(splitS * 1000) }] : [];
  });
  let untilMs = 0;
  const slots = found.map(({ stage: from, splitMs }, k) => {
    const to = found[(k + 1) % found.length]?.stage ?? from;
    const changeMs = changeDurationMs(intersection, { from, to, keepsFiledTraps: true });
    untilMs += splitMs;
    return { stage: from, fromMs: untilMs - splitMs, untilMs, changeMs };
  });
  // After a short stage, a long change may have to begin before the previous one. The changes are
  // then decided together, but still in order.
  return slots.map((slot, k) => ({
    ...slot,
    forceOffMs: Math.min(
      ...slots.map((later, n) => {
        const steps = (n - k + slots.length) % slots.length;
        return later.untilMs - later.changeMs + (n < k ? untilMs : 0) - steps;
      }),
    ),
  }));
};

const buildPlanWindows = (intersection: Intersection, plan: IntersectionPlan): PlanWindows => {
  const slots = buildSlots(intersection, plan);
  const cycleMs = slots.at(-1)?.untilMs ?? 0;
  const { stages: configured, adaptiveStages = [] } = intersection;
  const stages = [
    ...new Set([...slots.map(({ stage }) => stage), ...configured, ...adaptiveStages]),
  ];
  const served = [...timingTableOf(intersection).groups.values()].map((timing) => {
    const isProtected = slots.some(({ stage }) => lampIn(stage, timing.id) === 'green');
    const serves = (stage: Stage) =>
      isProtected ? lampIn(stage, timing.id) === 'green' : lampIn(stage, timing.id) !== undefined;
    return { timing, isProtected, stages: new Set(stages.filter(serves)) };
  });
  const slotAt = (index: number): Slot => {
    const shiftMs = Math.floor(index / slots.length) * cycleMs;
    const slot = slots.at(index % slots.length) as Slot;
    const { fromMs, untilMs, forceOffMs } = slot;
    return {
      ...slot,
      fromMs: fromMs + shiftMs,
      untilMs: untilMs + shiftMs,
      forceOffMs: forceOffMs + shiftMs,
    };
  };
  const groups = served.map((own): PlannedGroup => {
    const { id, isCrossing, group } = own.timing;
    const isServedAt = (index: number) => own.stages.has(slotAt(index).stage);
    const fitsInto = ({ stage }: Slot) =>
      served.every((other) => !other.stages.has(stage) || areCompatible(own, other));
    const isAlways = slots.every((_, k) => isServedAt(k));
    const windows = slots.flatMap((first, k): Window[] => {
      if (isAlways ? k > 0 : !isServedAt(k) || isServedAt(k - 1)) return [];
      let end = k;
      while (end + 1 < k + slots.length && isServedAt(end + 1)) end += 1;
      const [before, last, after] = [slotAt(k - 1), slotAt(end), slotAt(end + 1)];
      const clearMs = walkClearanceMs(own.timing, after.stage);
      return [
        {
          opensMs: before.forceOffMs,
          fromMs: first.fromMs,
          forceOffMs: last.forceOffMs,
          greenUntilMs: last.untilMs - clearMs,
          untilMs: last.untilMs,
          startsAlone: !isAlways && fitsInto(before),
          endsAlone: !isAlways && !isCrossing && fitsInto(after),
          followsPermissive: lampIn(before.stage, id) !== undefined,
        },
      ];
    });
    return {
      ...own,
      windows,
      isCoordinated: plan.coordinated ? plan.coordinated.includes(id) : !group.onCall,
      hasFixedForceOff: plan.fixedForceOffs?.includes(id) ?? !plan.coordinated,
    };
  });
  return {
    cycleMs,
    stages,
    groups: groups.filter(({ windows }) => windows.length > 0),
    forceOffsMs: slots.map(({ forceOffMs }) => forceOffMs),
  };
};

/** A plan's windows on the node's clock. */
export interface Cycle extends PlanWindows {
  /** A time at which a cycle starts. */
  readonly originMs: number;
}

const shiftWindow = (window: Window, ms: number): Window => ({
  ...window,
  opensMs: window.opensMs + ms,
  fromMs: window.fromMs + ms,
  forceOffMs: window.forceOffMs + ms,
  greenUntilMs: window.greenUntilMs + ms,
  untilMs: window.untilMs + ms,
});

/** Returns the first window of a signal group whose `edge` is later than `afterMs`. */
export const nextWindow = (
  { cycleMs, originMs }: Cycle,
  { windows }: PlannedGroup,
  edge: 'opensMs' | 'forceOffMs' | 'untilMs',
  afterMs: number,
): Window =>
  windows
    .map((window) => {
      const cycles = Math.floor((afterMs - originMs - window[edge]) / cycleMs) + 1;
      return shiftWindow(window, originMs + cycles * cycleMs);
    })
    .reduce((first, window) => (window.untilMs < first.untilMs ? window : first));

/** Returns the last window of a signal group that has opened by `atMs`. */
export const lastOpenedWindow = (
  { cycleMs, originMs }: Cycle,
  { windows }: PlannedGroup,
  atMs: number,
): Window =>
  windows
    .map((window) => {
      const cycles = Math.floor((atMs - originMs - window.opensMs) / cycleMs);
      return shiftWindow(window, originMs + cycles * cycleMs);
    })
    .reduce((last, window) => (window.untilMs > last.untilMs ? window : last));

/** Returns the first time after `afterMs` at which a stage change of the plan begins. */
export const nextForceOffMs = ({ cycleMs, originMs, forceOffsMs }: Cycle, afterMs: number) =>
  Math.min(
    ...forceOffsMs.map(
      (ms) => originMs + ms + (Math.floor((afterMs - originMs - ms) / cycleMs) + 1) * cycleMs,
    ),
  );
