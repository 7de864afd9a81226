/** The input and the context of the statechart in `arrivals.ts`. */
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { DetectorTrust } from './calls/detector-trust.ts';
import type { GreenUtilisation } from './lanes/green-utilisation.ts';
import type { Standstill } from './lanes/parked-vehicles.ts';
import type { PresenceZone, RunningGreen } from './lanes/presence-zones.ts';
import type { StopLineFlow } from './lanes/split-failures.ts';
import type { StandingQueues } from './lanes/standing-queues.ts';
import type { EstimatorState } from './lanes/traffic-estimate.ts';
import type { Platoon } from './links/platoon-forecast.ts';
import type { FullStreet } from './links/spillback.ts';
import type { LinkUse } from './links/unused-links.ts';
import type { ForcedSensor } from './readings/forced-sensors.ts';
import type { SensorState } from './readings/sensor-diagnostics.ts';
import type { QueueStart } from './readings/unstated-zones.ts';
import type { DilemmaExposure } from './unseen/dilemma-exposure.ts';
import type { UnseenDemand } from './unseen/unseen-demand.ts';

export interface ArrivalsInput {
  readonly id: string;
  readonly intersection: Intersection | null;
  /** The links that start or end at the intersection. */
  readonly links: readonly Link[];
}

export interface Context extends ArrivalsInput {
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly unseen: UnseenDemand;
  readonly dilemma: DilemmaExposure;
  readonly stopLineFlows: readonly StopLineFlow[];
  readonly standing: StandingQueues;
  readonly greenUtilisation: GreenUtilisation;
  /** The stopped vehicles that have left green unused, and may be parked. */
  readonly standstills: readonly Standstill[];
  readonly leader: string | null;
  /**
   * Time of the last flow report to the leader, or of the first readings if no report has been sent
   * yet.
   */
  readonly flowsReportedMs: number | null;
  /** The state of each sensor, sorted by name. */
  readonly sensors: readonly SensorState[];
  readonly trust: DetectorTrust;
  /** Sensors that an operator has overridden. */
  readonly forced: readonly ForcedSensor[];
  /** Signal groups with `onCall` that are called at every red, because their sensor has failed. */
  readonly recallCalls: readonly string[];
  /** True if the stage controller holds a traffic estimate. */
  readonly hasEstimate: boolean;
  /** Platoons approaching from neighbouring intersections. */
  readonly platoons: readonly Platoon[];
  /** Outbound links on which neighbouring intersections have reported spillback. */
  readonly fullStreets: readonly FullStreet[];
  /** Time at which the last forecast was sent, or null if that forecast was empty. */
  readonly forecastSentMs: number | null;
  /** Time at which the last empty forecast was sent. */
  readonly emptyForecastSentMs: number | null;
  readonly linkUse: LinkUse;
  readonly greens: readonly RunningGreen[];
  readonly zones: readonly PresenceZone[];
  readonly queueStarts: readonly QueueStart[];
  /** The signal group of each departure from a stop line that the next forecast will announce. */
  readonly unannounced: readonly string[];
}
