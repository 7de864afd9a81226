/** Makes the text of a step from its events: one sentence for each kind, and the rule behind it. */
import { describeClusters, listClusters, logOf, viewCluster } from '../clusters.ts';
import type { DistrictView } from '../district-view.ts';
import { formatEntry } from '../entry-text.ts';
import type { Fault } from '../episode-view.ts';
import { listHolders } from '../log-cells.ts';
import { formatDelay, formatIds, formatSubject, joinWithAnd } from '../wording.ts';
import { type Entry, type EventKind, isMajority, type ReplayEvent } from './event.ts';
import { describeFault } from './fault-sentences.ts';
import { rankOf, type Sentence, type Step, type StepText } from './step.ts';

const NAMED_ENTRIES_MAX = 3;
/** A step has at most this many sentences of one kind, and counts the nodes of the others. */
const SENTENCES_MAX = 3;

/** The same event of one or more nodes. */
interface Clause extends ReplayEvent {
  readonly nodes: readonly string[];
  readonly entries: readonly Entry[];
  readonly reasons: readonly string[];
  /** The nodes as the subject of a verb, which is given in the singular and in the plural. */
  readonly says: (singular: string, plural: string) => string;
  /** The district at the end of the step. */
  readonly district: DistrictView;
  /** The cluster's committed entries, from which those of the step get their texts. */
  readonly log: DistrictView['log'];
  /** True if the replay ends with a violated invariant, so that a node may have broken a rule. */
  readonly isViolated: boolean;
}

/** The district at the end of the step, and at the end of the replay. */
interface Context {
  readonly district: DistrictView;
  readonly closing: DistrictView;
}

const formatRange = (entries: readonly Entry[]): string => {
  const indices = entries.map(({ index }) => index);
  const [first, last] = [Math.min(...indices), Math.max(...indices)];
  if (first === last) return `entry ${first}`;
  return `entries ${first} ${last === first + 1 ? 'and' : 'to'} ${last}`;
};

/** Names entries with their commands, such as `entry 9 (“voters are n1, n2, n3”)`. */
export const formatEntries = (entries: readonly Entry[], log: DistrictView['log']): string => {
  const texts = entries.flatMap(({ index, term, text }) => {
    const entry = log.find((one) => one.index === index && one.term === term);
    return entry || text ? [`“${entry ? formatEntry(entry, log) : text}”`] : [];
  });
  const isAll = texts.length === entries.length && texts.length <= NAMED_ENTRIES_MAX;
  const named = isAll ? joinWithAnd(texts) : `among them ${texts.at(-1)}`;
  return `${formatRange(entries)}${texts.length > 0 ? ` (${named})` : ''}`;
};

const formatTerms = (entries: readonly Entry[]): string => {
  const [term, ...others] = new Set(entries.map((entry) => entry.term));
  return term !== undefined && others.length === 0 ? `term ${term}` : 'earlier terms';
};

const REASONS: Readonly<Record<NonNullable<ReplayEvent['code']>, string>> = {
  heartbeatsOverdue: 'its heartbeats are overdue',
  connectionRefused: 'its host refuses connections, so its process has ended',
  leaderSuspected: 'the failure detector suspects it',
  leaderLeft: 'it has left the membership view',
  heartbeatTimeout: 'the timeout for its heartbeats has run out',
  leaderSteppedDown: 'its heartbeat shows that it has stepped down',
  leaderStale: 'it lacks committed entries',
  leadershipTransferred: 'the leadership is being transferred',
  higherTerm: 'it has learnt of a newer term',
  noQuorum: 'it no longer hears from a majority of the voters',
  commitsStalled: 'its entries do not get committed',
  clockJumped: 'its clock has paused or jumped',
  leaderAlive: 'a node that still has a leader helps nobody to depose it',
  termOutdated: 'the request is for an outdated term',
  logOutdated: 'the asker’s log is behind the voter’s, so the asker could lose committed entries',
  alreadyVoted: 'a node has one vote in a term, and this one is already cast',
  voteNotStored: 'the vote is not yet on disk',
  candidateStale: 'the asker is known to lack committed entries',
};

