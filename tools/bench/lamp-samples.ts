/**
 * Sorts the results of operators' commands into samples: how long the last lamp of an intersection
 * took to follow a plan, and how long a preemption took to become green. Intersections with one
 * node and with several are apart, as are preemptions for which the holder of the conflicting green
 * was reachable and not.
 */

export const KINDS = [
  'a plan, until the last lamp of a whole intersection follows',
  'a plan, until the last lamp of a shared intersection follows',
  'a preemption, until green at a whole intersection',
  'a preemption, until green at a shared intersection, all holders reachable',
  'a preemption, until green at a shared intersection, a holder killed',
] as const;
export type Kind = (typeof KINDS)[number];

/** One sample. It is null if nothing came within the time limit. */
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
 * One sample for each intersection. Its last node counts; if one never followed, the sample is
 * null.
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

/** One sample for each call. If a holder was killed, only calls that had to wait for it count. */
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

/** The samples of a kind that came, and the number of those that did not. */
export const samplesOf = (samples: readonly Sample[], kind: Kind) => {
  const own = samples.filter((sample) => sample.kind === kind);
  const values = own.flatMap(({ ms }) => ms ?? []);
  return { values, missed: own.length - values.length };
};

/**
 * The node to kill: of two, the one that shows green now, or the other if that one must be spared.
 */
export const victimOf = (
  lamps: Readonly<Record<string, string>>,
  isSpared: (group: string) => boolean,
): 'a' | 'b' | undefined => {
  const wanted = lamps['b'] === 'green' ? (['b', 'a'] as const) : (['a', 'b'] as const);
  return wanted.find((group) => !isSpared(group));
};
