/**
 * Records which commands a node's lamp driver supports, and raises an alarm while a flash or dark
 * override is active that the driver cannot carry out. Such a driver completes its last sequence and
 * then shows its fail-safe flash, which a crew must not mistake for the override.
 */
import { describeOldDriver } from '../../protocol/cabinet/driver-features.ts';
import { orderedLamps } from '../../protocol/cluster/orders.ts';
import type { GreenwaveNode } from '../node/node-types.ts';
import type { OpenLamps } from './lamps.ts';

export class DriverSupport {
  /** True if the driver can load another description while it runs. */
  canReload = false;
  readonly #intersection: string;
  #lacksFlash = false;
  #isFlashOrdered = false;

  constructor(intersection: string) {
    this.#intersection = intersection;
  }

  /** Wraps the connection to the lamp driver, to see what the driver announces. */
  observe =
    (open: OpenLamps): OpenLamps =>
    (identity, handlers) => {
      const port = open(identity, {
        ...handlers,
        ready: (driver) => {
          this.canReload = driver.features?.includes('reload') === true;
          this.#lacksFlash = driver.lacksFlash === true || !port.flash;
          handlers.ready(driver);
        },
      });
      return port;
    };

  attach({ watch, alarms }: Pick<GreenwaveNode, 'watch' | 'alarms'>): void {
    const id = this.#intersection;
    watch((event) => {
      if (event.type === 'orders.changed')
        this.#isFlashOrdered = orderedLamps(event.orders) !== undefined;
      else if (event.type !== 'lamps.ready') return;
      if (this.#isFlashOrdered && this.#lacksFlash)
        alarms.raise('driverTooOld', describeOldDriver(id), id);
      else alarms.end('driverTooOld', id);
    });
  }
}