const explain = ({ code, silenceMs }: Clause): string => {
  if (silenceMs !== undefined)
    return `no heartbeat has come for at least ${formatDelay(silenceMs)}`;
  return (code && REASONS[code]) ?? 'the journal does not say why';
};

/** Names the voters of a count, unless the replay has already done so. */
const nameVoters = ({ hasNewVoters, node, voters }: Clause): string =>
  hasNewVoters ? ` In the log of ${node}, the voters are now ${formatIds(voters)}.` : '';

const describeAnswer = (clause: Clause, ballot: 'pre-vote' | 'vote'): Sentence => {
  const { says, peer, isGranted } = clause;
  const title = ballot === 'vote' ? 'Votes' : 'Pre-votes';
  if (isGranted === undefined)
    return {
      title,
      text: `${says('answers', 'answer')} ${peer}, but the journal does not say how.`,
    };
  if (!isGranted) {
    const text = `${says('refuses', 'refuse')} ${peer} the ${ballot}: ${explain(clause)}.`;
    return { title, text, tag: 'refuses' };
  }
  return ballot === 'vote'
    ? {
        title,
        text: `${says('votes', 'vote')} for ${peer}.`,
        tag: `votes for ${peer}`,
        rule: 'A node votes once in a term, and stores its vote before it answers.',
      }
    : {
        title,
        text: `${says('grants', 'grant')} ${peer} the pre-vote.`,
        tag: 'grants pre-vote',
        rule: 'A voter agrees if it has no leader either, and the asker’s log is not behind its own.',
      };
};

const describeFailure = (clause: Clause): Sentence => {
  const { node, term, voters, tally, message } = clause;
  const { ballot = 'vote', grants = [], isProven, rivals = [] } = tally ?? {};
  const count = isProven ? `${grants.length} of ${voters.length} ${ballot}s` : undefined;
  const text = `${node} gives up ${count ? `with ${count}` : `without enough ${ballot}s`}.${nameVoters(clause)}`;
  const tag = count ?? 'gives up';
  const title = ballot === 'vote' ? 'An election fails' : 'A pre-vote fails';
  if (message)
    return {
      title,
      text: `${text} A message from ${message.from} has ended the round before its timeout.`,
      rule:
        message.type === 'election.lean'
          ? 'A node makes way as soon as a voter with a newer log refuses it.'
          : undefined,
      tag,
    };
  if (rivals.length > 0)
    return {
      title: 'A split vote',
      text: `${text} ${formatSubject(rivals, 'also campaigns', 'also campaign')} in term ${term}.`,
      rule: 'This is a split vote: a node has one vote in a term, so rivals can leave everyone short of a majority.',
      tag,
    };
  return {
    title,
    text,
    rule: 'A majority of all voters must agree in time, so a minority elects nobody and commits nothing.',
    tag,
  };
};

const describeElection = (clause: Clause): Sentence => {
  const { node, term, voters, tally, entries, district } = clause;
  const others = tally?.grants.filter((voter) => voter !== node) ?? [];
  const evidence =
    clause.isViolated && tally && voters.length > 0
      ? `The journal shows the votes of only ${tally.grants.length} of ${voters.length} voters, which is no majority.`
      : others.length > 0
        ? `${formatSubject(others, 'has', 'have')} voted for it, but the journal does not show the whole count.`
        : 'The journal does not show who voted.';
  const result = tally?.isProven
    ? `, elected by ${formatIds(tally.grants)}: ${tally.grants.length} of ${voters.length} voters.`
    : `. ${evidence}`;
  const inherited =
    entries.length > 0
      ? ` It has ${formatRange(entries)} from ${formatTerms(entries)}, and knows of no commit for that.`
      : '';
  const scope = listClusters(district).length > 1 ? ' in each cluster' : '';
  return {
    title: 'A new leader',
    text: `${node} is the leader of term ${term}${result}${nameVoters(clause)}${inherited}`,
    rule: `Any two majorities overlap, so a term has at most one leader${scope}.`,
    tag: 'elected',
  };
};

