/**
 * The public API for running a SUMO scenario. It returns a stable subset of the internal result.
 */

import type { ImportWarning } from '../../formats/import/import-result.ts';
import type { KeptProgram } from '../../formats/sumo/import/kept-programs.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { formatSystemError } from '../../runtime/files/system-errors.ts';
import type { DetectionNote } from './detection/detection-notes.ts';
import type { SimulatedFailure } from './detection/failed-sensors.ts';
import type { DriveOptions } from './drive-options.ts';
import { type DriveOutcome, drive } from './drive-run.ts';
import { prepareDrive } from './drive-setup.ts';
import type { PlanOutcome } from './plan-choice.ts';
import type { RequestOutcome } from './request-types.ts';
import type { EndToEnd, IntersectionDelay, MovementDelay } from './summary/output-figures.ts';
import { countPedestrians, type RiskCounts } from './summary/risk-counts.ts';
import type { ClassDelay, VehicleAccount } from './summary/run-figures.ts';

/** The result of a SUMO run. `atS` is in seconds since the start of the scenario. */
export interface DriveResult extends RequestOutcome {
  readonly vehicles: VehicleAccount & {
    /** All vehicles that were scheduled to depart. */
    readonly count: number;
    readonly arrived: number;
    /** Vehicles that could not enter the network. */
    readonly undeparted: number;
    /**
     * Time loss plus departure delay, averaged over all vehicles, as the RESCO benchmark defines
     * it.
     */
    readonly meanDelayS: number;
    /** The mean trip duration of the vehicles that departed. */
    readonly meanTripS: number;
    /** The mean waiting time of the vehicles that departed. */
    readonly meanWaitingS: number;
    /** The mean number of stops of the vehicles that departed. */
    readonly meanStops: number;
    /**
     * The percentage of vehicles that would have reached a signal during green at free-flow speed.
     */
    readonly arrivalsOnGreenPercent: number;
    readonly co2Kg: number;
    readonly teleports: number;
    readonly collisions: number;
    /** False if `collisions` omits collisions inside junctions. */
    readonly junctionCollisionsChecked: boolean;
    readonly emergencyStops: number;
  };
  /** Stranded turns and the other risks at all signals, with the traffic that was exposed to them. */
  readonly riskCounts: Readonly<RiskCounts>;
  /** The ids of the traffic lights that Greenwave controlled. */
  readonly controlledLights?: readonly string[];
  /** The lights that stayed with SUMO, because sensors should not control them. */
  readonly keptPrograms?: readonly KeptProgram[];
  /** The plans that ran. Only set if the plans of a district file had an effect. */
  readonly plan?: PlanOutcome;
  /** The delay of each vehicle class, ordered by the number of vehicles. */
  readonly classes: readonly ClassDelay[];
  /** The delay and the queues at each traffic light and its approaches. */
  readonly intersections: readonly IntersectionDelay[];
  /** The delay and the queue of each movement, if the scenario was built from a Synchro file. */
  readonly movements?: readonly MovementDelay[];
  /** The trips along the whole street that passes the most traffic lights, if there were any. */
  readonly endToEnd?: EndToEnd;
  /** People in vehicles. Only set if the scenario has a `personNumber` or persons who ride. */
  readonly occupants?: { readonly count: number; readonly meanDelayS: number };
  readonly pedestrians: {
    readonly count: number;
    /** The mean time loss of those who walk in SUMO's network. */
    readonly meanDelayS: number;
    /** The mean time that a pedestrian waited at signalised crossings. */
    readonly meanWaitingS: number;
    /** The longest time that a pedestrian waited at a single crossing. */
    readonly maxWaitingS: number;
  };
  /** The longest time that a signal stayed red while a vehicle or pedestrian was waiting. */
  readonly maxRedWaitS: number;
  /** The number of safety violations. It is 0 for a safe run. */
  readonly violationCount: number;
  /** Descriptions of the first ten safety violations. */
  readonly violations: readonly string[];
  /** The injected faults and the recoveries from them. */
  readonly faults: readonly { readonly atS: number; readonly description: string }[];
  /** The leader of each district at the start, and each leader that was elected later. */
  readonly leaders: readonly {
    readonly atS: number;
    readonly leader: string;
    readonly term: number;
    /**
     * The name of the leader's district. Only set if the network was split into several districts.
     */
    readonly district?: string;
  }[];
  /** The total time in which a district had no leader. */
  readonly leaderlessS: number;
  /** The periods in which an intersection was flashing. */
  readonly flashingPeriods: readonly {
    readonly intersection: string;
    readonly atS: number;
    readonly durationS: number;
  }[];
  /** The sensors that were dead or stuck, as the modifiers of `sensing` selected them. */
  readonly failedSensors: readonly SimulatedFailure[];
  /** How the detection relates to the detectors of the scenario's Synchro file, if it has one. */
  readonly detectionNotes?: readonly DetectionNote[];
  /** The warnings from importing the scenario's network. */
  readonly importWarnings: readonly ImportWarning[];
  /** The first SUMO warning of each kind, with the number of warnings of that kind. */
  readonly sumoWarnings: readonly { readonly message: string; readonly count: number }[];
  /** The name and version that SUMO reports. Its emission model depends on the version. */
  readonly sumoVersion: string;
}

