/**
 * Judges a simulation of members by its true state: which processes run, and what their stores hold.
 * It uses no announcement, view or rule of the members.
 */
import { lastIndexOf, lastTermOf } from '../../../machines/cluster/consensus/log.ts';
import { votersOf } from '../../../machines/cluster/consensus/replica-state.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import type { Fact } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { watchSilentFaults } from './silent-faults.ts';
import { isUp, type Member, replicaOf, type SimulatedMembers } from './simulated-members.ts';

const CHECK_MS = 250;
/** Leaders are given a command at this interval, so that there is always something to commit. */
const COMMAND_MS = 2_000;
const MAJORITY_MS = 15_000;
const ABANDONMENT_MS = 30_000;
/** The longest time for which a response can be on its way. */
const IN_FLIGHT_MS = 500;
const START_AGAIN = 'the members may start again';

const isActive = (member: Member) => isUp(member) && !member.isFrozen;

const logEndOf = (member: Member) => {
  const log = replicaOf(member)?.log;
  return log && lastIndexOf(log) > 0 ? lastTermOf(log) * 1e6 + lastIndexOf(log) : 0;
};

export class Oracle {
  readonly violations: string[] = [];
  /** How often each of the situations that the oracle is about has occurred. */
  readonly counts = { commits: 0, retirements: 0, abandonments: 0, merges: 0, refusals: 0 };
  readonly #members: SimulatedMembers;
  /** The process that has opened each store last. */
  readonly #owners = new Map<string, Member>();
  readonly #leaders = new Map<string, string>();
  readonly #commits = new Map<string, number>();
  /** Since when a commit is due, by cluster and cause. */
  #dueSinceMs = new Map<string, number>();
  /** The stopping members whose cluster has lacked a majority at some time during their stop. */
  readonly #excused = new Set<Member>();
  /** The clusters whose only voter has stopped without data, and the processes that were up then. */
  readonly #ended = new Map<string | null, Member[]>();
  /** While false, no progress is expected, because the network may be partitioned. */
  expectsProgress = true;

  constructor(members: SimulatedMembers) {
    this.#members = members;
    members.listeners.push({
      onEvent: (member, event) => this.#onEvent(member, event),
      onReset: (member) => this.#onReset(member),
      onStopped: (member) => this.#onStopped(member),
    });
    const every = (ms: number, act: () => void) =>
      members.clock.setTimeout(() => {
        act();
        every(ms, act);
      }, ms);
    every(CHECK_MS, () => this.#checkProgress());
    every(
      CHECK_MS,
      watchSilentFaults(members, (text) => this.#violate(text)),
    );
    every(COMMAND_MS, () => {
      for (const member of members.up.filter((one) => isActive(one) && one.leader === one.id))
        void member.handle?.currentNode.propose({ kind: 'merge.record' });
    });
  }

  /** True if every voter set in a log, committed or not, has a live majority without the member. */
  canSpare(spared: Member): boolean {
    return this.#members.up.every((member) => {
      const replica = replicaOf(member);
      if (!replica || replica.state.voters.length === 0) return true;
      const { log, commit, state } = replica;
      const pending = log.entries
        .slice(commit - log.offset)
        .flatMap(({ command }) => (command.kind === 'voters.change' ? [command.voters] : []));
      return [state.voters, ...pending].every((voters) => this.#hasMajority(voters, spared));
    });
  }

  #violate(text: string): void {
    this.violations.push(`${Math.round(this.#members.clock.now())} ms: ${text}`);
  }

