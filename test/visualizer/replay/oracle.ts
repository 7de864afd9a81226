/**
 * Judges what a replay shows by the journal and by Raft's rules. It reads the sentences as a user
 * does, and shares no code with the replay or the district model. Whatever a drawing calls unknown
 * is accepted.
 */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { checkNetwork, checkResumptions } from './fault-claims.ts';
import { checkTransition, type ShownTransition } from './transition-claims.ts';

export interface ShownNode {
  readonly node: string;
  readonly cluster?: string | undefined;
  readonly role: string;
  readonly term: number;
  /** The node's row of the logs, from entry 1 on. */
  readonly cells: readonly { readonly status: string; readonly term?: number | undefined }[];
  /** The last transition of its `election` machine. */
  readonly transition?: ShownTransition | undefined;
}

export interface ShownFrame {
  readonly text: string;
  readonly atMs: number;
  readonly nodes: readonly ShownNode[];
  /** The lines that the step cites as its proof. */
  readonly proof: readonly JournalLine[];
}

export interface ShownReplay {
  readonly title: string;
  readonly frames: readonly ShownFrame[];
}

export interface Journal {
  readonly lines: readonly JournalLine[];
  /** How much later than it happened a real process may record something. */
  readonly slackMs: number;
}

type Line<K extends JournalLine['kind']> = JournalLine & { readonly kind: K };
type Fact = Line<'fact'>['event'];

const HELD = ['committed', 'stored', 'appended'];
const FAULT_VERBS = {
  crash: 'is killed',
  loss: 'stops reporting',
  silence: 'falls silent',
  suspension: 'is suspended',
  restart: 'runs again',
  return: 'reports to this page again',
};
const NODES = String.raw`(n\d+(?:(?:, | and )n\d+)*)`;
const ENTRIES = String.raw`entr(?:y|ies) (\d+)(?: (?:and|to) (\d+))?`;

const listIds = (text = ''): string[] => text.match(/\bn\d+/g) ?? [];
const select = <K extends JournalLine['kind']>(lines: readonly JournalLine[], kind: K) =>
  lines.filter((line): line is Line<K> => line.kind === kind);
const listFacts = <T extends Fact['type']>(lines: readonly JournalLine[], type: T) =>
  select(lines, 'fact').flatMap(({ t, node, cause, event }) =>
    event.type === type ? [{ t, node, cause, ...(event as Extract<Fact, { type: T }>) }] : [],
  );
const termAt = ({ terms, last }: Line<'log'>, index: number) =>
  terms[terms.length - 1 - last + index];
const listRange = (first = '', last = first) =>
  Array.from({ length: +last - +first + 1 }, (_, k) => +first + k);
const sends = (lines: readonly JournalLine[], type: string, peer?: string, granted?: boolean) =>
  select(lines, 'said').some(
    (line) => line.type === type && (!peer || line.peer === peer) && line.granted === granted,
  );
const enters = (lines: readonly JournalLine[], state: string) =>
  select(lines, 'state').some(({ value }) => JSON.stringify(value).includes(`"${state}"`));
const commits = (lines: readonly JournalLine[], entries: readonly number[]) =>
  entries.every((k) => listFacts(lines, 'replica.committed').some(({ index }) => index === k));

interface Scope {
  /** The subject's lines during the step. */
  readonly own: readonly JournalLine[];
  /** All lines up to the end of the step. */
  readonly past: readonly JournalLine[];
  readonly subject: ShownNode | undefined;
}

/** The voters in a node's log at the end of `lines`. */
const findVoters = (lines: readonly JournalLine[], node: string) =>
  listFacts(lines, 'replica.configured')
    .findLast((one) => one.node === node)
    ?.voters.map((voter) => voter.node);

/** Lists the clusters that each node has joined, and when. */
const listJoins = (lines: readonly JournalLine[]) =>
  [...listFacts(lines, 'genesis.formed'), ...listFacts(lines, 'merge.yielded')].sort(
    (a, b) => a.t - b.t,
  );

