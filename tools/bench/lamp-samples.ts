/**
 * Converts the results of operator commands into latency samples. Two latencies are measured: the
 * time until all lamps of an intersection follow a new signal plan, and the time from a preemption
 * call to the start of green. Samples are classified by intersection kind (single-node or shared),
 * and by whether the node that controlled the conflicting green was reachable.
 */

export const LATENCY_KINDS = [
  'time until all lamps follow a plan, single-node intersection',
  'time until all lamps follow a plan, shared intersection',
  'preemption to green, single-node intersection',
  'preemption to green, shared intersection, all nodes reachable',
  'preemption to green, shared intersection, conflicting node killed',
] as const;
export type LatencyKind = (typeof LATENCY_KINDS)[number];

/** A latency sample. `ms` is null if the command timed out. */
export interface LatencySample {
  readonly kind: LatencyKind;
  readonly ms: number | null;
}

const [PLAN_SINGLE_NODE, PLAN_SHARED, CALL_SINGLE_NODE, CALL_REACHABLE, CALL_KILLED] =
  LATENCY_KINDS;

interface PlanResult {
  readonly intersection: string;
  readonly litMs: number | null;
}

/**
 * Returns one sample per intersection: the latency of its slowest node, or null if any node never
 * followed the plan.
 */
export const planSamples = (
  nodes: readonly PlanResult[],
  isShared: (intersection: string) => boolean,
): LatencySample[] =>
  [...new Set(nodes.map(({ intersection }) => intersection))].map((intersection) => {
    const matching = nodes.filter((node) => node.intersection === intersection);
    const latencies = matching.flatMap(({ litMs }) => litMs ?? []);
    const ms = latencies.length === matching.length ? Math.max(...latencies) : null;
    return { kind: isShared(intersection) ? PLAN_SHARED : PLAN_SINGLE_NODE, ms };
  });

interface CallResult {
  readonly intersection: string;
  readonly greenMs: number | null;
  readonly waitedFor: readonly string[];
}

/**
 * Returns one latency sample per preemption call. In runs that kill nodes, a call at a shared
 * intersection is included only if it timed out or was delayed by a killed node. Such a call must
 * wait until the killed node's right-of-way lease expires.
 */
export const callSamples = (
  calls: readonly CallResult[],
  isShared: (intersection: string) => boolean,
  killed: ReadonlySet<string> = new Set(),
): LatencySample[] =>
  calls.flatMap(({ intersection, greenMs, waitedFor }): LatencySample[] => {
    if (!isShared(intersection)) return [{ kind: CALL_SINGLE_NODE, ms: greenMs }];
    if (killed.size === 0) return [{ kind: CALL_REACHABLE, ms: greenMs }];
    const hasWaited = waitedFor.some((node) => killed.has(node));
    return hasWaited || greenMs === null ? [{ kind: CALL_KILLED, ms: greenMs }] : [];
  });

/** Returns the latencies of one kind of sample, and the number of timeouts. */
export const selectLatencies = (samples: readonly LatencySample[], kind: LatencyKind) => {
  const matching = samples.filter((sample) => sample.kind === kind);
  const values = matching.flatMap(({ ms }) => ms ?? []);
  return { values, missed: matching.length - values.length };
};

/**
 * Chooses which node to kill: the one that controls signal group `a`, or the one that controls `b`.
 * Prefers the node whose signal group is green, and never chooses a signal group for which
 * `isProtected` returns true.
 */
export const chooseVictim = (
  lamps: Readonly<Record<string, string>>,
  isProtected: (group: string) => boolean,
): 'a' | 'b' | undefined => {
  const candidates = lamps['b'] === 'green' ? (['b', 'a'] as const) : (['a', 'b'] as const);
  return candidates.find((group) => !isProtected(group));
};
