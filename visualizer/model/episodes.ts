/**
 * Finds the episodes that can be replayed. An episode begins with a fault, a repair, an operator's
 * command or a change of leadership that none of these explains. The district model keeps only
 * their start times; the steps are derived from the journal when a replay begins.
 */

import { describeEffect } from '../../machines/district/commands/entry-text.ts';
import { isSuccession } from '../../protocol/cluster/reason-codes.ts';
import { LEAVING } from '../../protocol/cluster/roster.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { isOperatorCommand } from '../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import { MERGE_TEXT } from '../../protocol/district/log/log-commands.ts';
import { findElectedTerm, logOf, viewCluster } from './clusters.ts';
import { type DistrictView, leaderOf, type NodeView, roleOf } from './district-view.ts';
import { EPISODE_KINDS, type Episode, type Fault, type Incident } from './episode-view.ts';
import { findFault, isExpectedLoss, isOutage } from './faults.ts';
import { formatIds, joinWithAnd } from './wording.ts';

/** The owners of the requests that come from outside a node's machines. */
const OPERATOR_OWNERS = ['operator', 'submitter'];
const EPISODES_MAX = 12;
/** An episode ends after this time, or when the next one begins. */
const EPISODE_MS = 20_000;
/** Faults or commands that are this close together belong to one episode. */
const TOGETHER_MS = 1000;
/** An election within this time after a fault or another election belongs to its episode. */
const CONSEQUENCE_MS = 10_000;
/** A leader's failure may be recorded this long after its followers have noticed it. */
export const LATE_REPORT_MS = 4000;

/** Returns the episodes after `line`. `before` is the district before that line. */
export const updateEpisodes = (before: DistrictView, line: JournalLine): readonly Episode[] => {
  const found = findEpisode(before, line);
  return found ? addEpisode(before.episodes, found) : before.episodes;
};

/** Returns the episodes after a node has been found silent. Its silence began with its last line. */
export const addSilence = (episodes: readonly Episode[], { node, lastLineMs = 0 }: NodeView) =>
  addEpisode(episodes, createFaultEpisode({ kind: 'silent', node }, lastLineMs));

const createFaultEpisode = (fault: Fault, fromMs: number, settledMs = fromMs): Episode => ({
  kind: 'fault',
  title: formatTitle([fault]),
  fromMs,
  settledMs,
  faults: [fault],
  ...(fault.kind === 'stopping' && { leaver: fault.node }),
});

const addEpisode = (episodes: readonly Episode[], found: Episode): readonly Episode[] => {
  const position = episodes.findLastIndex((known) => isSameEpisode(known, found));
  const known = episodes[position];
  if (!known) return [...episodes, found].sort((a, b) => a.fromMs - b.fromMs).slice(-EPISODES_MAX);
  const cause =
    EPISODE_KINDS.indexOf(found.kind) > EPISODE_KINDS.indexOf(known.kind) ? found : known;
  const faults = [...(known.faults ?? []), ...(found.faults ?? [])].filter(
    (fault, k, all) => k === all.findIndex((one) => subjectOf(one) === subjectOf(fault)),
  );
  const settledMs = Math.max(known.settledMs ?? 0, found.settledMs ?? 0);
  return episodes.with(position, {
    ...cause,
    leaver: known.leaver ?? found.leaver,
    ...(faults.length > 0 && { faults, title: formatTitle(faults), settledMs }),
    fromMs: Math.min(known.fromMs, found.fromMs),
  });
};

/**
 * Returns the time at which an episode ends, which may be in the future. Only a fault, an election
 * or a transfer interrupts it, and only after its own faults or the commit of its command.
 */
export const findEpisodeEnd = (episode: Episode, episodes: readonly Episode[]): number => {
  const {
    fromMs,
    index,
    settledMs = index === undefined ? fromMs : Number.POSITIVE_INFINITY,
  } = episode;
  if (episode.kind === 'violation') return settledMs + 1;
  const interruptions = episodes.filter(
    (one) => one.fromMs > settledMs && !isCommand(one) && one.kind !== 'leaderLoss',
  );
  return Math.min(fromMs + EPISODE_MS, ...interruptions.map((one) => one.fromMs));
};

/** True if a report is the first of its election. One that connects late also reports an old one. */
export const isElection = (
  district: DistrictView,
  reporter: string,
  { leader, term }: { readonly leader: string; readonly term: number },
): boolean => leader === reporter || term > (findElectedTerm(district, leader) ?? term);

/** True if the node has asked to be retired. It repeats that request until it stops. */
export const isLeaving = ({ log }: DistrictView, node: string): boolean => {
  const admissions = log.flatMap(({ command }) =>
    command.kind === 'district.admit' && command.node === node ? command : [],
  );
  // The node's routine registration may follow the request, without that feature.
  const current = admissions.filter(({ store }) => store === admissions.at(-1)?.store);
  return current.some(({ features }) => features?.includes(LEAVING));
};

/** Returns why a node has refused a command other than its own, if that is what the line records. */
export const findRefusal = (
  before: DistrictView,
  { node, event }: { readonly node: string; readonly event: Fact },
): string | undefined =>
  event.type === 'replica.answered' &&
  OPERATOR_OWNERS.includes(event.owner) &&
  !isLeaving(before, node)
    ? event.problems[0]
    : undefined;

const isCommand = ({ kind }: Episode): boolean => kind === 'attempt' || kind === 'command';

