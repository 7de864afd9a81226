/**
 * Converts the splits of a plan into one window per green of each signal group, with its force-off
 * point. `actuated-coordination.ts` serves these windows. Times are in milliseconds from the start
 * of the intersection's cycle.
 */
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import {
  findOverlaps,
  type Overlap,
  withPlannedArrows,
} from '../../../../protocol/district/overlaps.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import { changeDurationMs } from '../../intersection-model/stage-sequence.ts';
import { type GroupTiming, timingTableOf } from '../../intersection-model/timing-table.ts';
import { walkClearanceMs } from '../../intersection-model/walks.ts';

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

/** A signal group that is timed for itself, and for the overlaps whose parent it is. */
export interface PlannedPhase extends PlannedGroup {
  readonly overlaps: readonly PlannedGroup[];
  /**
   * The groups for whose waiting limit the phase is served. A turn that the plan also permits needs
   * no arrow for that, but the phases beside its permissive green.
   */
  readonly dependants: readonly PlannedGroup[];
}

export interface PlanWindows {
  readonly cycleMs: number;
  readonly groups: readonly PlannedGroup[];
  /** The groups, without the overlaps. */
  readonly phases: readonly PlannedPhase[];
  /** The plan's stages first, then all others, with only those arrows that the plan would show. */
  readonly stages: readonly Stage[];
  /** The overlaps whose lamps follow their parents'. A pretimed plan times each group for itself. */
  readonly arrows: readonly Overlap[];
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
    const changeMs = changeDurationMs(intersection, { from, to, keepsAcceptedTraps: true });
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
  const planned = slots.map(({ stage }) => stage);
  const overlaps = findOverlaps(intersection, planned);
  const stages = [...new Set([...planned, ...configured, ...adaptiveStages])]
    .map((stage) => withPlannedArrows(stage, overlaps))
    .filter((stage) => greenGroupsOf(stage).length > 0);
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
  const scheduled = groups.filter(({ windows }) => windows.length > 0);
  return {
    cycleMs,
    stages,
    arrows: plan.coordinated ? overlaps.filter(({ hasArrow }) => hasArrow) : [],
    groups: scheduled,
    phases: listPhases(scheduled, overlaps, planned),
    forceOffsMs: slots.map(({ forceOffMs }) => forceOffMs),
  };
};

/** Returns the groups that are not overlaps. The parents of a coordinated overlap are coordinated. */
const listPhases = (
  groups: readonly PlannedGroup[],
  overlaps: readonly Overlap[],
  planned: readonly Stage[],
): PlannedPhase[] => {
  const parentsOf = ({ timing }: PlannedGroup) =>
    overlaps.find(({ id }) => id === timing.id)?.parents;
  const phases = groups.filter((group) => !parentsOf(group));
  const findPermittingPhases = ({ timing, isProtected }: PlannedGroup) => {
    const stages = planned.filter(
      ({ permissive }) => isProtected && permissive?.includes(timing.id),
    );
    const isBeside = (phase: PlannedGroup) => stages.every((stage) => phase.stages.has(stage));
    return stages.length > 0
      ? phases.filter((one) => !one.timing.isCrossing && one.isProtected && isBeside(one))
      : [];
  };
  return phases.map((phase) => {
    const own = groups.filter((other) => parentsOf(other)?.includes(phase.timing.id));
    const timed = [phase, ...own];
    const dependants = groups.filter((group) => {
      const permitting = findPermittingPhases(group);
      return permitting.length > 0 ? permitting.includes(phase) : timed.includes(group);
    });
    const isCoordinated = timed.some((one) => one.isCoordinated);
    return { ...phase, isCoordinated, overlaps: own, dependants };
  });
};

/** A plan's windows on the node's clock. */
export interface Cycle extends PlanWindows {
  /** A time at which a cycle starts. */
  readonly originMs: number;
  /** True if a coordinated green that ends early returns for its next window, however soon. */
  readonly yieldsOnce?: boolean;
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
  edge: 'opensMs' | 'forceOffMs' | 'greenUntilMs' | 'untilMs',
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