/** A sole voter whose log has forked also yields, to a new cluster that has no other node. */
const describeYield = ({ node, cluster, district }: Clause): Sentence => {
  const { nodes = [] } = listClusters(district).find(({ name }) => name === cluster) ?? {};
  const others = nodes.filter((one) => one !== node);
  const title = 'A node changes its cluster';
  if (others.length === 0)
    return { title, text: `${node} restarts in the cluster ${cluster}.`, tag: 'restarts' };
  return {
    title,
    text: `${node} yields to the cluster of ${formatIds(others)}. It erases its own log, with the committed entries.`,
    rule: 'Logs of two clusters cannot be joined, so the other leader first takes over the commands that it lacks.',
    tag: 'yields',
  };
};

const describeCommit = (clause: Clause): Sentence => {
  const { node, cluster, voters, entries, reasons, district, log } = clause;
  const last = entries.at(-1) as Entry;
  const own = entries.filter(({ term }) => term === last.term);
  const inherited = entries.filter(({ term }) => term !== last.term);
  const holders = listHolders(viewCluster(district, cluster), last).filter((id) =>
    voters.includes(id),
  );
  const command = log.find(({ index }) => index === last.index)?.command;
  const rule =
    inherited.length > 0
      ? 'A majority commits only an entry of the leader’s own term. Older entries commit with it.'
      : command?.kind === 'voters.change'
        ? 'A leader changes the voters one at a time, so that the old and the new majority overlap.'
        : 'An entry is committed once a majority of the voters has it on disk.';
  const sentences = [
    `${node} commits ${formatEntries(own, log)}`,
    inherited.length > 0 &&
      `, and with ${own.length === 1 ? 'it' : 'them'} ${formatEntries(inherited, log)} from ${formatTerms(inherited)}`,
    isMajority(holders, voters) &&
      `. ${formatSubject(holders, 'has', 'have')} ${formatRange([last])} on disk: ${holders.length} of ${voters.length} voters`,
  ];
  const change =
    clause.hasNewVoters && command?.kind !== 'voters.change'
      ? `${nameVoters(clause)} Such a change applies as soon as it is appended.`
      : '';
  const text = [...reasons, `${sentences.filter(Boolean).join('')}.${change}`].join(' ');
  return { title: 'Commit', text, rule, tag: `committed ${last.index}` };
};

