/**
 * Decides when the first vehicle of a lane may cross its stop line, based on the lamp states. No
 * vehicle runs a red light. A vehicle with a permissive green waits for a gap, and clears the
 * intersection during amber at the latest. At flashing or dark signals, vehicles cross one at a
 * time.
 */

import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { dot } from './approaches.ts';
import type { Lane, Turn } from './roads.ts';
import {
  ALL_WAY_MS,
  GAP_S,
  HEADWAY_MS,
  LOST_MS,
  type Queue,
  STEP_MS,
  type Vehicle,
} from './vehicle.ts';

interface Signal {
  readonly group: Group;
  lamp: Lamp;
  sinceMs: number;
  /** True if the signal group's most recent green was permissive. */
  isYielding: boolean;
}

/** The traffic that has priority over a turn. */
interface Priority {
  /** Turns to yield to during a permissive green, or if the district file lists no movements. */
  readonly before: readonly Turn[];
  /** Turns to yield to while the signal is flashing or dark. */
  readonly conflicting: readonly Turn[];
  /**
   * Pedestrian signal groups that the turn crosses. Vehicles discharge at half the saturation flow
   * while pedestrians may be crossing.
   */
  readonly walks: readonly string[];
}

export class StopLine {
  readonly #signals: ReadonlyMap<string, Signal>;
  readonly #priorities: ReadonlyMap<Turn, Priority>;
  readonly #queueOf: (lane: Lane) => Queue;
  /**
   * Earliest time at which the next vehicle may cross while the intersection operates as an all-way
   * stop.
   */
  #allWayMs = Number.NEGATIVE_INFINITY;

