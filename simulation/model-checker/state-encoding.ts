/**
 * Encodes a global state as a state vector of 32-bit words: the local states, the history, the
 * fault budget, and the in-flight envelopes in ascending order. An envelope is stored as its id
 * plus one, because 0 marks an empty slot.
 */
export interface StateVectorLayout {
  readonly nodes: number;
  readonly history: number;
  readonly budget: number;
  /** Index of the first envelope in the state vector. */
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

/** Writes the message bag of a state vector, inserting envelopes in ascending order. */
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

  /** Clears the unused slots. Returns false if the envelopes did not fit. */
  end(): boolean {
    this.#state.fill(0, this.#layout.bag + this.#count);
    return !this.#isFull;
  }
}
