/** A test district whose stores survive restarts, and can be copied, restored, filled and frozen. */

import type { Store } from '../../actors/district/io/store.ts';
import { toDistrictStore } from '../../actors/district/io/store.ts';
import type { CommandOutcome } from '../../actors/district/node/command-submitter.ts';
import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import { readQuorumStatus } from '../../actors/district/node/roster-view.ts';
import { volatileStore } from '../../actors/io/storage.ts';
import type { Replica } from '../../machines/district/state-machine.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { formatVoters } from '../../protocol/quorum-status.ts';
import { type RetainedStore, retainStore } from '../../runtime/store/retained-store.ts';
import { TestDistrict, type TestNode } from './test-district.ts';

export interface StoreImage {
  readonly id: string;
  readonly values: ReadonlyMap<string, unknown>;
}

interface Host {
  store: RetainedStore;
  values: Map<string, unknown>;
  running?: TestNode | undefined;
  fault?: 'full' | 'frozen' | undefined;
  readonly frozenWrites: (() => void)[];
}

const ignore = () => {};

export const replicaOf = (node: GreenwaveNode) => node.getSnapshot('replica')?.context as Replica;

export class FaultyDistrict extends TestDistrict {
  readonly #hosts = new Map<string, Host>();
  #storeCount = 0;

  constructor(count: number, expect = count) {
    super(count);
    Object.assign(this.district, { expect });
  }

  /** Starts nodes on their stores. A name that the district file lacks becomes an observer. */
  async start(...ids: string[]): Promise<void> {
    for (const id of ids) {
      const host = this.#hosts.get(id) ?? this.install(id);
      host.store = host.store.reopen();
      const write: Store['write'] = (batch, done, onFailed) => {
        if (host.fault === 'full') this.clock.setTimeout(() => onFailed?.('the disk is full'), 1);
        else if (host.fault) host.frozenWrites.push(() => host.store.write(batch, done));
        else host.store.write(batch, done);
      };
      host.running = await this.open(id, {
        store: toDistrictStore({ ...host.store, write }),
        lamps: () => ({ show: ignore, flash: ignore, leave: ignore, close: ignore }),
        isObserver: !this.district.intersections.some(({ node }) => node === id),
        yielded: () => {
          this.kill(id);
          void this.start(id);
        },
      });
    }
  }

  kill(...ids: string[]): void {
    for (const id of ids) {
      this.network.crash(id);
      this.node(id).kill();
      this.#host(id).running = undefined;
    }
  }

  /** Gives a stopped host an empty store, or one that was copied earlier. */
  install(id: string, image?: StoreImage): Host {
    const incarnation = this.#hosts.get(id)?.store.incarnation ?? 0;
    const identity = { id: image?.id ?? `s${++this.#storeCount}`, incarnation };
    const values = new Map(image?.values);
    const host = { store: retainStore(volatileStore(identity), values), values, frozenWrites: [] };
    this.#hosts.set(id, host);
    return host;
  }

  copyStore(id: string): StoreImage {
    const { store, values } = this.#host(id);
    return { id: store.id, values: new Map(values) };
  }

  setDiskFault(id: string, fault: Host['fault']): void {
    const host = this.#host(id);
    host.fault = fault;
    if (!fault) for (const write of host.frozenWrites.splice(0)) write();
  }

  running(id: string): TestNode {
    const { running } = this.#host(id);
    if (!running) throw new Error(`${id} is not running`);
    return running;
  }

  node = (id: string): GreenwaveNode => this.running(id).node;
  replica = (id: string): Replica => replicaOf(this.node(id));
  alarms = (id: string): string[] =>
    this.node(id)
      .alarms.standing()
      .map(({ alarm }) => alarm);
  cluster = (id: string): unknown =>
    (this.node(id).getSnapshot('genesis')?.context as { group: string } | undefined)?.group;
  /** Returns the voters as `status` prints them. */
  voters = (id: string): string =>
    formatVoters(readQuorumStatus(this.node(id).getSnapshot)?.voters ?? []);
  /** Returns the intersections with an order in the node's replicated state. */
  ordered = (id: string): string[] =>
    (this.replica(id).state.orders ?? []).map(({ intersection }) => intersection).sort();

  /** Submits a command, and runs until its outcome is known or `limitMs` have passed. */
  async submit(id: string, command: Command, limitMs = 1_000): Promise<CommandOutcome | undefined> {
    const outcomes: CommandOutcome[] = [];
    this.node(id).submit(command, (outcome) => outcomes.push(outcome));
    for (let ms = 0; ms < limitMs && outcomes.length === 0; ms += 100) await this.advance(100);
    return outcomes[0];
  }

  #host(id: string): Host {
    const host = this.#hosts.get(id);
    if (!host) throw new Error(`${id} has no host`);
    return host;
  }
}

export const darkOrder = (intersection: string): Command => ({
  kind: 'order.give',
  intersection,
  order: 'dark',
  by: { user: 'crew' },
});
export const COMMITTED = { outcome: 'committed' };
