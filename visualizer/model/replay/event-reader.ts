/** Reads the events of a replay from a journal. An event uses only the lines that precede it. */
import { isSuccession } from '../../../protocol/cluster/reason-codes.ts';
import type { JournalLine, LogTail } from '../../../protocol/district/journal/journal.ts';
import { addReasonCode } from '../../../protocol/district/journal/reason-texts.ts';
import { applyNextLine } from '../apply-line.ts';
import { findElectedTerm, listClusters } from '../clusters.ts';
import {
  copyView,
  type DistrictView,
  listVoters,
  type NodeView,
  roleOf,
  topLevelStateOf,
} from '../district-view.ts';
import { findRefusal, isElection } from '../episodes.ts';
import { findFault } from '../faults.ts';
import { findCommittedTerm, termOfEntry } from '../log-cells.ts';
import { isOwnLine, type Transition } from './causal-order.ts';
import {
  type Arrow,
  type Entry,
  isMajority,
  mayVote,
  type ReplayEvent,
  type Tally,
} from './event.ts';
import { explainVoterChange } from './voter-changes.ts';

type LineOf<K extends JournalLine['kind']> = JournalLine & { readonly kind: K };
type Receipt = LineOf<'heard' | 'repeated'>;
/** An event without the fields that follow from its line. */
type Draft = Pick<ReplayEvent, 'kind'> & Partial<ReplayEvent>;

/** A request for pre-votes or votes, with each voter's answer. An answer may be unknown. */
interface Round {
  readonly ballot: Tally['ballot'];
  readonly term: number;
  readonly answers: Map<string, boolean | undefined>;
}

const ANSWER_TYPES = { 'pre-vote': 'election.lean', vote: 'election.vote' } as const;

/** Journals of earlier releases record the answer only among the contents, if at all. */
export const isGranted = ({ granted, contents }: LineOf<'said'>): boolean | undefined =>
  granted ?? (contents && 'granted' in contents ? contents.granted === true : undefined);

/** Lists the entries after `after` up to `last`. A snapshot may add millions. */
const listEntries = (log: LogTail, after: number, last: number): Entry[] => {
  const listed = log.terms.map((_, k) => log.last - log.terms.length + 1 + k);
  return [...new Set([after + 1, ...listed, last])]
    .filter((index) => index > after && index <= last)
    .sort((a, b) => a - b)
    .map((index) => ({
      index,
      term: termOfEntry(log, index),
      text: log.pending?.find((one) => one.index === index)?.text,
    }));
};

/** Returns a log as it was before it had entries of `term`. */
const removeTerm = ({ last, terms, stored, commit }: LogTail, term: number): LogTail => {
  const earlier = terms.filter((one) => one < term);
  const end = last - terms.length + earlier.length;
  return {
    last: end,
    terms: earlier,
    stored: Math.min(stored, end),
    commit: Math.min(commit, end),
  };
};

class EventReader {
  readonly events: ReplayEvent[] = [];
  /** The district before the line that is being read. */
  readonly #district: DistrictView;
  /** Each message by its sender and id, with the sender's term. */
  readonly #sent = new Map<string, { readonly line: LineOf<'said'>; readonly term: number }>();
  readonly #lastHeard = new Map<string, Receipt>();
  readonly #lastOwn = new Map<string, Pick<ReplayEvent, 'line' | 'position'>>();
  readonly #leaderSuspicions = new Map<string, Pick<ReplayEvent, 'code' | 'silenceMs'>>();
  readonly #rounds = new Map<string, Round>();
  /** The candidates of each cluster and term. */
  readonly #candidates = new Map<string, string[]>();
  /** The nodes whose journal shows the message with which their current term began. */
  readonly #advanced = new Set<string>();
  /** Why a leader has changed the voters, by its id, its term and the entry's index. */
  readonly #voterChanges = new Map<string, string | undefined>();

  constructor(start: DistrictView) {
    this.#district = copyView(start);
  }

