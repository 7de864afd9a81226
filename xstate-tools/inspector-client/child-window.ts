/**
 * Selects the children of replicated actors that the inspector shows. A cluster can hold far more
 * than an inspector, so each program sends those that have changed most recently.
 */

/** Seven members together stay below the inspector's limit of 1,000 actors. */
export const SHOWN_CHILDREN_MAX = 100;

export class ChildWindow<Child> {
  /** Least recently changed first. */
  readonly shown = new Set<Child>();
  readonly #onDropped: (child: Child) => void;
  /** The children added in this turn. A member that starts creates all of its children in one. */
  #addedCount = 0;

  constructor(onDropped: (child: Child) => void) {
    this.#onDropped = onDropped;
  }

  /**
   * Records a change, and returns whether it is shown.
   *
   * @param lineage The child, followed by its ancestors, which therefore stay longer.
   */
  touch(lineage: readonly Child[]): boolean {
    if (lineage.some((child) => !this.shown.has(child))) {
      if (this.#addedCount === SHOWN_CHILDREN_MAX) return false;
      if (this.#addedCount++ === 0)
        queueMicrotask(() => {
          this.#addedCount = 0;
        });
    }
    for (const child of lineage) {
      this.shown.delete(child);
      this.shown.add(child);
    }
    for (const oldest of this.shown) {
      if (this.shown.size <= SHOWN_CHILDREN_MAX) break;
      this.shown.delete(oldest);
      this.#onDropped(oldest);
    }
    return true;
  }
}
