/**
 * Counts stranded turns, and classifies collisions, from SUMO's log alone. The count is therefore the
 * same for every kind of control.
 */
import type { SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import { type RunLog, readCollisions, readLampSwitches, readTrips } from './run-log.ts';

/** A turn is stranded if it is at its waiting place in the junction this long after its red. */
const STRANDED_AFTER_S = 5;

export interface JunctionEvents {
  /** Left turns that entered without an arrow, and those of them that were stranded. */
  readonly permissiveTurns: number;
  readonly strandedTurns: number;
  /**
   * The collisions between two vehicles that have passed a signal of the junction, by their movements
   * and the link states on which they entered, such as `l on g, s on G`.
   */
  readonly signalCollisions: Readonly<Record<string, number>>;
  /** All other collisions, as at the entrance of a turn bay. */
  readonly otherCollisions: number;
}

export const countJunctionEvents = (
  { collisionsXml, routesXml, lampsXml }: RunLog,
  { connections }: Pick<SumoNetwork, 'connections'>,
): JunctionEvents => {
  const switches = readLampSwitches(lampsXml);
  const signalised = new Map(
    connections.flatMap(({ via, signal, direction }) =>
      via && signal ? [[streetOf(via), { ...signal, direction }] as const] : [],
    ),
  );
  const entries = new Map(
    [...readTrips(routesXml)].map(([vehicle, trip]) => [
      vehicle,
      trip.flatMap(({ edge, exitS }, k) => {
        const [link, enteredS] = [signalised.get(edge), trip[k - 1]?.exitS];
        if (!link || enteredS === undefined || !Number.isFinite(enteredS)) return [];
        const lampAt = (timeS: number) =>
          switches.get(link.light)?.findLast((one) => one.timeS <= timeS)?.state[link.link];
        // The first of two internal edges ends at the waiting place.
        const hasWaitingPlace = trip[k + 1]?.edge.startsWith(':') === true;
        return { edge, direction: link.direction, enteredS, exitS, lampAt, hasWaitingPlace };
      }),
    ]),
  );
  const turns = [...entries.values()]
    .flat()
    .filter((one) => one.direction === 'l' && one.lampAt(one.enteredS) !== 'G')
    .filter(({ hasWaitingPlace, exitS }) => hasWaitingPlace && Number.isFinite(exitS));
  const stranded = turns.filter(({ enteredS, exitS, lampAt }) => {
    let redS = 0;
    for (let timeS = enteredS - STRANDED_AFTER_S; timeS < exitS; timeS += 1) {
      redS = lampAt(timeS) === 'r' ? redS + 1 : 0;
      if (timeS >= enteredS && redS > STRANDED_AFTER_S) return true;
    }
    return false;
  });
  const signalCollisions: Record<string, number> = {};
  let otherCollisions = 0;
  for (const { vehicles, lane, timeS } of readCollisions(collisionsXml)) {
    const movements = vehicles.flatMap((vehicle) => {
      const last = entries.get(vehicle)?.findLast(({ enteredS }) => enteredS <= timeS);
      const isHere = last && junctionOf(last.edge) === junctionOf(streetOf(lane));
      return isHere ? `${last.direction} on ${last.lampAt(last.enteredS)}` : [];
    });
    const kind = movements.sort().join(', ');
    if (movements.length === 2) signalCollisions[kind] = (signalCollisions[kind] ?? 0) + 1;
    else otherCollisions += 1;
  }
  return {
    permissiveTurns: turns.length,
    strandedTurns: stranded.length,
    signalCollisions,
    otherCollisions,
  };
};

const junctionOf = (edge: string): string | undefined => /^:(.+)_\d+$/.exec(edge)?.[1];