  constructor(intersection: Intersection, lanes: readonly Lane[], queueOf: (lane: Lane) => Queue) {
    // All lamps are red until the first report.
    this.#signals = new Map(
      intersection.groups.map((group) => [
        group.id,
        { group, lamp: 'red', sinceMs: Number.NEGATIVE_INFINITY, isYielding: false },
      ]),
    );
    this.#priorities = prioritiesOf(intersection, lanes);
    this.#queueOf = queueOf;
  }

  /** Sets the lamp states from `atMs` onwards. */
  show(lamps: Lamps, atMs: number): void {
    for (const [id, lamp] of Object.entries(lamps)) {
      const signal = this.#signals.get(id);
      if (!signal || signal.lamp === lamp) continue;
      if (lamp === 'green' || lamp === 'greenPermissive') {
        signal.isYielding = lamp === 'greenPermissive';
      }
      // A change between protected and permissive green does not restart the green interval.
      if (!(isGo(lamp) && isGo(signal.lamp))) signal.sinceMs = atMs;
      signal.lamp = lamp;
    }
  }

  /**
   * Returns the time at which the lane's first vehicle crosses during the step that starts at
   * `nowMs`, or undefined if it cannot cross in that step.
   */
  passes(queue: Queue, nowMs: number): number | undefined {
    const [first] = queue.vehicles;
    const { turn } = first ?? {};
    const signal = turn && this.#signals.get(turn.group);
    const priority = turn && this.#priorities.get(turn);
    if (!first || !turn || !signal || !priority) return undefined;
    const { lengthM, speedMps } = turn.lane.road;
    const stands = first.speedMps === 0 && first.m >= lengthM;
    const slow = priority.walks.some((id) => isTaken(this.#signals.get(id)?.lamp)) ? 2 : 1;
    const atMs = Math.max(
      nowMs + ((lengthM - first.m) / speedMps) * 1000,
      queue.passedMs + HEADWAY_MS * slow,
    );
    const from = this.#startMs({ signal, turn, priority, stands, nowMs });
    if (from === undefined) return undefined;
    const passesMs = Math.max(atMs, from);
    return passesMs < this.#endMs(signal, nowMs) ? passesMs : undefined;
  }

  /** Records that a vehicle has crossed the stop line. */
  passed(turn: Turn, atMs: number): void {
    const lamp = this.#signals.get(turn.group)?.lamp;
    if (lamp && isFlashing(lamp)) this.#allWayMs = atMs + ALL_WAY_MS;
  }

  /**
   * Returns the earliest crossing time that the signal and the priority rules allow, or undefined
   * if the vehicle must wait.
   */
  #startMs({ signal, turn, priority, stands, nowMs }: CrossingAttempt): number | undefined {
    const { lamp, sinceMs, isYielding } = signal;
    switch (lamp) {
      case 'green':
      case 'greenPermissive': {
        if (lamp === 'greenPermissive' && this.#isTaken(priority.before)) return undefined;
        if (turn.isGuessed && this.#isTaken(priority.before)) return undefined;
        const free = stands ? sinceMs + LOST_MS : nowMs;
        const yields = lamp === 'greenPermissive' || turn.isGuessed;
        return yields ? Math.max(free, this.#lastMs(priority.before)) : free;
      }
      case 'amber':
        // On amber, only a vehicle that was waiting in the intersection for a gap may still cross.
        if (!stands || !(isYielding || (turn.isGuessed && priority.before.length > 0))) {
          return undefined;
        }
        if (this.#isTaken(priority.before)) return undefined;
        return Math.max(nowMs, this.#lastMs(priority.before));
      case 'flashingAmber':
      case 'flashingRed':
      case 'dark': {
        const rivals = priority.conflicting.filter((foe) => this.#lampOf(foe) === 'flashingAmber');
        if (lamp === 'flashingAmber' && rivals.length === 0) return nowMs;
        if (!stands || this.#isTaken(priority.conflicting)) return undefined;
        if (lamp !== 'flashingAmber' && rivals.some((foe) => this.#comes(foe))) return undefined;
        return Math.max(nowMs, this.#allWayMs);
      }
      default:
        return undefined;
    }
  }

  /**
   * Returns the latest permitted crossing time in this step. A green may end at any time, but is
   * always followed by a full amber.
   */
  #endMs({ lamp, sinceMs, group }: Signal, nowMs: number): number {
    const stepMs = nowMs + STEP_MS;
    const amberMs = group.amberS * 1000;
    if (isGo(lamp)) return Math.min(stepMs, nowMs + amberMs);
    return lamp === 'amber' ? Math.min(stepMs, sinceMs + amberMs) : stepMs;
  }

  #lampOf({ group }: Turn): Lamp | undefined {
    return this.#signals.get(group)?.lamp;
  }

  /** True if a vehicle is approaching on green for any of the given priority turns. */
  #isTaken(turns: readonly Turn[]): boolean {
    return turns.some((turn) => isGo(this.#lampOf(turn)) && this.#comes(turn));
  }

  /**
   * Returns the time at which the last priority vehicle crossed, which may be later in the current
   * step.
   */
  #lastMs(turns: readonly Turn[]): number {
    return Math.max(
      Number.NEGATIVE_INFINITY,
      ...turns.map(({ lane }) => this.#queueOf(lane).passedMs),
    );
  }

  /**
   * True if a vehicle that makes the given turn will reach the stop line within the critical gap.
   */
  #comes(turn: Turn): boolean {
    const { vehicles, isBlocked } = this.#queueOf(turn.lane);
    if (isBlocked) return false;
    const { lengthM, speedMps } = turn.lane.road;
    const withinM = lengthM - GAP_S * speedMps;
    for (const vehicle of vehicles) {
      if (vehicle.m < withinM) return false;
      if (vehicle.turn === turn) return true;
      if (waits(vehicle, lengthM)) return false;
    }
    return false;
  }
}

interface CrossingAttempt {
  readonly signal: Signal;
  readonly turn: Turn;
  readonly priority: Priority;
  readonly stands: boolean;
  readonly nowMs: number;
}

/**
 * True if the vehicle is waiting at the stop line for a gap to turn, which blocks the vehicles
 * behind it.
 */
const waits = ({ m, speedMps, turn }: Vehicle, lengthM: number): boolean =>
  speedMps === 0 && m >= lengthM && (turn?.direction === 'l' || turn?.direction === 't');

const isGo = (lamp: Lamp | undefined): boolean => lamp === 'green' || lamp === 'greenPermissive';

const isFlashing = (lamp: Lamp): boolean =>
  lamp === 'flashingAmber' || lamp === 'flashingRed' || lamp === 'dark';

/** True if pedestrians may be on the crossing in the given lamp state. */
const isTaken = (lamp: Lamp | undefined): boolean => isGo(lamp) || lamp === 'amber';

const prioritiesOf = (
  { conflicts, yields, groups }: Intersection,
  lanes: readonly Lane[],
): Map<Turn, Priority> => {
  const turns = lanes.flatMap((lane) => lane.turns);
  const walkers = new Set(groups.filter(({ kind }) => kind === 'pedestrian').map(({ id }) => id));
  return new Map(
    turns.map((turn): [Turn, Priority] => {
      const yieldsTo = yields.flatMap(([from, to]) => (from === turn.group ? [to] : []));
      const foes = [...conflicts, ...yields].flatMap(([a, b]) =>
        a === turn.group ? [b] : b === turn.group ? [a] : [],
      );
      const oncoming = turns.filter((other) => isOncoming(turn, other));
      const before = turns.filter(({ group }) => yieldsTo.includes(group));
      return [
        turn,
        {
          before: [...before, ...oncoming],
          conflicting: [...turns.filter(({ group }) => foes.includes(group)), ...oncoming],
          walks: yieldsTo.filter((id) => walkers.has(id)),
        },
      ];
    }),
  );
};

/**
 * True if `turn` must yield to `other` as oncoming traffic. Applies to left turns and U-turns if
 * the district file lists no movements.
 */
const isOncoming = (turn: Turn, other: Turn): boolean => {
  if (!turn.isGuessed || turn.direction === 's' || turn.direction === 'r') return false;
  if (other.direction === 'l' || other.direction === 't') return false;
  return dot(turn.lane.towards, other.lane.towards) < OPPOSITE;
};
const OPPOSITE = -Math.cos(Math.PI / 4);
