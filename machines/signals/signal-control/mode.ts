/**
 * Selects the control mode of one intersection, and states why it is not adaptive.
 *
 * Each table lists its rows in order of precedence, and the first row that applies decides. The mode
 * therefore follows from the latest conditions alone, and no fallback outlasts its cause. No mode
 * affects a minimum green or a clearance.
 *
 * Rejected alternative: a mode that an operator sets in the log, which would stay in effect after the
 * sensors that it depends on have failed.
 */
import type {
  CycleReason,
  ModeReason,
  ModeReport,
} from '../../../protocol/district/status/control-mode.ts';
import type { Conditions } from './mode-conditions.ts';

interface GreenTiming {
  readonly mode: 'external' | 'adaptive' | 'actuated' | 'coordinated' | 'fixed' | 'free';
  /** Set if sensors, not a plan, select the stages. */
  readonly sensorMode?: 'adaptive' | 'actuated';
  /** True if adaptive control runs within the plan's cycle. */
  readonly keepsCycle?: boolean;
  readonly runsProgram?: boolean;
  /** True if the program takes the splits and the offset of a plan that stretches it. */
  readonly followsPlannedProgram?: boolean;
}

/** What the stage controller must do, and what it reports to operators. */
export interface ModeDecision extends Omit<GreenTiming, 'mode'> {
  readonly ignoresSensors?: boolean;
  /** Under adaptive control, why it keeps the plan's cycle or runs the planner. */
  readonly cycle?: CycleReason;
  readonly report: ModeReport;
}

type Table<Result> = readonly (readonly [applies: (now: Conditions) => boolean, result: Result])[];

const lookUp = <Result>(table: Table<Result>, now: Conditions): Result | undefined =>
  table.find(([applies]) => applies(now))?.[1];

const hasEstimate = ({ detection }: Conditions): boolean =>
  detection !== 'absent' && detection !== 'lost';

/** True if the estimate or the planner is unfit. An external controller needs neither. */
const isUnreliable = (now: Conditions): boolean =>
  now.detection !== 'external' &&
  (now.hasMispredicted || (hasEstimate(now) && now.detection !== 'good'));

const canUseSensors = (now: Conditions): boolean =>
  hasEstimate(now) && !now.hasFixedOrder && !isUnreliable(now);

const canCoordinate = ({ control, hasPlan, runsFree, isSynced }: Conditions): boolean =>
  (control === 'adaptive' || control === 'coordinated') && hasPlan && !runsFree && isSynced;

const canAdapt = (now: Conditions): boolean => now.control === 'adaptive' && canUseSensors(now);

const isExternal = (now: Conditions): boolean => canAdapt(now) && now.detection === 'external';

const needsCycle = (now: Conditions): boolean =>
  canAdapt(now) && (now.cycle === 'fastRoad' || now.cycle === 'undetectedLane');

const wantsCoordination = ({ control, runsFree }: Conditions): boolean =>
  control === 'coordinated' && !runsFree;

const canActuate = (now: Conditions): boolean =>
  canUseSensors(now) &&
  (now.control === 'actuated' ||
    (now.control === 'coordinated' && (!canCoordinate(now) || now.keepsActuation)));

/** A program that replaces an unfit estimate is a fallback, even if the plan equals it. */
const isProgramPlanned = (now: Conditions): boolean =>
  now.hasProgram &&
  now.keepsTimetable &&
  canCoordinate(now) &&
  (now.hasFixedOrder || !hasEstimate(now) || !isUnreliable(now));

/** Without cycle time, a plan's splits still apply to the program. */
const prefersProgram = (now: Conditions): boolean =>
  now.hasProgram &&
  (now.control === 'fixed' || now.keepsTimetable || (now.hasFixedOrder && !now.hasPlan));

const runsConfiguredMode = (now: Conditions): boolean =>
  now.control === 'fixed' ||
  (now.control === 'actuated' && hasEstimate(now)) ||
  (now.control === 'coordinated' && canCoordinate(now));

const PLANNED_PROGRAM = { runsProgram: true, followsPlannedProgram: true };

