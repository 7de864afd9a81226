/**
 * Tracks the overrides, lamp states and control mode of a node's intersection, for status reports.
 */

import type { SensorState } from '../../../machines/signals/vehicle-detection/readings/sensor-diagnostics.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import {
  REPORTED_SENSORS_MAX,
  SENSOR_CHARS_MAX,
} from '../../../protocol/district/events/status-messages.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { ModeReport } from '../../../protocol/district/status/control-mode.ts';
import { ModeTracker } from './mode-tracker.ts';

export class IntersectionStatus {
  #orders: readonly Order[] = [];
  #lamps: Lamps = {};
  readonly #mode = new ModeTracker();

  /** Updates the tracked overrides and lamp states from a bus event. */
  onEvent(event: BusEvent): void {
    if (event.type === 'orders.changed') this.#orders = event.orders;
    else if (event.type === 'lamps.shown') this.#lamps = event.lamps;
    // The lamp states are unknown while the driver is disconnected.
    else if (event.type === 'lamps.lost' || event.type === 'lamps.leave') this.#lamps = {};
    this.#mode.onEvent(event);
  }

  getControl(): ModeReport {
    return this.#mode.report;
  }

  /** Returns the active operator overrides, or an empty object if there are none. */
  getOverrides(): { orders?: Order[] } {
    return this.#orders.length > 0 ? { orders: [...this.#orders] } : {};
  }

  /** Returns the current lamp states and the names of the sensors that have reported. */
  getDetails(sensors: readonly SensorState[]): { lamps: Lamps; sensors: string[] } {
    const names = sensors.map(({ sensor }) => sensor);
    const reportable = names.filter((name) => name.length <= SENSOR_CHARS_MAX);
    return { lamps: this.#lamps, sensors: reportable.slice(0, REPORTED_SENSORS_MAX) };
  }
}
