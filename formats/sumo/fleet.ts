/**
 * Collects what a scenario's files say about its vehicles and SUMO's trip output omits: the class
 * of each vehicle type, and the number of people on board.
 */
import type { Element } from './io/element.ts';

/** SUMO's built-in vehicle types, other than those for passenger cars. */
const BUILT_IN_CLASSES = [
  ['DEFAULT_BIKETYPE', 'bicycle'],
  ['DEFAULT_TAXITYPE', 'taxi'],
  ['DEFAULT_RAILTYPE', 'rail'],
] as const;

/** A file that has information for `Fleet` contains one of these strings. */
export const FLEET_MARKERS = ['vClass', 'refId', 'personNumber'];

export class Fleet {
  readonly #classes = new Map<string, string>(BUILT_IN_CLASSES);
  readonly #vehicleOccupants = new Map<string, number>();
  readonly #flowOccupants = new Map<string, number>();

  /** Reads an element of a route file, an additional file or a saved state. */
  read(name: string, { id, vClass, refId = '', personNumber }: Element['attributes']): void {
    if (id === undefined) return;
    if (name === 'vType') {
      const known = vClass ?? this.#classes.get(refId);
      if (known !== undefined) this.#classes.set(id, known);
    } else if (Number(personNumber) > 0) {
      const occupants = name === 'flow' ? this.#flowOccupants : this.#vehicleOccupants;
      occupants.set(id, Number(personNumber));
    }
  }

  /** SUMO appends `@` and a vehicle's id to a type that it has modified for that vehicle. */
  classOf(type: string): string {
    return this.#classes.get(type) ?? this.#classes.get(type.replace(/@.*/s, '')) ?? 'passenger';
  }

  /**
   * Returns a vehicle's `personNumber`. SUMO appends a dot and a number to the id of a flow for its
   * vehicles, and to the id of a vehicle for the copies that `scale` makes.
   */
  occupantsOf(vehicle: string): number | undefined {
    const origin = vehicle.replace(/\.\d+$/, '');
    return (
      this.#vehicleOccupants.get(vehicle) ??
      this.#flowOccupants.get(origin) ??
      this.#vehicleOccupants.get(origin)
    );
  }
}
