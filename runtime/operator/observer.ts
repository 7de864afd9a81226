/**
 * Joins a running district as an observer, on behalf of operator commands. An observer replicates
 * the log like a node and proposes commands to the leader. It requests the nodes' lamp status every
 * two seconds, because a request can be lost and a node can restart. It does not vote, is in no
 * node's membership view, and leaves when the command ends.
 *
 * Rejected alternative: an operator port on each node, which every node would have to secure.
 */

import { realClock } from '../../actors/bus/clock.ts';
import { createNode, type GreenwaveNode } from '../../actors/node.ts';
import { volatileStore } from '../../actors/storage.ts';
import type { Replica } from '../../machines/consensus/replica-state.ts';
import type { Context as Timekeeper } from '../../machines/consensus/timekeeper.ts';
import { stateAfter } from '../../machines/replicated-state/apply-command.ts';
import { decode } from '../../protocol/cluster/codec.ts';
import type { Emitted, HeardAs } from '../../protocol/cluster/event.ts';
import { type Command, isOperators, type State } from '../../protocol/cluster/log-commands.ts';
import {
  limitAgainst,
  limitAgainstAcknowledging,
  type OperatorLimits,
} from '../../protocol/cluster/operator-limits.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { Contract } from '../../protocol/district/timing.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { Keyring } from '../../transport/keyring.ts';
import { udpTcp } from '../../transport/udp-tcp.ts';
import { OperatorError } from '../files/operator-error.ts';
import { warnIfInsecure } from '../keys/insecure-warning.ts';
import { assertOperator, keyringOf } from '../keys/keyring.ts';
import { multicastAdvice } from '../multicast-advice.ts';
import { newIncarnation, newStoreId } from '../store/level-store.ts';
import type { ClientOptions, Committed, DistrictClient, LampStatus } from './district-client.ts';
import { remedyFor } from './status-listener.ts';

/** Timeout for finding a district and receiving its state. */
const JOIN_MS_MAX = 15_000;
/**
 * Grace period after one node's rejection, during which another node may still admit the observer.
 */
const REFUSED_MS = 2_000;
/** The retry interval and the overall timeout for a proposed command. */
const AGAIN_MS = 1_000;
const COMMIT_MS_MAX = 20_000;
/**
 * How long nodes report their lamp status after each request, and how often the request is
 * repeated. Repetition is needed because a request can be lost and a restarted node has forgotten
 * it.
 */
const FOLLOW_MS = 20_000;
const ASK_MS = 2_000;

export interface Observer extends DistrictClient {
  readonly node: GreenwaveNode;
  /** Returns the cluster time, or undefined until the clock is synchronised. */
  commonMs(): number | undefined;
}

export interface Joining extends ClientOptions {
  /** The address of the local network interface to use. */
  readonly interface: string;
  /** The keyring, if the caller has already loaded it. */
  readonly keyring?: Keyring | undefined;
}

/** Joins a district, runs `action`, and leaves the district even if `action` throws. */
export const withObserver = async <T>(
  district: District,
  joining: Joining,
  act: (observer: Observer) => Promise<T>,
): Promise<T> => {
  const observer = await observe(district, joining);
  try {
    return await act(observer);
  } finally {
    observer.close();
  }
};

/** Starts an observer node. Resolves when it has found the district and received its state. */
const observe = async (
  district: District,
  { interface: address, onEvent, onlyWatches, keyring: known, ...keys }: Joining,
): Promise<Observer> => {
  const keyring = known ?? keyringOf(district.name, address, keys);
  if (!onlyWatches) assertOperator(keyring, keys);
  warnIfInsecure(address, keys);
  const watchers: ((event: Emitted & { at: number }) => void)[] = onEvent ? [onEvent] : [];
  let fail: (error: Error) => void = () => {};
  const failed = new Promise<never>((_, reject) => {
    fail = reject;
  });
  failed.catch(() => {});
  const node = createNode({
    decode,
    id: `operator-${newStoreId()}`,
    // An observer serves no intersection, and gets the district's description from the log.
    district: { ...district, intersections: [], links: [], plans: [] },
    store: volatileStore({ id: newStoreId(), incarnation: newIncarnation() }),
    transport: udpTcp({ discovery: district.discovery, interface: address, keys: keyring }),
    seal: keyring,
    lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
    isObserver: true,
    failed: (reason) => fail(new OperatorError(reason)),
  });
  let isIn = false;
  let other: Contract | undefined;
  node.watch((event) => {
    other ??= contractIn(event);
    if (event.type === 'membership.refused') {
      const text = mismatchText(district, event);
      const error = other ? new OtherContractError(text, other) : new OperatorError(text);
      // A single rejection may come from an unrelated host on the network. Fail only if no other
      // node admits the observer in time.
      setTimeout(() => isIn || fail(error), REFUSED_MS).unref();
    }
    for (const watch of watchers) watch(event);
  });
  const observer = new JoinedObserver(node, { watchers, failed, limits: keyring?.limits });
  node.start();
  try {
    await observer.joined(district, address);
    isIn = true;
  } catch (error) {
    observer.close();
    throw error;
  }
  return observer;
};

