/**
 * Simulates a district in one process, in virtual time. The nodes are created by the real
 * `createNode` and run on an in-memory network, each with its own disk, lamp driver and clock. All
 * randomness derives from one seed, so the same seed produces a byte-identical journal.
 *
 * A node opens its transport asynchronously. After a node starts, `run` therefore waits for pending
 * promises before it advances time. No other part of a node awaits a promise.
 */

import type { Stopwatch } from '../../actors/bus/bus.ts';
import { nodeMachines } from '../../machines/node.ts';
import { assert } from '../../protocol/assert.ts';
import type { LampObservation } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { withLabels } from '../../protocol/district/numbers.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { type Bandwidth, type Faults, MemoryNetwork } from '../../transport/simulated/memory.ts';
import { compiledNodeMachines } from '../../xstate-tools/compiler/compiled-copies.ts';
import { Invariants } from '../checks/invariants.ts';
import { createViolationLine } from '../checks/violation-line.ts';
import { type FaultLine, faultNotes } from './fault-notes.ts';
import { createDistrict } from './generated-district.ts';
import { createRandom, type Random } from './random.ts';
import type { DiskLoss } from './simulated-disk.ts';
import type { SimulatedNode } from './simulated-node.ts';
import {
  type ClockErrors,
  createSimulatedNodes,
  createSimulatedObserver,
  type LayoutOptions,
} from './simulation-layout.ts';
import { VirtualClock } from './virtual-clock.ts';

/**
 * Options for {@link createSimulation}. By default the network has no faults and all clocks agree.
 */
export interface SimulationOptions {
  /** The seed for all randomness. The same seed and options always produce the same run. */
  readonly seed: number;
  /** The district to simulate, or the number of nodes of a generated district. */
  readonly district: District | number;
  /** The initial network conditions: latency, loss, duplication and reordering. */
  readonly network?: Partial<Faults>;
  /** Bounds for the random offset and drift of each host's clock. */
  readonly clocks?: ClockErrors;
  /**
   * The Unix time in milliseconds at which the simulation begins, which gives the hosts a calendar
   * and the district its time zone. By default, it begins at midnight on no particular day.
   */
  readonly startWallMs?: number;
  /** Receives the journal lines of all nodes, and a line for each injected fault. */
  readonly journal?: (line: JournalLine) => void;
  /** Whether the journal includes message payloads. Defaults to false. */
  readonly hasContents?: boolean;
  /** Hooks for measuring how long the nodes take to process each bus event. */
  readonly stopwatch?: Stopwatch | undefined;
  /** The message authenticator, shared by all nodes. If omitted, messages are not authenticated. */
  readonly seal?: MessageAuthenticator | undefined;
  /** Simulates a network without multicast, on which each broadcast is copied to every node. */
  readonly seedPeers?: boolean | undefined;
  /** Called with the lamp states of an intersection whenever they change. */
  readonly shown?: (observation: LampObservation) => void;
  /**
   * Runs the machines on XState's own interpreter instead of the faster compiled transition
   * function. The results are the same.
   */
  readonly reference?: boolean | undefined;
  /**
   * Passes vehicle forecasts only to neighbouring nodes, without encoding them. This is faster and
   * gives the same signals. It is ignored with `journal` or `seal`, which need the encoded messages.
   */
  readonly hasDirectForecasts?: boolean | undefined;
}

/** Counts of the events and injected faults in a simulation. */
export interface FaultCounts {
  /** The number of timers that have fired. */
  events: number;
  starts: number;
  crashes: number;
  wipes: number;
  stops: number;
  /** The number of times a node left its cluster to merge into another one. */
  yields: number;
  /** The number of times a node restarted because its peers had seen a newer incarnation of it. */
  outbids: number;
  partitions: number;
  cuts: number;
  stalls: number;
  /** The number of host suspensions. */
  suspensions: number;
}

const createFaultCounts = (): FaultCounts => ({
  events: 0,
  starts: 0,
  crashes: 0,
  wipes: 0,
  stops: 0,
  yields: 0,
  outbids: 0,
  partitions: 0,
  cuts: 0,
  stalls: 0,
  suspensions: 0,
});

/** Maximum random delay before each node starts. */
const START_JITTER_MS = 300;
/**
 * The hardware watchdog timeout: the lamps flash red if the driver sends no update for this long.
 */
const WATCHDOG_MS = 100;
/** Maximum number of microtasks to wait for a node's transport to open. */
const PROMISE_TURNS = 12;
const EVENTS_PER_PROGRESS = 256;

