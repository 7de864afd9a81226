/**
 * Presumes the flow behind a silent or failed sensor of any kind. A pure helper function for
 * `unseen-demand.ts`.
 *
 * A program gives its critical streams about the same degree of saturation, so a stream that cannot
 * be observed is presumed to be as saturated as the busiest one that can. Silence may also mean an
 * empty road, which is more likely than several failures. The flow is therefore divided by the
 * number of silent approaches, and is zero if the upstream neighbour has sent nobody.
 */
import type { Stream, UnseenFlow } from './unseen-vehicles.ts';

export interface SensedStream extends Stream {
  readonly approach: string;
  readonly sensor: 'working' | 'silent' | 'failed';
  /** Vehicles per second that the program can serve, and the measured share of that. */
  readonly capacityPerS: number;
  readonly saturation: number;
  /** The highest saturation that other evidence allows. */
  readonly saturationMax?: number;
  /** The flow that a sensor farther upstream measures. It replaces the presumption. */
  readonly upstreamPerS?: number;
  /** The lowest flow at which the silence so far is suspect. */
  readonly suspectPerS?: number;
}

/** `unfed` has the signal groups for which the upstream neighbours have announced nobody. */
export const presumeFlows = (
  streams: readonly SensedStream[],
  unfed: readonly string[],
): UnseenFlow[] => {
  const silent = streams.filter(
    ({ sensor, capacityPerS }) => sensor === 'silent' && capacityPerS > 0,
  );
  const silentApproaches = new Set(silent.map(({ approach }) => approach)).size;
  const busiest = Math.min(1, Math.max(...streams.map(({ saturation }) => saturation)));
  return streams.flatMap((stream) => {
    const {
      sensor,
      groups,
      capacityPerS,
      upstreamPerS,
      saturationMax = 1,
      suspectPerS = 0,
    } = stream;
    if (sensor === 'working') return [];
    const perS = upstreamPerS ?? capacityPerS * Math.min(busiest, saturationMax);
    if (perS <= suspectPerS) return [];
    if (sensor === 'failed' || upstreamPerS !== undefined) return { stream, perS };
    if (groups.every((group) => unfed.includes(group))) return [];
    return { stream, perS: perS / silentApproaches };
  });
};