/**
 * Runs a SUMO scenario with its traffic lights controlled by simulated Greenwave nodes, as
 * `greenwave drive` does. SUMO must be on `PATH` or in `SUMO_HOME`. The same scenario, options and
 * SUMO version give the same result.
 *
 * @param file - The path of a SUMO configuration (`.sumocfg`).
 * @param options - The control strategy, the signal times and the faults to inject.
 * @returns Traffic statistics, safety violations and the effects of the faults. An unsafe run does
 * not throw: check `violationCount`.
 * @throws `OperatorError` if an option or the scenario is invalid, a file cannot be read or
 * written, or SUMO is missing or fails.
 * @example
 * ```ts
 * import { driveScenario } from 'greenwave/sumo';
 *
 * const result = await driveScenario('town.sumocfg', { amberS: 3, killNodes: ['leader@600'] });
 * console.log(result.vehicles.meanDelayS, result.violationCount);
 * ```
 */
export const driveScenario = async (
  file: string,
  options: DriveOptions = {},
): Promise<DriveResult> => {
  const importWarnings: ImportWarning[] = [];
  try {
    const outcome = await asOperatorError(async () =>
      drive(await prepareDrive(file, options, (warnings) => importWarnings.push(...warnings))),
    );
    return toDriveResult(outcome, importWarnings);
  } catch (error) {
    const message = formatSystemError(error);
    throw message === undefined ? error : new OperatorError(message);
  }
};

const toDriveResult = (
  outcome: DriveOutcome,
  importWarnings: readonly ImportWarning[],
): DriveResult => ({
  vehicles: {
    count: outcome.vehicles,
    arrived: outcome.arrived,
    undeparted: outcome.waitingOutside,
    meanDelayS: outcome.meanDelayS,
    meanTripS: outcome.meanTripS,
    meanWaitingS: outcome.meanWaitingS,
    meanStops: outcome.meanStops,
    arrivalsOnGreenPercent: outcome.arrivalsOnGreenPercent,
    co2Kg: outcome.co2Kg,
    teleports: outcome.teleports,
    collisions: outcome.collisions,
    junctionCollisionsChecked: outcome.junctionCollisionsChecked,
    emergencyStops: outcome.emergencyStops,
    loaded: outcome.loaded,
    discarded: outcome.discarded,
    removed: outcome.removed,
    skipped: outcome.skipped,
    notDue: outcome.notDue,
    unmeasured: outcome.unmeasured,
  },
  riskCounts: outcome.riskCounts,
  controlledLights: outcome.controlledLights,
  keptPrograms: outcome.keptPrograms,
  ...(outcome.plan && { plan: outcome.plan }),
  classes: outcome.classes,
  intersections: outcome.intersections,
  ...(outcome.movements && { movements: outcome.movements }),
  ...(outcome.endToEnd && { endToEnd: outcome.endToEnd }),
  ...(outcome.occupants !== undefined && {
    occupants: { count: outcome.occupants, meanDelayS: outcome.meanOccupantDelayS ?? 0 },
  }),
  pedestrians: {
    count: countPedestrians(outcome),
    meanDelayS: outcome.meanPeopleDelayS,
    meanWaitingS: outcome.meanPeopleWaitingS,
    maxWaitingS: outcome.longestPeopleWaitingS,
  },
  maxRedWaitS: outcome.longestRedS,
  violationCount: outcome.unsafe,
  violations: outcome.findings,
  faults: outcome.deeds.map(({ atS, what }) => ({ atS, description: what })),
  leaders: outcome.leaders,
  leaderlessS: outcome.leaderlessS,
  flashingPeriods: outcome.flashing.map(({ intersection, atS, forS }) => ({
    intersection,
    atS,
    durationS: forS,
  })),
  failedSensors: outcome.failedSensors,
  ...(outcome.detectionNotes && { detectionNotes: outcome.detectionNotes }),
  ...(outcome.controller && { controller: outcome.controller }),
  ...(outcome.calls && { calls: outcome.calls }),
  importWarnings,
  sumoWarnings: outcome.warnings,
  sumoVersion: outcome.sumo,
});
