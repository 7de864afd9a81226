/**
 * Converts the results of operator commands into latency samples: the time until the last lamp of
 * an intersection follows a plan, and the time until a preemption gets its green. Samples are
 * classified by single-node or shared intersection, and by whether the holder of the conflicting
 * green was reachable.
 */

export const KINDS = [
  'plan to last lamp, single-node intersection',
  'plan to last lamp, shared intersection',
  'preemption to green, single-node intersection',
  'preemption to green, shared intersection, all holders reachable',
  'preemption to green, shared intersection, one holder killed',
] as const;
export type Kind = (typeof KINDS)[number];

/** A latency sample. `ms` is null if the command timed out. */
export interface Sample {
  readonly kind: Kind;
  readonly ms: number | null;
}

const [PLAN_WHOLE, PLAN_SHARED, CALL_WHOLE, CALL_REACHED, CALL_KILLED] = KINDS;

interface Followed {
  readonly intersection: string;
  readonly litMs: number | null;
}

/**
 * Returns one sample per intersection: the latency of its slowest node, or null if any node never
 * followed the plan.
 */
export const planSamples = (
  nodes: readonly Followed[],
  isShared: (intersection: string) => boolean,
): Sample[] =>
  [...new Set(nodes.map(({ intersection }) => intersection))].map((intersection) => {
    const own = nodes.filter((node) => node.intersection === intersection);
    const lit = own.flatMap(({ litMs }) => litMs ?? []);
    const ms = lit.length === own.length ? Math.max(...lit) : null;
    return { kind: isShared(intersection) ? PLAN_SHARED : PLAN_WHOLE, ms };
  });

interface Called {
  readonly intersection: string;
  readonly greenMs: number | null;
  readonly waitedFor: readonly string[];
}

/**
 * Returns one sample per preemption call. If holders were killed, a call at a shared intersection
 * counts only if it waited for a killed holder or timed out.
 */
export const callSamples = (
  calls: readonly Called[],
  isShared: (intersection: string) => boolean,
  killed: ReadonlySet<string> = new Set(),
): Sample[] =>
  calls.flatMap(({ intersection, greenMs, waitedFor }): Sample[] => {
    if (!isShared(intersection)) return [{ kind: CALL_WHOLE, ms: greenMs }];
    if (killed.size === 0) return [{ kind: CALL_REACHED, ms: greenMs }];
    const isWaited = waitedFor.some((node) => killed.has(node));
    return isWaited || greenMs === null ? [{ kind: CALL_KILLED, ms: greenMs }] : [];
  });

/** Returns the latencies of one kind of sample, and the number of timeouts. */
export const samplesOf = (samples: readonly Sample[], kind: Kind) => {
  const own = samples.filter((sample) => sample.kind === kind);
  const values = own.flatMap(({ ms }) => ms ?? []);
  return { values, missed: own.length - values.length };
};

/**
 * Chooses the signal group whose node is killed: the green one of a and b, or the other if that
 * node is protected.
 */
export const victimOf = (
  lamps: Readonly<Record<string, string>>,
  isSpared: (group: string) => boolean,
): 'a' | 'b' | undefined => {
  const wanted = lamps['b'] === 'green' ? (['b', 'a'] as const) : (['a', 'b'] as const);
  return wanted.find((group) => !isSpared(group));
};
