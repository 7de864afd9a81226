/**
 * Simulates a district in one process, in virtual time. The nodes are created by the real
 * `createNode` and run on an in-memory network, each with its own disk, lamp driver and clock. All
 * randomness derives from one seed, so the same seed produces a byte-identical journal.
 *
 * A node opens its transport asynchronously. After a node starts, `run` therefore waits for pending
 * promises before it advances time. No other part of a node awaits a promise.
 */
import type { Stopwatch } from '../../actors/bus/bus.ts';
import { concerns } from '../../machines/node.ts';
import { assert } from '../../protocol/assert.ts';
import type { LampsSeen } from '../../protocol/cabinet/lamp-safety-judge.ts';
import type { Read } from '../../protocol/cabinet/sensor-readings.ts';
import type { Seal } from '../../protocol/cluster/message-authentication.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { type Faults, MemoryNetwork } from '../../transport/memory.ts';
import { Invariants } from '../checks/invariants.ts';
import { compiledNodeMachines } from '../stepper/compiled-copies.ts';
import { type ClockErrors, createCityNodes } from './city-layout.ts';
import type { CityNode } from './city-node.ts';
import { faultNotes } from './fault-notes.ts';
import { type Random, random } from './random.ts';
import type { Loss } from './simulated-disk.ts';
import { town } from './town.ts';
import { VirtualClock } from './virtual-clock.ts';

/**
 * Options for {@link createSimulation}. By default the network has no faults and all clocks agree.
 */
export interface CityOptions {
  /** The seed for all randomness. The same seed and options always produce the same run. */
  readonly seed: number;
  /** The district to simulate, or the number of nodes of a generated district. */
  readonly district: District | number;
  /** The initial network conditions: latency, loss, duplication and reordering. */
  readonly network?: Partial<Faults>;
  /** Bounds for the random offset and drift of each host's clock. */
  readonly clocks?: ClockErrors;
  /** Receives the journal lines of all nodes, and a line for each injected fault. */
  readonly journal?: (line: JournalLine) => void;
  /** Whether the journal includes message payloads. Defaults to false. */
  readonly hasContents?: boolean;
  /** Hooks for measuring how long the nodes take to process each bus event. */
  readonly stopwatch?: Stopwatch | undefined;
  /** The message authenticator, shared by all nodes. If omitted, messages are not authenticated. */
  readonly seal?: Seal | undefined;
  /** Called with the lamp states of an intersection whenever they change. */
  readonly shown?: (seen: LampsSeen) => void;
  /**
   * Runs the machines on XState's own interpreter instead of compiling them. This is slower and
   * gives the same results.
   */
  readonly reference?: boolean | undefined;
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
  /** The number of restarts caused by peers having seen a newer incarnation. */
  outbids: number;
  partitions: number;
  cuts: number;
  stalls: number;
  /** The number of host suspensions. */
  suspensions: number;
}

