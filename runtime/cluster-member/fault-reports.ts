/**
 * Decides when a fault is passed to the application: once it has lasted or recurred for 30 s, and
 * once per occurrence. Programs may exit on a warning, so a brief fault must not cause one.
 */

/** Several times as long as a bootstrap, an election or a merge takes. */
export const DURATION_MS = 30_000;
/** A fault has lasted at least this long when it is first observed, because alarms wait too. */
export const DETECTION_MS = 7_500;

export interface Fault {
  /** Identifies the fault, whose message may change. */
  readonly key: string;
  /**
   * When the fault is due. An `unexplained` one is a symptom: it is due like a `lasting` one, but is
   * left out while there is a fault that names a cause.
   */
  readonly timing: 'immediate' | 'lasting' | 'unexplained';
  readonly message: string;
}

/** An occurrence ends when its fault has not been observed for `DURATION_MS`. */
interface Occurrence {
  readonly timing: Fault['timing'];
  readonly sinceAt: number;
  readonly lastAt: number;
  readonly isReported: boolean;
}

export type Occurrences = ReadonlyMap<string, Occurrence>;

/** Records the faults that are observed at the time `at`, and returns the messages that are due. */
export const recordFaults = (
  earlier: Occurrences,
  faults: readonly Fault[],
  at: number,
): { occurrences: Occurrences; messages: string[] } => {
  const occurrences = new Map([...earlier].filter(([, { lastAt }]) => at - lastAt <= DURATION_MS));
  const hasCause = [...occurrences.values(), ...faults].some((one) => one.timing !== 'unexplained');
  const messages: string[] = [];
  for (const { key, timing, message } of faults) {
    if (timing === 'unexplained' && hasCause) continue;
    const { sinceAt = at - DETECTION_MS, isReported = false } = occurrences.get(key) ?? {};
    const isDue = timing === 'immediate' || at - sinceAt >= DURATION_MS;
    if (isDue && !isReported) messages.push(message);
    occurrences.set(key, { timing, sinceAt, lastAt: at, isReported: isReported || isDue });
  }
  return { occurrences, messages };
};
