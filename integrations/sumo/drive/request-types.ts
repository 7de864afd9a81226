/**
 * The settings and results of controllers and vehicle calls in a SUMO run. They are separate from the
 * simulation, so that the declarations of `greenwave/sumo` do not depend on XState's.
 */
import type { ControllerSetup } from '../../external-controller/controller-protocol.ts';
import type { ControllerSummary } from '../../external-controller/fallback-log.ts';

export interface CallOptions {
  readonly priority: boolean;
  readonly preemption: boolean;
}

/** The number of times that a vehicle checked in at a signal. */
export interface CallSummary {
  readonly priority: number;
  readonly preemption: number;
  /** The check-ins that the cluster did not commit, for example because it had no leader. */
  readonly uncommitted: number;
}

export interface RequestSetup {
  readonly controller?: ControllerSetup | undefined;
  /** The kinds of call that vehicles make. Default: none. */
  readonly calls?: CallOptions | undefined;
}

export interface RequestOutcome {
  /** How much of the run the external controller was in control of, if there was one. */
  readonly controller?: ControllerSummary;
  /** The calls of transit and emergency vehicles, if they were enabled. */
  readonly calls?: CallSummary;
}
