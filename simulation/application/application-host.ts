/**
 * One host of a simulated application: a clock, the successive processes that run the application's
 * root actor, and a disk and a network address for each cluster that those processes join.
 */
import type { Actor, AnyActorLogic } from 'xstate';
import type { HostedOptions, HostingClock } from '../../actors/node/member-host.ts';
import { messageOf } from '../../protocol/error-message.ts';
import type { MemoryNetwork } from '../../transport/simulated/memory.ts';
import { createRandom, type Random } from '../district/random.ts';
import { Disk, type DiskLoss } from '../district/simulated-disk.ts';
import { EventLoop, HostClock } from '../district/simulated-host.ts';
import type { VirtualClock } from '../district/virtual-clock.ts';
import { createMemberHost } from './simulated-member.ts';

const CLOCK_OFFSET_MS_MAX = 1e6;
/** These options would make a member use the files and addresses of the real host. */
const WITHOUT_REAL_HOST = { interface: undefined, peers: undefined, keyFile: undefined };

/** What the simulation needs of a root actor, whichever copy of XState has created it. */
export type RootActor = Pick<Actor<AnyActorLogic>, 'clock'> & {
  start(): unknown;
  stop(): unknown;
  subscribe(observer: { error(error: unknown): void }): unknown;
};

/** Creates the root actor of a process, with XState's option `clock`, but does not start it. */
export type CreateRootActor<Root> = (id: string, clock: RootActor['clock']) => Root;

export interface Surroundings {
  readonly seed: number;
  readonly clock: VirtualClock;
  readonly network: MemoryNetwork;
  readonly note: (text: string) => void;
  readonly fail: (error: unknown) => void;
  readonly onAddressAdded: () => void;
}

interface Process<Root> {
  readonly loop: EventLoop;
  readonly actor: Root;
  isStopping: boolean;
  stalls: number;
}

export class ApplicationHost<Root extends RootActor> {
  readonly id: string;
  readonly clock: HostClock;
  /** The disk of each member, by its name on the network. */
  readonly disks = new Map<string, Disk>();
  /** The application that is installed. It takes effect at the next start. */
  create: CreateRootActor<Root>;
  readonly #surroundings: Surroundings;
  readonly #random: Random;
  #current: Process<Root> | undefined;

  constructor(id: string, create: CreateRootActor<Root>, surroundings: Surroundings) {
    this.id = id;
    this.create = create;
    this.#surroundings = surroundings;
    this.#random = createRandom(surroundings.seed, `host ${id}`);
    const offsetMs = this.#random.below(CLOCK_OFFSET_MS_MAX);
    this.clock = new HostClock(surroundings.clock, { offsetMs });
  }

  /** The root actor, unless the process is down, stopping or stalled. */
  get actor(): Root | undefined {
    const current = this.#current;
    return current && !current.isStopping && current.stalls === 0 ? current.actor : undefined;
  }

  /** Starts a process, unless one runs. One that is still stopping is killed. */
  start(loss: DiskLoss): void {
    if (this.#current?.isStopping) this.kill();
    if (this.#current) return;
    for (const disk of this.disks.values()) disk.settle(loss);
    // An application under load may fire timers at any rate.
    const loop = new EventLoop(this.clock, () => {});
    const { now, setTimeout, clearTimeout } = loop;
    const placeMember: HostingClock['placeMember'] = (options) => this.#placeMember(loop, options);
    const clock: HostingClock = { now, setTimeout, clearTimeout, placeMember };
    const actor = this.create(this.id, clock);
    if (actor?.clock !== clock)
      throw new Error('`create` must return `createActor(logic, { clock })`, with the given clock');
    this.#current = { loop, actor, isStopping: false, stalls: 0 };
    actor.subscribe({ error: this.#surroundings.fail });
    actor.start();
  }

  /** Stops the root actor, as an application does on SIGTERM. */
  stop(): void {
    const current = this.#current;
    if (!current) return;
    current.isStopping = true;
    current.loop.enqueue(() => current.actor.stop());
  }

  /** Like SIGKILL. The actor is not stopped, because that would run its cleanup. */
  kill(): void {
    this.#current?.loop.end();
    if (!this.#current) return;
    this.#current = undefined;
    for (const [name, disk] of this.disks) {
      this.#surroundings.network.crash(name);
      disk.crash();
    }
  }

  /** Stalls the process, and returns a function that resumes it. */
  stall(): () => void {
    const current = this.#current;
    if (!current) return () => {};
    current.stalls += 1;
    current.loop.stall();
    return () => {
      current.stalls -= 1;
      if (current.stalls === 0) current.loop.resume();
    };
  }

  #placeMember<Options extends HostedOptions>(loop: EventLoop, given: Options) {
    const { clock, network, note, onAddressAdded } = this.#surroundings;
    const name = `${this.id} ${given.cluster}`;
    const hasData = Boolean(given.data);
    const disk = (hasData && this.disks.get(name)) || new Disk({ clock, random: this.#random });
    this.disks.set(name, disk);
    onAddressAdded();
    const onError = (message: unknown) => {
      note(`${this.id} warns: ${messageOf(message)}`);
      given.onError?.(messageOf(message));
    };
    const data = hasData && { data: `(simulated disk of ${this.id})` };
    return {
      options: { ...given, ...WITHOUT_REAL_HOST, ...data, onError },
      host: createMemberHost({ clock, loop, disk, hasData, transport: network.transport(name) }),
    };
  }
}
