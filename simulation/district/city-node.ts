/**
 * One node of a simulated city with its host, disk and cabinet. The node can run through several
 * incarnations.
 *
 * Everything that arrives goes through the event loop of the process, because a stalled process
 * receives nothing.
 */
import type { Stopwatch } from '../../actors/bus/bus.ts';
import { createNode, type GreenwaveNode, type NodeOptions } from '../../actors/node.ts';
import type { HearSensors } from '../../actors/sensors.ts';
import type { Replica } from '../../machines/consensus/replica-state.ts';
import type { NodeMachines } from '../../machines/node.ts';
import type { Read } from '../../protocol/cabinet/sensor-readings.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { Seal } from '../../protocol/cluster/message-authentication.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { GroupForecast } from '../../protocol/signal-forecast.ts';
import type { Transport } from '../../transport/transport.ts';
import type { ObservedNode } from '../checks/group-record.ts';
import { decodeOnce } from './decode-cache.ts';
import type { Cabinet } from './simulated-cabinet.ts';
import type { Disk, Loss } from './simulated-disk.ts';
import { EventLoop, type HostClock } from './simulated-host.ts';

export interface CityNodeOptions {
  readonly id: string;
  readonly district: District;
  readonly machines: NodeMachines;
  readonly clock: HostClock;
  readonly disk: Disk;
  readonly cabinet: Cabinet | undefined;
  readonly transport: Transport;
  /** Virtual milliseconds, for the journal. */
  readonly wall: () => number;
  readonly journal?: ((line: JournalLine) => void) | undefined;
  /** Whether the journal also holds the contents of messages. */
  readonly hasContents: boolean;
  readonly stopwatch?: Stopwatch | undefined;
  readonly seal?: Seal | undefined;
  readonly heard: (node: ObservedNode, event: Emitted) => void;
  readonly failed: (reason: string) => void;
  readonly reportBusyLoop: (message: string) => void;
  /** The node has left its group for another one and has to restart. */
  readonly yielded: () => void;
  /** Other nodes know the later incarnation `by` of this node. It has to restart above that one. */
  readonly outlived: (by: number) => void;
}

/** The time of day when a city starts. In milliseconds since 1970. */
const TIME_OF_DAY_MS = 1_000_000_000_000;

export type ProcessState = 'running' | 'stopping' | 'down';

/** A node of a city, as `City.place` returns it. */
export class CityNode {
  readonly id: string;
  readonly disk: Disk;
  readonly clock: HostClock;
  readonly #options: CityNodeOptions;
  #standing: ProcessState = 'down';
  #loop: EventLoop | undefined;
  #node: GreenwaveNode | undefined;
  /** Delivers sensor readings to the present incarnation. */
  #deliverReadings: HearSensors | undefined;
  observed: ObservedNode;
  /** The error of the host's time of day. Nothing may depend on that time. In milliseconds. */
  wallAheadMs = 0;
  /** How often in a row the process has restarted above an incarnation that others knew. */
  #incarnationBumps = 0;
  /** When the suspended host resumes. In virtual milliseconds. */
  wakesMs = 0;

  constructor(options: CityNodeOptions) {
    this.id = options.id;
    this.disk = options.disk;
    this.clock = options.clock;
    this.#options = options;
    this.observed = this.#observedAs(0);
  }

  get standing(): ProcessState {
    return this.#standing;
  }

  stateOf: GreenwaveNode['stateOf'] = (concern) => this.#node?.stateOf(concern);

  /** When the node's signals will change; null while that is not known. */
  forecast(): GroupForecast[] | null {
    return this.#node?.forecast() ?? null;
  }