/** Returns the lines that nodes have written while they were not in another cluster. */
const selectCluster = (lines: readonly JournalLine[], cluster: string | undefined) => {
  const clusters = new Map<string, string>();
  return lines.filter((line) => {
    const event = line.kind === 'fact' ? line.event : undefined;
    if (event?.type === 'genesis.formed' || event?.type === 'merge.yielded')
      clusters.set(line.node, event.group);
    return !cluster || (clusters.get(line.node) ?? cluster) === cluster;
  });
};

/** Each pattern follows a list of nodes, and the test must hold for each of them. */
const CLAIMS: Record<string, (scope: Scope, ...words: string[]) => boolean> = {
  [`suspects? ${NODES}`]: ({ own }, peers) =>
    listIds(peers).every((id) => listFacts(own, 'detector.suspected').some((s) => s.peer === id)),
  'gives? up (?:the|its|their) leader': ({ own }) => listFacts(own, 'election.lost').length > 0,
  'stops leading term (\\d+)(: it has learnt)?': ({ own }, term, isHigher) =>
    listFacts(own, 'election.lost').some(
      (lost) => lost.term === Number(term) && (!isHigher || lost.cause !== undefined),
    ),
  'ha(?:s|ve) no leader, and asks?': ({ own }) => sends(own, 'election.poll'),
  'grants? (n\\d+) the pre-vote': ({ own }, peer) => sends(own, 'election.lean', peer, true),
  'refuses? (n\\d+) the pre-vote': ({ own }, peer) => sends(own, 'election.lean', peer, false),
  'votes? for (n\\d+)': ({ own }, peer) => sends(own, 'election.vote', peer, true),
  'refuses? (n\\d+) the vote': ({ own }, peer) => sends(own, 'election.vote', peer, false),
  'begins term (\\d+)': ({ own }, term) =>
    enters(own, 'writing') &&
    listFacts(own, 'election.advanced').some((one) => one.term === Number(term)),
  'asks for votes': ({ own }) => sends(own, 'election.claim'),
  'gives up with (\\d+) of (\\d+)': ({ own }, count, total) =>
    (enters(own, 'leaderless') || enters(own, 'voting')) && Number(count) * 2 <= Number(total),
  'also campaigns? in term (\\d+)': ({ past, subject }, term) =>
    listFacts(past, 'election.advanced').some(
      (one) => one.node === subject?.node && one.term === Number(term),
    ) &&
    enters(
      past.filter(({ node }) => node === subject?.node),
      'writing',
    ),
  [`is the leader of term (\\d+), elected by ${NODES}`]: ({ own, past, subject }, term, ids) => {
    const leader = subject?.node ?? '';
    const voters = findVoters(past, leader) ?? listIds(ids);
    const hasVoted = (id: string) =>
      id === leader ||
      sends(
        past.filter(({ node }) => node === id),
        'election.vote',
        leader,
        true,
      );
    return (
      listFacts(own, 'election.elected').some((one) => one.term === Number(term)) &&
      listIds(ids).filter((id) => voters.includes(id) && hasVoted(id)).length * 2 > voters.length
    );
  },
  'follows? (n\\d+) as the leader of term (\\d+)': ({ own }, leader, term) =>
    listFacts(own, 'election.elected').some((e) => e.leader === leader && e.term === Number(term)),
  [`appends ${ENTRIES}`]: ({ own, subject }, first, last) =>
    subject?.role === 'leader' &&
    listRange(first, last).every((index) =>
      select(own, 'log').some((log) => termAt(log, index) === subject.term),
    ),
  [`writes? ${ENTRIES} to disk`]: ({ own }, first, last = first) =>
    select(own, 'log').some(({ stored }) => stored >= Number(last)),
  [`commits ${ENTRIES}`]: ({ own, subject }, first, last) =>
    subject?.role === 'leader' &&
    listRange(first, last).every((index) =>
      listFacts(own, 'replica.committed').some((e) => e.index === index && e.term === subject.term),
    ),
  [`commits .*? with (?:it|them) ${ENTRIES}`]: ({ own }, first, last) =>
    commits(own, listRange(first, last)),
  [`learns? of the commit of ${ENTRIES}`]: ({ own }, first, last) =>
    commits(own, listRange(first, last)),
  [`receives? the missed ${ENTRIES}`]: ({ own }, first, last = first) =>
    select(own, 'log').some((log) => log.last >= Number(last)),
  [`discards? ${ENTRIES}`]: ({ past, subject }, first = '') => {
    const logs = select(past, 'log').filter(({ node }) => node === subject?.node);
    return (
      new Set(logs.filter((l) => l.last >= +first).map((l) => termAt(l, +first))).size > 1 ||
      logs.some((log, k) => log.last < +first && (logs[k - 1]?.last ?? 0) >= +first)
    );
  },
  'commits entr[^(]*\\(([^)]*)': ({ own }, texts) =>
    [...texts.matchAll(/“(?:admits (n\d+)|(n\d+) starts its term)/g)].every(([, node, leader]) =>
      listFacts(own, 'replica.committed').some(({ command }) =>
        command.kind === 'term.open'
          ? command.leader === leader
          : command.kind === 'district.admit' && command.node === node,
      ),
    ),
  'is the leader of term \\d+\\. The journal does not show who voted': ({ own }) =>
    !select(own, 'heard').some(({ type }) => type === 'election.vote'),
  [`yields to the cluster of ${NODES}`]: ({ own, past }, ids) =>
    listIds(ids).every((id) => {
      const { group } = listJoins(past).findLast(({ node }) => node === id) ?? {};
      return listFacts(own, 'merge.yielded').some((one) => one.group === group);
    }),
};
const PATTERNS = Object.entries(CLAIMS).map(
  ([source, holds]) => [new RegExp(`${NODES} ${source}`, 'g'), holds] as const,
);

