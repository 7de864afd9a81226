/**
 * A simulated node with its host, disk and cabinet. The same object represents all incarnations of
 * the node.
 *
 * All input passes through the simulated event loop of the node's process, so that a stalled
 * process receives nothing.
 */

import type { Stopwatch } from '../../actors/bus/bus.ts';
import type { OpenLamps } from '../../actors/district/io/lamps.ts';
import type { SensorListener } from '../../actors/district/io/sensors.ts';
import type { Store } from '../../actors/district/io/store.ts';
import {
  createNode,
  type GreenwaveNode,
  type NodeOptions,
} from '../../actors/district/node/node.ts';
import { DISTRICT_SUCCESSION } from '../../actors/district/node/unstored-orders.ts';
import {
  Incarnations,
  type PreviousIncarnation,
  type RestartOptions,
} from '../../actors/node/incarnations.ts';
import type { AgreedDescription } from '../../machines/district/description/description-choice.ts';
import type { NodeMachines } from '../../machines/node.ts';
import { findAdjustments } from '../../machines/signals/retiming/adjustment-search.ts';
import type { Alarm } from '../../protocol/alarms.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { GroupForecast } from '../../protocol/district/status/signal-forecast.ts';
import type { Transport } from '../../transport/transport.ts';
import type { ObservedNode } from '../checks/cluster-record.ts';
import { decodeOnce } from './decode-cache.ts';
import type { createDirectForecasts } from './direct-forecasts.ts';
import type { Cabinet } from './simulated-cabinet.ts';
import { DISK_FULL, type Disk, type DiskLoss } from './simulated-disk.ts';
import { EventLoop, type HostClock } from './simulated-host.ts';

export interface SimulatedNodeOptions {
  readonly id: string;
  readonly district: District;
  readonly machines: NodeMachines;
  readonly clock: HostClock;
  readonly disk: Disk;
  readonly cabinet: Cabinet | undefined;
  readonly transport: Transport;
  /** Returns the virtual time in milliseconds, for the journal. */
  readonly wall: () => number;
  /** The Unix time of virtual time 0. Without it, the host has no calendar and no time zone. */
  readonly startWallMs?: number | undefined;
  readonly journal?: ((line: JournalLine) => void) | undefined;
  /** Whether the journal includes message payloads. */
  readonly hasContents: boolean;
  readonly stopwatch?: Stopwatch | undefined;
  readonly seal?: MessageAuthenticator | undefined;
  readonly isObserver?: boolean;
  readonly directForecasts?: ReturnType<typeof createDirectForecasts> | undefined;
  readonly heard: (node: ObservedNode, event: Emitted) => void;
  readonly failed: (reason: string) => void;
  readonly reportBusyLoop: (message: string) => void;
  /** Called when the node has left its cluster to merge into another one, and must restart. */
  readonly yielded: (cluster: string) => void;
  /**
   * Called with the incarnation number when peers have seen a newer incarnation of this node. The
   * node must then restart with a higher number.
   */
  readonly outlived: (by: number) => void;
  /** Called when the node must restart to run another description, or to use a repaired disk. */
  readonly onConfigurationChanged: () => void;
  /** Called for each lamp sequence that the node sends, with the description that it runs. */
  readonly onSequence: (node: ObservedNode, running: Intersection) => void;
}

/** The wall-clock time at the start of a simulation, in milliseconds since the Unix epoch. */
const START_WALL_MS = 1_000_000_000_000;

export type ProcessState = 'running' | 'stopping' | 'down';

/**
 * A node in a simulation, as returned by the `place` method of `Simulation`. Use it to inspect the
 * node and to send it commands or sensor readings. Inject faults through the `Simulation`, which
 * also updates the network and the journal.
 */