/**
 * Creates a deterministic simulation of a district. The simulation runs in virtual time and does
 * not use the host's clock, network or disk. Call `start` to start the nodes and `runFor` to
 * advance time.
 *
 * @param options The district, the seed, and optional faults and callbacks.
 * @returns The simulation, with all nodes down.
 * @example
 * const simulation = createSimulation({ seed: 7, district: createDistrict(9) });
 * simulation.start();
 * await simulation.runFor(30_000);
 * simulation.kill('n1');
 * await simulation.runFor(30_000);
 * console.log(simulation.violations);
 */
export const createSimulation = (options: SimulationOptions): Simulation => new Simulation(options);

/**
 * A simulated district, as returned by {@link createSimulation}. All timestamps are virtual
 * milliseconds since the start of the simulation. Methods that look up a node or an intersection
 * throw if the district does not contain it.
 */
export class Simulation {
  /** The simulated district. */
  readonly district: District;
  /** The invariant checker, which observes every node. */
  readonly invariants: Invariants;
  /** The in-memory network that connects the nodes. */
  readonly network: MemoryNetwork;
  /** Counts of the events and injected faults so far. */
  readonly counts: FaultCounts = createFaultCounts();
  readonly #clock = new VirtualClock();
  readonly #seed: number;
  readonly #layout: LayoutOptions;
  readonly #nodes: ReadonlyMap<string, SimulatedNode>;
  readonly #journal: ((line: JournalLine) => void) | undefined;
  /** Hosts that are down. They are unreachable regardless of any network partition. */
  readonly #isolated = new Set<string>();
  #sides: readonly (readonly string[])[] = [];
  #isOpening = false;
  #isViolationRecorded = false;

