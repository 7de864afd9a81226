/**
 * Checks the invariants of a simulation and records violations. Each event is checked only against
 * the invariants that it can violate. The checks use the events that nodes emit and the contents of
 * their disks.
 *
 * The log invariants are those in figure 3 of the Raft paper (Ongaro and Ousterhout 2014): election
 * safety, log matching, leader completeness and state machine safety. In addition, a node votes at
 * most once per term and only after persisting the vote, acknowledges only persisted entries, and
 * never shows green or amber to conflicting signal groups.
 */

import type { Replica } from '../../machines/district/state-machine.ts';
import {
  createSafetyChecker,
  type LampObservation,
  type SafetyViolation,
} from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import {
  createWaitingLimitChecker,
  type WaitingLimitChecker,
} from '../../protocol/district/journal/waiting-limit-checker.ts';
import type { Entry } from '../../protocol/district/log/log-commands.ts';
import { CallChecker, callInvariants } from './call-invariants.ts';
import {
  type ClusterRecord,
  createClusterRecord,
  describeMissingEntry,
  dropConfigurationsBefore,
  entryKeyOf,
  type ObservedNode,
} from './cluster-record.ts';
import { fingerprint, fingerprintOfState } from './fingerprint.ts';
import { MaintenanceChecker, maintenanceInvariants } from './maintenance-invariants.ts';
import { OrderChecker, orderInvariants } from './order-invariants.ts';
import { RightOfWayChecker, rightOfWayInvariants } from './right-of-way-invariants.ts';
import { ruleInvariants } from './rule-invariants.ts';
import { TimingChecker, timingInvariants } from './timing-invariants.ts';

/** Maps the name of each invariant to its description. The names are stable identifiers. */
export const invariants = {
  'one leader a term': 'a cluster has at most one leader per term',
  'a reported leader is the election’s leader':
    'the events of a node name exactly the leader that its election machine follows',
  'one vote a term':
    'a voter casts at most one vote per term, and persists the vote before sending it',
  'acknowledged is durable': 'a node acknowledges only entries that it has persisted',
  'committed is final': 'a committed entry is identical on every node and never changes',
  'leaders are complete':
    'a leader’s log contains every entry that was committed in an earlier term',
  'logs match':
    'entries with the same index and term are identical, and so are the terms of their predecessors',
  'states agree': 'nodes that have applied the same number of entries have the same state',
  'leased reads never go back':
    'a lease-based read never returns an older state than an earlier read, on any node',
  ...rightOfWayInvariants,
  ...orderInvariants,
  ...maintenanceInvariants,
  ...ruleInvariants,
  ...callInvariants,
  ...timingInvariants,
  'lamps are safe':
    'conflicting signal groups are never lit together, and all minimum times and stated waiting limits are observed',
  'lamp commands are obeyed':
    'a lamp driver refuses or alters no sequence, unless a fault has delayed its node',
  'nodes do not fail': 'no actor of a node throws an exception',
  'nodes come to rest': 'a node never enters a busy loop of timers',
  'it settles':
    'soon after the last fault, all nodes agree on the membership and the leader, and make progress',
} as const;
export type InvariantName = keyof typeof invariants;

/** A violation of an invariant, with the node that caused it and an explanation. */
export interface Violation {
  readonly invariant: InvariantName;
  /** The virtual time of the violation, in milliseconds. */
  readonly t: number;
  readonly node: string;
  readonly message: string;
  /** The node whose earlier action `node` contradicts, if there is one. */
  readonly peer?: string;
}

type Message = Extract<Emitted, { type: 'wire.send' }>['message'];

