/**
 * Runs the members of a replicated actor in virtual time. Unlike `simulateCluster`, it lets a test
 * reach their disks and nodes, replace their machine, and see them fail.
 */
import { Actor, type AnyActorRef, type AnyStateMachine } from 'xstate';
import type { MemberNode } from '../../../actors/node/member.ts';
import type { HostingClock } from '../../../actors/node/member-host.ts';
import {
  type ReplicatedInput,
  type ReplicatedLogic,
  type ReplicateOptions,
  replicate,
} from '../../../runtime/replicated-actor/replicate.ts';
import type { ReplicationStatus } from '../../../runtime/replicated-actor/replication.ts';
import { createMemberHost, runMembers } from '../../../simulation/application/simulated-member.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { Disk } from '../../../simulation/district/simulated-disk.ts';
import { EventLoop, HostClock } from '../../../simulation/district/simulated-host.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { MemoryNetwork } from '../../../transport/simulated/memory.ts';

const SEED = 1;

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
  readonly nodes = new Map<string, MemberNode>();
  machine: Machine;
  options: ReplicateOptions = {};
  expect = 3;
  /** The time that the machine has computed, which only the replicated actor's clock shows. */
  readBusyMs = () => 0;
  #startCount = 0;

  constructor(machine: Machine) {
    this.machine = machine;
    const random = createRandom(SEED, 'network').next;
    this.network = new MemoryNetwork({ random, later: this.clock.setTimeout });
  }

  get all(): Replica<Machine>[] {
    return [...this.running.values()];
  }

  /** Returns what a parent needs to invoke a member on a new host. */
  prepare(id: string) {
    const host = `${id}/${++this.#startCount}`;
    const random = createRandom(SEED, host);
    const disk = this.disks.get(id) ?? new Disk({ clock: this.clock, random });
    this.disks.set(id, disk);
    disk.settle({});
    const loop = new EventLoop(new HostClock(this.clock, { offsetMs: random.below(1e6) }));
    const transport = this.network.transport(host);
    const system = createMemberHost({ clock: this.clock, loop, disk, transport, hasData: true });
    const createNode: typeof system.createNode = (options) => {
      const node = system.createNode(options);
      this.nodes.set(id, node);
      return node;
    };
    const { now, setTimeout, clearTimeout } = loop;
    const actorClock = { now: () => now() + this.readBusyMs(), setTimeout, clearTimeout };
    const clock: HostingClock = {
      now,
      setTimeout,
      clearTimeout,
      placeMember: (options) => ({ options, host: { ...system, createNode, clock: actorClock } }),
    };
    const warnings: string[] = [];
    const onError = (message: string) => warnings.push(message);
    const options: object = {
      cluster: 'jobs',
      id,
      data: host,
      expect: this.expect,
      onError,
    };
    const logic = replicate(this.machine, this.options);
    return { host, loop, clock, warnings, logic, input: options as ReplicatedInput<Machine> };
  }

  start(id: string): Replica<Machine> {
    const { logic, input, clock, ...parts } = this.prepare(id);
    const actor = new Actor(logic, { input, clock });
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
  run(ms: number, until = () => false): Promise<boolean> {
    return runMembers(this.clock, ms, until);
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
}

export const IDS = ['a', 'b', 'c'];

export const startReplicas = async <Machine extends AnyStateMachine>(machine: Machine) => {
  const cluster = new SimulatedReplicas(machine);
  for (const id of IDS) cluster.start(id);
  return { cluster, ...(await cluster.awaitLeader()) };
};