  read(line: JournalLine, position: number): void {
    const district = this.#district;
    const node = district.nodes.get(line.node);
    const fault = findFault(line, district);
    if (fault) {
      const subject = 'node' in fault ? fault.node : line.node;
      this.#add({ kind: 'fault', fault, node: subject }, { line, position });
      this.#lastHeard.delete(subject);
      this.#advanced.delete(subject);
    }
    const own = node && isOwnLine(line);
    if (own && (node.standing === 'stalled' || roleOf(node) === 'silent')) {
      const sinceMs = this.#lastOwn.get(node.node)?.line.t ?? node.lastLineMs;
      const silenceMs = sinceMs === undefined ? undefined : line.t - sinceMs;
      this.#add({ kind: 'resumption', silenceMs, peer: node.leader }, { line, position });
    }
    for (const draft of this.#readLine(line, node)) this.#add(draft, { line, position });
    if (own) this.#lastOwn.set(node.node, { line, position });
    // A silence is found seconds later, but it began with the node's last line.
    for (const silent of applyNextLine(district, line)) {
      const source = this.#lastOwn.get(silent) ?? { line, position: 0 };
      this.#add({ kind: 'fault', fault: { kind: 'silent', node: silent }, node: silent }, source);
    }
  }

  #add(draft: Draft, source: Pick<ReplayEvent, 'line' | 'position'>): void {
    const id = draft.node ?? source.line.node;
    const node = this.#district.nodes.get(id);
    const voters = node ? listVoters(this.#district, node) : [];
    const peer = draft.fault && node?.leader;
    const subject = { node: id, isObserver: !node, cluster: node?.group, term: node?.term ?? 0 };
    this.events.push({ ...subject, voters, peer, ...source, ...draft });
  }

  /** `node` is undefined for the lines of an observer. */
  #readLine(line: JournalLine, node: NodeView | undefined): Draft[] {
    if (line.kind === 'fact') return this.#readFact(addReasonCode(line), node);
    if (!node) return [];
    if (line.kind === 'said') return this.#readSent(line, node);
    if (line.kind === 'state' && line.machine === 'election') return this.#readState(line, node);
    if (line.kind === 'log') return this.#readLog(line, node);
    if (line.kind === 'heard') this.#recordReceipt(line);
    return [];
  }