const isSameEpisode = (known: Episode, found: Episode): boolean => {
  const [first, second] = found.fromMs < known.fromMs ? [found, known] : [known, found];
  const afterMs = second.fromMs - first.fromMs;
  const isRetirement = known.kind === 'retirement' || found.kind === 'retirement';
  if (isRetirement && known.index === found.index) return afterMs < EPISODE_MS;
  // A departure has each stage once, so a repeated stage begins another departure.
  const earlierStages = found.faults?.[0]?.kind === 'lost' ? ['retired', 'stopping'] : ['retired'];
  const hasLeft = known.faults?.some(({ kind }) => !earlierStages.includes(kind));
  if (found.leaver && found.leaver === known.leaver && !hasLeft) return afterMs < EPISODE_MS;
  if (isCommand(known) !== isCommand(found)) return false;
  // A command is retried while it is refused, and may be committed long after it was appended.
  if (isCommand(known) && known.title === found.title && known.index === found.index)
    return afterMs < EPISODE_MS;
  const isConsequence = ['leaderLoss', 'election', 'transfer'].includes(second.kind);
  return afterMs < (isConsequence ? CONSEQUENCE_MS : TOGETHER_MS);
};

const findEpisode = (before: DistrictView, line: JournalLine): Episode | undefined => {
  const fault = findFault(line, before);
  if (fault) {
    // An injected fault is recorded at once. An exit is recorded by a process that may be late.
    const isExit = isOutage(fault) && line.kind !== 'error';
    const missedMs = isExit ? before.nodes.get(fault.node)?.missedMs : undefined;
    const isLate = missedMs !== undefined && line.t - missedMs < LATE_REPORT_MS;
    const episode = createFaultEpisode(fault, isLate ? Math.min(missedMs, line.t) : line.t, line.t);
    return isExpectedLoss(fault, before) ? { ...episode, leaver: line.node } : episode;
  }
  if (line.kind === 'said' && line.type === 'election.handover') {
    const title = `leadership transfer from ${line.node}`;
    return { kind: 'transfer', title, fromMs: line.t, leaver: line.node };
  }
  if (line.kind === 'log') {
    const { leader, log } = before.nodes.get(line.node) ?? {};
    const appended = line.pending?.find(({ index }) => index > (log?.last ?? line.last));
    if (!appended || leader !== line.node) return undefined;
    const { index, text } = appended;
    return { kind: 'attempt', title: formatCommandTitle(text), fromMs: line.t, index };
  }
  if (line.kind !== 'fact') return undefined;
  const { event, node, t } = line;
  const reporter = before.nodes.get(node);
  if (findRefusal(before, line)) return { kind: 'attempt', title: 'refused command', fromMs: t };
  // An observer's own suspicion changes nothing in the cluster.
  if (event.type === 'election.lost' && reporter) {
    if (reporter.leader !== node && isSuccession(event.code)) return undefined;
    const title =
      reporter.leader === node ? `step-down of ${node}` : `loss of contact with the leader`;
    return { kind: 'leaderLoss', title, fromMs: t };
  }
  const isCandidacy =
    event.type === 'election.advanced' &&
    reporter !== undefined &&
    roleOf(reporter) === 'candidate' &&
    event.term > (leaderOf(viewCluster(before, reporter.group))?.term ?? 0);
  const isWin = event.type === 'election.elected' && isElection(before, node, event);
  if (isCandidacy || isWin) return { kind: 'election', title: 'election', fromMs: t };
  if (event.type !== 'replica.committed' || !isOperatorCommand(event.command)) return undefined;
  // Only the leader's report counts, because a node that catches up also reports old commands.
  const isObserver = reporter === undefined;
  if (!isObserver && reporter.leader !== node) return undefined;
  // A new leader may commit a command that its predecessor has appended, or old ones again.
  const isOpen = before.episodes.some(
    ({ kind, index }) => kind === 'attempt' && index === event.index,
  );
  if (!isObserver && reporter.term !== event.term && !isOpen) return undefined;
  if (isObserver && event.index <= (logOf(before).at(-1)?.index ?? 0)) return undefined;
  if (
    event.command.kind === 'plan.adopt' &&
    (isObserver || event.index <= (reporter.ownPlanIndex ?? 0))
  )
    return undefined;
  const { command, index } = event;
  const commit = { fromMs: t, index, settledMs: t };
  const decoded = decodeCommand(command);
  if (decoded.kind !== 'roster.retire' || decoded.retire.nodes.length === 0)
    return { kind: 'command', title: formatCommandTitle(describeEffect(command)), ...commit };
  const faults = decoded.retire.nodes.map((id): Incident => ({ kind: 'retired', node: id }));
  return {
    kind: 'retirement',
    title: formatTitle(faults),
    faults,
    leaver: decoded.node,
    ...commit,
  };
};

/** The entries of a merge are validated like an operator's commands, but no operator sends them. */
const formatCommandTitle = (text: string): string =>
  text === MERGE_TEXT ? 'merge of two clusters' : `command “${text}”`;

const subjectOf = (fault: Incident): string =>
  'node' in fault ? `node ${fault.node}` : fault.kind;

const FAULT_NOUNS: Readonly<Record<Incident['kind'], string>> = {
  retired: 'retirement',
  killed: 'crash',
  stopping: 'shutdown',
  exited: 'exit',
  lost: 'loss',
  suspended: 'suspension',
  silent: 'silence',
  restarted: 'restart',
  returned: 'return',
  cut: 'network cut',
  reconnected: 'reconnection',
};

/** Names faults together, such as `crash of n2 and n3`. */
export const formatTitle = (faults: readonly Incident[]): string =>
  joinWithAnd(
    [...new Set(faults.map(({ kind }) => kind))].map((kind) => {
      const nodes = faults.flatMap((one) => (one.kind === kind && 'node' in one ? [one.node] : []));
      return nodes.length > 0 ? `${FAULT_NOUNS[kind]} of ${formatIds(nodes)}` : FAULT_NOUNS[kind];
    }),
  );
