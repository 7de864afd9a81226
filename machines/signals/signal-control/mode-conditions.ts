/** Collects the facts from which `mode.ts` selects the control mode. */
import type { Control } from '../../../protocol/district/district.ts';
import { type Order, orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import type { CycleReason } from '../../../protocol/district/status/control-mode.ts';
import { findCycleReason } from './actuated/kept-cycle.ts';
import { findEstimateDefect } from './adaptive/estimate-quality.ts';
import { type ForecastCheck, isInFallback } from './adaptive/forecast-check.ts';
import { findRequestedStage } from './adaptive/stage-request.ts';
import { keepsExistingActuation, plannedProgramOf } from './plans/existing-timing.ts';
import { ownProgramOf } from './plans/own-program.ts';
import { activePreemption } from './stages/preemption-calls.ts';
import { canServe } from './stages/preemption-stage.ts';
import { type ControllerState, findPlan } from './stages/splits.ts';

export interface Conditions {
  /** The best mode that the district file allows. */
  readonly control: Control | 'shared';
  readonly lampControl: 'waiting' | 'starting' | 'running' | 'rejected' | 'lost' | 'released';
  readonly orderedLamps: 'none' | 'amber' | 'dark';
  readonly hasFixedOrder: boolean;
  readonly call: 'none' | 'manual' | 'preemption';
  readonly isCallServed: boolean;
  readonly detection: 'absent' | 'lost' | 'good' | 'external' | 'noDetections' | 'lowDetectionRate';
  readonly hasMispredicted: boolean;
  readonly hasProgram: boolean;
  readonly hasPlan: boolean;
  readonly isSynced: boolean;
  /** True if no plan changes the green intervals of a fixed-time program, or an actuated program. */
  readonly keepsTimetable: boolean;
  readonly keepsActuation: boolean;
  /** True if the plan lets the intersection run free. */
  readonly runsFree: boolean;
  readonly cycle: CycleReason;
}

interface Situation extends ControllerState {
  readonly lampControl: Conditions['lampControl'];
  readonly hasLostSensors: boolean;
  readonly orders: readonly Order[];
  readonly forecasts: ForecastCheck;
}

export const assessConditions = (situation: Situation, at: number): Conditions => {
  const { intersection, plan, orders, current } = situation;
  const call = activePreemption(situation.calls, at);
  const own = findPlan(situation);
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
    hasPlan: own !== undefined,
    isSynced: situation.offsetMs !== null,
    keepsTimetable: !!plannedProgramOf(intersection, plan),
    keepsActuation: keepsExistingActuation(intersection, plan),
    runsFree: !!own?.free,
    cycle: findCycleReason(intersection, own, situation.expected?.undetected),
  };
};

const classifyDetection = (situation: Situation): Conditions['detection'] => {
  const { intersection, expected, hasLostSensors } = situation;
  if (!expected) return hasLostSensors ? 'lost' : 'absent';
  if (findRequestedStage(situation)) return 'external';
  return findEstimateDefect(intersection, expected) ?? 'good';
};