  #readFact({ event, node: id }: LineOf<'fact'>, node: NodeView | undefined): Draft[] {
    const reason = findRefusal(this.#district, { node: id, event });
    if (reason !== undefined) return [{ kind: 'refusal', reason }];
    const message = this.#findReceipt(id);
    if (event.type === 'replica.committed') {
      const entries = [{ index: event.index, term: event.term }];
      if (node?.leader !== id) return [{ kind: 'learn', entries, message }];
      const key = `${id} ${event.term} ${event.index}`;
      return [{ kind: 'commit', entries, reason: this.#voterChanges.get(key) }];
    }
    if (event.type === 'replica.configured' && event.former && node?.leader === id) {
      const key = `${id} ${node.term} ${event.index}`;
      this.#voterChanges.set(key, explainVoterChange(this.#district, node, event));
    }
    if (event.type === 'election.elected') {
      const { leader, term } = event;
      const own = leader === id ? node : undefined;
      const log = own?.log;
      const elected: Draft = {
        kind: 'elected',
        node: leader,
        term,
        tally: own && this.#countGrants(own, 'vote', { hasWon: true }),
        entries: log ? listEntries(log, log.commit, log.last) : [],
      };
      const follow: Draft = { kind: 'follow', peer: leader, term, message };
      return [
        ...(isElection(this.#district, id, event) ? [elected] : []),
        ...(node && !own ? [follow] : []),
      ];
    }
    if (!node) return [];
    if (event.type === 'election.advanced' && message) this.#advanced.add(id);
    if (event.type === 'genesis.formed') {
      const known = listClusters(this.#district).map(({ name }) => name);
      const isNew = known.length > 0 && !known.includes(event.group);
      return isNew ? [{ kind: 'separation', cluster: event.group }] : [];
    }
    if (event.type === 'merge.yielded') {
      this.#advanced.delete(id);
      return [{ kind: 'yield', cluster: event.group }];
    }
    if (event.type === 'detector.suspected') {
      const { peer, code, silenceMs } = event;
      // The suspicion of the node's own leader is told as the reason for giving that leader up.
      if (peer === node.leader) this.#leaderSuspicions.set(id, { code, silenceMs });
      return [peer, undefined].includes(node.leader)
        ? []
        : [{ kind: 'suspicion', peer, code, silenceMs }];
    }
    if (event.type !== 'election.lost') return [];
    const { term, code } = event;
    if (node.leader !== id && isSuccession(code)) return [];
    const suspicion = code === 'leaderSuspected' ? this.#leaderSuspicions.get(id) : undefined;
    const kind = node.leader === id ? 'stepDown' : 'leaderLost';
    return [{ kind, peer: node.leader, term, code, ...suspicion }];
  }

  #readSent(line: LineOf<'said'>, node: NodeView): Draft[] {
    const { node: from, peer, type } = line;
    if (!/^(election|replica)\./.test(type)) return [];
    this.#sent.set(`${from} ${line.id}`, { line, term: node.term });
    const granted = isGranted(line);
    const outcome = granted === false ? 'refused' : 'underWay';
    const message: Arrow = { from, to: peer, type, outcome };
    switch (type) {
      case 'election.poll':
      case 'election.claim': {
        const ballot = type === 'election.poll' ? 'pre-vote' : 'vote';
        // A candidate that repeats its request keeps the votes that it has.
        const last = this.#rounds.get(from);
        const isRepeated = ballot === 'vote' && last?.ballot === ballot && last.term === node.term;
        if (!isRepeated) this.#rounds.set(from, { ballot, term: node.term, answers: new Map() });
        return listVoters(this.#district, node).join() === from
          ? []
          : [{ kind: ballot === 'vote' ? 'voteRequest' : 'preVoteRequest', message }];
      }
      case 'election.lean':
      case 'election.vote': {
        const kind = type === 'election.lean' ? 'preVotes' : 'votes';
        const asker = this.#district.nodes.get(peer);
        const counts = asker && mayVote(from, listVoters(this.#district, asker));
        return counts ? [{ kind, peer, isGranted: granted, code: line.refusal, message }] : [];
      }
      case 'election.handover':
        return [{ kind: 'transfer', peer, message }];
      default:
        return type === 'replica.prepare' && peer === 'all' ? [{ kind: 'replicate', message }] : [];
    }
  }

  #recordReceipt(line: Receipt): void {
    this.#lastHeard.set(line.node, line);
    const round = this.#rounds.get(line.node);
    if (!round || line.type !== ANSWER_TYPES[round.ballot] || round.answers.get(line.peer)) return;
    const sent = this.#sent.get(`${line.peer} ${line.id}`);
    const isStale = round.ballot === 'vote' && sent?.term !== round.term;
    round.answers.set(line.peer, sent && !isStale ? isGranted(sent.line) : sent && false);
  }

  /** Returns the message that a node is handling. */
  #findReceipt(to: string): Arrow | undefined {
    const heard = this.#lastHeard.get(to);
    return heard && { from: heard.peer, to, type: heard.type, outcome: 'received' };
  }

  #countGrants(node: NodeView, ballot: Tally['ballot'], { hasWon }: { hasWon: boolean }): Tally {
    const round = this.#rounds.get(node.node);
    const answers = round?.ballot === ballot ? round.answers : undefined;
    const voters = listVoters(this.#district, node);
    const granters = [...(answers ?? [])].flatMap(([voter, isGrant]) => (isGrant ? voter : []));
    const grants = [...new Set([node.node, ...granters])].filter((one) => mayVote(one, voters));
    const isComplete =
      voters.length > 0 && answers !== undefined && ![...answers.values()].includes(undefined);
    const isProven = hasWon
      ? isMajority(grants, voters)
      : isComplete && !isMajority(grants, voters);
    const isOpen =
      ballot === 'vote' && node.term > (findElectedTerm(this.#district, node.node) ?? 0);
    const rivals = (isOpen && this.#candidates.get(`${node.group} ${node.term}`)) || [];
    return {
      ballot,
      grants,
      isProven,
      rivals: rivals.filter((rival) => rival !== node.node),
    };
  }

  #readState({ value, cause }: LineOf<'state'>, node: NodeView): Draft[] {
    const [from, to] = [topLevelStateOf(node.machines['election']), topLevelStateOf(value)];
    const round = this.#rounds.get(node.node);
    const isCampaigning = from === 'prospective' || from === 'candidate';
    if (to === 'follower' && isCampaigning && round?.term === node.term && !node.leader) {
      const tally = this.#countGrants(node, round.ballot, { hasWon: false });
      // Without a message as its cause, the round has timed out.
      const heard = this.#lastHeard.get(node.node);
      const isCause = heard !== undefined && cause === `${heard.peer} ${heard.id}`;
      const message = isCause ? this.#findReceipt(node.node) : undefined;
      return [{ kind: 'noMajority', tally, message }];
    }
    // A candidate that resumes its election begins no term, and does not pass through `writing`.
    const isWriting = to === 'candidate' && Object.values(value as object).includes('writing');
    if (!isWriting || from === undefined || from === 'candidate') return [];
    this.#candidates.getOrInsert(`${node.group} ${node.term}`, []).push(node.node);
    const tally = isCampaigning ? this.#countGrants(node, 'pre-vote', { hasWon: true }) : undefined;
    return [{ kind: 'candidacy', tally }];
  }

  #readLog(log: LineOf<'log'>, view: NodeView): Draft[] {
    const { node, leader, group } = view;
    // A journal that begins late has no earlier log, but that log had no entry of a later term.
    const former = view.log ?? (this.#advanced.has(node) ? removeTerm(log, view.term) : undefined);
    if (!former) return [];
    const discarded = listEntries(former, former.commit, former.last).filter(({ index, term }) => {
      const committed =
        index <= log.commit ? findCommittedTerm(this.#district, index, group) : undefined;
      const current = termOfEntry(log, index) ?? committed ?? term;
      return index > log.last || (term !== undefined && current !== term);
    });
    const kept = (discarded[0]?.index ?? former.last + 1) - 1;
    const gained = listEntries(log, kept, log.last);
    const stored = listEntries(
      log,
      Math.max(Math.min(former.stored, kept), log.commit),
      log.stored,
    );
    // A node has missed the entries that it gets in a message of its own after their commit.
    const heard = this.#lastHeard.get(node);
    const sent = heard && this.#sent.get(`${heard.peer} ${heard.id}`)?.line;
    const isRepair = heard?.type === 'replica.chunk' || sent?.peer === node;
    const commit = Math.max(log.commit, this.#district.nodes.get(heard?.peer ?? '')?.commit ?? 0);
    const missed = isRepair ? listEntries(log, kept, Math.min(log.last, commit)) : [];
    const received = { peer: heard?.peer, message: this.#findReceipt(node) };
    const ack: Arrow | undefined =
      leader === undefined || leader === node
        ? undefined
        : { from: node, to: leader, type: 'replica.ack', outcome: 'underWay' };
    const drafts: Draft[] = [
      { kind: 'discard', entries: heard ? discarded : [] },
      leader === node
        ? { kind: 'append', entries: gained }
        : { kind: 'catchUp', entries: missed, ...received },
      { kind: 'store', entries: stored, message: ack },
    ];
    return drafts.filter(({ entries }) => entries?.length);
  }
}

/** Returns the events of `transitions`, which follow the state `start`, in their order. */
export const readEvents = (
  start: DistrictView,
  transitions: readonly Transition[],
): ReplayEvent[] => {
  const reader = new EventReader(start);
  for (const [position, { lines }] of transitions.entries())
    for (const line of lines) reader.read(line, position);
  return reader.events.sort((a, b) => a.position - b.position);
};
