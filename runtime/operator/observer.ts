/**
 * Joins a running district as an observer, on behalf of operator commands. An observer replicates
 * the log like a node and proposes commands to the leader. It does not vote, is not in any node's
 * member list, and leaves when the command ends.
 * Rejected alternative: an operator port on each node, which every node would have to secure.
 */

import { realClock } from '../../actors/bus/clock.ts';
import { COMMIT_TIMEOUT_MS, type CommandOutcome } from '../../actors/command-submitter.ts';
import type { GreenwaveNode } from '../../actors/node.ts';
import { readPlanTimeMs } from '../../actors/time-base-view.ts';
import { type Replica, tentativeState } from '../../machines/consensus/replica-state.ts';
import type { Context as Timekeeper } from '../../machines/consensus/timekeeper.ts';
import { applyEventToState } from '../../machines/replicated-state/apply-command.ts';
import { decode } from '../../protocol/cluster/codec.ts';
import type { BusEvent, Emitted, InboundMessageOf } from '../../protocol/cluster/event.ts';
import { findUnsupported } from '../../protocol/cluster/features.ts';
import {
  type Command,
  isOperatorCommand,
  type State,
} from '../../protocol/cluster/log-commands.ts';
import {
  findAcknowledgeViolation,
  findLimitViolation,
} from '../../protocol/cluster/operator-limits.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { Contract } from '../../protocol/district/timing.ts';
import { formatObstacle } from '../../protocol/obstacle.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { OperatorError, UnknownOutcomeError } from '../files/operator-error.ts';
import type { Keyring } from '../keys/authentication/keyring.ts';
import { warnIfInsecure } from '../keys/insecure-warning.ts';
import {
  assertKeyIsUsable,
  assertOperator,
  formatSilenceAdvice,
  loadKeyring,
} from '../keys/keyring.ts';
import { persistRegistry } from '../keys/registry-file.ts';
import { multicastAdvice } from '../multicast-advice.ts';
import type { NetworkOptions } from '../network-options.ts';
import { newStoreId } from '../store/level-store.ts';
import {
  type ClientOptions,
  type Committed,
  type DistrictClient,
  identifyAuthor,
  type LampStatus,
} from './district-client.ts';
import { DistrictReports } from './district-reports.ts';
import { FailureSignal } from './failure-signal.ts';
import { createObserverNode } from './observer-node.ts';
import { findObstacles } from './obstacles.ts';
import { remedyFor } from './status-listener.ts';

/** Timeout for finding a district and receiving its state. */
const JOIN_TIMEOUT_MS = 15_000;
/**
 * How long the observer keeps trying to join after one node has rejected it, because another node
 * may still accept it.
 */
const REJECTION_GRACE_MS = 2_000;
/** How long to wait for a heartbeat of the leader and for the entries that it announces. */
const CATCH_UP_TIMEOUT_MS = 2_000;

const CLOSED = new OperatorError('the observer has left the district');

export interface Observer extends DistrictClient {
  readonly node: GreenwaveNode;
  /** Returns the cluster time, or undefined until the clock is synchronised. */
  commonMs(): number | undefined;
  /** Returns the time in which the plan's offsets count, or undefined until it is known. */
  planTimeMs(): number | undefined;
}

export interface JoinOptions extends ClientOptions, NetworkOptions {
  /** The keyring, if the caller has already loaded it. */
  readonly keyring?: Keyring | undefined;
  /**
   * If set, the observer is available at once and joins in the background, so that a gateway can
   * report a district that has no leader. Its state is empty until it has joined. The callback
   * receives the error that joining would have thrown; after a timeout, the observer keeps trying.
   */
  readonly onJoinError?: (error: Error) => void;
}

/** Joins a district, runs `action`, and leaves the district even if `action` throws. */
export const withObserver = async <T>(
  district: District,
  joinOptions: JoinOptions,
  action: (observer: Observer) => Promise<T>,
): Promise<T> => {
  const observer = await startObserver(district, joinOptions);
  try {
    return await action(observer);
  } finally {
    observer.close();
  }
};

