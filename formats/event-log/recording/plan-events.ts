/** Derives coordination events from the active plan: pattern, cycle length, offset and splits. */
import type { Plan } from '../../../protocol/district/plan.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import {
  ADDITIONAL_CYCLE_LENGTH,
  CYCLE_LENGTH_CHANGE,
  OFFSET_CHANGE,
  PATTERN_CHANGE,
  SPLIT_CHANGE_17,
  SPLIT_CHANGE_FIRST,
} from '../event-codes.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import type { LogEventSource, RecordingContext } from './controller-events.ts';

/** The NTCIP 1202 pattern number for free operation, used when no plan is active. */
const FREE_PATTERN = 254;
/** Maximum value of an event parameter, because many log formats store it in one byte. */
const PARAMETER_MAX = 255;
const SPLITS_MAX = 32;

export const createPlanEvents = ({
  intersection,
  numbers,
  planNumber,
}: RecordingContext): LogEventSource => {
  let adopted: Plan | undefined;
  let activePlanId: string | null | undefined;
  /**
   * The most recently logged parameter value for each event code. An event is logged only when its
   * parameter changes.
   */
  const last = new Map([[ADDITIONAL_CYCLE_LENGTH, 0]]);

  const computeParameters = (plan: Plan | undefined): [code: number, parameter: number][] => {
    const planned = plan?.intersections.find(({ id }) => id === intersection.id);
    if (!plan || !planned) return [];
    const { cycleS = plan.cycleS } = planned;
    const splits = intersection.groups.flatMap(({ id }): [number, number][] => {
      const phase = numbers.groups.get(id) ?? Infinity;
      const stages = intersection.stages.filter((stage) => greenGroupsOf(stage).includes(id));
      const own = planned.splits.filter(({ stage }) => stages.some((one) => one.id === stage));
      const splitS = own.reduce((sum, one) => sum + one.splitS, 0);
      return splitS > 0 && phase <= SPLITS_MAX ? [[splitCode(phase), splitS]] : [];
    });
    return [
      [CYCLE_LENGTH_CHANGE, Math.min(cycleS, PARAMETER_MAX)],
      [ADDITIONAL_CYCLE_LENGTH, Math.max(0, cycleS - PARAMETER_MAX)],
      [OFFSET_CHANGE, planned.offsetS],
      // If a pedestrian signal group and a vehicle signal group share a phase number, use the
      // vehicle split.
      ...new Map(splits.reverse()),
    ];
  };

  return {
    handle: (fact, at): CabinetEvent[] => {
      if (fact.type === 'replica.restored') adopted = fact.state.plan ?? adopted;
      if (fact.type === 'timetable.selected') adopted = fact.plan;
      if (fact.type === 'replica.committed' && fact.command.kind === 'plan.adopt') {
        adopted = fact.command.plan;
      }
      if (fact.type !== 'phases.changed') return [];
      const id = fact.plan ?? null;
      // A preemption interrupts the plan but does not end it.
      if (id === activePlanId || fact.mode === 'preempted') return [];
      activePlanId = id;
      const pattern = id === null ? FREE_PATTERN : planNumber(id);
      const plan = adopted?.id === id ? adopted : undefined;
      const all: [number, number][] = [[PATTERN_CHANGE, pattern], ...computeParameters(plan)];
      return all.flatMap(([code, exact]) => {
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
