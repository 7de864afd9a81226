/**
 * Lets simulated transit vehicles call priority, and emergency vehicles preemption, with the log
 * commands that `greenwave priority` and `greenwave preempt` use. A vehicle checks in ahead of its
 * next signal, once it has served any stop before it, and checks out when it has crossed the stop
 * line.
 */

import type { CommandOutcome } from '../../../actors/district/node/command-submitter.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { CallOptions, CallSummary } from './call-types.ts';
import type { DetailedVehicle } from './vehicle-details.ts';

/** A vehicle checks in at this travel time from the stop line, at the speed limit. */
const CHECK_IN_S = 20;
/** A transit call is short and renewed, so that a lost check-out does not hold a green for long. */
const PRIORITY_S = 15;
const RENEWAL_S = 10;
/** A transit call is updated if the vehicle's arrival has moved by more than this. */
const ARRIVAL_TOLERANCE_S = 3;
/** A preemption is not renewed, so that a vehicle that is stuck does not block the other streets. */
const PREEMPTION_S = 60;
const ACCELERATION_MPS2 = 1.2;
const DEFAULT_SPEED_MPS = 13.9;

export type Submit = (
  intersection: string,
  command: Command,
  done: (outcome: CommandOutcome) => void,
) => void;

interface CheckIn {
  readonly id: string;
  readonly intersection: string;
  readonly group: string;
  readonly isTransit: boolean;
  readonly sentS: number;
  readonly arrivalS: number;
}

export class VehicleCalls {
  readonly #options: CallOptions;
  readonly #intersections: ReadonlyMap<string, Intersection>;
  readonly #checkIns = new Map<string, CheckIn>();
  readonly #counts = { priority: 0, preemption: 0, uncommitted: 0 };

  constructor(intersections: readonly Intersection[], options: CallOptions) {
    this.#options = options;
    this.#intersections = new Map(intersections.map((one) => [one.id, one]));
  }

  /** Submits the commands that follow from the vehicles' positions at `timeS`. */
  update(vehicles: readonly DetailedVehicle[], timeS: number, submit: Submit): void {
    const { priority, preemption } = this.#options;
    const calling = new Map(
      vehicles
        .filter(({ role }) => (role === 'transit' ? priority : role === 'emergency' && preemption))
        .filter(({ stopsFirst }) => !stopsFirst)
        .map((one) => [one.vehicle, one]),
    );
    for (const [vehicle, checkIn] of this.#checkIns) {
      const { intersection, group } = calling.get(vehicle) ?? {};
      if (intersection === checkIn.intersection && group === checkIn.group) continue;
      this.#checkIns.delete(vehicle);
      submit(checkIn.intersection, toCheckOutCommand(checkIn), () => {});
    }
    for (const vehicle of calling.values()) this.#call(vehicle, timeS, submit);
  }

  summarise(): CallSummary {
    return { ...this.#counts };
  }

  #call(observed: DetailedVehicle, timeS: number, submit: Submit): void {
    const { vehicle, intersection, group, role, distanceM } = observed;
    const limitMps = this.#speedLimitOf(observed);
    const arrivalS = timeS + estimateTravelS(observed, limitMps);
    const earlier = this.#checkIns.get(vehicle);
    if (earlier) {
      const isCurrent =
        timeS - earlier.sentS < RENEWAL_S &&
        Math.abs(arrivalS - earlier.arrivalS) <= ARRIVAL_TOLERANCE_S;
      if (!earlier.isTransit || isCurrent) return;
      const updated = { ...earlier, sentS: timeS, arrivalS };
      this.#checkIns.set(vehicle, updated);
      submit(intersection, toCallCommand(updated), () => {});
      return;
    }
    if (distanceM > CHECK_IN_S * limitMps) return;
    const [counts, isTransit] = [this.#counts, role === 'transit'];
    const kind = isTransit ? 'priority' : 'preemption';
    counts[kind] += 1;
    counts.uncommitted += 1;
    const checkIn = {
      id: `${kind}-${counts[kind]}`,
      intersection,
      group,
      isTransit,
      sentS: timeS,
      arrivalS,
    };
    this.#checkIns.set(vehicle, checkIn);
    submit(intersection, toCallCommand(checkIn), ({ outcome }) => {
      if (outcome === 'committed') counts.uncommitted -= 1;
    });
  }

  #speedLimitOf({ intersection, group }: DetailedVehicle): number {
    const { groups = [], lanes = [] } = this.#intersections.get(intersection) ?? {};
    const from = groups.find(({ id }) => id === group)?.movements?.[0]?.from;
    return lanes.find(({ id }) => id === from)?.speedMps ?? DEFAULT_SPEED_MPS;
  }
}

/** Returns the time to the stop line for a vehicle that accelerates to the speed limit. */
const estimateTravelS = ({ distanceM, speedMps }: DetailedVehicle, limitMps: number): number => {
  const fromMps = Math.min(Math.max(0, speedMps), limitMps);
  const toMps = Math.min(limitMps, Math.sqrt(fromMps ** 2 + 2 * ACCELERATION_MPS2 * distanceM));
  const acceleratingM = (toMps ** 2 - fromMps ** 2) / (2 * ACCELERATION_MPS2);
  return (toMps - fromMps) / ACCELERATION_MPS2 + Math.max(0, distanceM - acceleratingM) / limitMps;
};

const toCallCommand = ({
  id,
  intersection,
  group,
  isTransit,
  sentS,
  arrivalS,
}: CheckIn): Command => {
  if (!isTransit) return { kind: 'preempt.call', id, intersection, group, forS: PREEMPTION_S };
  const etaS = Math.round((arrivalS - sentS) * 10) / 10;
  return { kind: 'priority.call', id, intersection, group, forS: PRIORITY_S, etaS };
};

const toCheckOutCommand = ({ id, intersection, group, isTransit }: CheckIn): Command =>
  isTransit
    ? { kind: 'priority.call', id, intersection, group, forS: 1, checksOut: true }
    : { kind: 'preempt.clear', id };