/** The invariant checker of a simulation, available as `simulation.invariants`. */
export class Invariants {
  /** The recorded history of each cluster, keyed by cluster id. */
  readonly groups = new Map<string, ClusterRecord>();
  readonly violations: Violation[] = [];
  /** The checker for the right-of-way invariants of shared intersections. */
  readonly streets: RightOfWayChecker;
  /** The checker for the invariants of operator commands. */
  readonly orders: OrderChecker;
  /** The checker for the preemptions that a script has registered. */
  readonly calls: CallChecker;
  /** The checker that follows confirmed commands across stores and clusters. */
  readonly maintenance: MaintenanceChecker;
  /** The stores that were restored from an image. Raft promises nothing about their own nodes. */
  readonly restoredStores = new Set<string>();
  readonly #now: () => number;
  readonly #timing = new TimingChecker((...violation) => this.violate(...violation));
  readonly #safetyChecker: ReturnType<typeof createSafetyChecker>;
  readonly #waitChecker: WaitingLimitChecker;
  readonly #clusterOf = new Map<string, ClusterRecord>();
  /** A copy of each node's log from the last time it was checked. */
  readonly #logs = new Map<string, Replica['log']>();
  /** The leader that each node has named in `election.elected`, and not yet reported as lost. */
  readonly #reportedLeaders = new Map<string, string>();
  #lampViolationCount = 0;

  constructor(intersections: readonly Intersection[], now: () => number) {
    this.#safetyChecker = createSafetyChecker(intersections);
    this.#waitChecker = createWaitingLimitChecker(intersections);
    this.#now = now;
    this.orders = new OrderChecker(intersections, now, (...violation) =>
      this.violate(...violation),
    );
    this.calls = new CallChecker(intersections, now, (...violation) => this.violate(...violation));
    this.maintenance = new MaintenanceChecker(intersections, now, (...violation) =>
      this.violate(...violation),
    );
    this.streets = new RightOfWayChecker(intersections, now, (...violation) =>
      this.violate(...violation),
    );
  }

  /**
   * Resets the tracked state when a node starts a new incarnation. The node has no cluster until it
   * reports one.
   */
  started({ id }: Pick<ObservedNode, 'id'>): void {
    this.streets.started(id);
    this.calls.onStart(id);
    this.#timing.onStart(id);
    this.#clusterOf.delete(id);
    this.#logs.delete(id);
    this.#reportedLeaders.delete(id);
  }

  /** Checks the next event on a node's bus. */
  heard(node: ObservedNode, event: Emitted): void {
    this.#reportWaits(node.id, this.#waitChecker.seeEvent(node.id, event, this.#now()));
    this.#checkReportedLeader(node, event);
    if (event.type === 'genesis.formed')
      this.#clusterOf.set(node.id, this.#getOrCreateRecord(event.group));
    const cluster = this.#clusterOf.get(node.id);
    this.orders.heard(node, event, cluster?.name);
    this.calls.onEvent(node.id, event);
    this.#timing.onEvent(node, event);
    this.maintenance.onEvent(node, cluster?.name ?? '', event);
    if (!cluster || this.restoredStores.has(node.store)) return;
    this.streets.heard(node, cluster.name, event);
    switch (event.type) {
      case 'wire.send':
        this.#checkMessage(node, cluster, event);
        return;
      case 'election.elected':
        this.#checkElected(node, cluster, event);
        return;
      case 'replica.configured':
        cluster.configurations.set(`${event.index} ${fingerprint(event.voters)}`, event);
        return;
      case 'replica.committed':
        this.#checkCommitted(node, cluster, event);
        return;
      case 'replica.appended':
        this.#checkReplica(node, cluster);
        return;
      case 'lease.answered':
        if (event.index !== undefined) this.#checkRead(node, cluster, event.index);
        return;
      default:
    }
  }

