/**
 * The control mode of an intersection as operators see it, with the reason why it is not adaptive.
 */
import { type Static, Type } from '../../schema.ts';

/** Reasons for which the node does not time the lamps at all. */
const INACTIVE_REASONS = {
  awaitingLamps: 'waiting for the lamp driver and the start-up checks',
  lampDriverLost: 'the lamp driver is disconnected',
  commandRejected: 'lamp commands are being rejected',
  startUp: 'the start-up sequence is running',
  stopping: 'the node is stopping',
} as const;

export const MODE_REASONS = {
  ...INACTIVE_REASONS,
  sharedIntersection: 'several nodes share the intersection',
  override: 'operator override',
  preemption: 'preemption call',
  configured: 'set by the district file',
  freePlan: 'runs free under the plan',
  noPlan: 'no plan covers the intersection',
  noClusterTime: 'no leader has given the time',
  noSensors: 'no working vehicle sensors',
  sensorsLost: 'vehicle detection has failed',
  noDetections: 'the sensors detect no vehicles',
  lowDetectionRate: 'the sensors miss too many vehicles',
  misprediction: 'queues were much longer than predicted',
  externalController: 'an external controller selects the stages',
  notSteering: 'the NTCIP controller runs its own program',
} as const;

export type ModeReason = keyof typeof MODE_REASONS;

/** Whether adaptive control keeps the plan's cycle, and why. */
const CYCLE_REASONS = {
  fastRoad: 'keeps the plan’s cycle (fast road)',
  undetectedLane: 'keeps the plan’s cycle (a lane of the main street has no working sensor)',
  slowStreet: 'plans its own greens (no fast road)',
  freePlan: 'plans its own greens (runs free under the plan)',
  pedestrianPriority: 'plans its own greens (pedestrians have priority)',
  uncoordinated: 'plans its own greens (no plan names its coordinated groups)',
} as const;

export type CycleReason = keyof typeof CYCLE_REASONS;

const CYCLE_TEXTS: ReadonlyMap<string, string> = new Map(Object.entries(CYCLE_REASONS));

/** An unknown reason is returned as it is. */
export const describeCycleReason = (reason: string): string => CYCLE_TEXTS.get(reason) ?? reason;

/** Both fields are open strings, so that a later release can add values. */
export const modeReportSchema = Type.Object({
  mode: Type.String({ maxLength: 200 }),
  reason: Type.Optional(Type.String({ maxLength: 200 })),
});
export type ModeReport = Static<typeof modeReportSchema>;

const REASON_TEXTS: ReadonlyMap<string, string> = new Map(Object.entries(MODE_REASONS));

/** Returns a report in words. An unknown reason is returned as it is. */
export const describeMode = ({ mode, reason }: ModeReport): ModeReport =>
  reason === undefined
    ? { mode }
    : {
        mode: Object.hasOwn(INACTIVE_REASONS, reason) ? 'inactive' : mode,
        reason: REASON_TEXTS.get(reason) ?? reason,
      };

export const formatMode = (report: ModeReport): string => {
  const { mode, reason } = describeMode(report);
  return reason === undefined ? mode : `${mode} (${reason})`;
};

export const INITIAL_REPORT: ModeReport = { mode: 'free', reason: 'awaitingLamps' };
