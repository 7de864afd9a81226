/**
 * Decides when a node starts, drops and clears the calls that it counts down, and whom it asks for
 * their age. Pure helper functions for `calls.ts`, which gives the reasons.
 */
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { ANSWER_TIMEOUT_MS } from './call-starts.ts';
import { computeRemovalAt, GRACE_STEP_MS } from './countdowns.ts';
import { type CountedCall, computeLifetimeMs, findPeriod, isPreemption } from './counted-calls.ts';

/** How long a new leader that has seen a call waits for a peer that has seen it earlier. */
const SURVEY_MS = 500;
const ASK_INTERVAL_MS = 250;
/** Maximum number of members that a leader asks. */
const SURVEYED_MAX = 32;

export const CALLS_TIMER_ID = 'calls:look';

export interface CallsView {
  readonly id: string;
  /** The id of the node's intersection. */
  readonly intersection: string | null;
  readonly calls: readonly CountedCall[];
  /** The node's commit index. It is only kept up to date while there are calls. */
  readonly commit: number;
  readonly leader: string | null;
  readonly isVoter: boolean;
  /** The members that a leader asks. Voters and the nodes that have a call come first. */
  readonly counters: readonly string[];
  /** When the node last asked for the age of calls. */
  readonly askedAt: number | null;
}

export interface Step {
  readonly next: Pick<CallsView, 'calls' | 'askedAt'>;
  readonly emits: readonly Emitted[];
}

export const listCounters = ({ members, voters, preemptions = [] }: State): string[] => {
  const first = members.filter(
    ({ node, intersection }) =>
      voters.some((voter) => voter.node === node) ||
      preemptions.some((call) => call.intersection === intersection?.id),
  );
  return [...new Set([...first, ...members])].map(({ node }) => node);
};

/** Publishes a call with its age and, for a preemption, its start. */
export const buildStartEvent = (call: CountedCall, at: number): Emitted[] => {
  const { command, countdown } = call;
  const period = findPeriod(call);
  if (!countdown || !period) return [];
  const ageMs = at + computeLifetimeMs(command) - countdown.endsAt;
  const start = isPreemption(call) && { fromMs: period.fromMs };
  return [{ type: 'calls.started', command, ageMs, ...start }];
};

interface Duties {
  /** The nodes to ask for the age of unconfirmed calls. */
  readonly asked: readonly string[];
  /** How long after its expiry the node clears a preemption, or null if it leaves that to others. */
  readonly graceMsOf: (call: CountedCall) => number | null;
}

/** Starts the confirmed calls, asks about the unconfirmed ones, and ends the expired ones. */
const advance = (view: CallsView, { asked, graceMsOf }: Duties, at: number): Step => {
  const emits: Emitted[] = [];
  const deadlines: number[] = [];
  const calls = view.calls.flatMap((call): CountedCall[] => {
    const { command, countdown, status } = call;
    if (!countdown || status === 'unconfirmed') return [call];
    const started = { ...call, status: 'started' as const };
    if (status === 'confirmed' && at < countdown.endsAt) emits.push(...buildStartEvent(call, at));
    if (!isPreemption(call)) {
      if (countdown.endsAt <= at) return [];
      deadlines.push(countdown.endsAt);
      return [started];
    }
    const graceMs = graceMsOf(call);
    if (graceMs === null) return [started];
    const isDue = computeRemovalAt(countdown, graceMs) <= at;
    const updated = isDue ? { ...countdown, proposedAt: at } : countdown;
    const clear = {
      kind: 'preempt.clear' as const,
      id: command.id,
      unlessRenewedAfter: view.commit,
    };
    if (isDue) emits.push({ type: 'replica.request', owner: 'calls', ticket: 1, command: clear });
    deadlines.push(computeRemovalAt(updated, graceMs));
    return [{ ...started, countdown: updated }];
  });
  let askedAt: number | null = null;
  if (calls.some(({ status }) => status === 'unconfirmed')) {
    const isDue = view.askedAt === null || view.askedAt + ASK_INTERVAL_MS <= at;
    askedAt = isDue ? at : view.askedAt;
    for (const to of isDue ? asked : [])
      emits.push({ type: 'wire.send', to, message: { type: 'calls.ask', sentMs: at } });
    deadlines.push((askedAt ?? at) + ASK_INTERVAL_MS);
  }
  if (deadlines.length > 0)
    emits.push({ type: 'clock.wake', id: CALLS_TIMER_ID, atMs: Math.min(...deadlines) });
  return { next: { calls, askedAt }, emits };
};

export const advanceAsFollower = (view: CallsView, at: number): Step => {
  const { leader, intersection } = view;
  const asked = leader === null ? [] : [leader];
  const isOwn = ({ command }: CountedCall) => command.intersection === intersection;
  const calls = view.calls.map((call): CountedCall => {
    const { countdown, status, waitsSince } = call;
    if (status !== 'unconfirmed') return call;
    const isTrusted = !(isOwn(call) || view.isVoter) || waitsSince + ANSWER_TIMEOUT_MS <= at;
    return countdown && isTrusted ? { ...call, status: 'confirmed' } : call;
  });
  const graceMsOf = (call: CountedCall) => (isOwn(call) ? GRACE_STEP_MS : null);
  return advance({ ...view, calls }, { asked, graceMsOf }, at);
};

export const advanceAsLeader = (view: CallsView, at: number): Step => {
  const reports: Emitted[] = [];
  const calls = view.calls.map((call): CountedCall => {
    const { command, countdown, status, waitsSince } = call;
    const waitMs = countdown ? SURVEY_MS : ANSWER_TIMEOUT_MS;
    if (status !== 'unconfirmed' || at < waitsSince + waitMs) return call;
    const { id, intersection, group } = command;
    // The log does not say when a priority call has ended, so most that nobody knows are long over.
    if (!countdown && isPreemption(call))
      reports.push({ type: 'calls.dropped', id, intersection, group });
    return { ...call, countdown: countdown ?? { endsAt: at }, status: 'confirmed' };
  });
  const asked = view.counters.filter((node) => node !== view.id).slice(0, SURVEYED_MAX);
  const { next, emits } = advance({ ...view, calls }, { asked, graceMsOf: () => 0 }, at);
  return { next, emits: [...reports, ...emits] };
};