  /**
   * Checks a lamp change. `byHardware` is true if the hardware watchdog, rather than the lamp
   * driver, switched to flashing.
   */
  lamps(observation: LampObservation, node: string, byHardware = false): void {
    if (byHardware) this.streets.slept(node);
    this.streets.lamps(observation.intersection, observation.lamps, node);
    this.#reportWaits(node, this.#waitChecker.seeLamps({ ...observation, t: this.#now() }));
    this.#safetyChecker.see(observation);
    const { unsafe } = this.#safetyChecker.verdict();
    const last = unsafe.at(-1);
    const isNewViolation = unsafe.length > this.#lampViolationCount;
    this.#lampViolationCount = unsafe.length;
    // If the lamp driver is not running, the hardware must flash red immediately, even during a
    // minimum green.
    if (!isNewViolation || !last || byHardware) return;
    this.violate('lamps are safe', node, `${last.intersection}: ${last.message}`);
  }

  /** Records a violation at the current virtual time. */
  violate(invariant: InvariantName, node: string, message: string, peer?: string): void {
    this.violations.push({ invariant, t: this.#now(), node, message, ...(peer && { peer }) });
  }

  #reportWaits(node: string, waits: readonly SafetyViolation[]): void {
    for (const { intersection, message } of waits) {
      this.violate('lamps are safe', node, `${intersection}: ${message}`);
    }
  }

  #getOrCreateRecord(name: string): ClusterRecord {
    return this.groups.getOrInsertComputed(name, () => createClusterRecord(name));
  }

  #checkReportedLeader(node: ObservedNode, event: Emitted): void {
    if (event.type === 'election.elected') this.#reportedLeaders.set(node.id, event.leader);
    if (event.type === 'election.lost') this.#reportedLeaders.delete(node.id);
    // A message arrives only while the bus is idle, so all earlier changes have been reported.
    if (!('from' in event && 'counter' in event)) return;
    const [reported, actual] = [this.#reportedLeaders.get(node.id) ?? null, node.leader()];
    if (reported === actual) return;
    const message = `reports ${reported ?? 'no leader'}, but follows ${actual ?? 'none'}`;
    this.violate('a reported leader is the election’s leader', node.id, message);
  }