  #holderOf({ store }: Voter): Member | undefined {
    return this.#members.up.find((member) => replicaOf(member)?.store === store);
  }

  #hasMajority(voters: readonly Voter[], without?: Member): boolean {
    const holders = voters.flatMap((voter) => this.#holderOf(voter) ?? []);
    return holders.filter((one) => isActive(one) && one !== without).length * 2 > voters.length;
  }

  /** Returns the member of a cluster that has the most recent log. */
  #findFreshest(cluster: string | null): Member | undefined {
    return this.#members.up
      .filter((member) => member.cluster === cluster)
      .sort((a, b) => logEndOf(b) - logEndOf(a))[0];
  }

  #votersIn(member: Member | undefined): readonly Voter[] {
    const replica = member && replicaOf(member);
    return replica ? votersOf(replica).voters : [];
  }

  /** True if a voter had no data, and its id runs on another store. */
  #hasReturned(voter: Voter): boolean {
    const owner = this.#owners.get(voter.store);
    if (!owner || owner.hasData || this.#holderOf(voter)) return false;
    return this.#members.up.some((one) => one.id === voter.node && isActive(one));
  }

  #mayBeAbandoned(freshest: Member): boolean {
    if (logEndOf(freshest) === 0 || this.#ended.get(freshest.cluster)?.includes(freshest))
      return true;
    const voters = this.#votersIn(freshest);
    return voters.filter((voter) => this.#hasReturned(voter)).length * 2 >= voters.length;
  }

  #checkProgress(): void {
    const { up, clock } = this.#members;
    const due = new Map<string, number>();
    const expect = (what: string, withinMs: number) => {
      const sinceMs = this.#dueSinceMs.get(what) ?? clock.now();
      if (clock.now() - sinceMs > withinMs) this.#violate(`no commit for ${withinMs} ms: ${what}`);
      else due.set(what, sinceMs);
    };
    for (const cluster of new Set(up.map((member) => member.cluster))) {
      const freshest = this.#findFreshest(cluster);
      const hasMajority = this.#hasMajority(this.#votersIn(freshest));
      for (const member of up.filter((one) => one.cluster === cluster && one.status === 'stopping'))
        if (!hasMajority) this.#excused.add(member);
      if (!this.expectsProgress || !freshest) continue;
      if (hasMajority) expect(`a majority runs in ${cluster}`, MAJORITY_MS);
    }
    // Abandoning takes several steps, between which the members belong to different clusters.
    const freshest = up.map(({ cluster }) => this.#findFreshest(cluster) as Member);
    const canStartAgain = (one: Member) =>
      this.#mayBeAbandoned(one) || this.#hasMajority(this.#votersIn(one));
    const stays = up.some(({ status }) => status === 'running');
    // A bootstrap waits for the processes that it has discovered, until they count as absent.
    const ended = this.#members.all.filter((one) => !isUp(one) && one.cluster === null).length;
    if (this.expectsProgress && stays && up.every(isActive) && freshest.every(canStartAgain))
      expect(`${START_AGAIN} (${ended} ended without a cluster)`, ABANDONMENT_MS);
    this.#dueSinceMs = due;
  }

  #onEvent(member: Member, event: Fact): void {
    const { id, cluster } = member;
    const store = replicaOf(member)?.store;
    if (store !== undefined) this.#owners.set(store, member);
    if (event.type === 'merge.blocked') this.counts.refusals += 1;
    if (event.type === 'election.elected') {
      const term = `term ${event.term} of ${cluster}`;
      const known = this.#leaders.get(term) ?? event.leader;
      if (known !== event.leader)
        this.#violate(`${term} has the leaders ${known} and ${event.leader}`);
      this.#leaders.set(term, known);
    }
    // Partitions and pauses hold responses back for longer.
    const isPrompt = this.expectsProgress && !member.hasPaused;
    if (event.type === 'replica.configured' && member.leader === id && event.former && isPrompt) {
      const added = event.voters.find(
        (one) => !event.former?.some(({ store }) => store === one.store),
      );
      const endedMs = added && this.#owners.get(added.store)?.endedMs;
      // A new leader may report a change of its predecessor.
      const isOwn = event.index === lastIndexOf((replicaOf(member) as Replica).log);
      if (isOwn && endedMs && this.#members.clock.now() - endedMs > IN_FLIGHT_MS)
        this.#violate(`${id} gives a vote to ${added.node}, which has long ended`);
    }
    if (event.type === 'replica.committed' && member.leader === id && cluster !== null) {
      if (event.index <= (this.#commits.get(cluster) ?? 0)) return;
      this.#commits.set(cluster, event.index);
      this.counts.commits += 1;
      this.#dueSinceMs.delete(`a majority runs in ${cluster}`);
      for (const what of this.#dueSinceMs.keys())
        if (what.startsWith(START_AGAIN)) this.#dueSinceMs.delete(what);
    }
  }

  #onReset(member: Member): void {
    const replica = replicaOf(member);
    if (!replica) return;
    const isMerge = member.handle?.currentNode.getSnapshot('migration')?.matches('yielding');
    const isRetired = replica.state.retired?.some(({ store }) => store === replica.store);
    this.counts[isMerge ? 'merges' : isRetired ? 'retirements' : 'abandonments'] += 1;
    if (isMerge || isRetired || logEndOf(member) === 0 || this.#ended.has(member.cluster)) return;
    const voters = this.#votersIn(member);
    const returned = voters.filter(({ node, store }) => {
      const owner = this.#owners.get(store);
      if (!owner || owner.hasData) return false;
      return (
        owner.disk.storeId !== store ||
        this.#members.all.findLast(({ id }) => id === node) !== owner
      );
    });
    if (returned.length * 2 < voters.length)
      this.#violate(`${member.id} abandons ${member.cluster}, although too few ids have returned`);
  }

  #onStopped(member: Member): void {
    const isSoleVoter =
      member.lastVoters.length === 1 && member.lastVoters[0]?.store === member.disk.storeId;
    if (isSoleVoter && !member.hasData) this.#ended.set(member.cluster, this.#members.up);
    const freshest = member.cluster === null ? undefined : this.#findFreshest(member.cluster);
    if (member.hasData || this.#excused.has(member) || !this.expectsProgress || !freshest) return;
    const voters = this.#votersIn(freshest);
    // The others may only be frozen, or have stopped with their data.
    const remaining = voters.filter(
      (voter) => this.#holderOf(voter) || this.#owners.get(voter.store)?.hasData,
    );
    if (remaining.length * 2 <= voters.length && !this.#mayBeAbandoned(freshest))
      this.#violate(`the stop of ${member.id} leaves ${freshest.id} without a leader for good`);
  }
}
