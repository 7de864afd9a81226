/**
 * Runs the members of an application's cluster in virtual time. Each is the real `startMember`, with
 * its departure, its restarts and its rules for rejoining, on a simulated clock, disk and network.
 */

import type { MemberNode } from '../../../actors/node/member.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import type { Fact } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { startMember } from '../../../runtime/cluster-member/join-cluster.ts';
import type { NodeHandle } from '../../../runtime/host/node-host.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { createMemberHost, runMembers } from '../../../simulation/application/simulated-member.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { Disk } from '../../../simulation/district/simulated-disk.ts';
import { EventLoop, HostClock } from '../../../simulation/district/simulated-host.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { type Faults, MemoryNetwork } from '../../../transport/simulated/memory.ts';
import type { Transport } from '../../../transport/transport.ts';

const KEYS = { district: [{ secret: Buffer.alloc(32, 1), isSealing: true }] };

/** Drops one kind of traffic on some directed links, also those of members that start later. */
export interface Filter {
  /** `reject` refuses TCP connections instead of dropping their packets. */
  readonly drops: 'tcp' | 'reject' | 'udp' | 'all';
  readonly applies: (from: string, to: string) => boolean;
}

/** One process, from its start to its exit. */
export interface Member {
  readonly id: string;
  readonly hasData: boolean;
  readonly host: string;
  readonly loop: EventLoop;
  readonly disk: Disk;
  readonly warnings: string[];
  readonly failures: string[];
  /** When a message last arrived, by the address of its sender. */
  readonly heardMs: Map<string, number>;
  address?: string;
  status: 'running' | 'stopping' | 'stopped' | 'crashed';
  isFrozen: boolean;
  hasPaused?: boolean;
  endedMs?: number;
  /** The members on the same side reach each other. */
  side: number;
  /** The cluster that the present incarnation has joined, and the leader that it knows there. */
  cluster: string | null;
  leader: string | null;
  /** The last voter set in the member's log, which is also known after its exit. */
  lastVoters: readonly Voter[];
  handle?: NodeHandle<MemberNode>;
}

export const isUp = ({ status }: Member): boolean => status === 'running' || status === 'stopping';

export const replicaOf = ({ handle }: Member) =>
  handle?.currentNode.getSnapshot('replica')?.context as Replica | undefined;

export interface Listener {
  onEvent?(member: Member, event: Fact): void;
  /** Called when a member resets its store, before the next incarnation starts. */
  onReset?(member: Member): void;
  onStopped?(member: Member): void;
  onWarning?(member: Member, message: string): void;
}

export class SimulatedMembers {
  readonly clock = new VirtualClock();
  readonly network: MemoryNetwork;
  readonly all: Member[] = [];
  readonly listeners: Listener[] = [];
  /** What happened, for the message of a failed test. */
  readonly history: string[] = [];
  readonly #seed: number;
  readonly #hasKey: boolean;
  readonly #directories = new Map<string, Disk>();
  #filter: Filter | undefined;

  constructor(
    seed: number,
    {
      hasKey = false,
      isUnicast = false,
      ...faults
    }: Partial<Faults> & { hasKey?: boolean; isUnicast?: boolean } = {},
  ) {
    this.#seed = seed;
    this.#hasKey = hasKey;
    const random = createRandom(seed, 'network').next;
    this.network = new MemoryNetwork({ random, later: this.clock.setTimeout, faults, isUnicast });
  }

  get up(): Member[] {
    return this.all.filter(isUp);
  }

  note(text: string): void {
    this.history.push(`${(this.clock.now() / 1000).toFixed(3)} ${text}`);
  }