export class SimulatedNode {
  /** The node's id. */
  readonly id: string;
  /** The node's simulated disk, which survives restarts. */
  readonly disk: Disk;
  /** The monotonic clock of the node's host. */
  readonly clock: HostClock;
  readonly #options: SimulatedNodeOptions;
  #processState: ProcessState = 'down';
  #loop: EventLoop | undefined;
  #node: GreenwaveNode | undefined;
  /** Delivers sensor readings to the running node process. */
  #deliverReadings: SensorListener | undefined;
  /** The data about the running node process that the invariant checker reads. */
  observed: ObservedNode;
  /**
   * The offset of the host's wall clock in milliseconds. Correctness must not depend on the wall
   * clock.
   */
  wallAheadMs = 0;
  /** The virtual time at which the suspended host resumes, in milliseconds. */
  wakesMs = 0;
  /** The district file on the node's host, which the node reads when it starts. */
  file: District;
  /** The keys on the node's host, which the node reads when it starts. */
  seal: MessageAuthenticator | undefined;
  /** True if the node starts with the option `waitForDistrict`. */
  waitsForDistrict = false;
  /** Called with every event on the node's bus, in every incarnation. */
  onEvent: ((event: Emitted) => void) | undefined;
  /** Decides the restarts within the node's process. */
  #incarnations: Incarnations<GreenwaveNode, AgreedDescription> | undefined;
  /** Set between the end of an incarnation and the start of the next one in the same process. */
  #previous: PreviousIncarnation | undefined;

  constructor(options: SimulatedNodeOptions) {
    this.id = options.id;
    this.file = options.district;
    this.seal = options.seal;
    this.disk = options.disk;
    this.clock = options.clock;
    this.#options = options;
    this.observed = this.#createObservedNode(0);
  }

  /** The state of the node's process: `running`, `stopping` or `down`. */
  get standing(): ProcessState {
    return this.#processState;
  }

  /** The description of its intersection that the node runs, once it has started. */
  get description(): Intersection | undefined {
    return this.#node?.description?.choice.running;
  }

  /** The node's active alarms. */
  get alarms(): Alarm[] {
    return this.#node?.alarms.standing() ?? [];
  }

