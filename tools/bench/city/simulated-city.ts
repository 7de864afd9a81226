/**
 * A city of many districts that tell their centre as much as real ones would, without nodes: only
 * what the gateways write. Everything follows from the numbers of districts and events, so each city
 * is the same.
 */
import type { NatsConnection } from '@nats-io/transport-node';
import { StreamEngine } from '../../../integrations/nats/gateway/stream-engine.ts';
import type {
  CityEvent,
  DistrictMap,
  LogPart,
  Summary,
} from '../../../integrations/nats/messages.ts';

/** In milliseconds, as gateways do. */
const SUMMARY_MS = 10_000;
const LOGS_MS = 60_000;
/** Alarms, orders, calls and new plans of a district: more than a real one has on a bad day. */
const EVENT_MS = 30_000;
/** Events of a controller's log in a minute: lamps, phases and detectors of a busy intersection. */
const ROWS = 100;
const BLOCK_M = 150;
const KEPT_BYTES_MAX = 100_000_000;

export class SimulatedCity {
  readonly #districts: SimulatedDistrict[];

  constructor(connection: NatsConnection, districts: number, intersections: number) {
    const each = Math.floor(intersections / districts);
    this.#districts = Array.from(
      { length: districts },
      (_, k) => new SimulatedDistrict(connection, k + 1, each),
    );
  }

  /** The districts begin one after another, within the time between two summaries. */
  start(): void {
    const { length } = this.#districts;
    for (const [k, district] of this.#districts.entries()) district.start(k / length);
  }

  stop(): void {
    for (const district of this.#districts) district.stop();
  }
}

class SimulatedDistrict {
  readonly #name: string;
  readonly #number: number;
  readonly #engine: StreamEngine;
  readonly #intersections: readonly string[];
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #startMs = Date.now();
  #events = 0;

  constructor(connection: NatsConnection, number: number, intersections: number) {
    this.#name = `district-${number}`;
    this.#number = number;
    this.#intersections = Array.from({ length: intersections }, (_, k) => `x${k + 1}`);
    this.#engine = new StreamEngine({
      connection,
      district: this.#name,
      keptBytesMax: KEPT_BYTES_MAX,
      tell: (trouble) => {
        if (trouble !== undefined) process.stderr.write(`${this.#name}: ${trouble}\n`);
      },
    });
  }

  /** `share`: which part of each pause passes before the first message. */
  start(share: number): void {
    const every = (ms: number, act: () => void) => {
      const begin = () => {
        act();
        this.#timers.push(setInterval(act, ms));
      };
      this.#timers.push(setTimeout(begin, ms * share));
    };
    this.#timers.push(setTimeout(() => this.#engine.replace(this.#map()), SUMMARY_MS * share));
    every(SUMMARY_MS, () => this.#engine.replace(this.#summary()));
    every(EVENT_MS, () => this.#happen());
    for (const [k, intersection] of this.#intersections.entries()) {
      const start = () => every(LOGS_MS, () => void this.#log(intersection));
      this.#timers.push(setTimeout(start, (k / this.#intersections.length) * LOGS_MS));
    }
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
  }

  #told() {
    return { district: this.#name, gateway: 'simulated', atMs: Date.now() };
  }

  #summary(): Summary {
    const intersections = this.#intersections.length;
    const isHurt = this.#number % 10 === 3;
    const isOrdered = this.#number % 10 === 7;
    const sinceMs = this.#startMs - 400_000;
    const alarms = isHurt ? [{ node: 'n2', alarm: 'lampsLatched', about: 'x2', sinceMs }] : [];
    return {
      ...this.#told(),
      leader: 'n1',
      term: 3,
      commit: this.#events,
      nodes: intersections,
      toldMs: Date.now(),
      present: intersections,
      intersections,
      plan: { id: this.#number % 3 === 0 ? 'evening' : 'day', cycleS: 80 },
      unserved: [],
      latched: isHurt ? ['x2'] : [],
      flashing: isOrdered ? ['x1', 'x3'] : [],
      dark: [],
      preempted: [],
      orders: isOrdered ? 2 : 0,
      alarms,
      alarmCount: alarms.length,
    };
  }

  #map(): DistrictMap {
    const side = Math.ceil(Math.sqrt(this.#intersections.length));
    const places = this.#intersections.map((id, k) => ({
      id,
      x: (k % side) * BLOCK_M,
      y: Math.floor(k / side) * BLOCK_M,
    }));
    const links = places.flatMap((_, k): [number, number][] => [
      ...((k + 1) % side > 0 && k + 1 < places.length ? [[k, k + 1] as [number, number]] : []),
      ...(k + side < places.length ? [[k, k + side] as [number, number]] : []),
    ]);
    return { ...this.#told(), intersections: places, links };
  }

  #happen(): void {
    this.#events += 1;
    const id = `entry ${this.#startMs} ${this.#events}`;
    const event: CityEvent = {
      ...this.#told(),
      id,
      kind: 'agreed',
      text: 'preemption at x2 ended',
    };
    this.#engine.keep(event, () => {});
  }

  async #log(intersection: string): Promise<void> {
    const untilMs = Date.now();
    await this.#engine.append(intersection, async (last): Promise<LogPart> => {
      const before = last && (JSON.parse(new TextDecoder().decode(last)) as LogPart);
      const fromMs = before?.untilMs ?? untilMs - LOGS_MS;
      const rows = Array.from({ length: ROWS }, (_, k): [number, number, number] => {
        return [Math.floor((k * LOGS_MS) / ROWS), 82 - (k % 2), 1 + (k % 24)];
      });
      return { ...this.#told(), intersection, fromMs, untilMs, rows };
    });
  }
}
