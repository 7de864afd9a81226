/** Collects the facts from which `mode.ts` selects the control mode. */
import type { FactOf } from '../../../protocol/district/events/event.ts';
import { type Order, orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { needsCycle } from './actuated/kept-cycle.ts';
import { findEstimateDefect } from './adaptive/estimate-quality.ts';
import { type ForecastCheck, isInFallback } from './adaptive/forecast-check.ts';
import { findRequestedStage } from './adaptive/stage-request.ts';
import { keepsExistingActuation, plannedProgramOf } from './plans/existing-timing.ts';
import { ownProgramOf } from './plans/own-program.ts';
import { activePreemption } from './stages/preemption-calls.ts';
import { canServe } from './stages/preemption-stage.ts';
import { type ControllerState, findPlan } from './stages/splits.ts';

export type Conditions = Omit<FactOf<'phases.assessed'>, 'type' | 'at'>;

interface Situation extends ControllerState {
  readonly lampControl: Conditions['lampControl'];
  readonly hasLostSensors: boolean;
  readonly orders: readonly Order[];
  readonly forecasts: ForecastCheck;
  /** The result of the previous assessment. */
  readonly conditions?: Conditions | null | undefined;
}

export const assessConditions = (situation: Situation, at: number): Conditions => {
  const { intersection, plan, orders, current } = situation;
  const call = activePreemption(situation.calls, at);
  return {
    control: isShared(intersection) ? 'shared' : (intersection.control ?? 'adaptive'),
    lampControl: situation.lampControl,
    orderedLamps: orderedLamps(orders) ?? 'none',
    hasFixedOrder: orders.some(({ order }) => order === 'fixed'),
    call: !call ? 'none' : call.kind === 'manual' ? 'manual' : 'preemption',
    isCallServed: !!call && !!current && canServe(current, call),
    detection: classifyDetection(situation),
    hasMispredicted: isInFallback(situation.forecasts, at),
    hasProgram: !!ownProgramOf(intersection),
    hasPlan: findPlan(situation) !== undefined,
    isSynced: situation.offsetMs !== null,
    keepsTimetable: !!plannedProgramOf(intersection, plan),
    keepsActuation: keepsExistingActuation(intersection, plan),
    ...(findPlan(situation)?.free && { runsFree: true }),
    ...(needsCycle(situation, { wasNeeded: situation.conditions?.needsCycle ?? false }) && {
      needsCycle: true,
    }),
  };
};

const classifyDetection = (situation: Situation): Conditions['detection'] => {
  const { intersection, expected, hasLostSensors } = situation;
  if (!expected) return hasLostSensors ? 'lost' : 'absent';
  if (findRequestedStage(situation)) return 'external';
  return findEstimateDefect(intersection, expected) ?? 'good';
};

export const areSameConditions = (a: Conditions, b: Conditions): boolean =>
  (Object.keys({ ...a, ...b }) as (keyof Conditions)[]).every((name) => a[name] === b[name]);
