/**
 * Raises an alarm while a node sees its cluster commit nothing. `leaderless` and `leaderStalled` name
 * a cause, and end with each new leader, even if that leader cannot commit either. `commitsStalled`
 * covers a node that has had a leader, whatever the cause.
 *
 * Every leader opens its term with an entry. A cluster therefore has nothing left to commit exactly
 * if it has a leader, and the log ends with a committed entry of that leader's term.
 *
 * An alarm is renewed after each timeout, so that its reason follows what the node observes.
 */
import type { clusterAlarms, OwnedBy } from '../../../protocol/cluster/alarm-rules.ts';
import { explainMissingLeader } from './leaderless-reason.ts';
import {
  type Change,
  type ClusterWatcher,
  end,
  type MemberView,
  raise,
  type Step,
} from './watcher.ts';

type Kind = OwnedBy<typeof clusterAlarms, 'leadership'>;

interface Leadership {
  readonly leaderTerm: number | null;
  /** The term of the last entry, if the whole log is committed. */
  readonly committedTerm: number | null;
  readonly commit: number;
  /** What has happened since the timer was started. Null while it does not run. */
  readonly wait: { readonly hasHadLeader: boolean; readonly heard: readonly string[] } | null;
}

const timeoutMsOf = ({ timing }: MemberView): number => 2 * timing.electionTimeoutMs;

/** Keeps the timer running exactly while something is left to commit. */
const update = (
  node: MemberView,
  state: Leadership,
  ...changes: Change<Kind>[]
): Step<Leadership, Kind> => {
  const { leaderTerm, committedTerm, wait } = state;
  const hasLeader = leaderTerm !== null;
  if (hasLeader && leaderTerm === committedTerm) {
    const ended = [end('commitsStalled'), ...changes];
    return { state: { ...state, wait: null }, changes: ended, timeoutMs: null };
  }
  const { hasHadLeader = false, heard = [] } = wait ?? {};
  return {
    state: { ...state, wait: { hasHadLeader: hasLeader || hasHadLeader, heard } },
    changes,
    ...(!wait && { timeoutMs: timeoutMsOf(node) }),
  };
};

const forgetLeader = (_: unknown, node: MemberView, state: Leadership) =>
  update(node, { ...state, leaderTerm: null });

const recordSender = ({ from }: { readonly from: string }, _: MemberView, state: Leadership) =>
  state.wait && !state.wait.heard.includes(from)
    ? { state: { ...state, wait: { ...state.wait, heard: [...state.wait.heard, from] } } }
    : undefined;

export const leadershipWatcher: ClusterWatcher<'leadership', Leadership> = {
  initial: { leaderTerm: null, committedTerm: null, commit: 0, wait: null },
  on: {
    // A cluster without a leader sends these three only as datagrams.
    'detector.beat': recordSender,
    'election.poll': recordSender,
    'membership.announce': recordSender,
    'genesis.formed': forgetLeader,
    'election.advanced': forgetLeader,
    'election.lost': ({ reason, code = null }, node, state) =>
      update(
        node,
        { ...state, leaderTerm: null },
        raise('leaderless', { cause: 'leaderLost', details: code, reason }),
      ),
    'election.elected': ({ term }, node, state) =>
      update(node, { ...state, leaderTerm: term }, end('leaderless')),
    'replica.appended': ({ commit, index, term, hasUnflushed }, node, known) => {
      const committedTerm = commit >= index && !hasUnflushed ? term : null;
      const state = { ...known, commit, committedTerm };
      return commit > known.commit
        ? update(node, { ...state, wait: null }, end('commitsStalled'))
        : update(node, state);
    },
    'progress.stalled': ({ reason }, { id }) => ({
      changes: [raise('leaderStalled', { about: id, cause: 'steppedDown', reason })],
    }),
    'timekeeper.synced': (_, { id }) => ({ changes: [end('leaderStalled', id)] }),
    timeout: (_, node, state) => {
      const reason = `nothing was committed for ${timeoutMsOf(node) / 1000} s, so commands do not take effect; check the network, the voters and the other alarms`;
      const alarm = state.wait?.hasHadLeader
        ? raise('commitsStalled', { cause: 'noCommit', reason })
        : raise('leaderless', explainMissingLeader(node, state.wait?.heard ?? []));
      return update(node, { ...state, wait: null }, alarm);
    },
  },
};
