/**
 * Describes in one line what a guided action did. Every statement and duration comes from the
 * journal, so the line grows as the events arrive, and says so if the expected event is missing.
 */

import { isFlashing, isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { leaderOf } from '../district-view.ts';
import { parseFaultNote } from '../fault-notes.ts';
import { formatDelay, joinWithAnd } from '../wording.ts';
import { type Evidence, OVERDUE_MS } from './evidence.ts';
import type { GuidedAction } from './guided-actions.ts';
import { describePreemption } from './preemption-outcome.ts';

export const describeOutcome = (action: GuidedAction, evidence: Evidence): string => {
  switch (action.kind) {
    case 'kill':
      return describeKill(action.node, evidence);
    case 'restart':
      return describeRestart(action.node, evidence);
    case 'partition':
      return describePartition(action.sides.flat(), evidence);
    case 'heal':
      return describeHeal(evidence);
    case 'preempt':
      return describePreemption(action.route, evidence);
  }
};

const faultOf = (line: JournalLine) =>
  line.kind === 'error' && line.node === 'city'
    ? parseFaultNote(line.message, line.fault)
    : undefined;

/** Returns the time at which a node's process started or ended, live or in a simulation. */
const findProcessChangeMs = ({ lines }: Evidence, node: string, change: 'started' | 'ended') =>
  lines.find((line) => {
    if (line.kind === 'process') return line.node === node && line.standing === change;
    const fault = faultOf(line);
    return fault?.kind === (change === 'ended' ? 'killed' : 'started') && fault.node === node;
  })?.t;

const findNetworkChangeMs = ({ lines }: Evidence) =>
  lines.find((line) => faultOf(line)?.kind === 'network')?.t;

/** Lists each node's reports that it has recognised a leader. */
const listElections = ({ lines }: Evidence) =>
  lines.flatMap((line) =>
    line.kind === 'fact' && line.event.type === 'election.elected'
      ? [{ t: line.t, node: line.node, leader: line.event.leader, term: line.event.term }]
      : [],
  );

const describeFailover = (lost: readonly string[], faultMs: number, evidence: Evidence): string => {
  const { before, nowMs, episodes } = evidence;
  // An exit can be recorded late. Its episode has the start from which the replay counts too.
  const { fromMs = faultMs } =
    episodes.findLast(
      (one) => one.faults && one.fromMs <= faultMs && faultMs <= (one.settledMs ?? 0),
    ) ?? {};
  const formerTerm = leaderOf(before)?.term ?? 0;
  const next = listElections(evidence).find(({ term }) => term > formerTerm);
  if (next) return `${next.leader} took over as leader after ${formatDelay(next.t - fromMs)}.`;
  const { length } = before.voters.filter(
    ({ node }) => !lost.includes(node) && before.nodes.get(node)?.standing === 'up',
  );
  if (length <= before.voters.length / 2)
    return `no leader can be elected with ${length} of ${before.voters.length} voters.`;
  return nowMs - fromMs > OVERDUE_MS
    ? 'there is still no new leader.'
    : 'waiting for a new leader …';
};

const describeSignals = (
  intersection: string | undefined,
  killedMs: number,
  { lines }: Evidence,
): string => {
  const changes = lines.flatMap((line) =>
    line.kind === 'lamps' && line.intersection === intersection ? [line] : [],
  );
  const flash = changes.find(({ lamps }) => Object.values(lamps).some(isFlashing));
  if (flash)
    return ` The signals at ${intersection} began to flash after ${formatDelay(flash.t - killedMs)}.`;
  const starts = changes
    .slice(1)
    .filter(({ lamps }, k) =>
      Object.keys(lamps).some((id) => isGreen(lamps[id]) && !isGreen(changes[k]?.lamps[id])),
    );
  // The first green may still belong to the node's last sequence.
  return starts.length > 1 ? ` The signals at ${intersection} are still cycling.` : '';
};

const describeKill = (node: string, evidence: Evidence): string => {
  const killedMs = findProcessChangeMs(evidence, node, 'ended');
  if (killedMs === undefined) return `Killing ${node} …`;
  const intersection = evidence.before.nodes.get(node)?.intersection;
  const signals = describeSignals(intersection, killedMs, evidence);
  return `${node} was killed; ${describeFailover([node], killedMs, evidence)}${signals}`;
};

const describePartition = (side: readonly string[], evidence: Evidence): string => {
  const cutMs = findNetworkChangeMs(evidence);
  if (cutMs === undefined) return 'Cutting the network …';
  const changed = evidence.lines.filter(
    (line) => line.kind === 'fact' && line.event.type === 'phases.changed' && line.t > cutMs,
  );
  const sides = new Set(changed.map(({ node }) => side.includes(node)));
  const signals = sides.size === 2 ? ' The signals kept changing on both sides.' : '';
  const subject = `${joinWithAnd(side)} ${side.length === 1 ? 'was' : 'were'}`;
  return `${subject} cut off; ${describeFailover(side, cutMs, evidence)}${signals}`;
};

/** Describes when the last of `nodes` recognised a leader. Returns undefined if none has. */
const describeRejoin = (nodes: readonly string[], fromMs: number, evidence: Evidence) => {
  const reports = listElections(evidence).filter(({ t }) => t >= fromMs);
  const firsts = nodes.flatMap((id) => reports.find(({ node }) => node === id) ?? []);
  const [last] = firsts.toSorted((a, b) => b.t - a.t);
  if (!last) return undefined;
  const subject = joinWithAnd(firsts.map(({ node }) => node));
  return `${subject} recognised ${last.leader} as leader after ${formatDelay(last.t - fromMs)}.`;
};

const describeRestart = (node: string, evidence: Evidence): string => {
  const startedMs = findProcessChangeMs(evidence, node, 'started');
  if (startedMs === undefined) return `Starting ${node} …`;
  const rejoin = describeRejoin([node], startedMs, evidence);
  return `${node} was restarted; ${rejoin ?? 'it has no leader yet.'}`;
};

const describeHeal = (evidence: Evidence): string => {
  const healedMs = findNetworkChangeMs(evidence);
  if (healedMs === undefined) return 'Reconnecting the network …';
  const [side = []] = evidence.before.network.sides.toSorted((a, b) => a.length - b.length);
  const rejoin = describeRejoin(side, healedMs, evidence);
  return `The network was reconnected${rejoin ? `; ${rejoin}` : '.'}`;
};
