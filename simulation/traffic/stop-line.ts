/**
 * Decides when the first vehicle of a lane may cross its stop line, based on the lamp states. No
 * vehicle runs a red light. A vehicle with a permissive green waits for a gap, and clears the
 * intersection during amber at the latest. At flashing or dark signals, vehicles cross one at a
 * time.
 */

import { isGreen, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { dot } from './approaches.ts';
import type { Lane, Turn } from './road-network.ts';
import {
  ALL_WAY_HEADWAY_MS,
  CRITICAL_GAP_S,
  HEADWAY_MS,
  type Queue,
  START_UP_LOST_TIME_MS,
  STEP_MS,
  type Vehicle,
} from './vehicle.ts';

interface Signal {
  readonly group: Group;
  lamp: Lamp;
  sinceMs: number;
  /** True if the signal group's most recent green was permissive. */
  wasPermissive: boolean;
}

/** The conflicting movements that have priority over a turning movement. */
interface Priority {
  /**
   * The conflicting movements that a vehicle must yield to. They apply during a permissive green,
   * and during any green if the district file lists no movements.
   */
  readonly priorityTurns: readonly Turn[];
  /** The conflicting movements to yield to while the signal is flashing or dark. */
  readonly conflicting: readonly Turn[];
  /**
   * Pedestrian signal groups that the turn crosses. Vehicles discharge at half the saturation flow
   * while pedestrians may be crossing.
   */
  readonly pedestrianGroups: readonly string[];
}

export class StopLine {
  readonly #signals: ReadonlyMap<string, Signal>;
  readonly #priorities: ReadonlyMap<Turn, Priority>;
  readonly #queueOf: (lane: Lane) => Queue;
  /**
   * Earliest time at which the next vehicle may cross while the intersection operates as an all-way
   * stop.
   */
  #nextAllWayCrossingMs = Number.NEGATIVE_INFINITY;

  constructor(intersection: Intersection, lanes: readonly Lane[], queueOf: (lane: Lane) => Queue) {
    // All lamps are treated as red until the first lamp state is reported.
    this.#signals = new Map(
      intersection.groups.map((group) => [
        group.id,
        { group, lamp: 'red', sinceMs: Number.NEGATIVE_INFINITY, wasPermissive: false },
      ]),
    );
    this.#priorities = computePriorities(intersection, lanes);
    this.#queueOf = queueOf;
  }

  /** Sets the lamp states from `atMs` onwards. */
  setLamps(lamps: Lamps, atMs: number): void {
    for (const [id, lamp] of Object.entries(lamps)) {
      const signal = this.#signals.get(id);
      if (!signal || signal.lamp === lamp) continue;
      if (lamp === 'green' || lamp === 'greenPermissive') {
        signal.wasPermissive = lamp === 'greenPermissive';
      }
      // A change between protected and permissive green does not restart the green interval.
      if (!(isGreen(lamp) && isGreen(signal.lamp))) signal.sinceMs = atMs;
      signal.lamp = lamp;
    }
  }

  /**
   * Returns the time at which the lane's first vehicle crosses during the step that starts at
   * `nowMs`, or undefined if it cannot cross in that step.
   */
  findCrossingTime(queue: Queue, nowMs: number): number | undefined {
    const [first] = queue.vehicles;
    const { turn } = first ?? {};
    const signal = turn && this.#signals.get(turn.group);
    const priority = turn && this.#priorities.get(turn);
    if (!first || !turn || !signal || !priority) return undefined;
    const { lengthM, speedMps } = turn.lane.road;
    const isStopped = first.speedMps === 0 && first.m >= lengthM;
    const headwayFactor = priority.pedestrianGroups.some((id) =>
      mayHavePedestrians(this.#signals.get(id)?.lamp),
    )
      ? 2
      : 1;
    const atMs = Math.max(
      nowMs + ((lengthM - first.m) / speedMps) * 1000,
      queue.passedMs + HEADWAY_MS * headwayFactor,
    );
    const earliestMs = this.#earliestCrossingMs({ signal, turn, priority, isStopped, nowMs });
    if (earliestMs === undefined) return undefined;
    const crossingMs = Math.max(atMs, earliestMs);
    return crossingMs < this.#latestCrossingMs(signal, nowMs) ? crossingMs : undefined;
  }

  /** Records that a vehicle has crossed the stop line. */
  recordCrossing(turn: Turn, atMs: number): void {
    const lamp = this.#signals.get(turn.group)?.lamp;
    if (lamp && isFlashingOrDark(lamp)) this.#nextAllWayCrossingMs = atMs + ALL_WAY_HEADWAY_MS;
  }

  /**
   * Returns the earliest crossing time that the signal and the priority rules allow, or undefined
   * if the vehicle must wait.
   */
  #earliestCrossingMs({
    signal,
    turn,
    priority,
    isStopped,
    nowMs,
  }: CrossingAttempt): number | undefined {
    const { lamp, sinceMs, wasPermissive } = signal;
    switch (lamp) {
      case 'green':
      case 'greenPermissive':
      case 'flashingGreen': {
        const mustYield = wasPermissive || turn.isGuessed;
        if (mustYield && this.#hasPriorityTraffic(priority.priorityTurns)) return undefined;
        const readyMs = isStopped ? sinceMs + START_UP_LOST_TIME_MS : nowMs;
        return mustYield
          ? Math.max(readyMs, this.#lastCrossingMs(priority.priorityTurns))
          : readyMs;
      }
      case 'amber':
        // On amber, only a vehicle that was waiting in the intersection for a gap may still cross.
        if (
          !isStopped ||
          !(wasPermissive || (turn.isGuessed && priority.priorityTurns.length > 0))
        ) {
          return undefined;
        }
        if (this.#hasPriorityTraffic(priority.priorityTurns)) return undefined;
        return Math.max(nowMs, this.#lastCrossingMs(priority.priorityTurns));
      case 'flashingAmber':
      case 'flashingRed':
      case 'dark': {
        const flashingAmberFoes = priority.conflicting.filter(
          (foe) => this.#lampOf(foe) === 'flashingAmber',
        );
        if (lamp === 'flashingAmber' && flashingAmberFoes.length === 0) return nowMs;
        if (!isStopped || this.#hasPriorityTraffic(priority.conflicting)) return undefined;
        if (
          lamp !== 'flashingAmber' &&
          flashingAmberFoes.some((foe) => this.#hasApproachingVehicle(foe))
        )
          return undefined;
        return Math.max(nowMs, this.#nextAllWayCrossingMs);
      }
      default:
        return undefined;
    }
  }

  /**
   * Returns the latest time in this simulation step at which a vehicle may cross the stop line. A
   * green may end at any time during the step, but a full amber interval always follows.
   */
  #latestCrossingMs({ lamp, sinceMs, group }: Signal, nowMs: number): number {
    const stepMs = nowMs + STEP_MS;
    const amberMs = group.amberS * 1000;
    if (isGreen(lamp)) return Math.min(stepMs, nowMs + amberMs);
    return lamp === 'amber' ? Math.min(stepMs, sinceMs + amberMs) : stepMs;
  }

  #lampOf({ group }: Turn): Lamp | undefined {
    return this.#signals.get(group)?.lamp;
  }

  /**
   * True if a vehicle with a green signal is approaching on any of the given priority movements.
   */
  #hasPriorityTraffic(turns: readonly Turn[]): boolean {
    return turns.some((turn) => isGreen(this.#lampOf(turn)) && this.#hasApproachingVehicle(turn));
  }

  /**
   * Returns the most recent time at which a vehicle on a priority movement crossed its stop line.
   * The result may be later than the start of the current simulation step.
   */
  #lastCrossingMs(turns: readonly Turn[]): number {
    return Math.max(
      Number.NEGATIVE_INFINITY,
      ...turns.map(({ lane }) => this.#queueOf(lane).passedMs),
    );
  }

  /**
   * True if a vehicle on the given turning movement will reach the stop line in less than the
   * critical gap time.
   */
  #hasApproachingVehicle(turn: Turn): boolean {
    const { vehicles, isBlocked } = this.#queueOf(turn.lane);
    if (isBlocked) return false;
    const { lengthM, speedMps } = turn.lane.road;
    const withinM = lengthM - CRITICAL_GAP_S * speedMps;
    for (const vehicle of vehicles) {
      if (vehicle.m < withinM) return false;
      if (vehicle.turn === turn) return true;
      if (isWaitingForGap(vehicle, lengthM)) return false;
    }
    return false;
  }
}

interface CrossingAttempt {
  readonly signal: Signal;
  readonly turn: Turn;
  readonly priority: Priority;
  readonly isStopped: boolean;
  readonly nowMs: number;
}

/**
 * True if the vehicle is waiting at the stop line for a gap to turn, which blocks the vehicles
 * behind it.
 */
const isWaitingForGap = ({ m, speedMps, turn }: Vehicle, lengthM: number): boolean =>
  speedMps === 0 && m >= lengthM && (turn?.direction === 'l' || turn?.direction === 't');

const isFlashingOrDark = (lamp: Lamp): boolean =>
  lamp === 'flashingAmber' || lamp === 'flashingRed' || lamp === 'dark';

/** True if pedestrians may be on the crossing in the given lamp state. */
const mayHavePedestrians = (lamp: Lamp | undefined): boolean => isGreen(lamp) || lamp === 'amber';

const computePriorities = (
  { conflicts, yields, groups }: Intersection,
  lanes: readonly Lane[],
): Map<Turn, Priority> => {
  const turns = lanes.flatMap((lane) => lane.turns);
  const pedestrianGroupIds = new Set(
    groups.filter(({ kind }) => kind === 'pedestrian').map(({ id }) => id),
  );
  return new Map(
    turns.map((turn): [Turn, Priority] => {
      const yieldsTo = yields.flatMap(([from, to]) => (from === turn.group ? [to] : []));
      const foes = [...conflicts, ...yields].flatMap(([a, b]) =>
        a === turn.group ? [b] : b === turn.group ? [a] : [],
      );
      const oncoming = turns.filter((other) => isOncoming(turn, other));
      const priorityTurns = turns.filter(({ group }) => yieldsTo.includes(group));
      return [
        turn,
        {
          priorityTurns: [...priorityTurns, ...oncoming],
          conflicting: [...turns.filter(({ group }) => foes.includes(group)), ...oncoming],
          pedestrianGroups: yieldsTo.filter((id) => pedestrianGroupIds.has(id)),
        },
      ];
    }),
  );
};

/**
 * True if `other` is oncoming traffic to which `turn` must yield. This default rule applies to left
 * turns and U-turns when the district file lists no movements.
 */
const isOncoming = (turn: Turn, other: Turn): boolean => {
  if (!turn.isGuessed || turn.direction === 's' || turn.direction === 'r') return false;
  if (other.direction === 'l' || other.direction === 't') return false;
  return dot(turn.lane.towards, other.lane.towards) < OPPOSITE_COSINE;
};
const OPPOSITE_COSINE = -Math.cos(Math.PI / 4);
