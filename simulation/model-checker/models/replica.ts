/**
 * Models of log replication. Each node runs the real failure detector, election and replica
 * machines. The search starts with an elected leader and covers one leader change.
 */

import { electionMachine } from '../../../machines/cluster/consensus/election.ts';
import { detectorMachine } from '../../../machines/cluster/membership/detector.ts';
import { replicaMachine } from '../../../machines/district/consensus/replica.ts';
import { canonicalText } from '../../../protocol/canonical-text.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import type { Entry } from '../../../protocol/district/log/log-commands.ts';
import { recover } from '../disk-model.ts';
import type { Bounds } from '../fault-budget.ts';
import type { InitStep, Model, StateSpaceSize } from '../model.ts';
import { type NodeSetup, type NodeView, storeOf, type Transition } from '../node-model.ts';
import { CLUSTER_ID, createNodeInput, isWithinTermLimit, votersOf } from './election.ts';
import { commitsOwnTerm, leadersAreReported, replicaOf } from './protocol-rules.ts';
import {
  acksArePersisted,
  acksRespectVotes,
  leadersAreComplete,
  votesArePersisted,
  votesAreStable,
} from './step-properties.ts';

const createSetup = (nodes: readonly string[], voters: readonly string[]): NodeSetup => ({
  machines: { detector: detectorMachine, election: electionMachine, replica: replicaMachine },
  nodes,
  inputs: (node, disk) => {
    const { vote, log } = recover(disk);
    return {
      detector: createNodeInput(node),
      election: { ...createNodeInput(node), stored: vote },
      replica: { ...createNodeInput(node), stored: log },
    };
  },
  startEvents: () => [{ type: 'genesis.formed', group: CLUSTER_ID, voters: votersOf(voters) }],
  isCarried: ({ message }, from) => message.type !== 'detector.beat' || message.leader === from,
});

interface Summary {
  readonly log: { readonly offset: number; readonly entries: readonly Entry[] } | null;
}

const summary = (view: NodeView): Summary => {
  const log = replicaOf(view)?.log;
  return { log: log ? { offset: log.offset, entries: log.entries } : null };
};

/**
 * Log Matching (Raft figure 3): if two logs contain an entry with the same index and term, they are
 * identical up to that entry.
 */
export const logsMatch = (summaries: readonly unknown[]): string | undefined => {
  const logs = summaries
    .map((nodeSummary) => (nodeSummary as Summary).log)
    .filter((log) => log !== null);
  for (const [k, log] of logs.entries()) {
    for (const other of logs.slice(k + 1)) {
      const violation = findMismatch(log.entries, other.entries);
      if (violation !== undefined) return violation;
    }
  }
  return undefined;
};

const findMismatch = (mine: readonly Entry[], theirs: readonly Entry[]): string | undefined => {
  let isSameAbove = false;
  for (let k = Math.min(mine.length, theirs.length) - 1; k >= 0; k -= 1) {
    const [a, b] = [mine[k] as Entry, theirs[k] as Entry];
    if (a.term === b.term) isSameAbove = true;
    if (isSameAbove && canonicalText(a) !== canonicalText(b)) {
      return `logs do not match at index ${k + 1}: ${canonicalText(a)} and ${canonicalText(b)}`;
    }
  }
  return undefined;
};

export const admitRequest = (node: string): Emitted => ({
  type: 'replica.request',
  owner: 'client',
  ticket: 1,
  command: {
    kind: 'district.admit',
    node,
    store: storeOf(node),
    links: [],
    features: [...NODE_FEATURES],
  },
});

const receives = ({ stimulus }: Transition, type: string): boolean =>
  stimulus.kind === 'receive' && stimulus.envelope.message.type === type;

export const replicaSometimes: Model['sometimes'] = {
  'a leader is elected': ({ events, after }) =>
    events.some((event) => event.type === 'election.elected' && event.leader === after.local.node),
  'an entry is committed': ({ events }) => events.some(({ type }) => type === 'replica.committed'),
  'the leader resends missing entries': (transition) =>
    receives(transition, 'replica.nack') &&
    transition.envelopes.some(({ message }) => message.type === 'replica.prepare'),
  'entries of a former leader are replaced': ({ before, after }) => {
    const [previous, current] = [replicaOf(before)?.log.entries, replicaOf(after)?.log.entries];
    return (
      previous?.some((entry, k) => current?.[k] !== undefined && current[k].term !== entry.term) ??
      false
    );
  },
  'an entry of an earlier term is committed': ({ events, after }) =>
    events.some(
      (event) =>
        event.type === 'replica.committed' && event.term < (replicaOf(after)?.term ?? event.term),
    ),
  'a vote request is rejected': ({ envelopes }) =>
    envelopes.some(({ message }) => message.type === 'election.vote' && !message.granted),
  'a node restores its log after a restart': ({ stimulus, after }) =>
    stimulus.kind === 'start' && (replicaOf(after)?.log.entries.length ?? 0) > 1,
};

interface Options {
  readonly name: string;
  readonly title: string;
  readonly nodes: readonly string[];
  readonly termMax: number;
  readonly entriesMax: number;
  readonly writesMax: number;
  /**
   * Describes which heartbeats the model delivers. The text is printed with the model's other
   * assumptions (`limits`).
   */
  readonly heartbeatLimit?: string;
  /** Nodes that may become candidates. */
  readonly candidates: readonly string[];
  readonly bounds: Bounds;
  readonly initSteps?: readonly InitStep[];
  readonly counts?: StateSpaceSize;
  /** The initial voters. Defaults to all nodes. */
  readonly voters?: readonly string[];
}

export const replicaModel = ({ name, title, nodes, bounds, ...options }: Options): Model => ({
  name,
  title,
  setup: createSetup(nodes, options.voters ?? nodes),
  bounds,
  ...(options.counts && { counts: options.counts }),
  limits: [
    `terms 1 to ${options.termMax}, with no pre-votes for later terms`,
    `at most ${options.entriesMax} log entries`,
    `at most ${options.writesMax} pending writes`,
    `only ${options.candidates.join(' and ')} may start an election`,
    options.heartbeatLimit ?? 'only leaders send heartbeats',
  ],
  initSteps: options.initSteps ?? [{ node: nodes[0] as string, fires: 'place' }],
  isWithinBounds: (view) =>
    isWithinTermLimit(view, options.termMax) &&
    (replicaOf(view)?.log.entries.length ?? 0) <= options.entriesMax &&
    view.local.writes.length <= options.writesMax,
  mayFire: ({ local }, { id }) =>
    !id.includes('.place.') || options.candidates.includes(local.node),
  requests: (view) => (view.stateOf('replica') === 'primary' ? [admitRequest('x')] : []),
  stepProperties: [
    votesArePersisted,
    votesAreStable,
    acksArePersisted,
    acksRespectVotes,
    leadersAreComplete,
    commitsOwnTerm,
    leadersAreReported,
  ],
  summary,
  invariant: logsMatch,
  sometimes: replicaSometimes,
});
