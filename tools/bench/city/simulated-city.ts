/**
 * Load generator for the control centre. It publishes the messages of many district gateways at
 * realistic rates, without running any nodes. The content depends only on district numbers and
 * event counters, so the load is reproducible.
 */
import type { NatsConnection } from '@nats-io/transport-node';
import { StreamEngine } from '../../../integrations/nats/gateway/stream-engine.ts';
import type {
  CityEvent,
  DistrictMap,
  LogPart,
  Summary,
} from '../../../integrations/nats/messages.ts';

/** Interval between district summaries, the same as in a real gateway. */
const SUMMARY_MS = 10_000;
const LOGS_MS = 60_000;
/**
 * Interval between the events of a district (alarms, overrides, calls and plan changes). This rate
 * exceeds the peak rate of a real district.
 */
const EVENT_MS = 30_000;
/**
 * Number of controller log events per minute: the lamp, phase and detector events of a busy
 * intersection.
 */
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

  /** Starts the districts at staggered times within one summary interval. */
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

  /**
   * Starts publishing. The first message of each kind is delayed by `offsetFraction` of its
   * interval.
   */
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
