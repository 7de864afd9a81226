/** The figures that are read from each of SUMO's outputs. `run-figures.ts` combines them. */

export interface Trips {
  /** Number of vehicles that were scheduled to depart. */
  readonly vehicles: number;
  readonly arrived: number;
  /** Number of vehicles that could not be inserted into the network. */
  readonly waitingOutside: number;
  readonly meanDelayS: number;
  /**
   * Mean trip duration of the vehicles that departed. `meanWaitingS` and `meanStops` cover the same
   * vehicles.
   */
  readonly meanTripS: number;
  readonly meanWaitingS: number;
  readonly meanStops: number;
  /** Total CO₂ emissions of all vehicles up to the end of the run. */
  readonly co2Kg: number;
  /** Number of pedestrians. `meanPeopleDelayS` is their mean time loss on completed walks. */
  readonly people: number;
  readonly meanPeopleDelayS: number;
}

export interface Statistics {
  readonly teleports: number;
  readonly collisions: number;
  readonly emergencyStops: number;
}

/** SUMO's own totals at the end of a run. */
export interface VehicleCounts {
  readonly loaded: number;
  readonly inserted: number;
  readonly waiting: number;
}

export interface ClassSums {
  vehicles: number;
  departed: number;
  delayS: number;
  stops: number;
  occupants: number;
  occupantDelayS: number;
  /** Vehicles that SUMO removed on their way, and the sum of the times at which it did. */
  removed: number;
  removalTimesS: number;
  /** The same, weighted by the number of occupants. */
  removedOccupants: number;
  occupantRemovalTimesS: number;
}

/** Sums from which the delay by class and per person is computed. */
export interface TripDetails {
  readonly classes: Map<string, ClassSums>;
  /** Rides of simulated persons, and their total time loss. */
  rides: number;
  rideDelayS: number;
  hasOccupancy: boolean;
  /** The total departure delay of the vehicles that entered on each edge. */
  readonly entryDelaysS: Map<string, number>;
  /** The wait of each vehicle that never entered, by its id. */
  readonly undepartedS: Map<string, number>;
  /** The vehicles of the whole run. The end of the run dates those that never entered. */
  readonly departures: Map<
    string,
    { readonly dueS: number | undefined; readonly hasArrived: boolean }
  >;
  /** Vehicles that were due during the warm-up, and are not measured. */
  warmUpVehicles: number;
}

export interface Discards {
  /** Vehicles that exceeded `max-depart-delay`. */
  readonly timedOut: number;
  /** Their total delay if they had kept waiting until the end of the run. */
  readonly timedOutDelayS: number;
  /** Vehicles that SUMO deleted for any other reason. */
  readonly skipped: number;
  /** The time at which the run ended. */
  readonly endS: number;
}

export interface ApproachDelay {
  /** The compass direction that the traffic comes from, such as `N` or `SW`. */
  readonly name: string;
  /** The name of the street, if the network has one. */
  readonly street?: string;
  /** The SUMO edge that ends at the stop line. */
  readonly edge: string;
  /** Vehicles that used the approach or waited to enter it, even if they never crossed the stop line. */
  readonly vehicles: number;
  /** Time loss on the approach and inside the junction, plus the wait to enter, per vehicle. */
  readonly meanDelayS: number;
  /** The number of stopped vehicles on all lanes of the approach, averaged over the run. */
  readonly meanQueueVehicles: number;
  /** The 95th percentile of the queue's five-second means. */
  readonly p95QueueVehicles: number;
  /** The largest of the queue's five-second means. */
  readonly maxQueueVehicles: number;
}

export interface IntersectionDelay {
  /** The id of the traffic light in SUMO. */
  readonly id: string;
  readonly vehicles: number;
  /** Time loss on all approaches, per vehicle. */
  readonly meanDelayS: number;
  readonly approaches: readonly ApproachDelay[];
}

/** One movement of a scenario that was built from a Synchro file. */
export interface MovementDelay {
  readonly node: string;
  /** The column of the Synchro file, such as `NBL`. */
  readonly movement: string;
  /** The SUMO edge that ends at the stop line. */
  readonly edge: string;
  readonly countedVph: number;
  /** Vehicles that were due to make the movement, even if they never crossed the stop line. */
  readonly vehicles: number;
  /** Vehicles that would have passed by the end of the run without any delay, but have not. */
  readonly unserved: number;
  /** The time lost from the previous signal, or from the time of departure, to the junction's exit. */
  readonly meanDelayS: number;
  /** The 95th percentile of the queue's length per lane. */
  readonly p95QueueM: number;
}

/** The completed trips from one end of a corridor to the other, in both directions. */
export interface EndToEnd {
  /** The ids of the corridor's traffic lights, in order. */
  readonly lights: readonly string[];
  readonly vehicles: number;
  /** The mean trip duration, including the wait to enter the network. */
  readonly meanTripS: number;
  readonly meanStops: number;
  /** The same figures for each direction that has a trip, with its first and last light. */
  readonly directions: readonly {
    readonly from: string;
    readonly to: string;
    readonly vehicles: number;
    readonly meanTripS: number;
    readonly meanStops: number;
  }[];
}

export interface CompletedTrip {
  readonly departEdge: string;
  readonly arrivalEdge: string;
  readonly durationS: number;
  readonly stops: number;
}