const checkSentences = (frame: ShownFrame, fromMs: number, { lines, slackMs }: Journal) => {
  const past = lines.filter(({ t }) => t <= frame.atMs + slackMs);
  const during = past.filter(({ t }) => t >= fromMs - slackMs);
  return PATTERNS.flatMap(([pattern, holds]) =>
    [...frame.text.matchAll(pattern)].flatMap(([claim, ids, ...words]) =>
      listIds(ids).flatMap((id) => {
        const own = during.filter(({ node }) => node === id);
        const subject = frame.nodes.find(({ node }) => node === id);
        return holds({ own, past, subject }, ...words) ? [] : `“${claim}” is not true of ${id}`;
      }),
    ),
  );
};

/** Checks that the drawing of one cluster is a state that Raft allows. `told` is the story so far. */
const checkRaftState = (frame: ShownFrame, told: string, { lines }: Journal): string[] => {
  const problems: string[] = [];
  for (const { node, role, term, cells } of frame.nodes) {
    const ranks = cells.map(({ status }) => [...HELD, 'absent'].indexOf(status));
    if (ranks.some((rank, k) => rank >= 0 && rank < (ranks[k - 1] ?? 0)))
      problems.push(`the log of ${node} has a gap`);
    if (role !== 'leader') continue;
    if (!new RegExp(`${node} (is the leader of|still leads) term ${term}\\b`).test(told))
      problems.push(`${node} leads term ${term} before its election`);
    for (const other of frame.nodes) {
      const k = other.cells.findIndex(
        (cell, i) => cell.term === term && cells[i]?.status === 'absent',
      );
      if (k >= 0) problems.push(`${other.node} has entry ${k + 1}, which its leader lacks`);
    }
  }
  const index = Math.max(
    0,
    ...frame.nodes.map(({ cells }) => cells.findLastIndex((c) => c.status === 'committed') + 1),
  );
  const first = listFacts(lines, 'replica.committed').find((one) => one.index === index);
  if (!first) return problems;
  // The voters are those in the log of the node that commits first, just before it does.
  const own = lines.filter(({ node }) => node === first.node);
  const end = own.findIndex(
    (l) => l.kind === 'fact' && l.event.type === 'replica.committed' && l.event.index === index,
  );
  const voters = findVoters(own.slice(0, end), first.node) ?? [];
  const holders = voters.filter((voter) => {
    const cell = frame.nodes.find(({ node }) => node === voter)?.cells[index - 1];
    if (!cell || cell.status === 'unknown' || cell.status === 'committed') return true;
    return cell.status === 'stored' && (cell.term ?? first.term) === first.term;
  });
  if (voters.length > 0 && holders.length * 2 <= voters.length)
    problems.push(`entry ${index} is committed, but only ${holders} of ${voters} store it`);
  return problems;
};

