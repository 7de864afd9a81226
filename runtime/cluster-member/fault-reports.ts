/**
 * Decides when a fault is passed to the application: once it has lasted or recurred for 30 s, and
 * once per occurrence. Programs may exit on a warning, so a brief fault must not cause one. A
 * reported fault is passed on again when a new cause has lasted as long.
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
  /** Differs exactly if the cause does. A message also differs in its measurements. */
  readonly cause: string;
  readonly message: string;
}

/** An occurrence ends when its fault has not been observed for `DURATION_MS`. */
interface Occurrence {
  readonly timing: Fault['timing'];
  readonly sinceAt: number;
  readonly lastAt: number;
  /** The latest cause, and since when it has been observed. */
  readonly cause: string;
  readonly causeSinceAt: number;
  /** The cause that was last passed on. */
  readonly reported?: string;
}

export type Occurrences = ReadonlyMap<string, Occurrence>;

const extend = (
  known: Occurrence | undefined,
  { timing, cause }: Fault,
  at: number,
): Occurrence => {
  const beganAt = at - DETECTION_MS;
  const causeSinceAt = known?.cause === cause ? known.causeSinceAt : beganAt;
  return { sinceAt: beganAt, ...known, timing, lastAt: at, cause, causeSinceAt };
};

const isDue = ({ timing, sinceAt, lastAt, cause, causeSinceAt, reported }: Occurrence): boolean => {
  if (reported === undefined) return timing === 'immediate' || lastAt - sinceAt >= DURATION_MS;
  const hasNewCause = timing !== 'unexplained' && reported !== cause;
  return hasNewCause && lastAt - causeSinceAt >= DURATION_MS;
};

/** Records the faults that are observed at the time `at`, and returns the messages that are due. */
export const recordFaults = (
  earlier: Occurrences,
  faults: readonly Fault[],
  at: number,
): { occurrences: Occurrences; messages: string[] } => {
  const occurrences = new Map([...earlier].filter(([, { lastAt }]) => at - lastAt <= DURATION_MS));
  const hasCause = [...occurrences.values(), ...faults].some((one) => one.timing !== 'unexplained');
  const messages: string[] = [];
  for (const fault of faults) {
    const { key, timing, cause, message } = fault;
    if (timing === 'unexplained' && hasCause) continue;
    const occurrence = extend(occurrences.get(key), fault, at);
    if (isDue(occurrence)) {
      messages.push(message);
      occurrences.set(key, { ...occurrence, reported: cause });
    } else occurrences.set(key, occurrence);
  }
  return { occurrences, messages };
};
