/**
 * Encodes a global state as a vector of 32-bit words: the local states, the history variables, the
 * fault budget, and the in-flight messages in ascending order of id. A message is stored as its id
 * plus one, because 0 marks an empty slot.
 */
export interface StateVectorLayout {
  readonly nodes: number;
  readonly history: number;
  readonly budget: number;
  /** Index of the first in-flight message in the state vector. */
  readonly bag: number;
  readonly width: number;
}

export const computeLayout = (nodes: number, envelopes: number): StateVectorLayout => ({
  nodes,
  history: nodes,
  budget: nodes + 1,
  bag: nodes + 2,
  width: nodes + 2 + envelopes,
});

/** Writes the in-flight messages into a state vector, in ascending order of id. */
export class MessageBagWriter {
  readonly #layout: StateVectorLayout;
  #state: Int32Array = new Int32Array(0);
  #count = 0;
  #isFull = false;

  constructor(layout: StateVectorLayout) {
    this.#layout = layout;
  }

  begin(state: Int32Array): void {
    this.#state = state;
    this.#count = 0;
    this.#isFull = false;
  }

  put(envelope: number): void {
    const { bag, width } = this.#layout;
    let position = bag + this.#count;
    if (position === width) {
      this.#isFull = true;
      return;
    }
    for (; position > bag && (this.#state[position - 1] as number) > envelope + 1; position -= 1) {
      this.#state[position] = this.#state[position - 1] as number;
    }
    this.#state[position] = envelope + 1;
    this.#count += 1;
  }

  /**
   * Clears the unused message slots of the state vector. Returns false if the messages did not fit.
   */
  end(): boolean {
    this.#state.fill(0, this.#layout.bag + this.#count);
    return !this.#isFull;
  }
}
