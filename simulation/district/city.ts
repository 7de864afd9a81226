/**
 * A city in one process. Its nodes come from the real `createNode` and run on a memory network,
 * with their own disks, lamp drivers and clocks, in virtual time. All chance comes from one seed:
 * the same seed gives the same journal, byte for byte.
 *
 * A node opens its transport through promises. After a start, `run` therefore waits until pending
 * promises have resolved before it lets more time pass. Nothing else in a node waits for a promise.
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

/** What a city consists of. By default the network is perfect and all clocks agree. */
export interface CityOptions {
  readonly seed: number;
  /** A district, or the number of nodes of a generated one. */
  readonly district: District | number;
  readonly network?: Partial<Faults>;
  readonly clocks?: ClockErrors;
  readonly journal?: (line: JournalLine) => void;
  /** Whether the journal also holds the contents of messages. */
  readonly hasContents?: boolean;
  /** Measures how long nodes take to handle each event on their buses. */
  readonly stopwatch?: Stopwatch | undefined;
  /** Authenticates messages with keys. All nodes accept each other's keys. */
  readonly seal?: Seal | undefined;
  /** Called with the lamps of an intersection at every change. */
  readonly shown?: (seen: LampsSeen) => void;
  /** Runs the machines on XState's own interpreter instead of the stepper: slower, same result. */
  readonly reference?: boolean | undefined;
}

/** Counts what was done to a city, for the summary of a run. */
export interface FaultCounts {
  /** Timers that fired. */
  events: number;
  starts: number;
  crashes: number;
  wipes: number;
  stops: number;
  /** Nodes that left their group for another one. */
  yields: number;
  /** Restarts above a later incarnation that others knew. */
  outbids: number;
  partitions: number;
  cuts: number;
  stalls: number;
  /** Suspended hosts. */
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

/** Nodes start within this time of each other. In milliseconds. */
const START_MS_MAX = 300;
/** The lamp hardware flashes red when no driver has served it for this long. */
const WATCHDOG_MS = 100;
/** Opening a transport takes fewer turns of the promise queue than this. */
const PROMISE_TURNS = 12;

/**
 * Creates a city. `start` starts its nodes, and `run` lets time pass. It uses no clock, network or
 * disk of the real host.
 */
export const createCity = (options: CityOptions): City => new City(options);

/**
 * A district in one process. All instants are virtual milliseconds since the city started. An
 * assertion fails when a caller names a node or an intersection that the city does not have.
 */
export class City {
  readonly district: District;
  readonly invariants: Invariants;
  readonly network: MemoryNetwork;
  readonly counts: FaultCounts = noCounts();
  readonly #clock = new VirtualClock();
  readonly #seed: number;
  readonly #nodes: ReadonlyMap<string, CityNode>;
  readonly #journal: ((line: JournalLine) => void) | undefined;
  /** Hosts that nobody can reach. They come on top of the sides of the partition. */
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

  /** Virtual milliseconds since the city started. */
  now = (): number => this.#clock.now();

