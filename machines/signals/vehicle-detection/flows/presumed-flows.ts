/**
 * Presumes the flow behind a silent or failed sensor of any kind. Pure helper functions for
 * `unseen-demand.ts`.
 *
 * A program gives its critical streams about the same degree of saturation, so a stream that cannot
 * be observed is presumed to be as saturated as the busiest one that can. Silence may also mean an
 * empty road, which is more likely than several failures. The flow is therefore divided by the
 * number of silent approaches, and is zero if the upstream neighbour has sent nobody.
 */
import type { Intersection } from '../../../../protocol/district/district.ts';
import { isOpposedTurn } from '../../intersection-model/turn-index.ts';
import { groupCapacityOf } from './program-capacity.ts';
import type { Stream, UnseenFlow } from './stream.ts';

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

/**
 * No sensor shows whether an unseen turn finds gaps. If the program gives it an arrow, this keeps only
 * the arrow's share of its flow, which no permissive green serves. Any other flow is unchanged.
 */
export const restrictToArrow = (intersection: Intersection, flow: UnseenFlow): UnseenFlow => {
  const { stream, perS } = flow;
  const turn = stream.groups.find((group) => isOpposedTurn(intersection, group));
  const capacity = turn === undefined ? undefined : groupCapacityOf(intersection, turn);
  if (!capacity?.protectedShare) return flow;
  return {
    stream: { ...stream, groups: [capacity.group], permissiveWeight: 0 },
    perS: (perS * capacity.protectedShare) / capacity.displayedShare,
  };
};
