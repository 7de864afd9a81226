/**
 * Joins a running district as an observer, on behalf of operator commands. An observer replicates
 * the log like a node and proposes commands to the leader. It does not vote, is not in any node's
 * member list, and leaves when the command ends.
 * Rejected alternative: an operator port on each node, which every node would have to secure.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import type { CommandOutcome } from '../../../actors/district/node/command-submitter.ts';
import type { GreenwaveNode } from '../../../actors/district/node/node.ts';
import { readPlanTimeMs } from '../../../actors/district/observability/time-base-view.ts';
import { COMMIT_TIMEOUT_MS } from '../../../actors/requests/request-client.ts';
import { messageAs } from '../../../actors/wire/replay-check.ts';
import { termAt } from '../../../machines/cluster/consensus/log.ts';
import { tentativeState } from '../../../machines/cluster/consensus/replica-state.ts';
import { applyEventToState } from '../../../machines/district/replicated-state/apply-command.ts';
import { districtStateMachine, type Replica } from '../../../machines/district/state-machine.ts';
import { readReason } from '../../../protocol/cluster/audit.ts';
import { findAcknowledgeViolation } from '../../../protocol/cluster/operator-limits.ts';
import type { Contract } from '../../../protocol/cluster/timing.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import {
  findLimitViolation,
  isOperatorCommand,
} from '../../../protocol/district/log/command-traits.ts';
import { findUnsupported } from '../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { formatObstacle } from '../../../protocol/district/status/obstacle.ts';
import { udpTcp } from '../../../transport/sockets/udp-tcp.ts';
import { OperatorError, RefusalError, UnknownOutcomeError } from '../../files/operator-error.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { warnIfInsecure } from '../../keys/insecure-warning.ts';
import {
  assertKeyIsUsable,
  assertOperator,
  formatSilenceAdvice,
  loadKeyring,
} from '../../keys/keyring.ts';
import { persistRegistry } from '../../keys/registry-file.ts';
import { multicastAdvice } from '../../multicast-advice.ts';
import type { NetworkOptions } from '../../network-options.ts';
import { pluralise } from '../../pluralise.ts';
import { newStoreId } from '../../store/level-store.ts';
import { withCatchUp } from './catch-up-clock.ts';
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
import { findObstacles, type Search } from './obstacles.ts';

/** Timeout for finding a district and receiving its state. */
const JOIN_TIMEOUT_MS = 15_000;
/** After that timeout, the observer keeps waiting while some part arrives at least this often. */
const PROGRESS_TIMEOUT_MS = 5_000;
/**
 * How long the observer keeps trying to join after one node has rejected it, because another node
 * may still accept it.
 */
const REJECTION_GRACE_MS = 2_000;
/** How long to wait for a heartbeat of the leader and for the entries that it announces. */
const CATCH_UP_TIMEOUT_MS = 2_000;
/** Every request replaces the subscription, so this one outlasts the interval at which `watch` renews it. */
const HISTORY_SUBSCRIPTION_MS = 15_000;

const CLOSED = new OperatorError('the observer has left the district');

export interface Observer extends DistrictClient {
  readonly node: GreenwaveNode;
  describeSearch(): Search;
  /** Returns the cluster time, or undefined until the clock is synchronised. */
  commonMs(): number | undefined;
  /** Returns the time in which the plan's offsets count, or undefined until it is known. */
  planTimeMs(): number | undefined;
  /**
   * Returns a client for one command, on this observer's node. It has its own listeners, and only
   * the reports that arrive from now on. Closing it leaves this observer open.
   */
  share(options: Pick<ClientOptions, 'reason'>): Observer;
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
  options: JoinOptions,
  action: (observer: Observer) => Promise<T>,
): Promise<T> => {
  const { interface: address, onlyWatches, onJoinError } = options;
  const keyring = options.keyring ?? loadKeyring(district.name, address, options);
  if (!onlyWatches) assertOperator(keyring, options);
  warnIfInsecure(address, options);
  if (keyring) persistRegistry(keyring);
  const observer = new JoinedObserver(district, { ...options, keyring });
  try {
    if (onJoinError) observer.joined.catch((error) => error !== CLOSED && onJoinError(error));
    else await observer.joined;
    return await action(observer);
  } finally {
    observer.close();
  }
};

class JoinedObserver implements Observer {
  readonly node: GreenwaveNode;
  readonly reports = new DistrictReports();
  readonly joined: Promise<void>;
  readonly #district: District;
  readonly #options: JoinOptions;
  /** The bus also carries messages from other nodes. */
  readonly #watchers = new Set<(event: BusEvent) => void>([this.reports.record]);
  readonly #failure = new FailureSignal();

  readonly #owner: JoinedObserver | undefined;
  readonly #shares = new Set<JoinedObserver>();

  constructor(district: District, options: JoinOptions, owner?: JoinedObserver) {
    this.#district = district;
    this.#options = options;
    this.#owner = owner;
    this.node = owner?.node ?? this.#createNode();
    if (!owner) this.node.start();
    this.joined = this.#join();
  }