const noCounts = (): FaultCounts => ({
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
const START_MS_MAX = 300;
/** The lamp hardware flashes red after this long without a refresh from the driver. */
const WATCHDOG_MS = 100;
/** Upper bound on the number of microtask turns that opening a transport takes. */
const PROMISE_TURNS = 12;

/**
 * Creates a deterministic simulation of a district. The simulation runs in virtual time and does
 * not use the host's clock, network or disk. Call `start` to start the nodes and `run` to advance
 * time.
 *
 * @param options The district, the seed, and optional faults and callbacks.
 * @returns The simulation, with all nodes down.
 * @example
 * const simulation = createSimulation({ seed: 7, district: createDistrict(9) });
 * simulation.start();
 * await simulation.run(30_000);
 * simulation.kill('n1');
 * await simulation.run(60_000);
 * console.log(simulation.violations);
 */
export const createCity = (options: CityOptions): City => new City(options);

/**
 * A simulated district, as returned by {@link createSimulation}. All timestamps are virtual
 * milliseconds since the start of the simulation. Methods that look up a node or an intersection
 * throw if the district does not contain it.
 */
export class City {
  /** The simulated district. */
  readonly district: District;
  /** The invariant checker, which observes every node. */
  readonly invariants: Invariants;
  /** The in-memory network that connects the nodes. */
  readonly network: MemoryNetwork;
  /** Counts of the events and injected faults so far. */
  readonly counts: FaultCounts = noCounts();
  readonly #clock = new VirtualClock();
  readonly #seed: number;
  readonly #nodes: ReadonlyMap<string, CityNode>;
  readonly #journal: ((line: JournalLine) => void) | undefined;
  /** Hosts that are down and therefore unreachable, in addition to any partition. */
  readonly #isolated = new Set<string>();
  #sides: readonly (readonly string[])[] = [];
  #isOpening = false;

  constructor({ seed, district, network = {}, clocks, journal, ...rest }: CityOptions) {
    this.#seed = seed;
    this.#journal = journal;
    this.district = typeof district === 'number' ? town(district) : district;
    this.network = new MemoryNetwork({
      random: this.random('network').next,
      later: this.#clock.setTimeout,
      faults: network,
    });
    this.invariants = new Invariants(this.district.intersections, this.now);
    this.#nodes = createCityNodes({
      seed,
      virtual: this.#clock,
      network: this.network,
      district: this.district,
      machines: rest.reference ? concerns : compiledNodeMachines(),
      invariants: this.invariants,
      journal,
      hasContents: rest.hasContents ?? false,
      seal: rest.seal,
      stopwatch: rest.stopwatch,
      wall: this.#wall,
      yielded: (id) => this.#startNextIncarnation(id),
      outlived: (id, by) => this.#startNextIncarnation(id, by),
      ...(clocks && { clocks }),
      ...(rest.shown && { shown: rest.shown }),
    });
  }

  /** Returns the virtual time in milliseconds since the start of the simulation. */
  now = (): number => this.#clock.now();

  /** The ids of all nodes, in district order. */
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
    return random(this.#seed, name);
  }

  /**
   * Returns the simulated node with this id.
   *
   * @throws If the district has no such node.
   */
  place(id: string): CityNode {
    const place = this.#nodes.get(id);
    assert(place, `no node ${id} in this simulation`);
    return place;
  }

  /** Returns the ids of the running nodes. */
  running(): string[] {
    return this.ids.filter((id) => this.place(id).standing === 'running');
  }

  /** Schedules a callback at the virtual time `atMs`. */
  at(atMs: number, act: () => void): void {
    this.#clock.setTimeout(act, atMs - this.now());
  }

  /**
   * Schedules the start of nodes, each after a random delay of up to 300 ms.
   *
   * @param ids The nodes to start. Defaults to all nodes.
   */
  start(ids = this.ids): void {
    const draw = this.random('start');
    for (const id of ids) {
      this.at(this.now() + draw.between(0, START_MS_MAX), () => this.restart(id));
    }
  }

  /**
   * Advances virtual time. Stops early at the first invariant violation; see `violations`.
   *
   * @param untilMs The absolute virtual time to advance to, not a duration.
   */
  async run(untilMs: number): Promise<void> {
    await this.#awaitPromises();
    while (this.violations.length === 0 && this.#clock.step(untilMs)) {
      this.counts.events += 1;
      if (this.#isOpening) await this.#awaitPromises();
    }
  }

  /** Delivers a frame of sensor readings to the nodes of an intersection. */
  sense(intersection: string, read: Read): void {
    const served = this.district.intersections.find(({ id }) => id === intersection);
    assert(served, `no intersection ${intersection} in this simulation`);
    for (const id of nodesOf(served)) this.place(id).sense(read);
  }

  /**
   * Kills a node's process, like SIGKILL. If `silent` is true, the host fails too, so peers do not
   * see their connections close.
   */
  kill(id: string, { silent = false } = {}): void {
    const place = this.place(id);
    if (place.standing === 'down') return;
    this.counts.crashes += 1;
    this.#noteFault(silent ? faultNotes.killHost(id) : faultNotes.kill(id));
    if (silent) {
      this.#isolated.add(id);
      this.#applyPartition();
    }
    this.network.crash(id);
    place.kill();
  }

  /**
   * Calls `callback` immediately, or once the node's host has resumed if it is suspended. No
   * process can start on a suspended host.
   */
  whenAwake(id: string, act: () => void): void {
    const { clock, wakesMs } = this.place(id);
    if (clock.isSuspended) this.at(wakesMs, () => this.whenAwake(id, act));
    else act();
  }

  /**
   * Starts a node that is down. If its host is suspended, the start is deferred until the host
   * resumes.
   *
   * @param id The node to start.
   * @param loss The data that the disk lost while the node was down.
   * @param knownIncarnation An incarnation that peers have seen. The new one will be higher.
   */
  restart(id: string, loss: Loss = {}, known?: number): void {
    const place = this.place(id);
    if (place.standing !== 'down') return;
    if (place.clock.isSuspended) {
      this.whenAwake(id, () => this.restart(id, loss, known));
      return;
    }
    this.counts.starts += 1;
    if (loss.wipe) this.counts.wipes += 1;
    this.#noteFault(loss.wipe ? faultNotes.startWiped(id) : faultNotes.start(id));
    if (this.#isolated.delete(id)) this.#applyPartition();
    this.invariants.started({ id });
    this.#isOpening = true;
    place.start(loss, known);
  }

  /** Starts a graceful stop of a node. */
  stop(id: string): void {
    this.counts.stops += 1;
    this.#noteFault(faultNotes.stop(id));
    this.place(id).stop();
  }

  /** Cuts the link from one node to another. The opposite direction is not affected. */
  cut(from: string, to: string): void {
    this.counts.cuts += 1;
    this.#noteFault(faultNotes.cut(from, to));
    this.network.cut(from, to);
  }

  /** Restores a link that `cut` has cut. */
  mend(from: string, to: string): void {
    this.#noteFault(faultNotes.mend(from, to));
    this.network.mend(from, to);
  }

  /**
   * Delays all messages from one node to another by `ms` milliseconds. Pass 0 to remove the delay.
   */
  delay(from: string, to: string, ms: number): void {
    this.#noteFault(faultNotes.slow(from, to, ms));
    this.network.delay(from, to, ms);
  }

  /**
   * Partitions the network, so that each node can reach only the nodes on its own side. Nodes that
   * are not listed form one additional side.
   *
   * @param sides The node ids on each side.
   */
  partition(sides: readonly (readonly string[])[]): void {
    this.counts.partitions += 1;
    this.#noteFault(faultNotes.partition(sides));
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
    this.#noteFault(faultNotes.reunite());
    this.#sides = [];
    this.#applyPartition();
  }

  /** Removes all link cuts, delays and partitions. */
  heal(): void {
    this.#noteFault(faultNotes.heal());
    this.network.heal();
    this.#sides = [];
    this.#applyPartition();
  }

  /** Stalls a node's event loop for `ms` milliseconds. Its clock and lamp driver keep running. */
  stall(id: string, ms: number): void {
    const place = this.place(id);
    if (place.standing === 'down') return;
    this.counts.stalls += 1;
    this.#noteFault(faultNotes.stall(id, ms));
    this.at(this.now() + ms, place.stall());
  }

  /**
   * Suspends a node's host for `ms` milliseconds, which freezes its clock and all its processes.
   */
  suspend(id: string, ms: number): void {
    const place = this.place(id);
    if (place.clock.isSuspended) return;
    this.counts.suspensions += 1;
    this.#noteFault(faultNotes.suspend(id, ms));
    place.suspend(this.now() + ms);
    this.at(this.now() + WATCHDOG_MS, () => place.flash());
    this.at(place.wakesMs, () => place.wake());
  }

  /**
   * Sets the drift of a host's monotonic clock in parts per million. A positive value makes the
   * clock run fast.
   */
  drift(id: string, ppm: number): void {
    this.#noteFault(faultNotes.drift(id, ppm));
    this.place(id).clock.drift(ppm);
  }

  /** Sets the offset of a host's wall clock. A positive value puts the clock ahead. */
  setWall(id: string, aheadMs: number): void {
    this.#noteFault(`time of day of ${id} is ${aheadMs} ms ahead`);
    this.place(id).wallAheadMs = aheadMs;
  }

  /** Multiplies the write latency of a node's disk by `times`. Pass 1 to restore normal speed. */
  slow(id: string, times: number): void {
    this.#noteFault(`disk of ${id} is ${times} × as slow`);
    this.place(id).disk.slowness = times;
  }

  /**
   * Sets the network conditions for all messages: loss, duplication, reordering and latency.
   * Omitted fields keep their values.
   */
  weather(faults: Partial<Faults>): void {
    this.#noteFault(faultNotes.weather(faults));
    Object.assign(this.network.faults, faults);
  }

  /**
   * Restarts a node on its existing disk, after it has changed cluster or been superseded by a
   * newer incarnation.
   */
  #startNextIncarnation(id: string, known?: number): void {
    if (known === undefined) this.counts.yields += 1;
    else this.counts.outbids += 1;
    this.network.crash(id);
    this.place(id).kill();
    this.restart(id, {}, known);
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
  #noteFault(message: string): void {
    this.#journal?.({ t: this.#wall(), node: 'city', kind: 'error', message });
  }
}
