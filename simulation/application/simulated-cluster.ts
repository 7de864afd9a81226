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
import {
  ApplicationHost,
  type CreateRootActor,
  type RootActor,
  type Surroundings,
} from './application-host.ts';
import { runMembers } from './simulated-member.ts';

/** The time that a deploy allows a process to stop, and its successor to join. */
const DEPLOY_STOP_MS = 2_000;
const DEPLOY_JOIN_MS = 5_000;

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
  /** Stops a process's root actor, as an application does on SIGTERM. */
  stop(id: string): void;
  /** Starts a process that is down. */
  restart(id: string): void;
  /** Kills a process, and empties its disk. */
  loseDisk(id: string): void;
  /**
   * Kills a process for good, and starts one with a new id and an empty disk. The faults that are
   * still due for the old id hit the new one.
   */
  replace(id: string, newId: string): void;
  /**
   * Restarts processes one at a time with another version of the application, which they keep from
   * then on. It advances time by 7 s for each.
   *
   * @param ids The processes, in order. Defaults to all.
   */
  deploy(create: CreateRootActor<Root>, ids?: readonly string[]): Promise<void>;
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
  readonly #hosts: Map<string, ApplicationHost<Root>>;
  /** The id that has taken the place of each replaced one. */
  readonly #successors = new Map<string, string>();
  readonly #surroundings: Surroundings;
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
    this.#surroundings = {
      seed,
      clock,
      network: this.#network,
      note: (text: string) => this.#note(text),
      fail: (error: unknown) => {
        this.#failure ??= { error };
      },
      onAddressAdded: () => this.#applyPartition(),
    };
    this.#hosts = new Map(
      ids.map((id) => [id, new ApplicationHost(id, create, this.#surroundings)]),
    );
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
    this.#note((silent ? faultNotes.killHost : faultNotes.kill)(host.id).message);
    if (silent) this.#silent.add(host.id);
    this.#applyPartition();
    host.kill();
  };

  restart = (id: string, loss: DiskLoss = {}): void => {
    const host = this.#hostOf(id);
    this.#note(faultNotes.start(host.id).message);
    if (this.#silent.delete(host.id)) this.#applyPartition();
    host.start(loss);
  };

  stop = (id: string): void => {
    const host = this.#hostOf(id);
    this.#note(faultNotes.stop(host.id).message);
    host.stop();
  };

  loseDisk = (id: string): void => {
    const host = this.#hostOf(id);
    this.#note(`${host.id} loses its disk`);
    host.kill();
    for (const disk of host.disks.values()) disk.settle({ wipe: true });
  };

  replace = (id: string, newId: string): void => {
    const host = this.#hostOf(id);
    if (!newId || this.#hosts.has(newId) || this.#successors.has(newId))
      throw new Error(
        `replace needs an id that is new, but got ${newId}; to keep an id, use loseDisk and restart`,
      );
    this.#note(`${newId} replaces ${host.id}`);
    host.kill();
    this.#silent.delete(host.id);
    this.#hosts.delete(host.id);
    this.#successors.set(host.id, newId);
    this.#hosts.set(newId, new ApplicationHost(newId, host.create, this.#surroundings));
    this.restart(newId);
  };

  deploy = async (
    create: CreateRootActor<Root>,
    ids: readonly string[] = [...this.#hosts.keys()],
  ): Promise<void> => {
    for (const id of ids) {
      const host = this.#hostOf(id);
      this.#note(`${host.id} gets another version`);
      host.create = create;
      this.stop(id);
      await this.runFor(DEPLOY_STOP_MS);
      this.restart(id);
      await this.runFor(DEPLOY_JOIN_MS);
    }
  };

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
    const successor = this.#successors.get(id);
    if (successor !== undefined) return this.#hostOf(successor);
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