/** Checks each cluster by itself. `told` must have said that there are several. */
const checkClusters = (frame: ShownFrame, told: string, journal: Journal): string[] => {
  const names = [...new Set(frame.nodes.flatMap(({ cluster }) => cluster ?? []))];
  const isTold = names.length < 2 || /There are \d+ clusters|restarts in the cluster/.test(told);
  // A node that has just restarted is drawn without a cluster, but its log is that of its last one.
  const joins = listJoins(journal.lines).filter(({ t }) => t <= frame.atMs + journal.slackMs);
  const findCluster = ({ node, cluster }: ShownFrame['nodes'][number]) =>
    cluster ?? joins.findLast((join) => join.node === node)?.group;
  return [
    ...(isTold ? [] : ['nothing says that there are several clusters']),
    ...(names.length > 0 ? names : [undefined]).flatMap((name) => {
      const nodes = frame.nodes.filter((one) => !name || (findCluster(one) ?? name) === name);
      const lines = selectCluster(journal.lines, name);
      return checkRaftState({ ...frame, nodes }, told, { ...journal, lines });
    }),
  ];
};

/** Checks that each node's row and term are those of its journal at the time of the step. */
const checkInstant = ({ nodes, atMs }: ShownFrame, { lines, slackMs }: Journal): string[] => {
  /** Returns the last of `records` before the step's time, and those at that time. */
  const listCurrent = <R extends { t: number }>(records: readonly R[]) => {
    const first = records.findLastIndex(({ t }) => t < atMs - slackMs);
    return first < 0 ? [] : records.slice(first).filter(({ t }) => t <= atMs + slackMs);
  };
  return nodes.flatMap(({ node, cluster, role, term, cells }) => {
    const own = lines.filter((line) => line.node === node);
    const count = (...statuses: string[]) =>
      cells.filter((c) => statuses.includes(c.status)).length;
    const logs = listCurrent(select(own, 'log'));
    const isLogTrue =
      count('unknown') > 0 ||
      logs.length === 0 ||
      logs.some(
        ({ last, stored, commit }) =>
          last === count(...HELD) &&
          commit === count('committed') &&
          Math.max(commit, stored) === count('committed', 'stored'),
      );
    const joins = listCurrent(listJoins(own));
    const isClusterTrue = !cluster || joins.length === 0 || joins.some((j) => j.group === cluster);
    const terms = listCurrent(listFacts(selectCluster(own, cluster), 'election.advanced'));
    const isTermTrue =
      !['leader', 'candidate', 'backup'].includes(role) ||
      terms.length === 0 ||
      terms.some((one) => one.term === term);
    return [
      ...(isClusterTrue ? [] : [`${node} is not in that cluster at that time`]),
      ...(isLogTrue ? [] : [`the row of ${node} is not its log at that time`]),
      ...(isTermTrue ? [] : [`${node} is not in term ${term} at that time`]),
    ];
  });
};

