/**
 * Combines SUMO's outputs into the figures of a run, and accounts for every vehicle that SUMO
 * loaded. A vehicle that congestion removes from the simulation counts as waiting until the end of
 * the run, like one that could not depart, so that no control gains by keeping traffic out.
 */
import type {
  Discards,
  EndToEnd,
  IntersectionDelay,
  MovementDelay,
  Statistics,
  TripDetails,
  Trips,
  VehicleCounts,
} from './output-figures.ts';
import type { RiskCounts } from './risk-counts.ts';

/** `loaded` is the sum of `vehicles`, `skipped`, `notDue` and `unmeasured`. */
export interface VehicleAccount {
  readonly loaded: number;
  /** Vehicles that SUMO deleted after `max-depart-delay`. They are part of `vehicles`. */
  readonly discarded: number;
  /** Vehicles that SUMO removed after a collision or a jam. They are part of `vehicles`. */
  readonly removed: number;
  /** Vehicles that SUMO left out because of `scale` or an invalid route. */
  readonly skipped: number;
  /** Vehicles that were scheduled to depart after the end of the run. */
  readonly notDue: number;
  /** Vehicles for which the scenario disables SUMO's trip output in a way that cannot be undone. */
  readonly unmeasured: number;
}

/** The delay of one of SUMO's vehicle classes (`vClass`). */
export interface ClassDelay {
  /** Such as `passenger`, `bus` or `emergency`; `discarded` for vehicles of unknown class. */
  readonly vehicleClass: string;
  readonly vehicles: number;
  readonly meanDelayS: number;
  readonly meanStops: number;
}

export interface RunFigures extends Trips, Statistics, VehicleAccount {
  /** Ordered by the number of vehicles, largest first. */
  readonly classes: readonly ClassDelay[];
  /** People in vehicles. Present if the scenario has a `personNumber` or persons who ride. */
  readonly occupants?: number;
  readonly meanOccupantDelayS?: number;
  /** Present if vehicles travelled the street that passes the most traffic lights. */
  readonly endToEnd?: EndToEnd;
  /** False if `collisions` omits collisions inside junctions. */
  readonly junctionCollisionsChecked: boolean;
  /** Absent if SUMO ran alone, as in a retiming. */
  readonly riskCounts?: RiskCounts;
  /** Empty unless the breakdown by intersection was requested. */
  readonly intersections: readonly IntersectionDelay[];
  /** Present with that breakdown, if the scenario was built from a Synchro file. */
  readonly movements?: readonly MovementDelay[];
}

interface Outputs {
  readonly trips: Trips;
  readonly details: TripDetails;
  readonly counts: VehicleCounts;
  readonly discards: Discards;
  /** Vehicles that left before a saved state or belong to the warm-up, which `counts` includes. */
  readonly endedBefore: number;
}

export const accountForVehicles = ({ trips, details, counts, discards, endedBefore }: Outputs) => {
  const { timedOut, timedOutDelayS, skipped, endS } = discards;
  const vehicles = trips.vehicles + timedOut;
  const due = counts.inserted - endedBefore + counts.waiting;
  const unmeasured = Math.max(0, due - trips.vehicles);
  const accounted = vehicles + skipped + unmeasured;
  const notDue = Math.max(0, counts.loaded - endedBefore - accounted);
  const groups = [...details.classes].map(([vehicleClass, sums]) => ({
    vehicleClass,
    ...sums,
    delayS: sums.delayS + sums.removed * endS - sums.removalTimesS,
    occupantDelayS: sums.occupantDelayS + sums.removedOccupants * endS - sums.occupantRemovalTimesS,
  }));
  const total = (key: 'delayS' | 'removed' | 'occupants' | 'occupantDelayS') =>
    groups.reduce((sum, group) => sum + group[key], 0);
  const classes = groups.map(
    (group): ClassDelay => ({
      vehicleClass: group.vehicleClass,
      vehicles: group.vehicles,
      meanDelayS: group.delayS / group.vehicles,
      meanStops: group.departed > 0 ? group.stops / group.departed : 0,
    }),
  );
  if (timedOut > 0) {
    const meanDelayS = timedOutDelayS / timedOut;
    classes.push({ vehicleClass: 'discarded', vehicles: timedOut, meanDelayS, meanStops: 0 });
  }
  const occupants = total('occupants') + details.rides + timedOut;
  const occupantDelayS = total('occupantDelayS') + details.rideDelayS + timedOutDelayS;
  return {
    ...trips,
    vehicles,
    meanDelayS: vehicles > 0 ? (total('delayS') + timedOutDelayS) / vehicles : 0,
    loaded: accounted + notDue,
    discarded: timedOut,
    removed: total('removed'),
    skipped,
    notDue,
    unmeasured,
    classes: classes.sort((a, b) => b.vehicles - a.vehicles),
    ...(details.hasOccupancy && { occupants, meanOccupantDelayS: occupantDelayS / occupants }),
  };
};