/** Starts an observer node. Resolves when it has found the district and received its state. */
const startObserver = async (
  district: District,
  { onJoinError, user, ...options }: JoinOptions,
): Promise<Observer> => {
  const {
    interface: address,
    peers,
    onEvent,
    onlyWatches,
    keyring: loadedKeyring,
    ...keys
  } = options;
  const keyring = loadedKeyring ?? loadKeyring(district.name, address, keys);
  if (!onlyWatches) assertOperator(keyring, keys);
  warnIfInsecure(address, keys);
  if (keyring) persistRegistry(keyring);
  const reports = new DistrictReports();
  const watchers: ObserverDependencies['watchers'] = [
    reports.record,
    ...(onEvent ? [onEvent] : []),
  ];
  const failure = new FailureSignal();
  const node = createObserverNode({
    // The node drops the messages of other districts without a trace.
    decode: (bytes) => {
      const decoded = decode(bytes);
      if ('message' in decoded) reports.recordOtherDistrict(decoded.message, district.name);
      return decoded;
    },
    id: `operator-${newStoreId()}`,
    // An observer node controls no intersection, and reads the district's description from the
    // replicated log.
    district: { ...district, intersections: [], links: [], plans: [] },
    transport: udpTcp({ discovery: district.discovery, interface: address, peers, keys: keyring }),
    seal: keyring,
    failed: (reason) => failure.fail(new OperatorError(reason)),
  });
  let hasJoined = false;
  let activeContract: Contract | undefined;
  node.watch((event) => {
    activeContract ??= extractContract(event);
    if (event.type === 'membership.refused') {
      const text = mismatchText(district, event);
      const error = activeContract
        ? new ContractMismatchError(text, activeContract)
        : new OperatorError(text);
      // A single rejection may come from an unrelated host on the network. Fail only if no other
      // node admits the observer in time.
      setTimeout(() => hasJoined || failure.fail(error), REJECTION_GRACE_MS).unref();
    }
    for (const watch of watchers) watch(event);
  });
  const observer = new JoinedObserver(node, { watchers, reports, failure, keyring, user });
  node.start();
  // A rejection fails the observer only during the first attempt to join.
  observer.joined = observer.waitUntilJoined(district, address, peers).finally(() => {
    hasJoined = true;
  });
  const close = (error: Error) => {
    observer.close();
    throw error;
  };
  if (onJoinError) observer.joined.catch((error) => error !== CLOSED && onJoinError(error));
  else await observer.joined.catch(close);
  return observer;
};

interface ObserverDependencies {
  readonly watchers: ((event: Emitted & { at: number }) => void)[];
  readonly reports: DistrictReports;
  /** Signals that the observer node has failed. */
  readonly failure: FailureSignal;
  readonly keyring: Keyring | undefined;
  readonly user: string | undefined;
}

class JoinedObserver implements Observer {
  readonly node: GreenwaveNode;
  readonly reports: DistrictReports;
  readonly author: Observer['author'];
  joined = Promise.resolve();
  readonly #watchers: ((event: Emitted & { at: number }) => void)[];
  readonly #failure: FailureSignal;
  readonly #keyring: Keyring | undefined;
  readonly #user: string | undefined;

  constructor(node: GreenwaveNode, dependencies: ObserverDependencies) {
    const { watchers, reports, failure, keyring, user } = dependencies;
    this.reports = reports;
    this.author = () => identifyAuthor(user, keyring);
    this.#user = user;
    this.node = node;
    this.#watchers = watchers;
    this.#failure = failure;
    this.#keyring = keyring;
  }

  async waitUntilJoined(
    { name, discovery, fallbackCycle }: District,
    address: string,
    seeds?: readonly string[],
  ): Promise<void> {
    const hasJoined = () =>
      (this.#replica()?.leader ?? null) !== null && this.state().voters.length > 0;
    const rejections = new RejectionReasons();
    this.#watchers.push(rejections.record);
    const notFound = `no leader of the district ${name} was found within ${JOIN_TIMEOUT_MS / 1000} s`;
    const cycling = fallbackCycle
      ? '\nSignals without a node may still cycle; "greenwave flash" at the cabinet stops them.'
      : '';
    const isRevoked = () => this.#keyring?.holder?.isRevoked === true;
    await this.#waitUntil(() => hasJoined() || isRevoked(), {
      limitMs: JOIN_TIMEOUT_MS,
      timeoutMessage: () => {
        const { text } = rejections;
        const silence = formatSilenceAdvice(this.#keyring);
        if (text !== '') return `${notFound}${text.startsWith('\n') ? '.' : ''}${text}${silence}`;
        const search = this.reports.describeSearch(name);
        if (search.peers.length + search.otherDistricts.length === 0)
          return `${notFound}. Check that the district is running. ${multicastAdvice(address, discovery, seeds)}${silence}${cycling}`;
        const { byNode: reports } = this.reports;
        const [obstacle] = findObstacles({ nowMs: realClock.now(), reports, leader: null, search });
        const failure =
          obstacle?.kind === 'noConnection' ? `could not join the district ${name}` : notFound;
        return `${failure}: ${obstacle && formatObstacle(obstacle)}${search.peers.length > 0 ? cycling : ''}`;
      },
    });
    if (isRevoked()) assertKeyIsUsable(this.#keyring);
  }

  state(): State {
    return this.#replica()?.state ?? { voters: [], members: [] };
  }

  tentativeState(): State {
    const replica = this.#replica();
    return replica ? tentativeState(replica) : this.state();
  }

  async catchUp(): Promise<void> {
    let lastIndex = Number.POSITIVE_INFINITY;
    this.#watchers.push((emitted) => {
      const event = emitted as BusEvent;
      if (event.type === 'detector.beat' && event.leader === event.from) lastIndex = event.index;
    });
    const isCaughtUp = () => (this.#replica()?.matched ?? 0) >= lastIndex;
    const limit = { limitMs: CATCH_UP_TIMEOUT_MS, timeoutMessage: () => '' };
    await this.#waitUntil(isCaughtUp, limit).catch(() => {});
  }

  leader(): string | null {
    return this.#replica()?.leader ?? null;
  }