  start(id: string, { hasData = false, side = 0 } = {}): Member {
    const host = `${id}/${this.all.length}`;
    const random = createRandom(this.#seed, host);
    const disk = (hasData && this.#directories.get(id)) || new Disk({ clock: this.clock, random });
    if (hasData) this.#directories.set(id, disk);
    disk.settle({});
    const loop = new EventLoop(new HostClock(this.clock, { offsetMs: random.below(1e6) }));
    const member: Member = {
      id,
      hasData,
      host,
      loop,
      disk,
      side,
      warnings: [],
      failures: [],
      heardMs: new Map(),
      status: 'running',
      isFrozen: false,
      cluster: null,
      leader: null,
      lastVoters: [],
    };
    this.all.push(member);
    this.partition();
    this.#applyFilter();
    this.note(`${id} starts${hasData ? ' with data' : ''}`);
    void this.#join(member);
    return member;
  }

  /** Stops a member as its application would. */
  stop(member: Member): void {
    this.note(`${member.id} is asked to stop`);
    member.status = 'stopping';
    const stop = async () => {
      if (!member.handle) return void member.loop.setTimeout(stop, 1);
      await member.handle.stop();
      if (member.status !== 'stopping') return;
      this.#end(member, 'stopped');
      for (const listener of this.listeners) listener.onStopped?.(member);
    };
    member.loop.enqueue(stop);
  }

  /** Kills a process. If it is silent, as after a power cut, its host resets no connection. */
  crash(member: Member, { isSilent = false } = {}): void {
    if (isSilent) this.network.isolate(member.host);
    this.network.crash(member.host);
    member.disk.crash();
    if (isSilent) member.side = -this.all.indexOf(member) - 1;
    this.#end(member, 'crashed');
  }

  freeze(member: Member, forMs: number): void {
    this.note(`${member.id} freezes for ${Math.round(forMs)} ms`);
    member.isFrozen = true;
    member.hasPaused = true;
    member.loop.stall();
    this.clock.setTimeout(() => {
      member.isFrozen = false;
      member.loop.resume();
    }, forMs);
  }

  /** Applies each member's `side` to the network. */
  partition(): void {
    const sides = [...new Set(this.all.map(({ side }) => side))];
    this.network.partition(
      sides.map((side) => this.all.filter((one) => one.side === side).map(({ host }) => host)),
    );
  }

  /** Replaces the filter of the network, or removes it. */
  setFilter(filter?: Filter): void {
    this.#filter = filter;
    this.network.heal();
    this.partition();
    this.#applyFilter();
  }

  /** Advances time by `ms`, or until the condition holds. Returns whether it does. */
  run(ms: number, until = () => false): Promise<boolean> {
    return runMembers(this.clock, ms, until);
  }

  #applyFilter(): void {
    if (!this.#filter) return;
    const { drops, applies } = this.#filter;
    for (const from of this.all) {
      for (const to of this.all.filter((one) => one !== from && applies(from.id, one.id))) {
        if (drops === 'all') this.network.cut(from.host, to.host);
        else if (drops === 'reject') this.network.reject(from.host, to.host);
        else this.network.block(from.host, to.host, drops);
      }
    }
  }

  #end(member: Member, status: 'stopped' | 'crashed'): void {
    this.note(`${member.id} has ${status}`);
    member.loop.end();
    Object.assign(member, { status, leader: null, endedMs: this.clock.now() });
  }

  async #join(member: Member): Promise<void> {
    const { id, hasData, loop, disk } = member;
    const onError = (message: string) => {
      member.warnings.push(message);
      this.note(message);
      for (const listener of this.listeners) listener.onWarning?.(member, message);
    };
    const onEvent = (event: Fact) => this.#record(member, event);
    const seal = this.#hasKey ? new Keyring('application-jobs', KEYS) : undefined;
    const options = {
      cluster: 'jobs',
      id,
      onEvent,
      onError,
      ...(hasData && { data: member.host }),
    };
    const transport = this.#connect(member);
    const host = createMemberHost({ clock: this.clock, loop, disk, transport, hasData, seal });
    member.handle = await startMember(options, (reason) => member.failures.push(reason), {
      clock: loop,
      openStore: async (previous) => {
        const store = await host.openStore(previous);
        const reset: typeof store.reset = (puts, done) => {
          for (const listener of this.listeners) listener.onReset?.(member);
          store.reset(puts, done);
        };
        return { ...store, reset };
      },
      createNode: (given) => {
        Object.assign(member, { cluster: null, leader: null, lastVoters: [] });
        return host.createNode(given);
      },
    });
  }

  #connect({ host, heardMs }: Member): Transport {
    return {
      open: (handlers) =>
        this.network.transport(host).open({
          ...handlers,
          heard: (bytes, origin) => {
            heardMs.set(origin.host, this.clock.now());
            handlers.heard(bytes, origin);
          },
        }),
    };
  }

  #record(member: Member, event: Fact): void {
    const { id } = member;
    if (event.type === 'wire.opened') member.address = event.host;
    if (event.type === 'genesis.formed') {
      member.cluster = event.group;
      this.note(`${id} joins ${event.group}`);
    }
    if (event.type === 'replica.configured') member.lastVoters = event.voters;
    if (event.type === 'election.lost') member.leader = null;
    if (event.type === 'election.elected') member.leader = event.leader;
    if (event.type === 'election.elected' && event.leader === id)
      this.note(`${id} leads term ${event.term}`);
    if (event.type === 'replica.configured' && member.leader === id)
      this.note(`${id} has the voters ${event.voters.map(({ node }) => node).join(' ')}`);
    for (const listener of this.listeners) listener.onEvent?.(member, event);
  }
}