  /** Returns the time of day on the host's clock, which cannot be before the Unix epoch. */
  readonly readWallMs = (): number =>
    Math.max(0, (this.#options.startWallMs ?? 0) + this.#options.wall() + this.wallAheadMs);

  /** Returns the snapshot of one of the node's machines, or undefined if it is not running. */
  getSnapshot: GreenwaveNode['getSnapshot'] = (machine) => this.#node?.getSnapshot(machine);

  /** Returns the node's signal forecast, or null while no forecast is available. */
  forecast(): GroupForecast[] | null {
    return this.#node?.forecast() ?? null;
  }

  /**
   * Starts a new incarnation if the node is down. The transport opens once pending promises have
   * resolved.
   *
   * @param loss The data that the disk lost while the node was down.
   * @param knownIncarnation An incarnation that peers have seen. The new one will be higher.
   */
  start(loss: DiskLoss = {}, knownIncarnation?: number): void {
    if (this.#processState !== 'down') return;
    const { wall, startWallMs, disk } = this.#options;
    disk.settle(loss);
    const loop = new EventLoop(this.clock, this.#options.reportBusyLoop);
    const wallMs = (startWallMs ?? START_WALL_MS) + wall() + this.wallAheadMs;
    const store = disk.open(loop.enqueue, () => this.#handleExit(loop), {
      wallMs,
      known: knownIncarnation,
      selectAdditions: this.#previous?.selectAdditions,
    });
    const incarnations = (this.#previous && this.#incarnations) ?? this.#createIncarnations();
    this.#incarnations = incarnations;
    this.#previous = undefined;
    this.#processState = 'running';
    this.#loop = loop;
    incarnations.start(store, (_, restart, agreed) =>
      this.#createNode(loop, store, { ...restart, ...(agreed && { agreed }) }),
    );
  }

  #createIncarnations(): Incarnations<GreenwaveNode, AgreedDescription> {
    const { disk, yielded, outlived, onConfigurationChanged } = this.#options;
    const incarnations: Incarnations<GreenwaveNode, AgreedDescription> = new Incarnations({
      succession: DISTRICT_SUCCESSION,
      // Each incarnation has its own event loop, and no timer outlasts a restart.
      clock: {
        now: this.clock.now,
        setTimeout: (fire, ms) => this.#loop?.setTimeout(fire, ms),
        clearTimeout: (timer) => this.#loop?.clearTimeout(timer),
      },
      repair: ({ captureUnstored }) =>
        incarnations.endRepair({ isRepaired: disk.hasFailed && disk.canRepair(captureUnstored()) }),
      // The callbacks below kill the node, once they have notified the simulated network.
      kill: () => {},
      restart: (previous) => {
        this.#previous = previous;
        if (previous.group !== undefined) yielded(previous.group);
        else if (previous.supersededBy !== undefined) outlived(previous.supersededBy);
        else onConfigurationChanged();
      },
    });
    return incarnations;
  }

  #createNode(
    loop: EventLoop,
    store: Store,
    restart: RestartOptions & Pick<NodeOptions, 'agreed'>,
  ): GreenwaveNode {
    const district = this.file;
    const { id, cabinet, wall, startWallMs, journal, hasContents, directForecasts } = this.#options;
    const observed = this.#createObservedNode(store.incarnation);
    this.observed = observed;
    const options: NodeOptions = {
      id,
      district,
      store,
      transport: this.#wrapTransport(loop),
      lamps: cabinet ? this.#observeLamps(cabinet.openFor(loop.enqueue)) : noLamps,
      sensors: (_, deliver) => {
        this.#deliverReadings = deliver;
        return {
          close: () => {
            if (this.#deliverReadings === deliver) this.#deliverReadings = undefined;
          },
        };
      },
      // The search takes no virtual time, so a run does not depend on the speed of its host.
      startSearch: (job, done) => {
        const timer = loop.setTimeout(() => done(findAdjustments(job)), 0);
        return () => loop.clearTimeout(timer);
      },
      // The nodes that start with the simulation form a new district.
      ...(!this.#node && wall() < district.timing.discoveryMs && { districtWaitMs: 0 }),
      clock: loop,
      suspension: (onJump) => this.clock.watch(loop, onJump),
      wall: this.readWallMs,
      ...(startWallMs === undefined && {
        minute: () => Math.floor(this.readWallMs() / 60_000) % 1440,
      }),
      decode: directForecasts?.decode ?? decodeOnce,
      ...(directForecasts && { encode: directForecasts.encode }),
      seal: this.seal,
      ...(this.waitsForDistrict && { waitForDistrict: true }),
      ...(this.#options.isObserver && { isObserver: true }),
      stopwatch: this.#options.stopwatch,
      ...(journal && {
        // The journal keeps virtual time, so that the lines of all nodes stay in order.
        journal: (line) => journal(this.readWallMs() === wall() ? line : { ...line, t: wall() }),
        hasContents,
      }),
      failed: this.#options.failed,
      ...restart,
    };
    const node = createNode(options, this.#options.machines);
    node.watch((event) => {
      this.#options.heard(observed, event);
      this.onEvent?.(event);
    });
    this.#node = node;
    return node;
  }

  /** Kills the process, like SIGKILL. The caller must notify the simulated network first. */
  kill(): void {
    if (this.#processState === 'down') return;
    this.#loop?.end();
    this.disk.crash();
    this.#node?.kill();
    this.#processState = 'down';
  }

  /** Starts a graceful stop, which completes as virtual time advances. */
  stop(): void {
    if (this.#processState !== 'running') return;
    this.#processState = 'stopping';
    this.#loop?.enqueue(() => void this.#incarnations?.stop());
  }

  /**
   * Stalls the event loop of the node's process.
   *
   * @returns A function that ends the stall. The function has no effect once the node has
   * restarted.
   */
  stall(): () => void {
    const loop = this.#loop;
    loop?.stall();
    return () => loop?.resume();
  }

  /** Lets the running node notice that its `file` has changed. */
  reloadFile(): void {
    this.#loop?.enqueue(() => this.#node?.description?.updateFile(this.file));
  }

  /** Ends the wait of a cabinet that may have lost an order, as a technician does with `clear`. */
  acceptLostOrders(): void {
    this.#loop?.enqueue(() => this.#node?.description?.acceptLostOrders());
  }

  /** Fills the disk or frees it again. Like a real store, a full one raises `storeFailed`. */
  setDiskFull(isFull: boolean): void {
    const report = () => this.#node?.alarms.raise('storeFailed', DISK_FULL);
    this.disk.onWriteFailed = isFull ? () => this.#loop?.enqueue(report) : undefined;
  }

  /** Asks all nodes for their status, as `greenwave order` does while it waits. */
  survey(): void {
    this.#loop?.enqueue(() => this.#node?.survey(0, { alarms: true }));
  }

  /** Delivers a frame of sensor readings to the node. */
  sense(frame: SensorFrame): void {
    this.#loop?.enqueue(() => this.#deliverReadings?.(frame));
  }

  /** The simulated cabinet that this node controls. */
  get cabinet(): Cabinet | undefined {
    return this.#options.cabinet;
  }

  /**
   * Suspends the host, which freezes its clock, the node and the lamp driver.
   *
   * @param untilMs The virtual time at which the caller will resume the host with `wake`.
   */
  suspend(untilMs: number): void {
    this.wakesMs = untilMs;
    this.clock.suspend();
  }

  /**
   * Triggers the lamp hardware's watchdog, which switches to flashing red if the host is still
   * suspended.
   */
  flash(): void {
    if (this.clock.isSuspended) this.#options.cabinet?.flash();
  }

  /** Resumes the suspended host. */
  wake(): void {
    this.clock.resume((byMs) => this.#options.cabinet?.wake(byMs));
  }

  /**
   * Proposes a command for the replicated log, if the node is running. The response is discarded.
   */
  propose(command: Command): void {
    if (this.#processState !== 'running') return;
    this.#loop?.enqueue(() => void this.#node?.propose(command));
  }

  /** Submits a command as an operator does, if the node is running. See `GreenwaveNode.submit`. */
  readonly submit: GreenwaveNode['submit'] = (command, done) => {
    if (this.#processState !== 'running') return;
    this.#loop?.enqueue(() => this.#node?.submit(command, done));
  };

  /**
   * Requests a lease-based read of the replicated state, if the node is running. The response is
   * discarded.
   */
  read(): void {
    if (this.#processState !== 'running') return;
    this.#loop?.enqueue(() => void this.#node?.read());
  }

  #handleExit(loop: EventLoop): void {
    loop.end();
    if (this.#loop === loop) this.#processState = 'down';
  }

  #observeLamps(open: OpenLamps): OpenLamps {
    return (identity, handlers) => {
      const port = open(identity, handlers);
      const show: typeof port.show = (sequence) => {
        if (this.description) this.#options.onSequence(this.observed, this.description);
        port.show(sequence);
      };
      return { ...port, show };
    };
  }

  #wrapTransport(loop: EventLoop): Transport {
    return {
      open: (handlers) => {
        return this.#options.transport.open({
          heard: (bytes, origin) => {
            if (this.#options.directForecasts?.isRelevant(bytes) === false) return;
            loop.enqueue(() => handlers.heard(bytes, origin));
          },
          lost: (to, why) => loop.enqueue(() => handlers.lost(to, why)),
          troubled: (message) => loop.enqueue(() => handlers.troubled(message)),
        });
      },
    };
  }

  #createObservedNode(incarnation: number): ObservedNode {
    const { id, disk } = this;
    return {
      id,
      store: disk.storeId,
      incarnation,
      disk,
      now: this.clock.now,
      replica: () => this.getSnapshot('replica')?.context,
      leader: () => this.getSnapshot('election')?.context.leader ?? null,
      followedPlan: () => this.#readFollowedPlan(),
    };
  }

  #readFollowedPlan(): ReturnType<NonNullable<ObservedNode['followedPlan']>> {
    const { intersection, plan = null, storedEnd } = this.getSnapshot('phases')?.context ?? {};
    const isReplaying =
      (this.getSnapshot('replica')?.context.commit ?? 0) < (storedEnd?.index ?? 0);
    if (!intersection || isReplaying || this.getSnapshot('timetable')?.context.choice) return;
    return { intersection: intersection.id, plan };
  }
}

const noLamps = () => ({ show: () => {}, leave: () => {}, close: () => {} });
