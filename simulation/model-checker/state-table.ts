/**
 * The set of visited states. It stores each fixed-width state vector once and assigns it an id.
 * Vectors are packed into large typed arrays and indexed by an open-addressing hash table, so
 * millions of states need no objects and cause no garbage collection.
 */
const BLOCK_BITS = 14;
const STATES_PER_BLOCK = 1 << BLOCK_BITS;

export class StateTable {
  readonly #width: number;
  readonly #blocks: Int32Array[] = [];
  /** Hash table slots. Each holds a state's id plus one, or 0 if it is empty. */
  #slots = new Int32Array(1 << 16);
  #size = 0;

  constructor(width: number) {
    this.#width = width;
  }

  get size(): number {
    return this.#size;
  }

  /**
   * Returns the id of a state. If the state is not stored, returns `-1 - id`, where `id` is the id
   * that it would be assigned.
   */
  find(state: Int32Array): number {
    const id = (this.#slots[this.#findSlot(state)] as number) - 1;
    return id >= 0 ? id : -1 - this.#size;
  }

  /** Stores a new state and returns its id. */
  add(state: Int32Array): number {
    if ((this.#size + 1) * 2 > this.#slots.length) this.#grow();
    const id = this.#size++;
    const indexInBlock = id & (STATES_PER_BLOCK - 1);
    if (indexInBlock === 0) this.#blocks.push(new Int32Array(STATES_PER_BLOCK * this.#width));
    (this.#blocks[id >>> BLOCK_BITS] as Int32Array).set(state, indexInBlock * this.#width);
    this.#slots[this.#findSlot(state)] = id + 1;
    return id;
  }

  /** Returns a state vector as a view into the table's memory. Callers must not modify it. */
  at(id: number): Int32Array {
    const block = this.#blocks[id >>> BLOCK_BITS] as Int32Array;
    const start = (id & (STATES_PER_BLOCK - 1)) * this.#width;
    return block.subarray(start, start + this.#width);
  }

  /** Returns the slot that holds a state, or the empty slot where the state would be inserted. */
  #findSlot(state: Int32Array): number {
    const mask = this.#slots.length - 1;
    let slot = hashState(state) & mask;
    for (;;) {
      const id = (this.#slots[slot] as number) - 1;
      if (id < 0 || this.#equalsStored(id, state)) return slot;
      slot = (slot + 1) & mask;
    }
  }

  #equalsStored(id: number, state: Int32Array): boolean {
    const block = this.#blocks[id >>> BLOCK_BITS] as Int32Array;
    const start = (id & (STATES_PER_BLOCK - 1)) * this.#width;
    for (let word = 0; word < this.#width; word += 1) {
      if (block[start + word] !== state[word]) return false;
    }
    return true;
  }

  #grow(): void {
    this.#slots = new Int32Array(this.#slots.length * 2);
    for (let id = 0; id < this.#size; id += 1) this.#slots[this.#findSlot(this.at(id))] = id + 1;
  }
}

/**
 * Hashes a state vector with FNV-1a over 32-bit words. The MurmurHash3 finaliser is applied because
 * the low bits select the slot.
 */
const hashState = (state: Int32Array): number => {
  let hash = 0x811c9dc5;
  for (let word = 0; word < state.length; word += 1) {
    hash = Math.imul(hash ^ (state[word] as number), 0x01000193);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
};