/** Checks that the steps cite lines of their own time, and no effect before its cause. */
const checkProofs = ({ frames }: ShownReplay, { lines, slackMs }: Journal): string[] => {
  const positions = new Map(lines.map((line, k) => [line, k]));
  const cited = frames.flatMap(({ proof }, step) => proof.map((line) => ({ line, step })));
  return cited.flatMap(({ line, step }) => {
    const position = positions.get(line);
    if (position === undefined) return `step ${step + 1} cites a line that the journal lacks`;
    if (line.t > (frames[step]?.atMs ?? 0) + slackMs) return `step ${step + 1} cites a later line`;
    const isCause = (other: JournalLine) =>
      other.kind === 'said' && 'cause' in line && line.cause === `${other.node} ${other.id}`;
    const isEarlier = (other: JournalLine) =>
      other.node === line.node &&
      [other, line].every(({ kind }) => ['fact', 'said', 'log', 'state'].includes(kind)) &&
      (positions.get(other) ?? 0) < position;
    const late = cited.find((one) => one.step > step && (isCause(one.line) || isEarlier(one.line)));
    return late ? `step ${step + 1} depends on step ${late.step + 1}` : [];
  });
};

/** Checks that no election or commit is left out, and the claims of the last step. */
const checkEnding = ({ title, frames }: ShownReplay, { lines, slackMs }: Journal): string[] => {
  const [fromMs = 0, untilMs = 0] = [frames[0]?.atMs, frames.at(-1)?.atMs];
  const story = frames.map(({ text }) => text).join(' ');
  const ending = frames.at(-1)?.text ?? '';
  const during = lines.filter(({ t }) => t > fromMs + 1 + slackMs && t < untilMs - slackMs);
  const around = lines.filter(({ t }) => t >= fromMs - slackMs && t <= untilMs + slackMs);
  const problems = frames.length <= 2 ? ['it has no steps'] : [];
  const isCutShort = story.includes('left out');
  for (const [noun, verb] of Object.entries(FAULT_VERBS))
    for (const id of listIds(new RegExp(`${noun} of ${NODES}`).exec(title)?.[1]))
      if (!isCutShort && !new RegExp(`${id},? ${verb}`).test(story))
        problems.push(`the ${noun} of ${id} is left out`);
  if (
    title === 'election' &&
    !isCutShort &&
    !/begins term|is the leader of term/.test(story.slice(frames[0]?.text.length))
  )
    problems.push('no term begins in this election');
  for (const { node, leader, term } of isCutShort ? [] : listFacts(during, 'election.elected')) {
    if (node !== leader) continue;
    if (!story.includes(`${node} is the leader of term ${term}`))
      problems.push(`the election of ${node} in term ${term} is left out`);
    const first = listFacts(during, 'replica.committed').find((one) => one.term === term);
    if (first?.node === node && !story.includes(`${node} commits`))
      problems.push(`the commit of ${node} in term ${term} is left out`);
  }
  for (const { node } of isCutShort ? [] : listFacts(during, 'merge.yielded'))
    if (!new RegExp(`${node} (yields|restarts in)`).test(story))
      problems.push(`the move of ${node} to another cluster is left out`);
  // The sentence does not name the cluster of its entry.
  const isOneCluster = new Set(listJoins(lines).map(({ group }) => group)).size < 2;
  for (const [, index, term] of story.matchAll(
    /[Ee]ntry (\d+) of term (\d+)[^.]* not committed so far/g,
  ))
    if (
      isOneCluster &&
      listFacts(lines, 'replica.committed').some(
        (e) => e.index === Number(index) && e.term === Number(term),
      )
    )
      problems.push(`entry ${index} is committed after all`);

  const listNamed = (predicate: string): string[] =>
    [...ending.matchAll(new RegExp(`signals at ([^.]*?) ${predicate}`, 'g'))].flatMap(
      ([, ids = '']) => ids.match(/\b[ax]\d+/g) ?? [],
    );
  const isFlash = ({ lamps }: Line<'lamps'>) =>
    Object.values(lamps).every((lamp) => /^(flashing(Red|Amber)|dark)$/.test(lamp)) &&
    Object.values(lamps).some((lamp) => lamp !== 'dark');
  for (const line of select(during, 'lamps')) {
    const flashed = listNamed(line.byOrder ? 'flashed because of an operator' : 'flashed\\.');
    if (isFlash(line) && !flashed.includes(line.intersection))
      problems.push(`the flash at ${line.intersection} is left out`);
    if (line.byFallback && !listNamed('played').includes(line.intersection))
      problems.push(`the fallback cycle at ${line.intersection} is left out`);
  }
  for (const id of listNamed('played'))
    if (
      !select(lines, 'lamps').some((l) => l.intersection === id && l.byFallback && l.t <= untilMs)
    )
      problems.push(`${id} played no fallback cycle`);
  const findNode = (id: string) =>
    select(lines, 'lamps').find(({ intersection }) => intersection === id)?.node;
  for (const id of listNamed('changed their control mode'))
    if (!select(around, 'mode').some(({ node }) => node === findNode(id)))
      problems.push(`${id} did not change its control mode in this episode`);
  for (const id of listNamed('kept')) {
    const node = findNode(id);
    const times = select(around, 'said').flatMap((line) => (line.node === node ? line.t : []));
    const gapsMs = [...times, untilMs].map((t, k) => t - (times[k - 1] ?? fromMs));
    // Until a node is in a cluster, it only announces itself, every 5 s.
    const hasBeaten = select(lines, 'said').some(
      (line) => line.node === node && line.type === 'detector.beat' && line.t <= fromMs,
    );
    if (Math.max(...gapsMs) > (hasBeaten ? 4000 : 6000))
      problems.push(`${id} kept its plan without a running node`);
  }
  return problems;
};

