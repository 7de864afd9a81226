/** The position of a vehicle in a simulation, used for the statistics and diagrams of a run. */

/** A vehicle and the signal group that it comes to next. */
export interface Sighting {
  readonly vehicle: string;
  readonly intersection: string;
  readonly group: string;
  /** The distance to the stop line. In metres. */
  readonly distanceM: number;
  readonly speedMps: number;
}
