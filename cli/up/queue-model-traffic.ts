/**
 * Simulates traffic for a live district by running the queue model in real time, on the monotonic
 * clock. Vehicles obey the lamp states that the lamp driver reports. Nodes read the simulated
 * sensors from a socket, as they would read real sensors.
 */
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { SensorSockets } from '../../runtime/sensor-socket.ts';
import { faultNotes } from '../../simulation/district/fault-notes.ts';
import { random } from '../../simulation/district/random.ts';
import { DistrictTraffic, stamped } from '../../simulation/traffic/district-traffic.ts';
import type { TrafficSource } from './traffic-source.ts';

/** Interval at which the model checks whether its next one-second step is due. */
const LOOK_MS = 100;

export interface QueueModelTrafficOptions {
  readonly district: District;
  readonly seed: number;
  /** Traffic demand in vehicles per hour. Defaults to the district's normal demand. */
  readonly demand?: number | undefined;
  readonly tell: (line: JournalLine) => void;
}

export class QueueModelTraffic implements TrafficSource {
  readonly #life: DistrictTraffic;
  readonly #tell: (line: JournalLine) => void;
  readonly #doors: SensorSockets;
  #timer: NodeJS.Timeout | undefined;

  constructor({ district, seed, demand, tell }: QueueModelTrafficOptions) {
    this.#tell = tell;
    this.#doors = new SensorSockets(district, (message) =>
      tell({ t: Date.now(), node: 'traffic', kind: 'error', message }),
    );
    this.#life = new DistrictTraffic({
      district,
      perHour: demand,
      sense: this.#doors.tell,
      chance: (name) => random(seed, name).next,
      startMs: performance.now(),
      sensing: 'vehicles',
      tell: (line) => tell(stamped(line, Date.now())),
    });
  }

  open(): Promise<void> {
    return this.#doors.open();
  }

  begin(): void {
    this.#life.begin();
    this.#timer = setInterval(() => this.#life.passTo(performance.now()), LOOK_MS);
  }

  async end(): Promise<void> {
    clearInterval(this.#timer);
    this.#doors.close();
  }

  hear(line: JournalLine): void {
    if (line.kind === 'lamps') this.#life.show(line.intersection, line.lamps, performance.now());
  }

  demand = (perHour: number): void => {
    this.#life.demand(perHour);
    const message = faultNotes.demand(perHour);
    this.#tell({ t: Date.now(), node: 'city', kind: 'error', message });
  };

  summary() {
    const { came, left, inside, outside, meanDelayS } = this.#life.figures;
    const delayS = meanDelayS === undefined ? null : Math.round(meanDelayS * 10) / 10;
    return {
      by: 'a queue model',
      perHour: this.#life.perHour,
      came,
      left,
      inside,
      outside,
      meanDelayS: delayS,
    };
  }
}