/** Returns what is untrue in a replay. */
export const findUntruths = (replay: ShownReplay, journal: Journal): string[] => {
  const { frames, title } = replay;
  // Routine lines prove nothing about Raft, and would make the checks many times slower.
  const isConsensus = (line: JournalLine) =>
    line.kind === 'log' ||
    (line.kind === 'state' && line.machine === 'election') ||
    ((line.kind === 'said' || line.kind === 'heard') && line.type.startsWith('election.')) ||
    (line.kind === 'fact' && /^(election|replica|detector|genesis|merge)\./.test(line.event.type));
  const consensus = { ...journal, lines: journal.lines.filter(isConsensus) };
  const ownLines = new Map<string, JournalLine[]>();
  const checkTransitions = ({ nodes, atMs }: ShownFrame) =>
    nodes.flatMap(({ node, transition }) => {
      if (!transition) return [];
      const own = ownLines.get(node) ?? journal.lines.filter((line) => line.node === node);
      ownLines.set(node, own);
      return checkTransition(transition, own, atMs + journal.slackMs).map(
        (problem) => `the last transition of ${node} ${problem}`,
      );
    });
  const inSteps = frames.flatMap((frame, k) => {
    const previousMs = frames[k - 1]?.atMs ?? frame.atMs;
    const told = frames
      .slice(0, k + 1)
      .map(({ text }) => text)
      .join(' ');
    const isStory = k > 0 && k < frames.length - 1;
    return [
      ...(frame.atMs < previousMs ? ['time runs backwards'] : []),
      ...(isStory ? checkSentences(frame, previousMs, consensus) : []),
      ...checkClusters(frame, told, consensus),
      ...checkNetwork(frame.text, frame.proof, journal.lines),
      ...checkResumptions(frame.text, frame.proof, journal.lines),
      ...checkInstant(frame, consensus),
      ...checkTransitions(frame),
    ].map((problem) => `step ${k + 1} (${frame.text}): ${problem}`);
  });
  return [...inSteps, ...checkProofs(replay, journal), ...checkEnding(replay, journal)].map(
    (problem) => `${title} at ${frames[0]?.atMs} ms: ${problem}`,
  );
};