  commonMs(): number | undefined {
    const context = this.node.getSnapshot('timekeeper')?.context as Timekeeper | undefined;
    const offsetMs = context?.estimates.at(-1)?.offsetMs;
    return offsetMs === undefined ? undefined : realClock.now() + offsetMs;
  }

  planTimeMs(): number | undefined {
    return readPlanTimeMs(this.node.getSnapshot, realClock.now());
  }

  assertAllowed(command: Command): void {
    // Check the key's permissions locally, because nodes drop an unauthorised command without
    // responding.
    assertKeyIsUsable(this.#keyring);
    const limits = this.#keyring?.limits;
    const violation =
      limits && isOperatorCommand(command) ? findLimitViolation(limits, command) : undefined;
    if (violation !== undefined) throw new OperatorError(violation);
    // A leader of an earlier release does not check the members' features.
    const unsupported = findUnsupported(this.tentativeState(), command);
    if (unsupported.length > 0) throw rejectionError(unsupported);
  }

  async commit(command: Command): Promise<Committed> {
    this.assertAllowed(command);
    const startMs = performance.now();
    const audit = this.#user !== undefined && { by: { user: this.#user } };
    const submitted = new Promise<CommandOutcome>((resolve) =>
      this.node.submit({ ...audit, ...command }, resolve),
    );
    const result = await this.#failure.race(submitted).catch((error): CommandOutcome => {
      if (!(error instanceof OperatorError)) throw error;
      return { outcome: 'unknown' };
    });
    if (result.outcome === 'refused') throw rejectionError(result.problems);
    if (result.outcome === 'unknown') {
      throw new UnknownOutcomeError(
        `the command was not committed within ${COMMIT_TIMEOUT_MS / 1000} s, but it may still take ` +
          'effect. Check with `greenwave status` that a majority of the voters is in reach, and then ' +
          'look for the command in `greenwave history`',
      );
    }
    return { index: result.index, term: result.term, ms: performance.now() - startMs };
  }

  acknowledge(about: string, by: string, alarm?: string): void {
    assertKeyIsUsable(this.#keyring);
    const limits = this.#keyring?.limits;
    const violation = limits && findAcknowledgeViolation(limits);
    if (violation !== undefined) throw new OperatorError(violation);
    this.node.acknowledge(about, by, alarm);
  }

  onCommit(listener: (command: Command, before: State) => void): void {
    let state = this.state();
    this.#watchers.push((event) => {
      const before = state;
      state = applyEventToState(before, event);
      if (event.type === 'replica.committed') listener(event.command, before);
    });
  }

  onLampStatus(listener: (status: LampStatus) => void): void {
    this.#watchers.push((event) => {
      const message = event as { type: string };
      if (message.type === 'phases.tell') listener(message as LampStatus);
    });
  }

  survey(forMs: number, stateFrom?: string): void {
    this.node.survey(forMs, { alarms: true, stateFrom });
  }

  close(): void {
    // Ends the waits, whose timers would keep the process alive.
    this.#failure.fail(CLOSED);
    this.node.kill();
  }

  #replica(): Replica | undefined {
    return this.node.getSnapshot('replica')?.context as Replica | undefined;
  }

  /**
   * Waits until `condition` holds, checking it after every event of the node. Rejects on timeout.
   */
  async #waitUntil(
    condition: () => boolean,
    { limitMs, timeoutMessage }: { limitMs: number; timeoutMessage: () => string },
  ): Promise<void> {
    let check: () => void = () => {};
    let timer: NodeJS.Timeout | undefined;
    const satisfied = new Promise<void>((resolve, reject) => {
      // Check the condition in a microtask, because the state changes only after the event bus has
      // dispatched the event.
      check = () => queueMicrotask(() => condition() && resolve());
      timer = setTimeout(() => reject(new OperatorError(timeoutMessage())), limitMs);
    });
    this.#watchers.push(check);
    check();
    try {
      await this.#failure.race(satisfied);
    } finally {
      clearTimeout(timer);
      this.#watchers.splice(this.#watchers.indexOf(check), 1);
    }
  }
}

/** Maximum number of rejection reasons in an error message. */
const REASONS_MAX = 5;

export class RejectionReasons {
  /**
   * The reasons why messages were rejected. Only the first reason is kept for each pair of sender
   * and rejection code.
   */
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
   * Formats the reasons why messages were rejected, for use in an error message. Returns an empty
   * string if there are none. If one reason has a known remedy, the others are omitted because they
   * are only side effects. For example, an observer without a key cannot parse authenticated
   * messages, so it also reports them as invalid JSON.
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
 * Thrown when the district's active cluster configuration differs from the one in the operator's
 * district file. The error carries the active configuration.
 */
export class ContractMismatchError extends OperatorError {
  readonly contract: Contract;

  constructor(message: string, contract: Contract) {
    super(message);
    this.contract = contract;
  }
}

/**
 * Returns the cluster configuration from a `membership.contract` message, or undefined for any
 * other event. The node's event subscribers receive both network messages and local events.
 */
const extractContract = (event: { type: string }): Contract | undefined =>
  event.type === 'membership.contract'
    ? (event as InboundMessageOf<'membership.contract'>).contract
    : undefined;
