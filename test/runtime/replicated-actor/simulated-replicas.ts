/** Runs the members of a replicated actor in virtual time, on a simulated disk and network. */
import { Actor, type AnyActorRef, type AnyStateMachine } from 'xstate';
import { createMember } from '../../../actors/node/member.ts';
import type { GreenwaveNode } from '../../../actors/node/node.ts';
import type { HostSystem } from '../../../runtime/host/node-host.ts';
import {
  createReplicatedLogic,
  type ReplicatedInput,
  type ReplicatedLogic,
  type ReplicateOptions,
} from '../../../runtime/replicated-actor/replicate.ts';
import type { ReplicationStatus } from '../../../runtime/replicated-actor/replication.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { Disk } from '../../../simulation/district/simulated-disk.ts';
import { EventLoop, HostClock } from '../../../simulation/district/simulated-host.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { withoutEchoes } from '../../../transport/echo-filter.ts';
import { type Faults, MemoryNetwork } from '../../../transport/simulated/memory.ts';
import type { Transport } from '../../../transport/transport.ts';
import { compiledNodeMachines } from '../../../xstate-tools/compiler/compiled-copies.ts';

/** More than the longest chain of promises in a start, a commit or a stop. */
const PROMISE_TURNS = 16;
const START_WALL_MS = 1_000_000_000_000;
/** A process waits for the departure of its last member of the same name, and crashed ones never leave. */
let processCount = 0;

export interface Replica<Machine extends AnyStateMachine> {
  readonly id: string;
  readonly host: string;
  readonly loop: EventLoop;
  readonly actor: Actor<ReplicatedLogic<Machine>>;
  readonly warnings: string[];
  readonly errors: unknown[];
}

export class SimulatedReplicas<Machine extends AnyStateMachine> {
  readonly clock = new VirtualClock();
  readonly network: MemoryNetwork;
  readonly running = new Map<string, Replica<Machine>>();
  readonly disks = new Map<string, Disk>();
  readonly nodes = new Map<string, GreenwaveNode>();
  machine: Machine;
  options: ReplicateOptions = {};
  expect = 3;
  readonly #seed: number;
  readonly #cluster = `c${String(++processCount).padStart(6, '0')}`;
  #startCount = 0;

  constructor(machine: Machine, seed = 1, faults: Partial<Faults> = {}) {
    this.machine = machine;
    this.#seed = seed;
    const random = createRandom(seed, 'network').next;
    this.network = new MemoryNetwork({ random, later: this.clock.setTimeout, faults });
  }

  get all(): Replica<Machine>[] {
    return [...this.running.values()];
  }

  /** Returns what a parent needs to invoke a member on a new host. */
  prepare(id: string) {
    const host = `${id}/${++this.#startCount}`;
    const random = createRandom(this.#seed, host);
    const disk = this.disks.get(id) ?? new Disk({ clock: this.clock, random });
    this.disks.set(id, disk);
    disk.settle({});
    const loop = new EventLoop(new HostClock(this.clock, { offsetMs: random.below(1e6) }));
    const wall = () => START_WALL_MS + this.clock.now();
    const transport = withoutEchoes(this.#connect(host, loop));
    const system: HostSystem = {
      clock: loop,
      wall,
      openStore: async (previous) =>
        disk.open(loop.enqueue, () => {}, { wallMs: wall(), known: previous?.supersededBy }),
      createNode: ({ suspension: _, ...given }) => {
        const node = createMember({ ...given, transport, wall }, compiledNodeMachines());
        this.nodes.set(id, node);
        return node;
      },
    };
    const warnings: string[] = [];
    const onError = (message: string) => warnings.push(message);
    const options: object = {
      cluster: this.#cluster,
      id,
      data: host,
      expect: this.expect,
      onError,
    };
    const logic = createReplicatedLogic(this.machine, this.options, system);
    return { host, loop, warnings, logic, input: options as ReplicatedInput<Machine> };
  }

  start(id: string): Replica<Machine> {
    const { logic, input, ...parts } = this.prepare(id);
    const actor = new Actor(logic, { input, clock: parts.loop });
    const replica = { id, actor, ...parts, errors: [] as unknown[] };
    actor.subscribe({ error: (error) => replica.errors.push(error) });
    this.running.set(id, replica);
    actor.start();
    return replica;
  }

  crash({ id, host, loop }: Replica<Machine>): void {
    this.network.crash(host);
    this.disks.get(id)?.crash();
    loop.end();
    this.running.delete(id);
  }

  /** Cuts the given members off from all others. */
  isolate(...apart: Replica<Machine>[]): void {
    const sides = [apart, this.all.filter((one) => !apart.includes(one))];
    this.network.partition(sides.map((side) => side.map(({ host }) => host)));
  }

  /** Advances time by `ms`, or until the condition holds. Returns whether it does. */
  async run(ms: number, until = () => false): Promise<boolean> {
    const endMs = this.clock.now() + ms;
    do {
      for (let turn = 0; turn < PROMISE_TURNS; turn += 1) await undefined;
      if (until()) return true;
    } while (this.clock.step(endMs));
    return false;
  }

  /** Advances time until a promise settles. */
  async await<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = () => {
      isSettled = true;
    };
    promise.then(settle, settle);
    if (!(await this.run(120_000, () => isSettled))) throw new Error('the promise is pending');
    return promise;
  }

  /** Waits until the members agree on a leader among them, and on a committed state. */
  async awaitLeader(members = this.all) {
    const statusOf = ({ actor }: { actor: AnyActorRef }): ReplicationStatus =>
      actor.getSnapshot().replication;
    const findLeader = () =>
      members.find(({ id }) =>
        members.map(statusOf).every(({ leader, revision }) => leader === id && revision > 0),
      );
    await this.run(60_000, () => findLeader() !== undefined);
    await this.run(100);
    const leader = findLeader();
    const [follower = leader, other = leader] = members.filter((one) => one !== leader);
    if (!leader || !follower || !other) throw new Error('no leader within 60 s');
    return { leader, follower, other };
  }

  #connect(host: string, loop: EventLoop): Transport {
    return {
      open: (handlers) =>
        this.network.transport(host).open({
          heard: (bytes, origin) => loop.enqueue(() => handlers.heard(bytes, origin)),
          lost: (to, why) => loop.enqueue(() => handlers.lost(to, why)),
          troubled: (message) => loop.enqueue(() => handlers.troubled(message)),
        }),
    };
  }
}

export const IDS = ['a', 'b', 'c'];

export const startReplicas = async <Machine extends AnyStateMachine>(machine: Machine) => {
  const cluster = new SimulatedReplicas(machine);
  for (const id of IDS) cluster.start(id);
  return { cluster, ...(await cluster.awaitLeader()) };
};
