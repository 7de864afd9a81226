/** Relates the references to the actors of a replicated system to the keys under which they are stored. */

const entries = new WeakMap<object, { readonly keys: ActorKeys; readonly key: number }>();

/** The references of one member. An actor has several: a committed one, and one for each term that it leads. */
export class ActorKeys {
  /** Returns the key of a reference, and the keys of the member that it belongs to. */
  static find(ref: object) {
    return entries.get(ref);
  }

  set(ref: object, key: number): this {
    entries.set(ref, { keys: this, key });
    return this;
  }

  get(ref: object): number | undefined {
    const entry = entries.get(ref);
    return entry?.keys === this ? entry.key : undefined;
  }

  has(ref: object): boolean {
    return this.get(ref) !== undefined;
  }
}