  #createNode(): GreenwaveNode {
    const district = this.#district;
    const options = this.#options;
    const { name, discovery } = district;
    const { interface: address, peers, keyring, onEvent } = options;
    const node = createObserverNode({
      // The node drops the messages of other districts without a trace.
      decode: (bytes) => {
        const decoded = decode(bytes);
        if (!('message' in decoded)) return decoded;
        const { message } = decoded;
        this.reports.recordOtherDistrict(message, name);
        // A heartbeat arrives several round trips before its sender is verified.
        if (message.type === 'detector.beat')
          this.reports.arrivals.record(messageAs<'detector.beat'>(message), realClock.now());
        return decoded;
      },
      id: `operator-${newStoreId()}`,
      // An observer node controls no intersection, and reads the district's description from the
      // replicated log.
      district: { ...district, intersections: [], links: [], plans: [] },
      transport: udpTcp({
        discovery,
        interface: address,
        peers,
        keys: keyring,
        onConnection: (host) => this.reports.arrivals.recordConnection(host),
      }),
      clock: withCatchUp(realClock),
      seal: keyring,
      omitsHistory: !options.needsHistory,
      failed: (reason) => this.#fail(new OperatorError(reason)),
    });
    node.watch((event) => {
      onEvent?.(event);
      for (const client of [this, ...this.#shares])
        for (const watch of client.#watchers) watch(event as BusEvent);
    });
    return node;
  }

  #fail(error: Error): void {
    for (const client of [this, ...this.#shares]) client.#failure.fail(error);
  }

  share(options: Pick<ClientOptions, 'reason'>): Observer {
    const owner = this.#owner ?? this;
    const shared = new JoinedObserver(this.#district, { ...this.#options, ...options }, owner);
    // Only a client that needs a leader waits for this.
    shared.joined.catch(() => {});
    for (const [node, peer] of owner.reports.peers) shared.reports.peers.set(node, peer);
    owner.#shares.add(shared);
    return shared;
  }

  author = () => identifyAuthor(this.#options.user, this.#options.keyring);

  describeSearch(): Search {
    const { name, discovery, timing } = this.#district;
    const { interface: address, peers: seeds, keyring } = this.#options;
    const { peers, otherDistricts, rejections, arrivals } = this.reports;
    return {
      district: name,
      peers: [...peers.values()].sort((a, b) => (a.node < b.node ? -1 : 1)),
      otherDistricts: [...otherDistricts.keys()],
      hasLostContact: arrivals.hasLostContact(timing.beatMs),
      keyRemedy: rejections.remedy,
      silenceAdvice: multicastAdvice(address, discovery, seeds) + formatSilenceAdvice(keyring),
    };
  }

  async #join(): Promise<void> {
    const { keyring } = this.#options;
    let isJoining = true;
    let contract: Contract | undefined;
    this.#watchers.add((event) => {
      if (event.type === 'membership.contract') contract ??= event.contract;
      if (event.type !== 'membership.refused') return;
      const text = `${event.peer} of ${this.#district.name} has ${event.reason}; use the district file that the district is running with`;
      const error = contract ? new ContractMismatchError(text, contract) : new OperatorError(text);
      // A single rejection may come from an unrelated host on the network. Fail only if no other
      // node admits the observer in time, and only during the first attempt to join.
      setTimeout(() => isJoining && this.#failure.fail(error), REJECTION_GRACE_MS).unref();
    });
    const hasState = () => this.leader() !== null && this.state().voters.length > 0;
    const isRevoked = () => keyring?.holder?.isRevoked === true;
    const isDecided = () => hasState() || isRevoked();
    const isArriving = () => this.reports.arrivals.isUnderWay(PROGRESS_TIMEOUT_MS);
    let isInTime = await this.#waitUntil(isDecided, JOIN_TIMEOUT_MS);
    while (!isInTime && isArriving())
      isInTime = await this.#waitUntil(isDecided, PROGRESS_TIMEOUT_MS);
    isJoining = false;
    if (isRevoked()) assertKeyIsUsable(keyring);
    if (!isInTime) throw new OperatorError(this.#describeJoinTimeout());
    // A new leader's state may be old until it has committed an entry of its term (Raft, section 8).
    await this.#waitUntil(() => {
      const replica = this.#replica();
      return replica !== undefined && termAt(replica.log, replica.commit) === replica.term;
    }, CATCH_UP_TIMEOUT_MS);
  }

  /** The obstacle has a line of its own, which a command omits if it has already printed it. */
  #describeJoinTimeout(): string {
    const { name, fallbackCycle, intersections } = this.#district;
    const { byNode: reports, rejections } = this.reports;
    const search = { ...this.describeSearch(), hasGivenUp: true };
    const nowMs = realClock.now();
    const [obstacle] = findObstacles({ nowMs, reports, leader: null, search, intersections });
    const failure = search.peers.some((peer) => peer.leader === peer.node)
      ? `could not join the district ${name}`
      : `no leader of the district ${name} was found`;
    const isElsewhere = search.keyRemedy !== undefined || search.otherDistricts.length > 0;
    const mayCycle = fallbackCycle && (search.peers.length > 0 || !isElsewhere);
    const lines = [
      `${failure} within ${JOIN_TIMEOUT_MS / 1000} s${rejections.text}`,
      obstacle && formatObstacle(obstacle),
      mayCycle &&
        'Signals without a node may still cycle; "greenwave flash" at the cabinet stops them.',
    ];
    return lines.filter(Boolean).join('\n');
  }

  state(): State {
    return this.#replica()?.state ?? { voters: [], members: [] };
  }

  tentativeState(): State {
    const replica = this.#replica();
    return replica ? tentativeState(districtStateMachine, replica) : this.state();
  }

  async catchUp(): Promise<void> {
    let lastIndex = Number.POSITIVE_INFINITY;
    this.#watchers.add((event) => {
      if (event.type === 'detector.beat' && event.leader === event.from) lastIndex = event.index;
    });
    const isCaughtUp = () => (this.#replica()?.matched ?? 0) >= lastIndex;
    await this.#waitUntil(isCaughtUp, CATCH_UP_TIMEOUT_MS).catch(() => {});
  }

