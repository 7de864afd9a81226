/**
 * Load generator for the control centre. It publishes the messages of many district gateways at
 * realistic rates, without running any nodes. The content depends only on district numbers and
 * event counters, so the load is reproducible.
 */
import type { NatsConnection } from '@nats-io/transport-node';
import { StreamEngine } from '../../../gateways/city/gateway/stream-engine.ts';
import type { CityEvent, DistrictMap, LogChunk, Summary } from '../../../gateways/city/messages.ts';

/** Interval between a district's status reports. A real gateway uses the same interval. */
const SUMMARY_INTERVAL_MS = 10_000;
const LOG_INTERVAL_MS = 60_000;
/**
 * Interval between the simulated events of a district (alarms, overrides, calls and plan changes).
 * The resulting rate exceeds the peak rate of a real district.
 */
const EVENT_INTERVAL_MS = 30_000;
/**
 * Number of controller log events per minute: the lamp, phase and detector events of a busy
 * intersection.
 */
const LOG_ROWS_PER_MINUTE = 100;
const BLOCK_LENGTH_M = 150;
const RETAINED_BYTES_MAX = 100_000_000;

export class SimulatedCity {
  readonly #districts: SimulatedDistrict[];

  constructor(connection: NatsConnection, districts: number, intersections: number) {
    const intersectionsPerDistrict = Math.floor(intersections / districts);
    this.#districts = Array.from(
      { length: districts },
      (_, k) => new SimulatedDistrict(connection, k + 1, intersectionsPerDistrict),
    );
  }

  /** Staggers the start times of the districts over one status reporting interval. */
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
      retainedBytesMax: RETAINED_BYTES_MAX,
      onError: (problem) => {
        if (problem !== undefined) process.stderr.write(`${this.#name}: ${problem}\n`);
      },
    });
  }

  /**
   * Starts publishing. The first message of each kind is delayed by a fraction (`offsetFraction`)
   * of the publishing interval for that kind.
   */
  start(offsetFraction: number): void {
    const repeat = (ms: number, action: () => void) => {
      const begin = () => {
        action();
        this.#timers.push(setInterval(action, ms));
      };
      this.#timers.push(setTimeout(begin, ms * offsetFraction));
    };
    this.#timers.push(
      setTimeout(() => this.#engine.replace(this.#map()), SUMMARY_INTERVAL_MS * offsetFraction),
    );
    repeat(SUMMARY_INTERVAL_MS, () => this.#engine.replace(this.#summary()));
    repeat(EVENT_INTERVAL_MS, () => this.#publishEvent());
    for (const [k, intersection] of this.#intersections.entries()) {
      const start = () => repeat(LOG_INTERVAL_MS, () => void this.#publishLog(intersection));
      this.#timers.push(setTimeout(start, (k / this.#intersections.length) * LOG_INTERVAL_MS));
    }
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
  }

  #header() {
    return { district: this.#name, gateway: 'simulated', atMs: Date.now() };
  }

  #summary(): Summary {
    const intersections = this.#intersections.length;
    const hasAlarm = this.#number % 10 === 3;
    const hasOverrides = this.#number % 10 === 7;
    const sinceMs = this.#startMs - 400_000;
    const alarms = hasAlarm ? [{ node: 'n2', alarm: 'lampsLatched', about: 'x2', sinceMs }] : [];
    return {
      ...this.#header(),
      leader: 'n1',
      term: 3,
      commit: this.#events,
      nodes: intersections,
      toldMs: Date.now(),
      present: intersections,
      intersections,
      plan: { id: this.#number % 3 === 0 ? 'evening' : 'day', cycleS: 80 },
      unserved: [],
      latched: hasAlarm ? ['x2'] : [],
      flashing: hasOverrides ? ['x1', 'x3'] : [],
      dark: [],
      preempted: [],
      orders: hasOverrides ? 2 : 0,
      alarms,
      alarmCount: alarms.length,
    };
  }

  #map(): DistrictMap {
    const side = Math.ceil(Math.sqrt(this.#intersections.length));
    const positions = this.#intersections.map((id, k) => ({
      id,
      x: (k % side) * BLOCK_LENGTH_M,
      y: Math.floor(k / side) * BLOCK_LENGTH_M,
    }));
    const links = positions.flatMap((_, k): [number, number][] => [
      ...((k + 1) % side > 0 && k + 1 < positions.length ? [[k, k + 1] as [number, number]] : []),
      ...(k + side < positions.length ? [[k, k + side] as [number, number]] : []),
    ]);
    return { ...this.#header(), intersections: positions, links };
  }

  #publishEvent(): void {
    this.#events += 1;
    const id = `entry ${this.#startMs} ${this.#events}`;
    const event: CityEvent = {
      ...this.#header(),
      id,
      kind: 'agreed',
      text: 'preemption at x2 ended',
    };
    this.#engine.keep(event, () => {});
  }

  async #publishLog(intersection: string): Promise<void> {
    const untilMs = Date.now();
    await this.#engine.append(intersection, async (last): Promise<LogChunk> => {
      const previous = last && (JSON.parse(new TextDecoder().decode(last)) as LogChunk);
      const fromMs = previous?.untilMs ?? untilMs - LOG_INTERVAL_MS;
      const rows = Array.from({ length: LOG_ROWS_PER_MINUTE }, (_, k): [number, number, number] => {
        return [
          Math.floor((k * LOG_INTERVAL_MS) / LOG_ROWS_PER_MINUTE),
          82 - (k % 2),
          1 + (k % 24),
        ];
      });
      return { ...this.#header(), intersection, fromMs, untilMs, rows };
    });
  }
}
