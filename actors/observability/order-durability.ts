/**
 * Tracks whether a node would follow its current overrides again after a power cut.
 *
 * Whatever puts an override into the store is written before `orders.changed` announces it: the log
 * entry or the snapshot, the verifier's record and the countdown. Writes become durable in order, so
 * it is enough to count them. An override that only a peer has supplied is in no write.
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';

interface StoreKind {
  readonly isVolatile?: true;
  readonly isSubstitute?: true;
}

export class OrderDurability {
  readonly #store: StoreKind;
  #requestedCount = 0;
  #writtenCount = 0;
  /** The number of writes that preceded the last change of the overrides. */
  #neededCount = 0;
  #hasSupplied = false;

  constructor(store: StoreKind) {
    this.#store = store;
  }

  onEvent(event: BusEvent): void {
    if (event.type === 'storage.write' || event.type === 'storage.reset') this.#requestedCount += 1;
    else if (event.type === 'storage.written') this.#writtenCount += 1;
    else if (event.type === 'orders.changed') this.#neededCount = this.#requestedCount;
    else if (event.type === 'startup.supplied') {
      this.#hasSupplied = event.orders.length > 0;
      this.#neededCount = this.#requestedCount;
    }
  }

  /** Returns the field of `node.alarms`, which a node without a data directory leaves out. */
  getReport(): { areOrdersStored?: boolean } {
    const { isVolatile, isSubstitute } = this.#store;
    if (isVolatile && !isSubstitute) return {};
    const isWritten = this.#writtenCount >= this.#neededCount;
    return { areOrdersStored: isWritten && !isSubstitute && !this.#hasSupplied };
  }
}
