/**
 * Tracks the progress of an operator's preemption requests. Records when each node received a
 * request, which nodes ended a conflicting green early, which conflicting greens had to run until
 * their leases expired, and when the requested lamps turned green.
 */

import { findBlockingNodes } from '../../../machines/signals/shared-intersection/preemptions.ts';
import type { Audit } from '../../../protocol/cluster/audit.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { createPreemptCommand, type Leg } from '../../../protocol/district/log/route.ts';
import type { Dispatch } from './command-runner.ts';
import { listServingNodes } from './command-targets.ts';
import type { DistrictSession } from './district-session.ts';
import { Stopwatch } from './stopwatch.ts';

/** Timeout for the lamps to turn green. */
export const GREEN_TIMEOUT_MS = 120_000;
/**
 * Time to wait, after the requested signal group turns green, for the other signal groups of the same
 * stage.
 */
const SETTLE_MS = 500;
/** Time for the leader to clear an expired call. */
const EXPIRY_MARGIN_MS = 3_000;

/**
 * Latencies of a preemption request at one node, measured from the operator's command: until the
 * node received the request (`takenMs`), ended its conflicting green (`gaveMs`) and showed the
 * requested green (`litMs`).
 */
interface NodeTimes {
  readonly node: string;
  readonly takenMs: number | null;
  readonly gaveMs: number | null;
  readonly litMs: number | null;
}

/** The outcome of a preemption call. */
export interface CallOutcome extends Leg {
  readonly index: number;
  /** Set if the call repeats one that was in force. It then starts at the earlier of the two times. */
  readonly isRenewal?: true;
  /**
   * Latencies of a preemption request, measured from the operator's command: until the request was
   * committed (`commitMs`), until the first node received it (`takenMs`) and until the signal
   * group turned green (`greenMs`).
   */
  readonly commitMs: number;
  readonly takenMs: number | null;
  readonly greenMs: number | null;
  /**
   * True if the preemption request was cancelled before the lamps turned green. The leader cancels
   * a request if no running node controls the signal group.
   */
  readonly isCleared: boolean;
  /** Set if the call's time ran out before the lamps turned green. */
  readonly hasExpired?: true;
  /** Set if the call's time has run out, but the district has not cleared it. */
  readonly isOverdue?: true;
  /** The operator who cleared the call. */
  readonly clearedBy?: Audit;
  /**
   * Nodes that were showing a conflicting green and did not respond. The preemption was delayed
   * until their right-of-way leases (time-limited permissions to show green) expired.
   */
  readonly waitedFor: readonly string[];
  readonly nodes: readonly NodeTimes[];
}

/** The observed progress of one preemption call. */
class CallRecord {
  readonly times = new Stopwatch<'taken' | 'released' | 'lit'>();
  isCleared = false;
  ending: Pick<CallOutcome, 'hasExpired' | 'isOverdue' | 'clearedBy'> = {};
  waitedFor: readonly string[] = [];
  #isCommitted = false;
  readonly #groupNode: string | undefined;

  /** `groupNode` controls the requested signal group. */
  constructor(groupNode: string | undefined) {
    this.#groupNode = groupNode;
  }

