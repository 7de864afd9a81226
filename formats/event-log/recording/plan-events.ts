/** Derives coordination events from the active plan: pattern, cycle length, offset and splits. */
import { runningPlanOf } from '../../../machines/district/commands/adjustments.ts';
import { keepsPlanCycle } from '../../../machines/signals/signal-control/actuated/kept-cycle.ts';
import { mod, roundToMs } from '../../../protocol/arithmetic.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import { cycleTimingOf, NO_CYCLE, type Plan, runsFree } from '../../../protocol/district/plan.ts';
import { followsPlan, greenGroupsOf } from '../../../protocol/district/queries.ts';
import {
  ADDITIONAL_CYCLE_LENGTH,
  CYCLE_LENGTH_CHANGE,
  OFFSET_CHANGE,
  PATTERN_CHANGE,
  SPLIT_CHANGE_17,
  SPLIT_CHANGE_FIRST,
} from '../event-codes.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import type { LogEventSource, RecordingContext } from './log-event-source.ts';
import { isProtectedTurn } from './phase-lamps.ts';

/** The NTCIP 1202 pattern number for free operation, also used when no plan is active. */
const FREE_PATTERN = 254;
/** Maximum value of an event parameter, because many log formats store it in one byte. */
const PARAMETER_MAX = 255;
const SPLITS_MAX = 32;

interface PlanContext extends Pick<RecordingContext, 'intersection' | 'clockLeadS'> {
  readonly numbers: Pick<RecordingContext['numbers'], 'groups'>;
}

/** Without a plan, every value is 0. Tools recognise free operation by a cycle length of 0. */
export const listPlanParameters = (
  plan: Plan | undefined,
  { intersection, numbers, clockLeadS = 0 }: PlanContext,
): [code: number, parameter: number][] => {
  const { cycleS, offsetS } = plan ? cycleTimingOf(plan, intersection.id) : NO_CYCLE;
  const planned = plan?.intersections.find(({ id }) => id === intersection.id)?.splits ?? [];
  const splits = intersection.groups.flatMap(({ id }): [number, number][] => {
    const phase = numbers.groups.get(id) ?? Infinity;
    const stages = intersection.stages.filter((stage) =>
      (isProtectedTurn(intersection, id) ? stage.green : greenGroupsOf(stage)).includes(id),
    );
    const own = planned.filter(({ stage }) => stages.some((one) => one.id === stage));
    const splitS = own.reduce((sum, one) => sum + one.splitS, 0);
    return phase <= SPLITS_MAX ? [[splitCode(phase), splitS]] : [];
  });
  return [
    [CYCLE_LENGTH_CHANGE, Math.min(cycleS, PARAMETER_MAX)],
    [ADDITIONAL_CYCLE_LENGTH, Math.max(0, cycleS - PARAMETER_MAX)],
    [OFFSET_CHANGE, cycleS > 0 ? mod(roundToMs(offsetS - clockLeadS), cycleS) : 0],
    // If a pedestrian signal group and a vehicle signal group share a phase number, use the
    // vehicle split.
    ...new Map(splits.reverse()),
  ];
};

export const createPlanEvents = ({
  intersection,
  numbers,
  planNumber,
  clockLeadS = 0,
}: RecordingContext): LogEventSource => {
  let adopted: Plan | undefined;
  let activePlanId: string | null | undefined;
  /** The plan that was last described. An edit changes it, and keeps its id. */
  let described: Plan | undefined;
  /**
   * The most recently logged parameter value for each event code. An event is logged only when its
   * parameter changes.
   */
  const last = new Map([[ADDITIONAL_CYCLE_LENGTH, 0]]);

  /** A green names no plan if the start-up sequence or the waiting limit has chosen it. */
  const runsPlan = (mode: string): boolean => {
    if (!followsPlan(intersection)) return false;
    const own = adopted?.intersections.find(({ id }) => id === intersection.id);
    return mode === 'adaptive'
      ? keepsPlanCycle(intersection, own)
      : mode === 'coordinated' || mode === 'fixed';
  };

  const computeParameters = (plan: Plan | undefined) =>
    listPlanParameters(plan, { intersection, numbers, clockLeadS });

  const describePlan = (id: string | null): [code: number, parameter: number][] => {
    const plan = adopted?.id === id ? adopted : undefined;
    if (id === null || (plan && runsFree(plan, intersection.id)))
      return [[PATTERN_CHANGE, FREE_PATTERN], ...computeParameters(undefined)];
    const isKnown = plan?.intersections.some((one) => one.id === intersection.id);
    return [[PATTERN_CHANGE, planNumber(id)], ...(isKnown ? computeParameters(plan) : [])];
  };

  return {
    handle: (fact, at): CabinetEvent[] => {
      if (fact.type === 'replica.restored') adopted = runningPlanOf(fact.state) ?? adopted;
      if (fact.type === 'timetable.selected') adopted = fact.plan;
      if (fact.type === 'replica.committed' && fact.command.kind === 'plan.adopt') {
        adopted = planOf(fact.command);
      }
      // A preemption interrupts the plan but does not end it.
      if (fact.type !== 'phases.changed' || fact.mode === 'preempted') return [];
      const id = fact.plan ?? (runsPlan(fact.mode) ? adopted?.id : null) ?? null;
      const isEdited = adopted?.id === id && adopted !== described;
      if (id === activePlanId && !isEdited) return [];
      [activePlanId, described] = [id, adopted];
      return describePlan(id).flatMap(([code, exact]) => {
        const parameter = Math.round(exact);
        const hasChanged = last.get(code) !== parameter;
        last.set(code, parameter);
        return hasChanged && parameter <= PARAMETER_MAX ? [{ at, code, parameter }] : [];
      });
    },
  };
};

const splitCode = (phase: number): number =>
  phase <= 16 ? SPLIT_CHANGE_FIRST + phase - 1 : SPLIT_CHANGE_17 + phase - 17;
