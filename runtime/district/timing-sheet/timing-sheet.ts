/** The timing sheet of a district as data, from which the CLI and the web UI make their tables. */
import { runningPlanOf } from '../../../machines/district/commands/adjustments.ts';
import { isManualPlan, planNameOf } from '../../../machines/district/commands/plan-ids.ts';
import { planFromProgram } from '../../../machines/signals/signal-control/stages/splits.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Control, NumberedIntersection } from '../../../protocol/district/district.ts';
import { withAgreedPlans } from '../../../protocol/district/log/agreed-plans.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { withLabels } from '../../../protocol/district/numbers.ts';
import { listPhaseSplits } from '../../../protocol/district/phase-splits.ts';
import type {
  ConfiguredPlan,
  IntersectionPlan,
  Plan,
  RunningPlan,
} from '../../../protocol/district/plan.ts';
import type { Timetable } from '../../../protocol/district/plan-timetable.ts';
import { followsPlan, isShared } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { listScheduleRows, type ScheduleRow } from '../operator/timetable-rows.ts';
import {
  type Intergreen,
  listOwnIntergreens,
  listPhaseColumns,
  type PhaseColumn,
} from './phase-columns.ts';

export interface SheetSource {
  readonly name: string;
  readonly intersections: readonly NumberedIntersection[];
  readonly plans: readonly ConfiguredPlan[];
  readonly timetable?: Timetable | undefined;
  readonly holidays?: readonly string[] | undefined;
  /** The plan in force, with its id in the log. */
  readonly running?: Plan | undefined;
  /** That plan with the leader's adjustments. */
  readonly adjusted?: RunningPlan | undefined;
}

/** Returns what a district has agreed on. Its file adds only the names and numbers. */
export const readSheetSource = (state: State, district: District): SheetSource => ({
  ...withAgreedPlans(district, state),
  intersections: withLabels({ ...district, intersections: intersectionsOf(state) }),
  running: planOf(state),
  adjusted: runningPlanOf(state),
});

/** One signal's part of a plan. A signal that runs free has no cycle and no offset. */
export interface SheetTiming {
  readonly plan: string;
  readonly isRunning: boolean;
  /** True for the signal's own fixed-time program. */
  readonly isProgram?: true;
  /** True for the leader's adjustment of the plan, which runs in its place. */
  readonly isAdjusted?: true;
  readonly cycleS: number | null;
  /** The start of the first of `stages` in the cycle. */
  readonly offsetS: number | null;
  readonly coordinated: readonly string[];
  readonly splits: readonly { readonly phase: string; readonly splitS: number }[];
  readonly stages: IntersectionPlan['splits'];
}

export interface SignalSheet {
  readonly id: string;
  readonly name?: string;
  readonly control: Control | 'shared';
  readonly phases: readonly PhaseColumn[];
  readonly intergreens: readonly Intergreen[];
  readonly plans: readonly SheetTiming[];
}

export interface TimingSheet {
  readonly district: string;
  /** `isManual` is true while the plan suspends the schedule. */
  readonly running: { readonly plan: string; readonly isManual: boolean } | null;
  readonly schedule: readonly ScheduleRow[];
  readonly holidays: readonly string[];
  readonly signals: readonly SignalSheet[];
}

/** Returns the look-up of each signal's part of a plan. */
const indexTimings = (plan: Plan, name: string) => {
  const timings = new Map(plan.intersections.map((one) => [one.id, one]));
  return (intersection: NumberedIntersection): SheetTiming[] => {
    const timing = timings.get(intersection.id);
    if (!timing) return [];
    const { free, cycleS = plan.cycleS, offsetS, coordinated = [], splits: stages } = timing;
    const splits = listPhaseSplits(intersection, timing).map(({ stages: _, ...split }) => split);
    const cycle = free ? { cycleS: null, offsetS: null } : { cycleS, offsetS };
    return [{ plan: name, isRunning: false, ...cycle, coordinated, splits, stages }];
  };
};

/** The running timing gets a row of its own unless a named plan has exactly its values. */
const markRunning = (named: SheetTiming[], [running]: SheetTiming[]): SheetTiming[] => {
  if (!running) return named;
  const index = named.findIndex(
    (one) => one.plan === running.plan && canonicalJson(one) === canonicalJson(running),
  );
  const marked = { ...running, isRunning: true };
  return index < 0 ? [marked, ...named] : named.with(index, marked);
};

/** The leader's timing follows the one that it replaces. */
const withAdjusted = (timings: SheetTiming[], [adjusted]: SheetTiming[]): SheetTiming[] =>
  timings.flatMap((one) =>
    one.isRunning && adjusted
      ? [
          { ...one, isRunning: false },
          { ...adjusted, isRunning: true, isAdjusted: true },
        ]
      : one,
  );

const listProgram = (intersection: NumberedIntersection): SheetTiming[] => {
  const program = planFromProgram(intersection);
  const timings = program ? indexTimings(program, program.id)(intersection) : [];
  return timings.map((timing) => ({ ...timing, isRunning: true, isProgram: true }));
};

export const buildTimingSheet = (source: SheetSource): TimingSheet => {
  const { running, adjusted, holidays = [] } = source;
  const lookups = source.plans.map((plan) => indexTimings(plan, plan.id));
  const findRunning = running && indexTimings(running, planNameOf(running));
  const findAdjusted = adjusted && indexTimings(adjusted, planNameOf(adjusted));
  const buildSignal = (intersection: NumberedIntersection): SignalSheet => {
    const { id, name, control = 'adaptive' } = intersection;
    const named = lookups.flatMap((find) => find(intersection));
    const own = (adjusted?.adjusted?.includes(id) && findAdjusted?.(intersection)) || [];
    return {
      id,
      ...(name !== undefined && { name }),
      control: isShared(intersection) ? 'shared' : control,
      phases: listPhaseColumns(intersection),
      intergreens: listOwnIntergreens(intersection),
      plans:
        isShared(intersection) || followsPlan(intersection)
          ? withAdjusted(markRunning(named, findRunning?.(intersection) ?? []), own)
          : [...listProgram(intersection), ...named],
    };
  };
  return {
    district: source.name,
    running: running ? { plan: planNameOf(running), isManual: isManualPlan(running) } : null,
    schedule: listScheduleRows(source),
    holidays,
    signals: source.intersections.map(buildSignal),
  };
};
