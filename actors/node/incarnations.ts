/**
 * Connects `machines/incarnations.ts` to the successive nodes of a process, on a real host and in a
 * simulation. The caller provides the disk: it repairs and opens the stores.
 */
import { type Actor, createActor } from 'xstate';
import type { AgreedDescription } from '../../machines/district/description/description-choice.ts';
import {
  type IncarnationsEvent,
  incarnationsMachine,
  type RestartCause,
} from '../../machines/incarnations.ts';
import { assert } from '../../protocol/assert.ts';
import type { Clock } from '../bus/clock.ts';
import type { GreenwaveNode, NodeOptions } from '../district/node/node-types.ts';
import { type SelectAdditions, watchUnstoredOrders } from '../district/node/unstored-orders.ts';
import type { Store } from '../io/storage.ts';

/** The state that is carried over when a node restarts as a new incarnation. */
export interface PreviousIncarnation extends RestartCause {
  readonly store: Store;
  /** Selects the overrides that the node followed, and that the next store may lack. */
  readonly selectAdditions?: SelectAdditions;
}

/** The options through which a node requests a restart, and what it inherits from the last one. */
export type RestartOptions = Pick<NodeOptions, 'agreed'> &
  Required<Pick<NodeOptions, 'yielded' | 'outlived' | 'outbids' | 'onConfigurationChanged'>>;

/** Creates the node for one incarnation. */
export type NodeFactory = (store: Store, next: RestartOptions) => GreenwaveNode;

export interface Incarnation {
  readonly node: GreenwaveNode;
  readonly store: Store;
  /** Captures the overrides that the node follows now. */
  readonly captureOrders: () => SelectAdditions;
}

export interface IncarnationHost {
  readonly clock: Clock;
  /** Tries the disk of a failed store, and then calls `endRepair`. */
  repair(incarnation: Incarnation): void;
  /** Ends an incarnation at once. */
  kill(incarnation: Incarnation): void;
  /** Opens the next store, and then calls `start` or `abortRestart`. */
  restart(previous: PreviousIncarnation): void;
}

export class Incarnations {
  readonly #actor: Actor<typeof incarnationsMachine>;
  readonly #clock: Clock;
  readonly #stopped: Promise<void>;
  #current: Incarnation | undefined;
  #ended: { previous: PreviousIncarnation; agreed: AgreedDescription | undefined } | undefined;

  constructor(host: IncarnationHost) {
    const actor = createActor(incarnationsMachine, { clock: host.clock });
    this.#actor = actor;
    this.#clock = host.clock;
    this.#stopped = new Promise((resolve) => actor.subscribe({ complete: resolve }));
    actor.on('repair.due', () => host.repair(this.current));
    actor.on('kill.due', ({ cause, mayLackOrders }) => {
      const { node, store, captureOrders } = this.current;
      const orders = mayLackOrders && { selectAdditions: captureOrders() };
      this.#ended = { previous: { store, ...cause, ...orders }, agreed: node.description?.agreed };
      host.kill(this.current);
    });
    actor.on('start.due', () => this.#ended && host.restart(this.#ended.previous));
    actor.on('stop.due', () => {
      void this.current.node.stop().then(() => this.#send({ type: 'stop.succeeded' }));
    });
    actor.start();
  }

  /** The latest incarnation. During a restart, it is the one that has ended. */
  get current(): Incarnation {
    assert(this.#current !== undefined, 'an incarnation has started');
    return this.#current;
  }

  /** False once a restart or a stop has voided the repair attempt that is in progress. */
  get isRepairing(): boolean {
    return this.#actor.getSnapshot().matches('repairing');
  }

  /** Starts the first incarnation, or the one that the host has opened a store for. */
  start(store: Store, create: NodeFactory): void {
    // The timers of a node that has ended may still fire.
    const send = (event: IncarnationsEvent) => this.#current?.node === node && this.#send(event);
    const restart = (cause: RestartCause, outbids?: number) =>
      void send({ type: 'restart.requested', cause, outbids });
    const reportFailure = () => send({ type: 'store.failed', at: this.#clock.now() });
    const { outbids } = this.#actor.getSnapshot().context;
    const agreed = this.#inheritDescription(store);
    const node: GreenwaveNode = create(store, {
      yielded: (group) => restart({ group }),
      outlived: (supersededBy, count = outbids + 1) => restart({ supersededBy }, count),
      onConfigurationChanged: () => restart({ isRedescribed: true }),
      outbids,
      ...(agreed && { agreed }),
    });
    const captureOrders = watchUnstoredOrders(node, store, this.#clock.now);
    this.#current = { node, store, captureOrders };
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

  #inheritDescription(store: Store): AgreedDescription | undefined {
    if (!this.#ended?.agreed) return undefined;
    const { previous, agreed } = this.#ended;
    if (previous.isRepaired && store.id !== previous.store.id) return undefined;
    // A log position has no meaning in another cluster.
    return previous.group === undefined ? agreed : { ...agreed, index: 0, term: 0 };
  }
}