const SENTENCES: Readonly<Record<EventKind, (clause: Clause) => Sentence>> = {
  fault: ({ fault, peer, district }) => describeFault(fault as Fault, peer, district),
  separation: ({ node, district }) => ({
    title: 'A separate cluster',
    text: `${node} is in another cluster. ${describeClusters(district) ?? ''}`,
    rule: 'Nodes that bootstrap without contact form separate clusters, which merge when they meet.',
    tag: 'other cluster',
  }),
  yield: describeYield,
  resumption: ({ node, peer, term, silenceMs }) => ({
    title: 'A node resumes',
    text: `${node} reports again${silenceMs === undefined ? '' : ` after ${formatDelay(silenceMs)} without a journal line`}.${peer === node ? ` For all it knows, ${node} still leads term ${term}.` : ''}`,
    tag: 'resumes',
  }),
  suspicion: (clause) => ({
    title: 'A node is missed',
    text: `${clause.says('suspects', 'suspect')} ${clause.peer}: ${explain(clause)}.`,
    rule: 'The suspicion of a node that is not one’s leader starts no election.',
    tag: `suspects ${clause.peer}`,
  }),
  leaderLost: (clause) => ({
    title: 'The leader is missed',
    text: `${clause.says('gives', 'give')} up the leader${clause.peer ? ` ${clause.peer}` : ''}: ${explain(clause)}.`,
    rule: 'Each voter now waits for a different time, so that usually only one campaigns.',
    tag: 'has no leader',
  }),
  stepDown: (clause) => ({
    title: 'The old leader steps down',
    text: `${clause.node} stops leading term ${clause.term}: ${explain(clause)}.`,
    rule:
      clause.code === 'higherTerm'
        ? 'A newer term ends every older leadership.'
        : clause.code === 'clockJumped'
          ? 'The leader’s clock is the cluster’s time, so it must not jump.'
          : 'A leader commits nothing without a majority, so it makes way for one that has it.',
    tag: 'steps down',
  }),
  transfer: ({ node, peer, district }) => ({
    title: 'The leader transfers leadership',
    text: `${node}${district.nodes.get(node)?.isRetired ? ' is retired, so it' : ''} tells ${peer} to start an election at once (TimeoutNow).`,
    rule: 'A planned change of leader waits for no timeout, and needs no pre-vote.',
    tag: 'transfers',
  }),
  preVoteRequest: ({ node }) => ({
    title: 'Pre-vote',
    text: `${node} has no leader, and asks whether the voters would elect it (PreVote).`,
    rule: 'This trial changes no term, so a node that cannot win disturbs nobody.',
    tag: 'asks',
  }),
  preVotes: (clause) => describeAnswer(clause, 'pre-vote'),
  candidacy: (clause) => ({
    title: 'Election',
    text: `${clause.tally?.isProven ? `With ${clause.tally.grants.length} of ${clause.voters.length} pre-votes, ` : ''}${clause.node} begins term ${clause.term} as a candidate.${nameVoters(clause)}`,
    rule: 'It stores the term and its own vote first, so that no restart lets it vote twice.',
    tag: 'candidate',
  }),
  voteRequest: ({ node, term }) => ({
    title: 'Request for votes',
    text: `${node} asks for votes in term ${term} (RequestVote).`,
    rule: 'The request names its last entry, so that each voter can compare the logs.',
    tag: 'asks for votes',
  }),
  votes: (clause) => describeAnswer(clause, 'vote'),
  noMajority: describeFailure,
  elected: describeElection,
  follow: ({ says, peer, term }) => ({
    title: 'The leader is recognised',
    text: `${says('follows', 'follow')} ${peer} as the leader of term ${term}.`,
    rule: 'A node follows a leader whose term is at least its own.',
    tag: `follows ${peer}`,
  }),
  append: ({ node, cluster, term, entries, log, district }) => {
    const isFirst =
      logOf(district, cluster).at(-1)?.term !== term && entries.every(({ text }) => !text);
    return {
      title: 'Append',
      text: `${node} appends ${formatEntries(entries, log)} to its log.`,
      rule: isFirst
        ? 'A new leader needs an entry of its own term before it can commit anything.'
        : 'Only the leader appends, so all nodes get the entries in the same order.',
      tag: `appends ${entries.at(-1)?.index}`,
    };
  },
  replicate: ({ node }) => ({
    title: 'Append',
    text: `${node} sends AppendEntries to the other nodes.`,
  }),
  discard: ({ says, entries, log }) => ({
    title: 'Uncommitted entries are discarded',
    text: `${says('discards', 'discard')} ${formatEntries(entries, log)} from ${formatTerms(entries)}.`,
    rule: 'The leader’s log replaces conflicting entries. Those were never committed.',
    tag: 'discards',
  }),
  catchUp: ({ says, peer, entries }) => ({
    title: 'Catching up',
    text: `${says('receives', 'receive')} the missed ${formatRange(entries)} from ${peer}.`,
    rule: 'A log has no gaps, so a node gets what it has missed before anything newer.',
    tag: 'catches up',
  }),
  store: ({ says, entries }) => ({
    title: 'Store',
    text: `${says('writes', 'write')} ${formatRange(entries)} to disk.`,
    rule: 'Only a copy on disk counts towards the majority.',
    tag: 'stored',
  }),
  commit: describeCommit,
  learn: ({ says, entries, isObserver, log }) => ({
    title: 'The commit is known',
    text: isObserver
      ? `This page learns of the commit of ${formatEntries(entries, log)}. The leader’s own record is missing.`
      : `${says('learns', 'learn')} of the commit of ${formatRange(entries)}.`,
    rule: 'A node acts on an entry only once it knows that the entry is committed.',
    tag: `committed ${entries.at(-1)?.index}`,
  }),
  refusal: ({ node, reason }) => ({
    title: 'A command is refused',
    text: `${node} refuses a command: ${reason}.`,
    tag: 'refuses',
  }),
};