interface Surroundings {
  readonly watchers: ((event: Emitted & { at: number }) => void)[];
  /** A promise that rejects when the observer node fails. */
  readonly failed: Promise<never>;
  /** The limits of the observer's key, or undefined if the key is unrestricted. */
  readonly limits: OperatorLimits | undefined;
}

class JoinedObserver implements Observer {
  readonly node: GreenwaveNode;
  readonly #watchers: ((event: Emitted & { at: number }) => void)[];
  readonly #failed: Promise<never>;
  readonly #limits: OperatorLimits | undefined;
  #asking: NodeJS.Timeout | undefined;

  constructor(node: GreenwaveNode, { watchers, failed, limits }: Surroundings) {
    this.node = node;
    this.#watchers = watchers;
    this.#failed = failed;
    this.#limits = limits;
  }

  async joined({ name, discovery }: District, address: string): Promise<void> {
    const isIn = () => (this.#replica()?.leader ?? null) !== null && this.state().voters.length > 0;
    const refusals = new RejectionReasons();
    const heard = new Set<string>();
    this.#watchers.push(refusals.record, (event) => {
      if (event.type === 'membership.sighted') heard.add(event.peer);
    });
    const nobody = `no leader of the district ${name} was found within ${JOIN_MS_MAX / 1000} s`;
    await this.#until(isIn, {
      limitMs: JOIN_MS_MAX,
      otherwise: () => {
        const { text } = refusals;
        if (text !== '') return `${nobody}${text.startsWith('\n') ? '.' : ''}${text}`;
        if (heard.size === 0) return `${nobody}. ${multicastAdvice(address, discovery)}`;
        return (
          `${nobody}, although these nodes responded: ${[...heard].sort().join(', ')}. ` +
          'Check that a majority of the voters is running'
        );
      },
    });
  }

  state(): State {
    return this.#replica()?.state ?? { voters: [], members: [] };
  }

  leader(): string | null {
    return this.#replica()?.leader ?? null;
  }

  commonMs(): number | undefined {
    const context = this.node.stateOf('timekeeper')?.context as Timekeeper | undefined;
    const offsetMs = context?.estimates.at(-1)?.offsetMs;
    return offsetMs === undefined ? undefined : realClock.now() + offsetMs;
  }

  async commit(command: Command): Promise<Committed> {
    // Check the key's limits locally, because nodes drop a forbidden command without responding.
    const objection =
      this.#limits && isOperators(command) ? limitAgainst(this.#limits, command) : undefined;
    if (objection !== undefined) throw new OperatorError(objection);
    const sinceMs = performance.now();
    const text = canonicalJson(command);
    let committed: Committed | undefined;
    let problems: readonly string[] = [];
    const watch = (event: Emitted) => {
      if (event.type !== 'replica.committed' || canonicalJson(event.command) !== text) return;
      const { index, term } = event;
      committed ??= { index, term, ms: performance.now() - sinceMs };
    };
    this.#watchers.push(watch);
    const propose = async () => {
      const answer = await this.node.propose(command);
      if (!answer.transient && committed === undefined) problems = answer.problems;
    };
    void propose();
    // Retry, because the response can be lost if the leader fails. All operator commands are
    // idempotent.
    const again = setInterval(() => void propose(), AGAIN_MS);
    try {
      const otherwise =
        `the command was not committed within ${COMMIT_MS_MAX / 1000} s: ` +
        'check that a majority of the voters is reachable';
      const isDone = () => committed !== undefined || problems.length > 0;
      await this.#until(isDone, { limitMs: COMMIT_MS_MAX, otherwise: () => otherwise });
    } finally {
      clearInterval(again);
      this.#watchers.splice(this.#watchers.indexOf(watch), 1);
    }
    if (!committed) throw rejectionError(problems);
    return committed;
  }

  acknowledge(about: string, by: string): void {
    const objection = this.#limits && limitAgainstAcknowledging(this.#limits);
    if (objection !== undefined) throw new OperatorError(objection);
    this.node.acknowledge(about, by);
  }

  onCommit(listener: (command: Command, before: State) => void): void {
    let state = this.state();
    this.#watchers.push((event) => {
      const before = state;
      state = stateAfter(before, event);
      if (event.type === 'replica.committed') listener(event.command, before);
    });
  }

  onLampStatus(listener: (tell: LampStatus) => void): void {
    this.#watchers.push((event) => {
      const told = event as { type: string };
      if (told.type === 'phases.tell') listener(told as LampStatus);
    });
    const ask = () => this.node.survey(FOLLOW_MS);
    ask();
    this.#asking = setInterval(ask, ASK_MS);
  }

  survey(forMs: number): void {
    this.node.survey(forMs, { alarms: true });
  }

  close(): void {
    clearInterval(this.#asking);
    this.node.kill();
  }

  #replica(): Replica | undefined {
    return this.node.stateOf('replica')?.context as Replica | undefined;
  }

  /**
   * Waits until `condition` holds, checking it after every event of the node. Rejects on timeout.
   */
  async #until(
    is: () => boolean,
    { limitMs, otherwise }: { limitMs: number; otherwise: () => string },
  ): Promise<void> {
    let look: () => void = () => {};
    let limit: NodeJS.Timeout | undefined;
    const found = new Promise<void>((resolve, reject) => {
      // Check in a microtask, because an event takes effect only after the bus has dispatched it.
      look = () => queueMicrotask(() => is() && resolve());
      limit = setTimeout(() => reject(new OperatorError(otherwise())), limitMs);
    });
    this.#watchers.push(look);
    look();
    try {
      await Promise.race([found, this.#failed]);
    } finally {
      clearTimeout(limit);
      this.#watchers.splice(this.#watchers.indexOf(look), 1);
    }
  }
}

/** Maximum number of rejection reasons in an error message. */
const REASONS_MAX = 5;

export class RejectionReasons {
  /** The first reason for each combination of sender and rejection code. */
  readonly #reasons = new Map<string, string>();
  readonly #remedies = new Set<string>();

  record = (event: Emitted): void => {
    if (event.type !== 'wire.refused' || this.#reasons.size >= REASONS_MAX) return;
    const { code = '', peer, reason } = event;
    const key = `${peer} ${code}`;
    const remedy = remedyFor(code);
    if (remedy !== undefined) this.#remedies.add(`\n${remedy}`);
    else if (!this.#reasons.has(key))
      this.#reasons.set(key, `; rejected a message from ${peer}: ${reason}`);
  };

  /**
   * Text to append to an error message, or an empty string if nothing was rejected. If a remedy is
   * known, the other reasons are omitted because they are only symptoms: without a key, for
   * example, authenticated connections are rejected as `not JSON`.
   */
  get text(): string {
    return [...(this.#remedies.size > 0 ? this.#remedies : this.#reasons.values())].join('');
  }
}

const mismatchText = ({ name }: District, { peer, reason }: { peer: string; reason: string }) =>
  `${peer} of ${name} has ${reason}; use the district file that the district is running with`;

/** Creates a single error that lists all reasons why the district rejected a command. */
export const rejectionError = (problems: readonly string[]): OperatorError => {
  const count = problems.length === 1 ? '1 problem' : `${problems.length} problems`;
  return new OperatorError(
    `the district rejected the command with ${count}:\n${problems.map((problem) => `  ${problem}`).join('\n')}`,
  );
};

/**
 * Thrown when the district's active cluster configuration differs from the operator's file.
 * `contract` is the active configuration.
 */
export class OtherContractError extends OperatorError {
  readonly contract: Contract;

  constructor(message: string, contract: Contract) {
    super(message);
    this.contract = contract;
  }
}

/**
 * Returns the cluster configuration from a `membership.contract` message, or undefined for other
 * events. A node's watchers receive messages as well as emitted events.
 */
const contractIn = (event: { type: string }): Contract | undefined =>
  event.type === 'membership.contract'
    ? (event as HeardAs<'membership.contract'>).contract
    : undefined;
