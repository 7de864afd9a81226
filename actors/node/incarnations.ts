/**
 * Connects `machines/incarnations.ts` to the successive nodes of a process, on a real host and in a
 * simulation. The caller provides the disk: it repairs and opens the stores.
 */

import { type Actor, createActor } from 'xstate';
import type { Stored } from '../../machines/cluster/member/stored-state.ts';
import {
  type IncarnationsEvent,
  incarnationsMachine,
  type RestartCause,
} from '../../machines/incarnations.ts';
import { assert } from '../../protocol/assert.ts';
import type { Clock } from '../bus/clock.ts';
import type { Store } from '../io/storage.ts';
import type { ClusterNode, ClusterNodeOptions } from './cluster-node.ts';

/**
 * Returns the values, by their keys, that `stored` lacks of what a node had only in memory. Returns
 * undefined if the node must not restart from that store.
 */
export type SelectAdditions = (stored: Stored) => Partial<Stored> | undefined;

/** The state that is carried over when a node restarts as a new incarnation. */
export interface PreviousIncarnation extends RestartCause {
  readonly store: Store;
  readonly selectAdditions?: SelectAdditions;
}

/** The options through which a node requests a restart. */
export type RestartOptions = Required<
  Pick<ClusterNodeOptions, 'yielded' | 'outlived' | 'outbids' | 'onConfigurationChanged'>
>;

/** Creates the node for one incarnation. */
export type NodeFactory<Node, Legacy = never> = (
  store: Store,
  restart: RestartOptions,
  legacy: Legacy | undefined,
) => Node;

/** What the user of the cluster carries from one incarnation to the next. */
export interface Succession<Node, Legacy> {
  /** Returns a function that captures what the node has not stored. It is called before the node stops. */
  watchUnstored(node: Node, store: Store, now: () => number): () => SelectAdditions;
  /** Captures what the next node inherits, which may depend on the store that it gets. */
  captureLegacy(node: Node, previous: PreviousIncarnation): (store: Store) => Legacy | undefined;
}

export interface Incarnation<Node> {
  readonly node: Node;
  readonly store: Store;
  readonly captureUnstored: () => SelectAdditions;
}

export interface IncarnationHost<Node, Legacy> {
  readonly clock: Clock;
  readonly succession?: Succession<Node, Legacy> | undefined;
  /** Tries the disk of a failed store, and then calls `endRepair`. */
  repair(incarnation: Incarnation<Node>): void;
  /** Ends an incarnation at once. */
  kill(incarnation: Incarnation<Node>): void;
  /** Opens the next store, and then calls `start` or `abortRestart`. */
  restart(previous: PreviousIncarnation): void;
}

export class Incarnations<Node extends ClusterNode, Legacy = never> {
  readonly #succession: Succession<Node, Legacy> | undefined;
  readonly #actor: Actor<typeof incarnationsMachine>;
  readonly #clock: Clock;
  readonly #stopped: Promise<void>;
  #current: Incarnation<Node> | undefined;
  #ended:
    | { previous: PreviousIncarnation; inherit: ((store: Store) => Legacy | undefined) | undefined }
    | undefined;

  constructor(host: IncarnationHost<Node, Legacy>) {
    const actor = createActor(incarnationsMachine, { clock: host.clock });
    this.#actor = actor;
    this.#clock = host.clock;
    this.#succession = host.succession;
    this.#stopped = new Promise((resolve) => actor.subscribe({ complete: resolve }));
    actor.on('repair.due', () => host.repair(this.current));
    actor.on('kill.due', ({ cause, mayLackOrders }) => {
      const { node, store, captureUnstored } = this.current;
      const unstored = mayLackOrders && { selectAdditions: captureUnstored() };
      const previous = { store, ...cause, ...unstored };
      this.#ended = { previous, inherit: host.succession?.captureLegacy(node, previous) };
      host.kill(this.current);
    });
    actor.on('start.due', () => this.#ended && host.restart(this.#ended.previous));
    actor.on('stop.due', () => {
      void this.current.node.stop().then(() => this.#send({ type: 'stop.succeeded' }));
    });
    actor.start();
  }

  /** The latest incarnation. During a restart, it is the one that has ended. */
  get current(): Incarnation<Node> {
    assert(this.#current !== undefined, 'an incarnation has started');
    return this.#current;
  }

  /** False once a restart or a stop has voided the repair attempt that is in progress. */
  get isRepairing(): boolean {
    return this.#actor.getSnapshot().matches('repairing');
  }

  /** Starts the first incarnation, or the one that the host has opened a store for. */
  start(store: Store, create: NodeFactory<Node, Legacy>): void {
    // The timers of a node that has ended may still fire.
    const send = (event: IncarnationsEvent) => this.#current?.node === node && this.#send(event);
    const restart = (cause: RestartCause, outbids?: number) =>
      void send({ type: 'restart.requested', cause, outbids });
    const reportFailure = () => send({ type: 'store.failed', at: this.#clock.now() });
    const { outbids } = this.#actor.getSnapshot().context;
    const options: RestartOptions = {
      yielded: (group) => restart({ group }),
      outlived: (supersededBy, count = outbids + 1) => restart({ supersededBy }, count),
      onConfigurationChanged: () => restart({ isRedescribed: true }),
      outbids,
    };
    const node: Node = create(store, options, this.#ended?.inherit?.(store));
    const captureUnstored =
      this.#succession?.watchUnstored(node, store, this.#clock.now) ?? (() => () => ({}));
    this.#current = { node, store, captureUnstored };
    let hasFailed = store.isSubstitute === true;
    node.watch(({ type }) => {
      if (type !== 'storage.stalled') return;
      hasFailed = true;
      reportFailure();
    });
    node.start();
    send({ type: 'restart.succeeded' });
    // The machine has ignored a failure during the restart.
    if (hasFailed) reportFailure();
  }

  abortRestart(): void {
    this.#send({ type: 'restart.failed' });
  }

  /** @param isRepaired Must be false unless `isRepairing` is true. */
  endRepair({ isRepaired }: { readonly isRepaired: boolean }): void {
    const at = this.#clock.now();
    this.#send(isRepaired ? { type: 'repair.succeeded', at } : { type: 'repair.failed' });
  }

  /** Stops the node gracefully. Resolves when nothing uses its store any more. */
  stop(): Promise<void> {
    this.#send({ type: 'stop.requested' });
    return this.#stopped;
  }

  #send(event: IncarnationsEvent): void {
    if (this.#actor.getSnapshot().status === 'active') this.#actor.send(event);
  }
}