const groupBy = <T>(items: readonly T[], keyOf: (item: T) => readonly unknown[]): T[][] => {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.getOrInsert(JSON.stringify(keyOf(item)), []).push(item);
  return [...groups.values()];
};

/** Joins the entries or suspects of each node's repeated event, and then the nodes that agree. */
const listClauses = (events: readonly ReplayEvent[], { district, closing }: Context) => {
  const keyOf = ({ kind, code, isGranted, isObserver, cluster, fault }: ReplayEvent) => [
    kind,
    code,
    isGranted,
    isObserver,
    cluster,
    fault,
  ];
  const ofNodes = groupBy(events, (one) => [
    one.node,
    one.kind !== 'suspicion' && one.peer,
    keyOf(one),
  ]);
  const joined = ofNodes.map((same) => ({
    ...(same.at(-1) as ReplayEvent),
    entries: same.flatMap(({ entries = [] }) => entries),
    hasNewVoters: same.some(({ hasNewVoters }) => hasNewVoters),
    peer: formatIds(same.flatMap(({ peer }) => peer ?? [])),
    silences: same.flatMap(({ silenceMs }) => silenceMs ?? []),
    reasons: same.flatMap(({ reason }) => reason ?? []),
  }));
  const agreeing = groupBy(joined, (one) => [
    keyOf(one),
    one.peer,
    one.kind === 'follow' && one.term,
    formatRange(one.entries),
  ]);
  return agreeing.map((same): Clause => {
    const nodes = same.map(({ node }) => node);
    const silences = same.flatMap((one) => one.silences);
    return {
      ...(same[0] as (typeof same)[number]),
      isViolated: closing.violation !== undefined,
      district,
      log: logOf(closing, same[0]?.cluster),
      nodes,
      silenceMs: silences.length > 0 ? Math.min(...silences) : undefined,
      says: (singular, plural) => formatSubject(nodes, singular, plural),
    };
  });
};

/** Describes the events of a step. */
export const describeEvents = (
  events: readonly ReplayEvent[],
  context: Context,
): StepText & Pick<Step, 'kind'> => {
  const isResponse = events.every((event) => rankOf(event) >= 0);
  const ordered = isResponse ? events.toSorted((a, b) => rankOf(a) - rankOf(b)) : events;
  const clauses = listClauses(ordered, context).map((one) => ({
    ...one,
    ...SENTENCES[one.kind](one),
  }));
  const texts = groupBy(clauses, ({ kind }) => [kind]).flatMap((same) => {
    const rest = same.slice(SENTENCES_MAX).flatMap(({ nodes }) => nodes);
    const more = rest.length > 0 ? [`${formatSubject(rest, 'does', 'do')} likewise.`] : [];
    return [...same.slice(0, SENTENCES_MAX).map(({ text }) => text), ...more];
  });
  // A step is named after a loss of entries, its action, a loss of the leader, or its last response.
  const main =
    clauses.find(({ kind }) => kind === 'discard') ??
    clauses.find((one) => rankOf(one) < 0) ??
    clauses.find(({ kind }) => kind === 'leaderLost') ??
    (clauses.at(-1) as (typeof clauses)[number]);
  const tags = clauses.flatMap(({ nodes, tag }) => (tag ? nodes.map((node) => [node, tag]) : []));
  const { kind, title, rule } = main;
  return { kind, title, rule, text: texts.join(' '), tags: Object.fromEntries(tags) };
};
