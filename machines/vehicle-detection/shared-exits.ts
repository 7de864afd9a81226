/**
 * Shares a congested exit between the approaches that feed it. Space in such an exit opens in waves.
 * One approach can happen to have green at every wave, so that another never moves although it gets
 * its greens. The first is then reported, and signal control holds it back until the second has
 * moved. Pure helper functions for `arrivals.ts`.
 *
 * An approach is held back only if it has been blocked during green itself, because otherwise the
 * vehicle that does not move may have broken down. Long waits at red still take precedence.
 */
import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { streetOf } from '../../protocol/district/queries.ts';
import {
  NEAR_LINE_M,
  SHARED_EXIT_S,
  STOPPED_MPS,
  STUCK_AFTER_S,
} from '../intersection-model/tuning.ts';
import type { LaneTrack } from './lane-track.ts';
import { MAX_WAIT_AT_RED_S } from './traffic-estimate.ts';

export interface SharedExits {
  readonly stopped: readonly StoppedVehicle[];
  /** The lanes whose first vehicle has recently failed to move during green. */
  readonly blocked: readonly { readonly lane: string; readonly agoS: number }[];
}

/** A vehicle that stands at the stop line. */
interface StoppedVehicle {
  readonly lane: string;
  /** The signal groups that may control its movement. */
  readonly groups: readonly string[];
  /** The time since it last moved, and how much of that time was green. */
  readonly stoppedS: number;
  readonly greenS: number;
}

interface ExitUpdate {
  readonly read: SensorFrame;
  readonly tracks: readonly LaneTrack[];
  readonly lamps: Lamps;
}

export const initialSharedExits: SharedExits = { stopped: [], blocked: [] };

/** Returns the state after one sensor update. Only adaptive control uses it. */
export const updateSharedExits = (
  { control = 'adaptive' }: Intersection,
  previous: SharedExits,
  update: ExitUpdate,
): SharedExits => {
  const { stepS, requestedStage } = update.read;
  if (control !== 'adaptive' || requestedStage !== undefined) return initialSharedExits;
  const hasGreen = (groups: readonly string[]) => groups.every((id) => isGreen(update.lamps[id]));
  const stopped = findStoppedVehicles(update).map(({ lane, groups }) => {
    const { stoppedS = 0, greenS = 0 } = previous.stopped.find((one) => one.lane === lane) ?? {};
    const addedS = hasGreen(groups) ? stepS : 0;
    return { lane, groups, stoppedS: stoppedS + stepS, greenS: greenS + addedS };
  });
  const current = stopped
    .filter(({ groups, greenS }) => greenS >= STUCK_AFTER_S && hasGreen(groups))
    .map(({ lane }) => lane);
  const earlier = previous.blocked
    .map(({ lane, agoS }) => ({ lane, agoS: agoS + stepS }))
    .filter(({ lane, agoS }) => agoS < SHARED_EXIT_S && !current.includes(lane));
  return { stopped, blocked: [...earlier, ...current.map((lane) => ({ lane, agoS: 0 }))] };
};

const findStoppedVehicles = ({
  read,
  tracks,
}: ExitUpdate): Pick<StoppedVehicle, 'lane' | 'groups'>[] => {
  if (read.sensing !== 'vehicles')
    return tracks.filter(({ isStopped, noDepartureS }) => isStopped && noDepartureS > 0);
  const near = read.readings
    .filter((reading) => reading.kind === 'vehicle')
    .filter(({ place, distanceM }) => place === 'approach' && distanceM < NEAR_LINE_M)
    .sort((a, b) => b.distanceM - a.distanceM);
  const firstByLane = new Map(near.map((reading) => [reading.lane, reading]));
  return [...firstByLane.values()]
    .filter(({ speedMps }) => speedMps < STOPPED_MPS)
    .map(({ lane, group }) => ({ lane, groups: [group] }));
};

/** Returns the signal groups that fill the exit of the vehicle that has stood longest. */
export const findCompetingGroups = (
  { groups }: Intersection,
  { stopped, blocked }: SharedExits,
): string[] => {
  const [starved] = stopped
    .filter(({ stoppedS }) => stoppedS > MAX_WAIT_AT_RED_S && stoppedS < SHARED_EXIT_S)
    .filter(({ greenS }) => greenS >= STUCK_AFTER_S)
    .sort((a, b) => b.stoppedS - a.stoppedS || (a.lane < b.lane ? -1 : 1));
  if (!starved) return [];
  const exits = groups
    .flatMap(({ id, movements = [] }) => (starved.groups.includes(id) ? movements : []))
    .filter(({ from }) => from === starved.lane)
    .map(({ to }) => streetOf(to));
  const competes = ({ from, to }: { from: string; to: string }) =>
    streetOf(from) !== streetOf(starved.lane) &&
    exits.includes(streetOf(to)) &&
    blocked.some(({ lane }) => lane === from);
  return groups
    .filter(({ id, movements }) => !starved.groups.includes(id) && movements?.some(competes))
    .map(({ id }) => id);
};
