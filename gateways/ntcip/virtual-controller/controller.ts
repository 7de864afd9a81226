/**
 * A virtual NTCIP 1202 controller, without a clock or a socket. It advances only when it is
 * stepped, so tests run it in virtual time. It shares no code with the NTCIP client, so that a
 * misreading of the standard in one of them cannot hide itself.
 */
import type { ControllerDatabase } from './database.ts';
import {
  listInstances,
  listMibTables,
  type MibObject,
  type MibTable,
  type Value,
} from './mib-objects.ts';
import { type Colour, Unit } from './unit.ts';

/** An entry of the high-resolution log. `code` is from the Indiana enumerations. */
export interface ControllerEvent {
  readonly timeMs: number;
  readonly code: number;
  readonly parameter: number;
}

export interface Assignment {
  readonly oid: string;
  readonly value: unknown;
}

export interface SetError {
  readonly error: 'noSuchName' | 'notWritable' | 'badValue';
  /** The position of the rejected assignment, counted from 0. */
  readonly index: number;
}

export class VirtualController {
  readonly database: ControllerDatabase;
  readonly tables: readonly MibTable[];
  readonly #unit: Unit;
  readonly #objects: ReadonlyMap<string, MibObject>;
  readonly #listeners: ((event: ControllerEvent) => void)[] = [];

  constructor(database: ControllerDatabase) {
    this.database = database;
    this.#unit = new Unit(database, (code, parameter) => {
      for (const listener of this.#listeners) listener({ timeMs: this.timeMs, code, parameter });
    });
    this.tables = listMibTables(this.#unit);
    this.#objects = new Map(this.tables.flatMap(listInstances));
  }

  /** The time since the controller started. */
  get timeMs(): number {
    return this.#unit.nowTenths * 100;
  }

  step(tenths = 1): void {
    for (let k = 0; k < tenths; k += 1) this.#unit.step();
  }

  onEvent(listener: (event: ControllerEvent) => void): void {
    this.#listeners.push(listener);
  }

  oids(): string[] {
    return [...this.#objects.keys()];
  }

  get(oid: string): Value | undefined {
    return this.#objects.get(oid)?.read();
  }

  /** Returns the first assignment that `set` would reject. */
  validate(assignments: readonly Assignment[]): SetError | undefined {
    for (const [index, { oid, value }] of assignments.entries()) {
      const object = this.#objects.get(oid);
      if (!object?.write) return { error: object ? 'notWritable' : 'noSuchName', index };
      const isInRange = typeof value === 'number' && value >= 0 && value <= object.write.max;
      if (!isInRange || !Number.isInteger(value)) return { error: 'badValue', index };
    }
    return undefined;
  }

  /** Applies all assignments, or none of them. They take effect in the next step. */
  set(assignments: readonly Assignment[]): SetError | undefined {
    const error = this.validate(assignments);
    if (error) return error;
    for (const { oid, value } of assignments) this.#objects.get(oid)?.write?.apply(Number(value));
    return undefined;
  }

  phaseColour(phase: number): Colour {
    return this.#unit.phaseColour(phase);
  }

  overlapColour(overlap: number): Colour {
    return this.#unit.overlapColour(overlap);
  }

  setVehicleDetector(detector: number, isOn: boolean): void {
    toggle(this.#unit.inputs.vehicles, detector, isOn);
  }

  /** Raises or clears the alarm of a vehicle detector. A failed detector places a constant call. */
  setDetectorFailure(detector: number, isOn: boolean): void {
    toggle(this.#unit.inputs.failedDetectors, detector, isOn);
  }

  setPedestrianDetector(detector: number, isOn: boolean): void {
    toggle(this.#unit.inputs.buttons, detector, isOn);
  }

  setPreemptInput(preempt: number, isOn: boolean): void {
    toggle(this.#unit.inputs.preempts, preempt, isOn);
  }

  /** Operates the cabinet's flash switch. */
  setFlash(isOn: boolean): void {
    this.#unit.inputs.isFlash = isOn;
  }

  /** Operates the police panel's manual control switch, which holds the current greens. */
  setManualControl(isOn: boolean): void {
    this.#unit.inputs.isManual = isOn;
  }
}

const toggle = (set: Set<number>, number: number, isOn: boolean): void => {
  if (isOn) set.add(number);
  else set.delete(number);
};
