/**
 * Tracks whether a node would follow its current overrides again after a power cut.
 *
 * Whatever puts an override into the store is written before `orders.changed` announces it: the log
 * entry or the snapshot, the verifier's record and the countdown. Writes become durable in order, so
 * it is enough to count them. An override that only a peer has supplied is in no write.
 *
 * A file system in memory or an overlay counts only against real lamps, because simulations such as
 * `greenwave up` keep their stores in a temporary directory.
 */
import type { BusEvent } from '../../../protocol/district/events/event.ts';

interface StoreKind {
  readonly isVolatile?: true;
  readonly isSubstitute?: true;
  readonly isEphemeral?: true;
}

export class OrderDurability {
  readonly #store: StoreKind;
  #requestedCount = 0;
  #writtenCount = 0;
  /** The number of writes that preceded the last change of the overrides. */
  #neededCount = 0;
  #hasSupplied = false;
  #hasRealLamps = false;

  constructor(store: StoreKind) {
    this.#store = store;
  }

  onEvent(event: BusEvent): void {
    if (event.type === 'storage.write' || event.type === 'storage.reset') this.#requestedCount += 1;
    else if (event.type === 'storage.written') this.#writtenCount += 1;
    else if (event.type === 'orders.changed') this.#neededCount = this.#requestedCount;
    else if (event.type === 'lamps.identified') this.#hasRealLamps = event.isReal;
    else if (event.type === 'startup.supplied') {
      this.#hasSupplied = event.orders.length > 0;
      this.#neededCount = this.#requestedCount;
    }
  }

  /** Returns the field of `node.alarms`. */
  getReport(): { areOrdersStored: boolean } {
    const { isVolatile, isSubstitute, isEphemeral } = this.#store;
    const isDurable = !isVolatile && !isSubstitute && !(isEphemeral && this.#hasRealLamps);
    const isWritten = this.#writtenCount >= this.#neededCount;
    return { areOrdersStored: isWritten && isDurable && !this.#hasSupplied };
  }
}
