/**
 * Simulates traffic for a live district by running the built-in queue-based traffic model in real
 * time, on the monotonic clock. Vehicles obey the lamp states that the lamp driver reports. Nodes
 * read the simulated sensors from a socket, as they would read real sensors.
 */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { SensorSockets } from '../../runtime/district/sockets/sensor-socket.ts';
import { faultNotes } from '../../simulation/district/fault-notes.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { DistrictTraffic, stampTrafficLine } from '../../simulation/traffic/district-traffic.ts';
import type { TrafficSource } from './traffic-source.ts';

/** Interval at which the model checks whether its next one-second step is due. */
const POLL_INTERVAL_MS = 100;

export interface QueueModelTrafficOptions {
  readonly district: District;
  readonly seed: number;
  /**
   * Traffic demand in vehicles per hour. The default is derived from the capacity of the signals.
   */
  readonly demand?: number | undefined;
  readonly onJournalLine: (line: JournalLine) => void;
}

export class QueueModelTraffic implements TrafficSource {
  readonly #model: DistrictTraffic;
  readonly #onJournalLine: (line: JournalLine) => void;
  readonly #sensorSockets: SensorSockets;
  #timer: NodeJS.Timeout | undefined;
  #beganMs: number | undefined;

  constructor({ district, seed, demand, onJournalLine }: QueueModelTrafficOptions) {
    this.#onJournalLine = onJournalLine;
    this.#sensorSockets = new SensorSockets(district, (message) =>
      onJournalLine({ t: Date.now(), node: 'traffic', kind: 'error', message }),
    );
    this.#model = new DistrictTraffic({
      district,
      perHour: demand,
      onSensorFrame: this.#sensorSockets.publish,
      random: (name) => createRandom(seed, name).next,
      startMs: 0,
      isPrefilled: true,
      sensing: 'vehicles',
      onJournalLine: (line) => onJournalLine(stampTrafficLine(line, Date.now())),
    });
  }

  open(): Promise<void> {
    return this.#sensorSockets.open();
  }

  begin(): void {
    this.#beganMs = performance.now();
    this.#model.emitRoads();
    this.#timer = setInterval(() => this.#model.advanceTo(this.#elapsedMs()), POLL_INTERVAL_MS);
  }

  async end(): Promise<void> {
    clearInterval(this.#timer);
    this.#sensorSockets.close();
  }

  handleJournalLine(line: JournalLine): void {
    if (line.kind === 'lamps')
      this.#model.setLamps(line.intersection, line.lamps, this.#elapsedMs());
  }

  /** The traffic stands still until `begin`. Otherwise it would then jump by the start-up time. */
  #elapsedMs(): number {
    return this.#beganMs === undefined ? 0 : performance.now() - this.#beganMs;
  }

  demand = (perHour: number): void => {
    this.#model.setDemand(perHour);
    const message = faultNotes.demand(perHour);
    this.#onJournalLine({ t: Date.now(), node: 'city', kind: 'error', message });
  };

  summary() {
    const { came, left, inside, outside, meanDelayS } = this.#model.statistics;
    const delayS = meanDelayS === undefined ? null : Math.round(meanDelayS * 10) / 10;
    return {
      by: 'a queue model',
      perHour: this.#model.perHour,
      came,
      left,
      inside,
      outside,
      meanDelayS: delayS,
    };
  }
}