  /**
   * Starts the next incarnation, above `known` if that is given. The transport opens once pending
   * promises have resolved.
   */
  start(loss: Loss = {}, known?: number): void {
    if (this.#standing !== 'down') return;
    const { id, district, cabinet, wall, journal, hasContents, disk } = this.#options;
    const { heard, failed, yielded, outlived } = this.#options;
    disk.settle(loss);
    this.#incarnationBumps = known === undefined ? 0 : this.#incarnationBumps + 1;
    const loop = new EventLoop(this.clock, this.#options.reportBusyLoop);
    const wallMs = TIME_OF_DAY_MS + wall() + this.wallAheadMs;
    const store = disk.open(loop.enqueue, () => this.#handleExit(loop), { wallMs, known });
    const observed = this.#observedAs(store.incarnation);
    this.observed = observed;
    const options: NodeOptions = {
      id,
      district,
      store,
      transport: this.#transportThrough(loop),
      lamps: cabinet ? cabinet.openFor(loop.enqueue) : noLamps,
      sensors: (_, deliver) => {
        this.#deliverReadings = deliver;
        return {
          close: () => {
            if (this.#deliverReadings === deliver) this.#deliverReadings = undefined;
          },
        };
      },
      clock: loop,
      suspension: (jumped) => this.clock.watch(loop, jumped),
      wall,
      minute: () => Math.floor(wall() / 60_000) % 1440,
      decode: decodeOnce,
      seal: this.#options.seal,
      stopwatch: this.#options.stopwatch,
      ...(journal && { journal, hasContents }),
      failed,
      yielded,
      outlived,
      outbids: this.#incarnationBumps,
    };
    const node = createNode(options, this.#options.machines);
    node.watch((event) => heard(observed, event));
    this.#standing = 'running';
    this.#loop = loop;
    this.#node = node;
    node.start();
  }

  /** Ends the process as SIGKILL does. The caller must have told the network first. */
  kill(): void {
    if (this.#standing === 'down') return;
    this.#loop?.end();
    this.disk.crash();
    this.#node?.kill();
    this.#standing = 'down';
  }

  /** Asks the node to stop cleanly, which may take a while. */
  stop(): void {
    if (this.#standing !== 'running') return;
    this.#standing = 'stopping';
    this.#loop?.enqueue(() => void this.#node?.stop());
  }

  /**
   * Stalls the event loop of the process. The returned function ends this stall, and affects no
   * later process.
   */
  stall(): () => void {
    const loop = this.#loop;
    loop?.stall();
    return () => loop?.resume();
  }

  /** Delivers the readings of the intersection's sensors to the node. */
  sense(read: Read): void {
    this.#loop?.enqueue(() => this.#deliverReadings?.(read));
  }

  /** The cabinet that this node commands. */
  get cabinet(): Cabinet | undefined {
    return this.#options.cabinet;
  }

  /** Suspends the host: its clock, the node and the lamp driver stand still. */
  suspend(untilMs: number): void {
    this.wakesMs = untilMs;
    this.clock.suspend();
  }

  /**
   * The watchdog of the lamp hardware: it flashes by itself when no driver has served it for a
   * while.
   */
  flash(): void {
    if (this.clock.isSuspended) this.#options.cabinet?.flash();
  }

  /** Resumes the host. */
  wake(): void {
    this.clock.resume((byMs) => this.#options.cabinet?.wake(byMs));
  }

  /** Asks the node to propose a command. The answer is ignored. */
  propose(command: Command): void {
    if (this.#standing !== 'running') return;
    this.#loop?.enqueue(() => void this.#node?.propose(command));
  }

  /** Asks the node to read the replicated state. The answer is ignored. */
  read(): void {
    if (this.#standing !== 'running') return;
    this.#loop?.enqueue(() => void this.#node?.read());
  }

  #handleExit(loop: EventLoop): void {
    loop.end();
    if (this.#loop === loop) this.#standing = 'down';
  }

  #transportThrough(loop: EventLoop): Transport {
    return {
      open: (handlers) => {
        return this.#options.transport.open({
          heard: (bytes, origin) => loop.enqueue(() => handlers.heard(bytes, origin)),
          lost: (to, why) => loop.enqueue(() => handlers.lost(to, why)),
          troubled: (message) => loop.enqueue(() => handlers.troubled(message)),
        });
      },
    };
  }

  #observedAs(incarnation: number): ObservedNode {
    const { id, disk } = this;
    return {
      id,
      store: disk.storeId,
      incarnation,
      disk,
      now: this.clock.now,
      replica: () => this.stateOf('replica')?.context as Replica | undefined,
    };
  }
}

const noLamps = () => ({ show: () => {}, leave: () => {}, close: () => {} });
