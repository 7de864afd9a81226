/**
 * Raises an alarm while a node sees its cluster commit nothing, whatever the cause: `leaderless` if
 * it has had no leader in that time, and otherwise `commitsStalled`. The alarms that name a cause end
 * with each new leader, even if that leader cannot commit either.
 *
 * Every leader opens its term with an entry. A cluster therefore has nothing left to commit exactly
 * if it has a leader, and the log ends with a committed entry of that leader's term.
 *
 * The alarm is renewed after each timeout, so that its reason follows what the node observes.
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import type { AlarmTracker } from './alarm-tracker.ts';
import { describeMissingLeader } from './leaderless-reason.ts';

export const watchCommits = (
  wiring: Pick<NodeWiring, 'watch' | 'onStop' | 'stateOf'>,
  { clock, district }: Pick<ResolvedNodeOptions, 'clock' | 'district'>,
  alarms: AlarmTracker,
): void => {
  let { timing } = district;
  let leaderTerm: number | undefined;
  /** The term of the last entry, if the whole log is committed. */
  let committedTerm: number | undefined;
  let commit = 0;
  let timer: unknown;
  /** Whether a leader has been known since the timer was started. */
  let hasHadLeader = false;
  /** The peers whose datagrams have arrived since the timer was started. */
  const heard = new Set<string>();

  const reset = () => {
    clock.clearTimeout(timer);
    timer = undefined;
    heard.clear();
    alarms.end('commitsStalled');
  };
  const update = () => {
    if (leaderTerm !== undefined && leaderTerm === committedTerm) return reset();
    hasHadLeader = leaderTerm !== undefined || (hasHadLeader && timer !== undefined);
    const timeoutMs = 2 * timing.electionTimeoutMs;
    timer ??= clock.setTimeout(() => {
      timer = undefined;
      if (hasHadLeader) {
        const reason = `nothing was committed for ${timeoutMs / 1000} s, so commands do not take effect; check the network, the voters and the other alarms`;
        alarms.raise('commitsStalled', reason);
      } else {
        alarms.raise('leaderless', describeMissingLeader(wiring.stateOf, heard));
      }
      heard.clear();
      update();
    }, timeoutMs);
  };

  wiring.watch((emitted) => {
    const event = emitted as BusEvent;
    switch (event.type) {
      // A cluster without a leader sends these only as datagrams.
      case 'detector.beat':
      case 'election.poll':
      case 'membership.announce':
        if (timer !== undefined) heard.add(event.from);
        return;
      case 'contract.changed':
        ({ timing } = event);
        return;
      case 'genesis.formed':
      case 'election.advanced':
      case 'election.lost':
        leaderTerm = undefined;
        return update();
      case 'election.elected':
        leaderTerm = event.term;
        return update();
      case 'replica.appended':
        if (event.commit > commit) reset();
        ({ commit } = event);
        committedTerm = commit >= event.index && !event.hasUnflushed ? event.term : undefined;
        return update();
    }
  });
  wiring.onStop(() => clock.clearTimeout(timer));
};
