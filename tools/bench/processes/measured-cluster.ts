/** What the benchmark asks of a cluster, ours or that of another system. */

/** A cluster that commits nothing for so long has failed. */
export const COMMIT_MS_MAX = 60_000;

export interface Load {
  readonly seconds: number;
  readonly latenciesMs: readonly number[];
}

/** What a node takes while nothing happens. */
export interface Rest {
  /** Sent in messages, without the headers of the network. */
  readonly bytesPerS: number;
  readonly cpuMsPerS: number;
}

/** A cluster whose agreement is measured. */
export interface MeasuredCluster {
  /** Keeps `inFlight` commands under way at the leader until `count` are committed. */
  load(count: number, inFlight: number): Promise<Load>;
  /** The processor time of all nodes since their start. */
  cpuMicros(): Promise<number>;
  /**
   * Kills the leader's process, and returns the time until the next commit, in ms. The process is
   * started again.
   */
  replaceLeader(): Promise<number>;
  close(): Promise<void>;
}

/** A cluster that is measured while nothing happens. */
export interface RestingCluster {
  /** Of each node but the leader, if there is one. */
  rest(seconds: number): Promise<Rest[]>;
  close(): Promise<void>;
}

/** What one node took from the start of its process to its first commit. */
export interface Start {
  readonly ms: number;
  readonly cpuMs: number;
  readonly residentMB: number;
}