/** How the greens are timed: the best method that is allowed and has its data. */
const TIMINGS: Table<GreenTiming> = [
  [isExternal, { mode: 'external', sensorMode: 'adaptive' }],
  [(now) => needsCycle(now) && canCoordinate(now), { mode: 'adaptive', keepsCycle: true }],
  [(now) => canAdapt(now) && !needsCycle(now), { mode: 'adaptive', sensorMode: 'adaptive' }],
  [canActuate, { mode: 'actuated', sensorMode: 'actuated' }],
  [(now) => now.runsFree, { mode: 'free' }],
  [isProgramPlanned, { mode: 'coordinated', ...PLANNED_PROGRAM }],
  [(now) => now.hasProgram && isUnreliable(now), { mode: 'fixed', runsProgram: true }],
  [prefersProgram, { mode: 'fixed', ...PLANNED_PROGRAM }],
  [canCoordinate, { mode: 'coordinated' }],
  [(now) => now.hasPlan, { mode: 'fixed' }],
];

/** Why the traffic estimate is not used. */
const ESTIMATE_LIMITS: Table<ModeReason> = [
  [(now) => now.hasFixedOrder, 'override'],
  [(now) => now.detection === 'noDetections', 'noDetections'],
  [(now) => now.detection === 'lowDetectionRate', 'lowDetectionRate'],
  [(now) => now.hasMispredicted && now.detection === 'good', 'misprediction'],
];

/** What else rules out adaptive control, or the mode of the district file. */
const OTHER_LIMITS: Table<ModeReason> = [
  [runsConfiguredMode, 'configured'],
  [(now) => now.control === 'coordinated' && now.runsFree && hasEstimate(now), 'freePlan'],
  [(now) => wantsCoordination(now) && !now.hasPlan, 'noPlan'],
  [wantsCoordination, 'noClusterTime'],
  [(now) => now.detection === 'lost', 'sensorsLost'],
  [(now) => now.detection === 'absent', 'noSensors'],
  [isExternal, 'externalController'],
  [(now) => needsCycle(now) && !canCoordinate(now), 'noClusterTime'],
];

/** What takes precedence over the timing of the greens. */
const INTERRUPTS: Table<{ readonly mode?: string; readonly reason: ModeReason }> = [
  [(now) => now.orderedLamps === 'amber', { mode: 'flash', reason: 'override' }],
  [(now) => now.orderedLamps === 'dark', { mode: 'dark', reason: 'override' }],
  [(now) => now.lampControl === 'waiting', { reason: 'awaitingLamps' }],
  [(now) => now.lampControl === 'lost', { reason: 'lampDriverLost' }],
  [(now) => now.lampControl === 'rejected', { reason: 'commandRejected' }],
  [(now) => now.lampControl === 'starting', { reason: 'startUp' }],
  [(now) => now.lampControl === 'released', { reason: 'stopping' }],
  [(now) => now.control === 'shared', { mode: 'shared', reason: 'sharedIntersection' }],
  [(now) => now.call === 'manual' && now.isCallServed, { mode: 'manual', reason: 'override' }],
  [(now) => now.call === 'manual', { reason: 'override' }],
  [(now) => now.isCallServed, { mode: 'preempted', reason: 'preemption' }],
  [(now) => now.call === 'preemption', { reason: 'preemption' }],
];

export const selectMode = (now: Conditions): ModeDecision => {
  const { mode, ...greens } = lookUp(TIMINGS, now) ?? { mode: 'free' };
  const interrupt = lookUp(INTERRUPTS, now);
  const estimateLimit = lookUp(ESTIMATE_LIMITS, now);
  const reason = interrupt?.reason ?? estimateLimit ?? lookUp(OTHER_LIMITS, now);
  // An unfit estimate cannot affect a program, but it must be withheld from a plan.
  const ignoresSensors = estimateLimit && (now.hasFixedOrder || !now.hasProgram || now.runsFree);
  return {
    ...greens,
    ...(ignoresSensors && { ignoresSensors }),
    ...(mode === 'adaptive' && { cycle: now.cycle }),
    report: { mode: interrupt?.mode ?? mode, ...(reason && { reason }) },
  };
};
