/**
 * The labels of the arrows of the Raft machines, in the words of the Raft paper (figure 4) and the
 * dissertation. One arrow stands for several transitions, so no single description fits it.
 */
import type { ChartTransition } from './chart.ts';

/** By machine, and then by source and target. An empty source is any state. */
const LABELS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  election: {
    ' > follower': 'discovers a leader or a higher term',
    ' > follower.leaderless': 'higher term or stale leader',
    ' > follower.voting': 'grants a vote',
    ' > follower.following': 'discovers a leader',
    ' > candidate.asking': 'late vote',
    'follower.waiting > follower.leaderless': 'voters known',
    'follower.following > follower.leaderless': 'leader lost',
    'follower.following > follower.voting': 'votes in a transfer',
    'follower.following > candidate': 'leadership transfer',
    'follower.leaderless > prospective': 'election timeout',
    'follower.voting > follower.leaderless': 'vote on disk',
    'prospective > candidate': 'majority of pre-votes',
    'prospective > follower.leaderless': 'timeout or rejection',
    'candidate.writing > candidate.asking': 'term on disk',
    'candidate.asking > leader': 'majority of votes',
    'candidate.asking > follower.leaderless': 'timeout or higher term',
    'leader > follower': 'higher term, no quorum or stall',
    'leader > follower.leaderless': 'higher term, no quorum or stall',
    'leader > follower.following': 'discovers a newer leader',
    'leader > follower.voting': 'votes in a higher term',
  },
  replica: {
    'alone > catchingUp': 'joins, needs a snapshot',
    'alone > backup': 'joins with a log',
    'backup > primary': 'wins an election',
    'backup > catchingUp': 'InstallSnapshot',
    'catchingUp > backup': 'snapshot installed, or new leader',
    'catchingUp > primary': 'wins an election',
    'primary > backup': 'steps down',
    'primary > draining': 'shuts down',
    'draining > backup': 'steps down',
    'draining.waiting > draining.drained': 'successor caught up, or timeout',
  },
};

/** Returns the label of the arrow that stands for `transitions`, if the machine is part of Raft. */
export const findRaftLabel = (
  machine: string,
  transitions: readonly ChartTransition[],
): string | undefined => {
  const findShared = (paths: readonly string[]) =>
    new Set(paths).size === 1 ? paths[0] : paths[0]?.split('.')[0];
  const source = findShared(transitions.map(({ from }) => from));
  const target = findShared(transitions.map(({ to = '' }) => to));
  return LABELS[machine]?.[`${source} > ${target}`];
};