  /** Ids of all nodes, in the order of the district. */
  get ids(): readonly string[] {
    return [...this.#nodes.keys()];
  }

  get violations() {
    return this.invariants.violations;
  }

  /** A named stream of random numbers from this city's seed. */
  random(name: string): Random {
    return random(this.#seed, name);
  }

  place(id: string): CityNode {
    const place = this.#nodes.get(id);
    assert(place, `no node ${id} in this city`);
    return place;
  }

  /** Ids of the running nodes. */
  running(): string[] {
    return this.ids.filter((id) => this.place(id).standing === 'running');
  }

  /** Calls `act` at a virtual instant. */
  at(atMs: number, act: () => void): void {
    this.#clock.setTimeout(act, atMs - this.now());
  }

  /** Starts these nodes within a moment; all nodes by default. */
  start(ids = this.ids): void {
    const draw = this.random('start');
    for (const id of ids) {
      this.at(this.now() + draw.between(0, START_MS_MAX), () => this.restart(id));
    }
  }

  /** Lets virtual time pass until an instant or until the first violation. */
  async run(untilMs: number): Promise<void> {
    await this.#awaitPromises();
    while (this.violations.length === 0 && this.#clock.step(untilMs)) {
      this.counts.events += 1;
      if (this.#isOpening) await this.#awaitPromises();
    }
  }

  /** Delivers the readings of an intersection's sensors to its nodes. */
  sense(intersection: string, read: Read): void {
    const served = this.district.intersections.find(({ id }) => id === intersection);
    assert(served, `no intersection ${intersection} in this city`);
    for (const id of nodesOf(served)) this.place(id).sense(read);
  }

  /**
   * Kills a node as SIGKILL does. With `silent` its host dies too, so that no peer sees a closed
   * connection.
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

  /** Calls `act` once the host of a node is awake. Nothing can start on a suspended host. */
  whenAwake(id: string, act: () => void): void {
    const { clock, wakesMs } = this.place(id);
    if (clock.isSuspended) this.at(wakesMs, () => this.whenAwake(id, act));
    else act();
  }

  /** Starts a node that is down. */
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

  /** Asks a node to stop cleanly. */
  stop(id: string): void {
    this.counts.stops += 1;
    this.#noteFault(faultNotes.stop(id));
    this.place(id).stop();
  }

  cut(from: string, to: string): void {
    this.counts.cuts += 1;
    this.#noteFault(faultNotes.cut(from, to));
    this.network.cut(from, to);
  }

  mend(from: string, to: string): void {
    this.#noteFault(faultNotes.mend(from, to));
    this.network.mend(from, to);
  }

  /** Delays everything that is sent in one direction; 0 ends the delay. */
  delay(from: string, to: string, ms: number): void {
    this.#noteFault(faultNotes.slow(from, to, ms));
    this.network.delay(from, to, ms);
  }

  /**
   * Lets nodes reach only nodes of their own side. Nodes that are in no side form one more side.
   */
  partition(sides: readonly (readonly string[])[]): void {
    this.counts.partitions += 1;
    this.#noteFault(faultNotes.partition(sides));
    this.#sides = sides;
    this.#applyPartition();
  }

  /** Ends this partition, unless another one has replaced it. */
  reunite(sides: readonly (readonly string[])[]): void {
    if (this.#sides !== sides) return;
    this.#noteFault(faultNotes.reunite());
    this.#sides = [];
    this.#applyPartition();
  }

  /** Ends every cut, delay and partition. */
  heal(): void {
    this.#noteFault(faultNotes.heal());
    this.network.heal();
    this.#sides = [];
    this.#applyPartition();
  }

  stall(id: string, ms: number): void {
    const place = this.place(id);
    if (place.standing === 'down') return;
    this.counts.stalls += 1;
    this.#noteFault(faultNotes.stall(id, ms));
    this.at(this.now() + ms, place.stall());
  }

  /** Suspends the host of a node. Its clock and all its processes stand still. */
  suspend(id: string, ms: number): void {
    const place = this.place(id);
    if (place.clock.isSuspended) return;
    this.counts.suspensions += 1;
    this.#noteFault(faultNotes.suspend(id, ms));
    place.suspend(this.now() + ms);
    this.at(this.now() + WATCHDOG_MS, () => place.flash());
    this.at(place.wakesMs, () => place.wake());
  }

  /** Sets the drift of a host's clock, in microseconds gained a second. */
  drift(id: string, ppm: number): void {
    this.#noteFault(faultNotes.drift(id, ppm));
    this.place(id).clock.drift(ppm);
  }

  /** Sets the error of a host's time of day. */
  setWall(id: string, aheadMs: number): void {
    this.#noteFault(`time of day of ${id} is ${aheadMs} ms ahead`);
    this.place(id).wallAheadMs = aheadMs;
  }

  /** Makes the disk of a node this many times slower than usual. */
  slow(id: string, times: number): void {
    this.#noteFault(`disk of ${id} is ${times} × as slow`);
    this.place(id).disk.slowness = times;
  }

  /** Changes loss, duplication, reordering and latency for every message. */
  weather(faults: Partial<Faults>): void {
    this.#noteFault(faultNotes.weather(faults));
    Object.assign(this.network.faults, faults);
  }

  /**
   * Restarts a node on its disk, because it has left its group or others know a later incarnation
   * of it.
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

  /** The journal also records what was done to the city. */
  #noteFault(message: string): void {
    this.#journal?.({ t: this.#wall(), node: 'city', kind: 'error', message });
  }
}