  constructor({ seed, district, network = {}, clocks, journal, ...rest }: SimulationOptions) {
    this.#seed = seed;
    this.#journal = journal;
    this.district = typeof district === 'number' ? createDistrict(district) : district;
    this.network = new MemoryNetwork({
      random: this.random('network').next,
      later: this.#clock.setTimeout,
      faults: network,
      isUnicast: rest.seedPeers === true,
    });
    this.invariants = new Invariants(withLabels(this.district), this.now);
    this.#layout = {
      seed,
      virtual: this.#clock,
      network: this.network,
      district: this.district,
      machines: rest.reference ? nodeMachines : compiledNodeMachines(),
      invariants: this.invariants,
      journal,
      hasContents: rest.hasContents ?? false,
      seal: rest.seal,
      stopwatch: rest.stopwatch,
      hasDirectForecasts: rest.hasDirectForecasts === true && !journal && !rest.seal,
      wall: this.#wall,
      startWallMs: rest.startWallMs,
      onClusterChanged: (id) => {
        this.counts.yields += 1;
        this.#startNextIncarnation(id);
      },
      onRedescribed: (id) => this.#startNextIncarnation(id),
      onSuperseded: (id, by) => this.#startNextIncarnation(id, by),
      ...(clocks && { clocks }),
      ...(rest.shown && { onLampsChanged: rest.shown }),
    };
    this.#nodes = createSimulatedNodes(this.#layout);
  }

  /** Returns the virtual time in milliseconds since the start of the simulation. */
  now = (): number => this.#clock.now();

  /** The ids of all nodes, in the order in which the district lists them. */
  get ids(): readonly string[] {
    return [...this.#nodes.keys()];
  }

  /** The invariant violations found so far. */
  get violations() {
    return this.invariants.violations;
  }

  /**
   * Creates a random number stream from the simulation's seed and a name. The same name always
   * gives the same sequence.
   */
  random(name: string): Random {
    return createRandom(this.#seed, name);
  }

  /**
   * Returns the simulated node with this id.
   *
   * @throws If the district has no such node.
   */
  node(id: string): SimulatedNode {
    const node = this.#nodes.get(id);
    assert(node, `no node ${id} in this simulation`);
    return node;
  }

  /** Returns the ids of the running nodes. */
  running(): string[] {
    return this.ids.filter((id) => this.node(id).standing === 'running');
  }

  /** Schedules a callback at the virtual time `atMs`. */
  at(atMs: number, callback: () => void): void {
    this.#clock.setTimeout(callback, atMs - this.now());
  }

  /**
   * Schedules the start of nodes, each after a random delay of up to 300 ms.
   *
   * @param ids The nodes to start. Defaults to all nodes.
   */
  start(ids = this.ids): void {
    const rng = this.random('start');
    for (const id of ids) {
      this.at(this.now() + rng.between(0, START_JITTER_MS), () => this.restart(id));
    }
  }

  /**
   * Advances virtual time. Stops early at the first invariant violation; see `violations`.
   *
   * @param untilMs The absolute virtual time to advance to, not a duration; see {@link runFor}.
   * @param onProgress Called after every few hundred timers.
   */
  async run(untilMs: number, onProgress?: () => void): Promise<void> {
    await this.#awaitPromises();
    while (this.violations.length === 0 && this.#clock.step(untilMs)) {
      this.counts.events += 1;
      if (this.counts.events % EVENTS_PER_PROGRESS === 0) onProgress?.();
      if (this.#isOpening) await this.#awaitPromises();
    }
    const [violation] = this.violations;
    if (!violation || this.#isViolationRecorded) return;
    this.#isViolationRecorded = true;
    this.#journal?.(createViolationLine(violation));
  }

  /**
   * Advances virtual time by a duration. Stops early at the first invariant violation.
   *
   * @param durationMs The time to add to {@link now}.
   * @throws A `RangeError` if the duration is negative or not finite.
   */
  async runFor(durationMs: number): Promise<void> {
    if (!Number.isFinite(durationMs) || durationMs < 0)
      throw new RangeError(`runFor needs a duration of 0 ms or more, but got ${durationMs}`);
    await this.run(this.now() + durationMs);
  }

  /** Delivers a frame of sensor readings to the nodes of an intersection. */
  sense(intersection: string, frame: SensorFrame): void {
    const match = this.district.intersections.find(({ id }) => id === intersection);
    assert(match, `no intersection ${intersection} in this simulation`);
    for (const id of nodesOf(match)) this.node(id).sense(frame);
  }

  /**
   * Kills a node's process, like SIGKILL. If `silent` is true, the host fails too, so peers do not
   * see their connections close.
   */
  kill(id: string, { silent = false } = {}): void {
    const node = this.node(id);
    if (node.standing === 'down') return;
    this.counts.crashes += 1;
    this.#recordFault(silent ? faultNotes.killHost(id) : faultNotes.kill(id));
    if (silent) {
      this.#isolated.add(id);
      this.#applyPartition();
    }
    this.network.crash(id);
    node.kill();
  }

  /**
   * Calls `callback` immediately or, if the node's host is suspended, when the host resumes. No
   * process can start on a suspended host.
   */
  whenAwake(id: string, callback: () => void): void {
    const { clock, wakesMs } = this.node(id);
    if (clock.isSuspended) this.at(wakesMs, () => this.whenAwake(id, callback));
    else callback();
  }

  /**
   * Starts a node that is down. If its host is suspended, the start is deferred until the host
   * resumes.
   *
   * @param id The node to start.
   * @param loss The data that the disk lost while the node was down.
   * @param knownIncarnation An incarnation that peers have seen. The new one will be higher.
   */
  restart(id: string, loss: DiskLoss = {}, knownIncarnation?: number): void {
    const node = this.node(id);
    if (node.standing !== 'down') return;
    if (node.clock.isSuspended) {
      this.whenAwake(id, () => this.restart(id, loss, knownIncarnation));
      return;
    }
    this.counts.starts += 1;
    if (loss.wipe) {
      this.counts.wipes += 1;
      this.invariants.maintenance.wiped(id);
    }
    this.#recordFault(loss.wipe ? faultNotes.startWiped(id) : faultNotes.start(id));
    if (this.#isolated.delete(id)) this.#applyPartition();
    this.invariants.started({ id });
    this.#isOpening = true;
    node.start(loss, knownIncarnation);
  }

  /**
   * Starts an observer, as operator commands and `greenwave watch` do. It is not one of {@link ids}.
   *
   * @param id An id that no node or earlier observer has. Partitions can name it.
   * @param seal The observer's keys.
   * @returns The observer. Its `kill` method ends it.
   */
  startObserver(id: string, seal?: MessageAuthenticator): SimulatedNode {
    const start = () => {
      this.#isOpening = true;
      observer.start();
    };
    const observer = createSimulatedObserver(this.#layout, id, start);
    observer.seal = seal;
    start();
    return observer;
  }

  /** Starts a graceful stop of a node. */
  stop(id: string): void {
    this.counts.stops += 1;
    this.#recordFault(faultNotes.stop(id));
    this.node(id).stop();
  }

  /** Cuts the link from one node to another. The opposite direction is not affected. */
  cut(from: string, to: string): void {
    this.counts.cuts += 1;
    this.#recordFault(faultNotes.cut(from, to));
    this.network.cut(from, to);
  }

  /** Restores a network link that was disconnected by `cut`. */
  mend(from: string, to: string): void {
    this.#recordFault(faultNotes.mend(from, to));
    this.network.mend(from, to);
  }

  /** Drops the datagrams that one node sends to another, or the connections that it opens. */
  block(from: string, to: string, protocol: 'tcp' | 'udp'): void {
    this.counts.cuts += 1;
    this.#recordFault(`block ${protocol} ${from} → ${to}`);
    this.network.block(from, to, protocol);
  }

  /** Removes a rule that `block` added. */
  unblock(from: string, to: string, protocol: 'tcp' | 'udp'): void {
    this.#recordFault(`unblock ${protocol} ${from} → ${to}`);
    this.network.unblock(from, to, protocol);
  }

  /**
   * Delays all messages from one node to another by `ms` milliseconds. Pass 0 to remove the delay.
   */
  delay(from: string, to: string, ms: number): void {
    this.#recordFault(faultNotes.slow(from, to, ms));
    this.network.delay(from, to, ms);
  }

  /**
   * Limits the bandwidth of the access link of a node or an observer, in each direction.
   *
   * @param id The node or observer.
   * @param bandwidth The rate and the buffer of the link. Omit it to remove the limit.
   */
  limit(id: string, bandwidth?: Bandwidth): void {
    const rate = bandwidth ? `${bandwidth.kbitPerS} kbit/s` : 'no limit';
    this.#recordFault(`link of ${id} has ${rate}`);
    this.network.limit(id, bandwidth);
  }

  /**
   * Partitions the network, so that each node can reach only the nodes on its own side. Nodes that
   * are not listed form one additional side.
   *
   * @param sides The node ids on each side.
   */
  partition(sides: readonly (readonly string[])[]): void {
    this.counts.partitions += 1;
    this.#recordFault(faultNotes.partition(sides));
    this.#sides = sides;
    this.#applyPartition();
  }

  /**
   * Ends a partition, unless a later partition has replaced it.
   *
   * @param sides The same array instance that was passed to `partition`.
   */
  reunite(sides: readonly (readonly string[])[]): void {
    if (this.#sides !== sides) return;
    this.#recordFault(faultNotes.reunite());
    this.#sides = [];
    this.#applyPartition();
  }

  /** Restores all disconnected links, and removes all delays, bandwidth limits and partitions. */
  heal(): void {
    this.#recordFault(faultNotes.heal());
    this.network.heal();
    this.#sides = [];
    this.#applyPartition();
  }

  /** Stalls a node's event loop for `ms` milliseconds. Its clock and lamp driver keep running. */
  stall(id: string, ms: number): void {
    const node = this.node(id);
    if (node.standing === 'down') return;
    this.counts.stalls += 1;
    this.#recordFault(faultNotes.stall(id, ms));
    this.at(this.now() + ms, node.stall());
  }

  /**
   * Suspends a node's host for `ms` milliseconds, which freezes its clock and all its processes.
   */
  suspend(id: string, ms: number): void {
    const node = this.node(id);
    if (node.clock.isSuspended) return;
    this.counts.suspensions += 1;
    this.#recordFault(faultNotes.suspend(id, ms));
    node.suspend(this.now() + ms);
    this.at(this.now() + WATCHDOG_MS, () => node.flash());
    this.at(node.wakesMs, () => node.wake());
  }

  /**
   * Sets the drift of a host's monotonic clock in parts per million. A positive value makes the
   * clock run fast.
   */
  drift(id: string, ppm: number): void {
    this.#recordFault(faultNotes.drift(id, ppm));
    this.node(id).clock.drift(ppm);
  }

  /** Sets the offset of a host's wall clock. A positive value puts the clock ahead. */
  setWall(id: string, aheadMs: number): void {
    this.#recordFault(`time of day of ${id} is ${aheadMs} ms ahead`);
    this.node(id).wallAheadMs = aheadMs;
  }

  /**
   * Multiplies the write latency of a node's disk by the given factor. Pass 1 to restore normal
   * speed.
   */
  slow(id: string, times: number): void {
    this.#recordFault(faultNotes.slowDisk(id, times));
    this.node(id).disk.slowness = times;
  }

  /**
   * Sets the network conditions for all messages: loss, duplication, reordering and latency.
   * Omitted fields keep their values.
   */
  weather(faults: Partial<Faults>): void {
    this.#recordFault(faultNotes.weather(faults));
    Object.assign(this.network.faults, faults);
  }

  /**
   * Restarts a node with its existing disk. A node needs this restart when it moves to another
   * cluster, when its description changes, or when its peers have seen a newer incarnation of it.
   */
  #startNextIncarnation(id: string, knownIncarnation?: number): void {
    if (knownIncarnation !== undefined) this.counts.outbids += 1;
    this.network.crash(id);
    this.node(id).kill();
    this.restart(id, {}, knownIncarnation);
  }

  async #awaitPromises(): Promise<void> {
    this.#isOpening = false;
    for (let turn = 0; turn < PROMISE_TURNS; turn += 1) await undefined;
  }

  #applyPartition(): void {
    this.network.partition([...this.#sides, ...[...this.#isolated].map((id) => [id])]);
  }

  #wall = (): number => Math.floor(this.now());

  /** Records an injected fault in the journal. */
  #recordFault(note: FaultLine | string): void {
    const fields = typeof note === 'string' ? { message: note } : note;
    this.#journal?.({ t: this.#wall(), node: 'city', kind: 'error', ...fields });
  }
}
