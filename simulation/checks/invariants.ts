/**
 * Checks the invariants of a simulation and records violations. Each event is checked only against
 * the invariants that it can violate. The checks use the events that nodes emit and the contents of
 * their disks.
 *
 * The log invariants are those in figure 3 of the Raft paper (Ongaro and Ousterhout 2014): election
 * safety, log matching, leader completeness and state machine safety. In addition, a node votes at
 * most once per term and only after persisting the vote, acknowledges only persisted entries, and
 * never lights conflicting lamps.
 */
import type { Replica } from '../../machines/consensus/replica-state.ts';
import { createJudge, type LampsSeen } from '../../protocol/cabinet/lamp-safety-judge.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { fingerprint, fingerprintOfState } from './fingerprint.ts';
import {
  describeMissingEntry,
  dropConfigurationsBefore,
  type GroupRecord,
  keyOf,
  newRecord,
  type ObservedNode,
} from './group-record.ts';
import { RightOfWayWatch, rightOfWayInvariants } from './right-of-way-invariants.ts';

/** Maps the name of each invariant to its description. The names are stable identifiers. */
export const invariants = {
  'one leader a term': 'a cluster has at most one leader per term',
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
  'lamps are safe':
    'conflicting signal groups are never lit together, and all minimum times are observed',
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
}

type Message = Extract<Emitted, { type: 'wire.send' }>['message'];

/** The invariant checker of a simulation, available as `simulation.invariants`. */
export class Invariants {
  /** The recorded history of each cluster, keyed by cluster id. */
  readonly groups = new Map<string, GroupRecord>();
  readonly violations: Violation[] = [];
  /** The checker for the right-of-way invariants of shared intersections. */
  readonly streets: RightOfWayWatch;
  readonly #now: () => number;
  readonly #judge: ReturnType<typeof createJudge>;
  readonly #groupOf = new Map<string, GroupRecord>();
  /** Each node's log as of its last check. */
  readonly #logs = new Map<string, Replica['log']>();
  #unsafeCount = 0;

  constructor(intersections: readonly Intersection[], now: () => number) {
    this.#judge = createJudge(intersections);
    this.#now = now;
    this.streets = new RightOfWayWatch(intersections, now, (...found) => this.violate(...found));
  }

  /**
   * Resets the tracked state when a node starts a new incarnation. The node has no cluster until it
   * reports one.
   */
  started({ id }: Pick<ObservedNode, 'id'>): void {
    this.streets.started(id);
    this.#groupOf.delete(id);
    this.#logs.delete(id);
  }

  /** Checks the next event on a node's bus. */
  heard(node: ObservedNode, event: Emitted): void {
    if (event.type === 'genesis.formed') this.#groupOf.set(node.id, this.#record(event.group));
    const group = this.#groupOf.get(node.id);
    if (!group) return;
    this.streets.heard(node, group.name, event);
    switch (event.type) {
      case 'wire.send':
        this.#checkMessage(node, group, event);
        return;
      case 'election.elected':
        this.#checkElected(node, group, event);
        return;
      case 'replica.configured':
        group.configurations.set(`${event.index} ${fingerprint(event.voters)}`, event);
        return;
      case 'replica.committed':
        this.#checkCommitted(node, group, event);
        return;
      case 'replica.appended':
        this.#checkReplica(node, group);
        return;
      case 'lease.answered':
        if (event.index !== undefined) this.#checkRead(node, group, event.index);
        return;
      default:
    }
  }

  /** Checks a lamp change. `byHardware` is true if the hardware flashed without the driver. */
  lamps(seen: LampsSeen, node: string, byHardware = false): void {
    if (byHardware) this.streets.slept(node);
    this.streets.lamps(seen.intersection, seen.lamps, node);
    this.#judge.see(seen);
    const { unsafe } = this.#judge.verdict();
    const last = unsafe.at(-1);
    const isFound = unsafe.length > this.#unsafeCount;
    this.#unsafeCount = unsafe.length;
    // Without a running driver, the hardware must flash red immediately, even during a minimum
    // green.
    if (!isFound || !last || byHardware) return;
    this.violate('lamps are safe', node, `${last.intersection}: ${last.message}`);
  }

  /** Records a violation at the current virtual time. */
  violate(invariant: InvariantName, node: string, message: string): void {
    this.violations.push({ invariant, t: this.#now(), node, message });
  }

  #record(name: string): GroupRecord {
    const record = this.groups.get(name) ?? newRecord(name);
    this.groups.set(name, record);
    return record;
  }

  #checkMessage(
    node: ObservedNode,
    group: GroupRecord,
    { to, message }: { to: unknown; message: Message },
  ): void {
    if (message.type === 'election.claim') this.#checkVote(node, group, message.term, node.id);
    else if (message.type === 'election.vote' && message.granted) {
      this.#checkVote(node, group, message.term, String(to));
    } else if (message.type === 'replica.ack' && message.index > node.disk.lastIndex()) {
      const durable = `but its persisted log ends at index ${node.disk.lastIndex()}`;
      this.violate(
        'acknowledged is durable',
        node.id,
        `acknowledged index ${message.index}, ${durable}`,
      );
    }
  }

