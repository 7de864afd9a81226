/**
 * Sends push buttons and preemption contacts to the lamp driver, which forwards them to the nodes.
 * Unlike sensor frames, this path has no delay of up to a second, and works in every control mode.
 *
 * A preemption is sent as a lease that must be renewed, so it ends soon after this process dies.
 */

import { DriverSubscription } from '../../cabinet/subscription.ts';
import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { LampsInput, LineFromDriver } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { ContactState } from './frame-builder.ts';
import type { Channel, Failure } from './sources/channel.ts';
import { offline } from './sources/source.ts';

const PREEMPTION_LEASE_MS = 5000;
const RENEWAL_INTERVAL_MS = 2000;
const RECONNECT_DELAY_MS = 250;
const UNREACHABLE = offline('the lamp driver is not reachable');

interface ContactsOptions {
  /** The path of the lamp driver's socket. */
  readonly path: string;
  readonly intersection: string;
  readonly channels: readonly Channel[];
}

export class Contacts implements ContactState {
  readonly #options: ContactsOptions;
  readonly #driver: DriverSubscription;
  #failure: Failure | undefined = UNREACHABLE;
  #lamps: Lamps = {};
  /** The groups whose button was pressed since their last green. */
  readonly #waiting = new Set<string>();
  /** The groups with an active preemption, and the time at which each was last sent. */
  readonly #preempting = new Map<string, number>();

  constructor(options: ContactsOptions) {
    const channels = options.channels.filter(({ wiring }) => 'group' in wiring.sensor);
    this.#options = { ...options, channels };
    this.#driver = new DriverSubscription({
      path: options.path,
      intersection: options.intersection,
      reconnectDelayMs: RECONNECT_DELAY_MS,
      onLine: (line) => this.#receive(line),
      onDisconnect: () => {
        this.#failure ??= UNREACHABLE;
        this.#preempting.clear();
      },
    });
  }

  isWaiting(group: string): boolean {
    return this.#waiting.has(group);
  }

  failure(): Failure | undefined {
    return this.#failure;
  }

  /** Sends the new value of a channel. */
  handleEdge({ wiring: { sensor }, value }: Channel, nowMs: number): void {
    if (sensor.kind === 'preempt') this.#updatePreemptions(nowMs);
    if (sensor.kind !== 'button') return;
    this.#sendInput({ input: 'call', group: sensor.group, active: value > 0 });
    if (value > 0 && !isGreen(this.#lamps[sensor.group])) this.#waiting.add(sensor.group);
  }

  poll(nowMs: number): void {
    if (this.#options.channels.length === 0) return;
    this.#driver.poll(nowMs);
    this.#updatePreemptions(nowMs);
  }

  /** Ends the active preemptions and disconnects. */
  close(): void {
    for (const group of this.#preempting.keys())
      this.#sendInput({ input: 'preempt', group, active: false });
    this.#driver.end();
  }

  #listActiveGroups(kind: 'button' | 'preempt'): string[] {
    return this.#options.channels.flatMap(({ wiring: { sensor }, value }) =>
      sensor.kind === kind && value > 0 ? sensor.groups : [],
    );
  }

  #updatePreemptions(nowMs: number): void {
    const active = this.#listActiveGroups('preempt');
    for (const group of this.#preempting.keys()) {
      if (active.includes(group)) continue;
      this.#preempting.delete(group);
      this.#sendInput({ input: 'preempt', group, active: false });
    }
    for (const group of this.#failure ? [] : active) {
      const sentAtMs = this.#preempting.get(group);
      if (sentAtMs !== undefined && nowMs - sentAtMs < RENEWAL_INTERVAL_MS) continue;
      this.#preempting.set(group, nowMs);
      this.#sendInput({ input: 'preempt', group, active: true, forMs: PREEMPTION_LEASE_MS });
    }
  }

  #receive(line: LineFromDriver): void {
    if (line.type === 'lamps.showing') this.#handleLamps(line.lamps);
    if (line.type !== 'lamps.refused') return;
    this.#failure = offline(`the lamp driver refuses the input: ${line.reason}`);
    this.#driver.disconnect();
  }

  #handleLamps(lamps: Lamps): void {
    const [before, isReconnected] = [this.#lamps, this.#failure !== undefined];
    this.#lamps = lamps;
    this.#failure = undefined;
    for (const group of this.#waiting) {
      if (isGreen(lamps[group])) this.#waiting.delete(group);
      else if (isReconnected) this.#placeCall(group);
    }
    // A button that is still held when its green ends, such as a pedestrian detector, calls again.
    for (const group of new Set(this.#listActiveGroups('button'))) {
      if (!isGreen(before[group]) || isGreen(lamps[group])) continue;
      this.#waiting.add(group);
      this.#sendInput({ input: 'call', group, active: true });
    }
  }

  #placeCall(group: string): void {
    for (const active of [true, false]) this.#sendInput({ input: 'call', group, active });
  }

  #sendInput(input: Omit<LampsInput, 'type' | 'intersection'>): void {
    if (this.#failure) return;
    this.#driver.send({ type: 'lamps.input', intersection: this.#options.intersection, ...input });
  }
}
