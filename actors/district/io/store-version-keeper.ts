/**
 * Detects a store that was rolled back, for example to a backup, behind an order that real lamps
 * have obeyed. The store counts the changes of flash and dark orders, and the lamp driver keeps a
 * copy of that count. The driver only ever receives a count that is durable, so its copy cannot be
 * ahead of an intact store, whenever the power fails. A merge and a recovery give the store a new
 * id, and counts of different stores are not compared, unless the driver has marked its copy as
 * exclusive.
 */
import type { StoreVersion } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import type { Deliver } from '../node-bus.ts';
import type { Store } from './store.ts';

const OWNER = 'lamps';

export type VersionedStore = Pick<Store, 'id' | 'recovered' | 'isVolatile' | 'isSubstitute'>;

export class StoreVersionKeeper {
  readonly #store: VersionedStore;
  readonly #deliver: Deliver;
  readonly #send: (version: StoreVersion) => void;
  #count: number;
  #durableCount: number;
  /** Nothing is counted before the comparison, or an old store could catch up with the driver. */
  #comparison: 'pending' | 'current' | 'outdated' = 'pending';
  #hasLampOrder = false;
  #hasUncountedChange = false;

  constructor(store: VersionedStore, deliver: Deliver, send: (version: StoreVersion) => void) {
    this.#store = store;
    this.#deliver = deliver;
    this.#send = send;
    this.#count = store.recovered.version ?? 0;
    this.#durableCount = this.#count;
  }

  get isOutdated(): boolean {
    return this.#comparison === 'outdated';
  }

  /** Compares the store with the copy of a driver of real lamps that has just connected. */
  compare(copy: StoreVersion | undefined): void {
    const { id, recovered } = this.#store;
    if (this.isOutdated) return;
    if (copy && (copy.store === id ? copy.count > this.#count : copy.isExclusive)) {
      if (recovered.loss === undefined || recovered.loss === 'accepted') {
        this.#comparison = 'outdated';
        return;
      }
      // The store has recorded its loss, which must not be found again after the wait.
      this.#write(Math.max(copy.count, this.#count + 1));
    }
    this.#comparison = 'current';
    this.#sendDurable();
    this.#countChange();
  }

  onEvent(event: BusEvent): void {
    if (event.type === 'orders.changed') {
      const hasLampOrder = orderedLamps(event.orders) !== undefined;
      this.#hasUncountedChange ||= hasLampOrder || this.#hasLampOrder;
      this.#hasLampOrder = hasLampOrder;
      this.#countChange();
    } else if (event.type === 'storage.written' && event.owner === OWNER) {
      this.#durableCount = event.ticket;
      this.#sendDurable();
    }
  }

  #countChange(): void {
    if (this.#comparison !== 'current' || !this.#hasUncountedChange) return;
    this.#hasUncountedChange = false;
    this.#write(this.#count + 1);
  }

  #write(count: number): void {
    this.#count = count;
    const puts = [{ key: 'version', value: count }];
    this.#deliver({ type: 'storage.write', owner: OWNER, ticket: count, puts, removes: [] });
  }

  #sendDurable(): void {
    const { id, isVolatile, isSubstitute } = this.#store;
    if (isVolatile || isSubstitute || this.#comparison !== 'current') return;
    if (this.#durableCount > 0) this.#send({ store: id, count: this.#durableCount });
  }
}
