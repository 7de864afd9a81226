/**
 * Interns values: assigns an integer id to each distinct value, so that the search compares small
 * integers instead of whole machine states. Two values are equal if their canonical texts are
 * equal, so the order of an object's keys does not matter.
 */
export class Interner<T> {
  readonly #ids = new Map<string, number>();
  readonly #values: T[] = [];

  /** Returns the id of the value with this canonical text. Calls `create` if the text is new. */
  intern(text: string, create: () => T): number {
    const existing = this.#ids.get(text);
    if (existing !== undefined) return existing;
    const id = this.#values.length;
    this.#ids.set(text, id);
    this.#values.push(create());
    return id;
  }

  get(id: number): T {
    const value = this.#values[id];
    if (value === undefined) throw new Error(`no interned value has the id ${id}`);
    return value;
  }
}
