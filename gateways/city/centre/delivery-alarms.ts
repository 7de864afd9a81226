/**
 * Runs a delivery monitor for each district, and puts its alarms into the state of the city. It
 * needs no connection, so that expected districts are reported even if the hub cannot be reached.
 */
import type { Summary } from '../messages.ts';
import type { CityState, DistrictUpdate } from './city-state.ts';
import { DeliveryMonitor } from './delivery-monitor.ts';

const CHECK_INTERVAL_MS = 1_000;

interface AlarmOptions {
  readonly state: CityState;
  /** The districts that must report. By default, those of earlier runs must. */
  readonly expected: readonly string[] | undefined;
  readonly onUpdate: (update: DistrictUpdate) => void;
}

export class DeliveryAlarms {
  readonly #options: AlarmOptions;
  readonly #monitors = new Map<string, DeliveryMonitor>();
  /** The monitors of the districts that must send summaries. */
  readonly #required = new Set<DeliveryMonitor>();
  readonly #timer: NodeJS.Timeout;

  constructor(options: AlarmOptions) {
    this.#options = options;
    for (const district of options.expected ?? []) this.#required.add(this.monitorOf(district));
    this.#timer = setInterval(() => {
      for (const monitor of this.#required) monitor.checkSummaryAge(performance.now());
    }, CHECK_INTERVAL_MS);
  }

  monitorOf(district: string): DeliveryMonitor {
    const { state, onUpdate } = this.#options;
    const monitor =
      this.#monitors.get(district) ??
      new DeliveryMonitor(performance.now(), (alarm, text) => {
        const update = state.setDeliveryAlarm(district, { alarm, text, nowMs: Date.now() });
        if (update) onUpdate(update);
      });
    this.#monitors.set(district, monitor);
    return monitor;
  }

  /** Records a district that is known, perhaps only from an earlier run. */
  recordDiscovery(district: string): void {
    if (!this.#options.expected) this.#required.add(this.monitorOf(district));
  }

  /** Records a summary that arrived directly, and not from a stream. */
  recordSummary(summary: Summary): void {
    const monitor = this.monitorOf(summary.district);
    this.#required.add(monitor);
    monitor.recordSummary(summary, performance.now());
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