  #checkMessage(
    node: ObservedNode,
    cluster: ClusterRecord,
    { to, message }: { to: unknown; message: Message },
  ): void {
    if (message.type === 'election.claim') this.#checkVote(node, cluster, message.term, node.id);
    else if (message.type === 'election.vote' && message.granted) {
      this.#checkVote(node, cluster, message.term, String(to));
    } else if (message.type === 'replica.ack' && message.index > node.disk.lastIndex()) {
      const durable = `but its persisted log ends at index ${node.disk.lastIndex()}`;
      this.violate(
        'acknowledged is durable',
        node.id,
        `acknowledged index ${message.index}, ${durable}`,
      );
    }
  }

  #checkVote(node: ObservedNode, cluster: ClusterRecord, term: number, candidate: string): void {
    const voter = `${node.id} ${node.store} ${term}`;
    const before = cluster.votes.getOrInsert(voter, candidate);
    if (before !== candidate) {
      const message = `voted for ${before} and for ${candidate} in term ${term}`;
      this.violate('one vote a term', node.id, message);
    }
    const storedVote = node.disk.read('vote') as
      | { term: number; votedFor: string | null }
      | undefined;
    const isPersisted =
      storedVote &&
      (storedVote.term > term || (storedVote.term === term && storedVote.votedFor === candidate));
    if (isPersisted) return;
    const storedText = storedVote
      ? `a vote for ${storedVote.votedFor} in term ${storedVote.term}`
      : 'no vote';
    const message = `voted for ${candidate} in term ${term}, but has persisted ${storedText}`;
    this.violate('one vote a term', node.id, message);
  }

  #checkElected(
    node: ObservedNode,
    cluster: ClusterRecord,
    { leader, term }: { leader: string; term: number },
  ): void {
    const recorded = cluster.leaders.get(term);
    const rival = recorded?.slice(0, recorded.lastIndexOf(' '));
    if (leader !== node.id) {
      if (rival === undefined || rival === leader) return;
      const message = `follows ${leader} in term ${term}, but the leader of that term is ${rival}`;
      this.violate('one leader a term', node.id, message, rival);
      return;
    }
    const leaderKey = `${node.id} ${node.incarnation}`;
    cluster.leaders.set(term, recorded ?? leaderKey);
    if (recorded !== undefined && recorded !== leaderKey) {
      const name = rival === node.id ? 'an earlier incarnation of it' : rival;
      const message = `is the leader of term ${term}, but so was ${name}`;
      this.violate('one leader a term', node.id, message, rival);
    }
    const missingEntry = describeMissingEntry(cluster, term, node.replica()?.log);
    if (missingEntry !== undefined) {
      this.violate(
        'leaders are complete',
        node.id,
        `is the leader of term ${term}, but ${missingEntry}`,
      );
    }
  }

  #checkCommitted(
    node: ObservedNode,
    cluster: ClusterRecord,
    { index, term, command }: Extract<Emitted, { type: 'replica.committed' }>,
  ): void {
    const checksum = fingerprint(command);
    const recorded = cluster.committed.get(index);
    if (!recorded) {
      const inTerm = node.replica()?.term ?? term;
      cluster.committed.set(index, { term, inTerm, command: checksum, node: node.id });
      cluster.lastCommitted = Math.max(cluster.lastCommitted, index);
      if (command.kind === 'voters.change') dropConfigurationsBefore(cluster.configurations, index);
    } else if (recorded.term !== term || recorded.command !== checksum) {
      const message = `committed entry ${index} of term ${term}, but an entry of term ${recorded.term} was already committed at that index by ${recorded.node}`;
      this.violate('committed is final', node.id, message, recorded.node);
    }
  }

  /** Checks a node's log and replicated state after either has changed. */
  #checkReplica(node: ObservedNode, cluster: ClusterRecord): void {
    const replica = node.replica();
    if (!replica) return;
    const { log, state, commit } = replica;
    const before = this.#logs.get(node.id);
    this.#logs.set(node.id, log);
    if (before !== log) this.#checkLog(node, cluster, { log, before });
    const checksum = fingerprintOfState(state);
    const recorded = cluster.states.get(commit);
    if (recorded === undefined) cluster.states.set(commit, checksum);
    else if (recorded !== checksum) {
      this.violate(
        'states agree',
        node.id,
        `has a different state from other nodes at index ${commit}`,
      );
    }
  }

  #checkRead(node: ObservedNode, cluster: ClusterRecord, index: number): void {
    if (index < cluster.readTo) {
      const message = `served a read at index ${index} after an earlier read at index ${cluster.readTo}`;
      this.violate('leased reads never go back', node.id, message);
    }
    cluster.readTo = Math.max(cluster.readTo, index);
    cluster.reads += 1;
  }

  #checkLog(
    node: ObservedNode,
    cluster: ClusterRecord,
    { log, before }: { log: Replica['log']; before: Replica['log'] | undefined },
  ): void {
    const previousEntryAt = (index: number): Entry | undefined =>
      before?.entries[index - before.offset - 1];
    for (let k = log.entries.length - 1; k >= 0; k -= 1) {
      const entry = log.entries[k] as Entry;
      const index = log.offset + k + 1;
      // Stop here: this entry and all earlier entries have already been checked and have not
      // changed.
      if (entry === previousEntryAt(index)) return;
      const prevTerm = log.entries[k - 1]?.term ?? log.offsetTerm;
      const command = fingerprint(entry.command);
      const key = entryKeyOf(index, entry.term);
      const recorded = cluster.entries.get(key);
      if (!recorded) cluster.entries.set(key, { command, prevTerm, node: node.id });
      else if (recorded.command !== command || recorded.prevTerm !== prevTerm) {
        const difference =
          recorded.command === command
            ? `after an entry of term ${prevTerm}`
            : 'with a different command';
        this.violate(
          'logs match',
          node.id,
          `has entry ${index} of term ${entry.term} ${difference}, unlike ${recorded.node}`,
          recorded.node,
        );
        return;
      }
    }
  }
}
