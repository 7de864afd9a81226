/**
 * An intersection in the terms of a SUMO network. A district from Synchro names its movements after
 * streets, and its nodes must run that file unchanged. Only the simulated street therefore uses
 * SUMO's lanes and link indices, and it translates its sensor readings back.
 */
import type { Reading } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';

/** Its movements are connections of the network. A district imported from SUMO needs no more. */
export interface PlacedIntersection extends Intersection {
  /** The district's name for each of SUMO's lanes, with the through lanes first. */
  readonly laneNames?: ReadonlyMap<string, string> | undefined;
  /** Adds to a state string what lamps do not show: who yields, and the turns without a signal. */
  readonly completeState?: ((state: string) => string) | undefined;
}

/**
 * Gives readings the district's names of their lanes. A loop before a turn bay serves several
 * lanes. The through lane then comes first, because the first lane decides the detector channel.
 */
export const renameLanes = (
  readings: readonly Reading[],
  laneNames: ReadonlyMap<string, string>,
): Reading[] =>
  readings.map((reading) => {
    if (reading.kind === 'vehicle')
      return { ...reading, lane: laneNames.get(reading.lane) ?? reading.lane };
    return { ...reading, lanes: renameLaneList(reading.lanes, laneNames) };
  });

/** Returns the lanes as they are if the district has no other name for any of them. */
export const renameLaneList = (
  lanes: readonly string[],
  laneNames: PlacedIntersection['laneNames'],
): string[] => {
  const names = [...(laneNames ?? [])].flatMap(([id, name]) => (lanes.includes(id) ? name : []));
  return [...new Set(names.length > 0 ? names : lanes)];
};
