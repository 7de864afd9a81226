/** Interfaces that the benchmark uses to measure a cluster of Greenwave or of another system. */

/** Maximum time to wait for a commit before the benchmark fails. */
export const COMMIT_TIMEOUT_MS = 60_000;

export interface LoadResult {
  readonly seconds: number;
  readonly latenciesMs: readonly number[];
}

/** Resource usage of an idle node. */
export interface IdleUsage {
  /** Message bytes sent per second, excluding network headers. */
  readonly bytesPerS: number;
  readonly cpuMsPerS: number;
}

/**
 * After a `crash`, the host resets the process's connections, so its peers know at once. After a
 * `silent` failure, such as a power cut, they only miss its heartbeats. A frozen process imitates that.
 */
export type Failure = 'crash' | 'silent';

/** A cluster whose commits are measured. */
export interface LoadedCluster {
  /** Keeps `inFlight` commands outstanding at the leader until `count` commands are committed. */
  load(count: number, inFlight: number): Promise<LoadResult>;
  /** Returns the total CPU time of all nodes since they started. */
  cpuMicros(): Promise<number>;
}

export type Role = 'leader' | 'follower';

/** A cluster whose followers accept commands too. */
export interface ForwardingCluster extends LoadedCluster {
  load(count: number, inFlight: number, at?: Role): Promise<LoadResult>;
}

/** A cluster whose commits and failovers are measured. */
export interface MeasuredCluster extends LoadedCluster {
  /**
   * Makes the leader fail, and returns the time until the next commit, in milliseconds. Its process
   * is then restarted.
   */
  replaceLeader(failure: Failure): Promise<number>;
  close(): Promise<void>;
}

/** A cluster whose idle resource usage is measured. */
export interface IdleCluster {
  /**
   * Measures the idle resource usage of every node except the leader. If the system has no leader,
   * all nodes are measured.
   */
  measureIdle(seconds: number): Promise<IdleUsage[]>;
  close(): Promise<void>;
}

/** Time and resources that a node used from process start to its first commit. */
export interface StartupCost {
  readonly ms: number;
  readonly cpuMs: number;
  readonly residentMB: number;
}
