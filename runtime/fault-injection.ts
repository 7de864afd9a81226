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
import { FaultyTransport, noFaults } from '../transport/simulated/faulty.ts';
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
  /**
   * Wraps the node's transport so that injected network faults apply to it. Called once per
   * incarnation of the node.
   */
  readonly through: (transport: Transport) => Transport;
}

const faultsCheck = schemaCheck(faultsSchema);
const NO_INJECTED_FAULTS: InjectedFaults = { ...noFaults, peers: [], driftPpm: 0 };

export const openFaultChannel = (node: string): FaultChannel => {
  const { channel } = process;
  if (!channel) return { clock: realClock, through: (transport) => transport };
  const clock = new SkewedClock();
  const options = { node, senderOf, random: Math.random, clock: realClock };
  let activeFaults = NO_INJECTED_FAULTS;
  let current: FaultyTransport | undefined;
  const inject = (message: InjectedFaults) => {
    activeFaults = message;
    clock.drift(message.driftPpm);
    current?.setFaults(message);
  };
  process.on('message', (message) => {
    if (faultsCheck.isValid(message)) inject(message);
  });
  process.on('disconnect', () => inject(NO_INJECTED_FAULTS));
  // The IPC channel must not keep the process alive.
  channel.unref();
  return {
    clock,
    through: (transport) => {
      current = new FaultyTransport(transport, options);
      current.setFaults(activeFaults);
      return current;
    },
  };
};

const SENDER = /"sender_id":"((?:[^"\\]|\\.)*)"/;

/**
 * Extracts the sender id from an encoded message. The header is serialised first, so the first
 * match of the pattern is in the header and not in the payload.
 */
const senderOf = (bytes: Uint8Array): string | undefined => {
  const match = SENDER.exec(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString());
  return match?.[1] === undefined ? undefined : (JSON.parse(`"${match[1]}"`) as string);
};

/** A timer handle of `SkewedClock`. The underlying timer is replaced when it is rearmed. */

interface TimerHandle {
  timer: unknown;
}

/**
 * Simulates a host with an inaccurate oscillator: the clock drifts at a constant rate and never
 * jumps.
 */
export class SkewedClock implements Clock {
  readonly #base: Clock;
  #rate = 1;
  #sinceMs: number;
  #sinceBaseMs: number;

  constructor(base: Clock = realClock) {
    this.#base = base;
    this.#sinceMs = base.now();
    this.#sinceBaseMs = this.#sinceMs;
  }

  now = (): number => this.#sinceMs + (this.#base.now() - this.#sinceBaseMs) * this.#rate;

  /** Sets the drift rate from now on, in parts per million. */
  drift(ppm: number): void {
    const now = this.now();
    this.#sinceBaseMs = this.#base.now();
    this.#sinceMs = now;
    this.#rate = 1 + ppm / 1e6;
  }

  setTimeout = (fire: () => void, ms: number): TimerHandle => {
    const dueMs = this.now() + ms;
    const handle: TimerHandle = { timer: undefined };
    const arm = (remainingMs: number) => {
      handle.timer = this.#base.setTimeout(onTimeout, remainingMs / this.#rate);
    };
    const onTimeout = () => {
      // Rearm the timer if it fired early, which happens if the simulated clock slowed down after
      // the timer was set. Fire anyway if less than 1 ms (the timer resolution) remains.
      const remainingMs = dueMs - this.now();
      if (remainingMs < 1) fire();
      else arm(remainingMs);
    };
    arm(ms);
    return handle;
  };

  clearTimeout = (handle: unknown): void => {
    if (handle !== undefined) this.#base.clearTimeout((handle as TimerHandle).timer);
  };
}
