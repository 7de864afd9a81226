/**
 * Runs the hosts of an application on one virtual clock and one simulated network, and applies the
 * faults of `scenarios/faults.ts` to them.
 */
import { type Faults, MemoryNetwork } from '../../transport/simulated/memory.ts';
import { faultNotes } from '../district/fault-notes.ts';
import { createRandom, type Random } from '../district/random.ts';
import type { DiskLoss } from '../district/simulated-disk.ts';
import { VirtualClock } from '../district/virtual-clock.ts';
import type { FaultTarget } from '../scenarios/faults.ts';
import { ApplicationHost, type CreateRootActor, type RootActor } from './application-host.ts';
import { runMembers } from './simulated-member.ts';

/** One run of {@link simulateCluster}. */
export interface SimulatedCluster<Root> {
  readonly seed: number;
  /** The root actors of the processes that run, by id. A stalled process is left out. */
  readonly actors: ReadonlyMap<string, Root>;
  /** Random numbers that depend only on the seed. */
  readonly random: Random;
  /** Returns the virtual time in milliseconds since the start. */
  now(): number;
  /** Advances virtual time by `ms`, or until the condition holds. Resolves to whether it does. */
  runFor(ms: number, until?: () => boolean): Promise<boolean>;
  /** Kills a process, as SIGKILL does. */
  kill(id: string): void;
  /** Starts a process that is down. */
  restart(id: string): void;
  /** Splits the network into these sides. The hosts that are not listed form one more side. */
  partition(sides: readonly (readonly string[])[]): void;
}

interface Options<Root> {
  readonly seed: number;
  readonly ids: readonly string[];
  readonly create: CreateRootActor<Root>;
  readonly invariant?: ((cluster: SimulatedCluster<Root>) => unknown) | undefined;
}

export class ClusterRun<Root extends RootActor> implements SimulatedCluster<Root>, FaultTarget {
  readonly seed: number;
  readonly random: Random;
  /** The faults and the warnings so far. */
  readonly history: string[] = [];
  readonly #clock = new VirtualClock();
  readonly #network: MemoryNetwork;
  readonly #hosts: ReadonlyMap<string, ApplicationHost<Root>>;
  readonly #invariant: Options<Root>['invariant'];
  /** The hosts that have lost power, and therefore reset no connection. */
  readonly #silent = new Set<string>();
  #sides: readonly (readonly string[])[] = [];
  #failure: { readonly error: unknown } | undefined;

  constructor({ seed, ids, create, invariant }: Options<Root>) {
    const clock = this.#clock;
    this.seed = seed;
    this.random = createRandom(seed, 'application');
    this.#invariant = invariant;
    const random = createRandom(seed, 'network').next;
    this.#network = new MemoryNetwork({ random, later: clock.setTimeout });
    const surroundings = {
      seed,
      clock,
      create,
      network: this.#network,
      note: (text: string) => this.#note(text),
      fail: (error: unknown) => {
        this.#failure ??= { error };
      },
      onAddressAdded: () => this.#applyPartition(),
    };
    this.#hosts = new Map(ids.map((id) => [id, new ApplicationHost(id, surroundings)]));
  }

  get actors(): ReadonlyMap<string, Root> {
    const actors = new Map<string, Root>();
    for (const { id, actor } of this.#hosts.values()) if (actor) actors.set(id, actor);
    return actors;
  }

  now = (): number => this.#clock.now();

  runFor = (ms: number, until = () => false): Promise<boolean> => {
    if (!Number.isFinite(ms) || ms < 0)
      throw new RangeError(`runFor needs a duration of 0 ms or more, but got ${ms}`);
    return runMembers(this.#clock, ms, () => {
      if (this.#failure) throw this.#failure.error;
      if (this.#invariant?.(this) === false) throw new Error('the invariant returned false');
      return until();
    });
  };

  at(atMs: number, callback: () => void): void {
    this.#clock.setTimeout(callback, atMs - this.now());
  }

  kill = (id: string, { silent = false } = {}): void => {
    const host = this.#hostOf(id);
    this.#note((silent ? faultNotes.killHost : faultNotes.kill)(id).message);
    if (silent) this.#silent.add(id);
    this.#applyPartition();
    host.kill();
  };

  restart = (id: string, loss: DiskLoss = {}): void => {
    const host = this.#hostOf(id);
    this.#note(faultNotes.start(id).message);
    if (this.#silent.delete(id)) this.#applyPartition();
    host.start(loss);
  };

  stop(id: string): void {
    this.#note(faultNotes.stop(id).message);
    this.#hostOf(id).stop();
  }

  stall(id: string, ms: number): void {
    this.#note(faultNotes.stall(id, ms).message);
    this.at(this.now() + ms, this.#hostOf(id).stall());
  }

  slow(id: string, times: number): void {
    this.#note(faultNotes.slowDisk(id, times));
    for (const disk of this.#hostOf(id).disks.values()) disk.slowness = times;
  }

  drift(id: string, ppm: number): void {
    this.#note(faultNotes.drift(id, ppm).message);
    this.#hostOf(id).clock.drift(ppm);
  }

  cut(from: string, to: string): void {
    this.#note(faultNotes.cut(from, to).message);
    for (const link of this.#listLinks(from, to)) this.#network.cut(...link);
  }

  mend(from: string, to: string): void {
    this.#note(faultNotes.mend(from, to).message);
    for (const link of this.#listLinks(from, to)) this.#network.mend(...link);
  }

  partition = (sides: readonly (readonly string[])[]): void => {
    this.#note((sides.length > 0 ? faultNotes.partition(sides) : faultNotes.reunite()).message);
    this.#sides = sides;
    this.#applyPartition();
  };

  reunite(sides: readonly (readonly string[])[]): void {
    if (this.#sides === sides) this.partition([]);
  }

  weather(faults: Partial<Faults>): void {
    this.#note(faultNotes.weather(faults).message);
    Object.assign(this.#network.faults, faults);
  }

  #hostOf(id: string): ApplicationHost<Root> {
    const host = this.#hosts.get(id);
    if (host) return host;
    throw new Error(`there is no process ${id}; use one of ${[...this.#hosts.keys()].join(', ')}`);
  }

  #addressesOf = (id: string): string[] => [...this.#hostOf(id).disks.keys()];

  #listLinks(from: string, to: string): (readonly [string, string])[] {
    const targets = this.#addressesOf(to);
    return this.#addressesOf(from).flatMap((one) => targets.map((other) => [one, other] as const));
  }

  #applyPartition(): void {
    const sides = [...this.#sides, ...[...this.#silent].map((id) => [id])];
    this.#network.partition(sides.map((side) => side.flatMap(this.#addressesOf)));
  }

  #note(text: string): void {
    this.history.push(`${(this.now() / 1000).toFixed(3)} s: ${text}`);
  }
}