  #checkVote(node: ObservedNode, group: GroupRecord, term: number, candidate: string): void {
    const voter = `${node.id} ${node.store} ${term}`;
    const before = group.votes.get(voter) ?? candidate;
    group.votes.set(voter, before);
    if (before !== candidate) {
      const message = `voted for ${before} and for ${candidate} in term ${term}`;
      this.violate('one vote a term', node.id, message);
    }
    const kept = node.disk.read('vote') as { term: number; votedFor: string | null } | undefined;
    const isKept =
      kept && (kept.term > term || (kept.term === term && kept.votedFor === candidate));
    if (isKept) return;
    const held = kept ? `a vote for ${kept.votedFor} in term ${kept.term}` : 'no vote';
    const message = `voted for ${candidate} in term ${term}, but has persisted ${held}`;
    this.violate('one vote a term', node.id, message);
  }

  #checkElected(
    node: ObservedNode,
    group: GroupRecord,
    { leader, term }: { leader: string; term: number },
  ): void {
    const known = group.leaders.get(term);
    if (leader !== node.id) {
      if (known === undefined || known.startsWith(`${leader} `)) return;
      const message = `follows ${leader} in term ${term}, but the leader of that term is ${known}`;
      this.violate('one leader a term', node.id, message);
      return;
    }
    const life = `${node.id} ${node.incarnation}`;
    group.leaders.set(term, known ?? life);
    if (known !== undefined && known !== life) {
      this.violate(
        'one leader a term',
        node.id,
        `is the leader of term ${term}, but so was ${known}`,
      );
    }
    const lack = describeMissingEntry(group, term, node.replica()?.log);
    if (lack !== undefined) {
      this.violate('leaders are complete', node.id, `is the leader of term ${term}, but ${lack}`);
    }
  }

  #checkCommitted(
    node: ObservedNode,
    group: GroupRecord,
    { index, term, command }: Extract<Emitted, { type: 'replica.committed' }>,
  ): void {
    const print = fingerprint(command);
    const known = group.committed.get(index);
    if (!known) {
      const inTerm = node.replica()?.term ?? term;
      group.committed.set(index, { term, inTerm, command: print });
      group.lastCommitted = Math.max(group.lastCommitted, index);
      if (command.kind === 'voters.change') dropConfigurationsBefore(group.configurations, index);
    } else if (known.term !== term || known.command !== print) {
      const message = `committed entry ${index} of term ${term}, but an entry of term ${known.term} was already committed at that index`;
      this.violate('committed is final', node.id, message);
    }
  }

  /** Checks a node's log and replicated state after either has changed. */
  #checkReplica(node: ObservedNode, group: GroupRecord): void {
    const replica = node.replica();
    if (!replica) return;
    const { log, state, commit } = replica;
    const before = this.#logs.get(node.id);
    this.#logs.set(node.id, log);
    if (before !== log) this.#checkLog(node, group, { log, before });
    const print = fingerprintOfState(state);
    const known = group.states.get(commit);
    if (known === undefined) group.states.set(commit, print);
    else if (known !== print) {
      this.violate(
        'states agree',
        node.id,
        `has a different state from other nodes at index ${commit}`,
      );
    }
  }

  #checkRead(node: ObservedNode, group: GroupRecord, index: number): void {
    if (index < group.readTo) {
      const message = `served a read at index ${index} after an earlier read at index ${group.readTo}`;
      this.violate('leased reads never go back', node.id, message);
    }
    group.readTo = Math.max(group.readTo, index);
    group.reads += 1;
  }

  #checkLog(
    node: ObservedNode,
    group: GroupRecord,
    { log, before }: { log: Replica['log']; before: Replica['log'] | undefined },
  ): void {
    const was = (index: number): Entry | undefined => before?.entries[index - before.offset - 1];
    for (let k = log.entries.length - 1; k >= 0; k -= 1) {
      const entry = log.entries[k] as Entry;
      const index = log.offset + k + 1;
      // This entry and all earlier ones were covered by the previous check and have not changed.
      if (entry === was(index)) return;
      const prevTerm = log.entries[k - 1]?.term ?? log.offsetTerm;
      const command = fingerprint(entry.command);
      const key = keyOf(index, entry.term);
      const known = group.entries.get(key);
      if (!known) group.entries.set(key, { command, prevTerm });
      else if (known.command !== command || known.prevTerm !== prevTerm) {
        const what =
          known.command === command
            ? `after an entry of term ${prevTerm}`
            : 'with a different command';
        this.violate('logs match', node.id, `has entry ${index} of term ${entry.term} ${what}`);
        return;
      }
    }
  }
}
