/** The settings and results of the calls that buses and emergency vehicles place in a SUMO run. */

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