  leader(): string | null {
    return this.#replica()?.leader ?? null;
  }

  commonMs(): number | undefined {
    const context = this.node.getSnapshot('timekeeper')?.context;
    const offsetMs = context?.estimates.at(-1)?.offsetMs;
    return offsetMs === undefined ? undefined : realClock.now() + offsetMs;
  }

  planTimeMs(): number | undefined {
    return readPlanTimeMs(this.node.getSnapshot, realClock.now());
  }

  assertAllowed(command: Command): void {
    // Check the key's permissions locally, because nodes drop an unauthorised command without
    // responding.
    assertKeyIsUsable(this.#options.keyring);
    const limits = this.#options.keyring?.limits;
    const violation =
      limits && isOperatorCommand(command) ? findLimitViolation(limits, command) : undefined;
    if (violation !== undefined) throw new OperatorError(violation);
    // A leader would drop a command that it cannot decode without responding.
    const unsupported = findUnsupported(this.tentativeState(), command);
    if (unsupported.length > 0) throw rejectionError(unsupported);
  }

  async commit(command: Command): Promise<Committed> {
    this.assertAllowed(command);
    const startMs = performance.now();
    const { user } = this.#options;
    const stated = 'by' in command ? command.by : user !== undefined && { user };
    const audit = stated && { by: { ...readReason(this.#options), ...stated } };
    const submitted = new Promise<CommandOutcome>((resolve) =>
      this.node.submit({ ...command, ...audit }, resolve),
    );
    const result = await this.#failure.race(submitted).catch((error): CommandOutcome => {
      if (!(error instanceof OperatorError)) throw error;
      return { outcome: 'unknown' };
    });
    if (result.outcome === 'refused') throw rejectionError(result.problems, result.code);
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
    assertKeyIsUsable(this.#options.keyring);
    const limits = this.#options.keyring?.limits;
    const violation = limits && findAcknowledgeViolation(limits);
    if (violation !== undefined) throw new OperatorError(violation);
    this.node.acknowledge(about, by, alarm);
  }

  onCommit(listener: (command: Command, before: State) => void): void {
    let state = this.state();
    this.#watchers.add((event) => {
      const before = state;
      state = applyEventToState(before, event);
      if (event.type === 'replica.committed') listener(event.command, before);
    });
  }

  onLampStatus(listener: (status: LampStatus) => void): void {
    this.#watchers.add((event) => event.type === 'phases.tell' && listener(event));
  }

  survey(forMs: number, stateFrom?: string): void {
    this.node.survey(forMs, { alarms: true, stateFrom });
  }

  surveyAlarmHistory(): void {
    this.node.survey(HISTORY_SUBSCRIPTION_MS, { alarmHistory: true });
  }

  close(): void {
    // Ends the waits, whose timers would keep the process alive.
    this.#fail(CLOSED);
    if (this.#owner) this.#owner.#shares.delete(this);
    else this.node.kill();
  }

  #replica(): Replica | undefined {
    return this.node.getSnapshot('replica')?.context;
  }

  /** Checks `condition` after every event of the node. Resolves to false on timeout. */
  async #waitUntil(condition: () => boolean, limitMs: number): Promise<boolean> {
    let check: () => void = () => {};
    let timer: NodeJS.Timeout | undefined;
    const satisfied = new Promise<boolean>((resolve) => {
      // Check the condition in a microtask, because the state changes only after the event bus has
      // dispatched the event.
      check = () => queueMicrotask(() => condition() && resolve(true));
      timer = setTimeout(() => resolve(false), limitMs);
    });
    this.#watchers.add(check);
    check();
    try {
      return await this.#failure.race(satisfied);
    } finally {
      clearTimeout(timer);
      this.#watchers.delete(check);
    }
  }
}

/** Creates a single error that lists all reasons why the district rejected a command. */
export const rejectionError = (problems: readonly string[], code?: string): OperatorError => {
  return new RefusalError(
    `the district rejected the command with ${pluralise(problems.length, 'problem')}:\n${problems.map((problem) => `  ${problem}`).join('\n')}`,
    code,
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
