/**
 * Injects clock and network faults into a node that was started by `greenwave up`.
 *
 * `up` sends the faults over the IPC channel between the two processes, so no other process can
 * inject faults. A node that was started in another way has no such channel. All injected faults
 * are cleared when the supervisor exits.
 */
import { type Clock, realClock } from '../actors/bus/clock.ts';
import { type Static, Type } from '../protocol/schema.ts';
import { schemaCheck } from '../protocol/schema-check.ts';
import { FaultyTransport, noFaults } from '../transport/faulty.ts';
import type { Transport } from '../transport/transport.ts';

const ms = Type.Number({ minimum: 0 });

const faultsSchema = Type.Object({
  peers: Type.Array(
    Type.Object({
      node: Type.String(),
      address: Type.Optional(Type.Object({ host: Type.String(), port: Type.Integer() })),
      isCut: Type.Boolean(),
      slowMs: ms,
    }),
  ),
  lossRatio: Type.Number({ minimum: 0, maximum: 1 }),
  latencyMsMax: ms,
  /** Drift of the node's clock, in microseconds per second. A positive value makes it run fast. */
  driftPpm: Type.Number({ minimum: -100_000, maximum: 100_000 }),
});
export type InjectedFaults = Static<typeof faultsSchema>;

interface FaultChannel {
  /** The clock that the node must use. Injected drift applies to this clock. */
  readonly clock: Clock;
  /** Wraps the transport of one incarnation so that injected network faults apply to it. */
  readonly through: (transport: Transport) => Transport;
}

const isFaults = schemaCheck(faultsSchema);
const nothing: InjectedFaults = { ...noFaults, peers: [], driftPpm: 0 };

export const openFaultChannel = (node: string): FaultChannel => {
  const { channel } = process;
  if (!channel) return { clock: realClock, through: (transport) => transport };
  const clock = new SkewedClock();
  const options = { node, senderOf, random: Math.random, clock: realClock };
  let now = nothing;
  let current: FaultyTransport | undefined;
  const inject = (word: InjectedFaults) => {
    now = word;
    clock.drift(word.driftPpm);
    current?.setFaults(word);
  };
  process.on('message', (word) => {
    if (isFaults.isValid(word)) inject(word);
  });
  process.on('disconnect', () => inject(nothing));
  // The IPC channel must not keep the process alive.
  channel.unref();
  return {
    clock,
    through: (transport) => {
      current = new FaultyTransport(transport, options);
      current.setFaults(now);
      return current;
    },
  };
};

const SENDER = /"sender_id":"((?:[^"\\]|\\.)*)"/;

/**
 * Extracts the sender id from an encoded message. The header is serialised first, so the first
 * match is always the header's field.
 */
const senderOf = (bytes: Uint8Array): string | undefined => {
  const found = SENDER.exec(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString());
  return found?.[1] === undefined ? undefined : (JSON.parse(`"${found[1]}"`) as string);
};

/** A timer handle of `SkewedClock`. The underlying timer is replaced when it is rearmed. */

interface Alarm {
  timer: unknown;
}

/**
 * Simulates a host with an inaccurate oscillator: the clock drifts at a constant rate and never
 * jumps.
 */
export class SkewedClock implements Clock {
  readonly #true: Clock;
  #rate = 1;
  #sinceMs: number;
  #sinceTrueMs: number;

  constructor(truth: Clock = realClock) {
    this.#true = truth;
    this.#sinceMs = truth.now();
    this.#sinceTrueMs = this.#sinceMs;
  }

  now = (): number => this.#sinceMs + (this.#true.now() - this.#sinceTrueMs) * this.#rate;

  /** Sets the drift rate from now on, in parts per million. */
  drift(ppm: number): void {
    const now = this.now();
    this.#sinceTrueMs = this.#true.now();
    this.#sinceMs = now;
    this.#rate = 1 + ppm / 1e6;
  }

  setTimeout = (fire: () => void, ms: number): Alarm => {
    const dueMs = this.now() + ms;
    const alarm: Alarm = { timer: undefined };
    const arm = (leftMs: number) => {
      alarm.timer = this.#true.setTimeout(ring, leftMs / this.#rate);
    };
    const ring = () => {
      // The clock may have slowed down since the timer was set. A remaining delay below the timer
      // resolution of 1 ms is ignored.
      const leftMs = dueMs - this.now();
      if (leftMs < 1) fire();
      else arm(leftMs);
    };
    arm(ms);
    return alarm;
  };

  clearTimeout = (alarm: unknown): void => {
    if (alarm !== undefined) this.#true.clearTimeout((alarm as Alarm).timer);
  };
}