  /** Another signal group of the stage may turn green earlier, which does not serve the call. */
  get greenMs(): number | null {
    return this.times.read('lit', this.#groupNode);
  }

  get isOver(): boolean {
    return this.greenMs !== null || this.isCleared;
  }

  /** Updates the progress of a preemption request when a command is committed to the log. */
  record(leg: Leg, command: Command, before: State): void {
    const { intersection, id, group } = leg;
    // The expiry of an earlier call with the same id may be committed just before this one.
    this.#isCommitted ||= command.kind === 'preempt.call' && command.id === id;
    if (!this.#isCommitted) return;
    if (command.kind === 'preempt.clear' && command.id === id && !this.isOver) {
      this.isCleared = true;
      if (
        command.unlessRenewedAfter !== undefined ||
        this.times.elapsedMs >= (leg.afterS + leg.forS) * 1000
      )
        this.ending = { hasExpired: true };
      else if (command.by) this.ending = { clearedBy: command.by };
    }
    if (!('intersection' in command) || command.intersection !== intersection) return;
    if (command.kind === 'right.release') this.times.record('released', command.node);
    if (command.kind !== 'right.grant' || command.last.call !== id || this.isOver) return;
    const found = intersectionsOf(before).find((one) => one.id === intersection);
    if (!found) return;
    const waited = findBlockingNodes(before, found, { id, group, nowMs: command.nowMs });
    if (this.waitedFor.length === 0) this.waitedFor = waited;
  }
}

/** Commits a preemption call for every intersection on the route, and waits until each is served. */
export const trackCalls = (
  session: DistrictSession,
  legs: readonly Leg[],
): Dispatch<CallOutcome[]> => {
  const { client } = session;
  const calls = legs.map((leg) => ({
    leg,
    record: new CallRecord(session.nodeOfGroup(leg.intersection, leg.group)),
  }));
  client.onCommit((command, before) => {
    for (const { leg, record } of calls) record.record(leg, command, before);
  });
  client.onLampStatus(({ moment, call, from }) => {
    if (moment === 'asked') return;
    for (const { leg, record } of calls) if (leg.id === call) record.times.record(moment, from);
  });
  const { send, readCommit } = session.prepareEntries(...legs.map(createPreemptCommand));
  // A call renews an earlier one with its id, and clearing it would end both.
  const { preemptions = [] } = client.state();
  const renewals = legs.filter((leg) => preemptions.some(({ id }) => id === leg.id));
  const route = legs.map(({ intersection, group }) => `${intersection}:${group}`).join(',');
  return {
    send,
    targets: legs.map((_, k) => String(k)),
    limitMs: Math.max(...legs.map(({ afterS }) => afterS)) * 1000 + GREEN_TIMEOUT_MS,
    observe: (k, elapsedMs) => {
      const { leg, record } = calls[Number(k)] as (typeof calls)[number];
      const { intersection, group, id, afterS, forS } = leg;
      const nodes = session.nodesAt(intersection);
      if (
        !record.isOver &&
        (elapsedMs >= afterS * 1000 || session.isServing(intersection, id)) &&
        session.isHeldGreen(intersection, group)
      ) {
        for (const node of nodes) {
          if (session.reports.byNode.get(node)?.lamps?.[group] === 'green')
            record.times.record('lit', node);
        }
      }
      const { greenMs } = record;
      const settleMs = nodes.length === 1 ? 0 : SETTLE_MS;
      if (greenMs !== null)
        return { status: record.times.elapsedMs - greenMs >= settleMs ? 'done' : 'waiting' };
      const isOverdue = !record.isCleared && elapsedMs >= (afterS + forS) * 1000 + EXPIRY_MARGIN_MS;
      if (isOverdue) record.ending = { isOverdue };
      const obstacle = session.findObstacleToGreen(intersection, group, id);
      return { status: record.isCleared || isOverdue ? 'failed' : 'waiting', obstacle };
    },
    result: () =>
      calls.map(({ leg, record: { times, greenMs, isCleared, ending, waitedFor } }, k) => ({
        ...leg,
        index: readCommit(k).index,
        ...(renewals.includes(leg) && { isRenewal: true as const }),
        commitMs: readCommit(k).commitMs,
        takenMs: times.read('taken'),
        greenMs,
        isCleared,
        ...ending,
        waitedFor,
        nodes: listServingNodes(client.state(), leg.intersection).map((node) => ({
          node,
          takenMs: times.read('taken', node),
          gaveMs: times.read('released', node),
          litMs: times.read('lit', node),
        })),
      })),
    undo:
      renewals.length > 0
        ? []
        : [{ name: 'preempt', options: { '--route': route, '--clear': true } }],
  };
};
