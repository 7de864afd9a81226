/**
 * Tracks preemption calls from the command to the lamps: when each node received a call, which
 * nodes released their right of way, which rights of way had to expire, and when the lamps turned
 * green.
 */

import { intersectionsOf } from '../../machines/replicated-state/apply-command.ts';
import { blockingNodes } from '../../machines/shared-intersection/preemptions.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import { callOf, type Leg } from '../../protocol/cluster/route.ts';
import { onStopSignal } from '../io/process-io.ts';
import { servingNodes } from './command-targets.ts';
import type { DistrictClient } from './district-client.ts';

/** Timeout for the lamps to turn green. */
export const GREEN_MS_MAX = 120_000;
/** Time to wait after the first green for the remaining lamps of the same stage. */
const TOGETHER_MS = 500;

/**
 * The time from the command until a node received the call (`takenMs`), released its right of way
 * (`gaveMs`) and showed green (`litMs`).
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
  /**
   * The time from the command until it was committed (`commitMs`), until the first node received it
   * (`takenMs`) and until the first lamp turned green (`greenMs`).
   */
  readonly commitMs: number;
  readonly takenMs: number | null;
  readonly greenMs: number | null;
  /**
   * True if the call was cleared before the lamps turned green. The leader clears a call if no live
   * node controls the signal group.
   */
  readonly isCleared: boolean;
  /**
   * Nodes that held a conflicting green and did not respond, so that their rights of way had to
   * expire.
   */
  readonly waitedFor: readonly string[];
  readonly nodes: readonly NodeTimes[];
}

/**
 * The observed progress of one preemption call. The maps hold `performance.now` timestamps, keyed
 * by node.
 */
class CallRecord {
  sinceMs = Number.NaN;
  isCleared = false;
  waitedFor: readonly string[] = [];
  readonly taken = new Map<string, number>();
  readonly gave = new Map<string, number>();
  readonly lit = new Map<string, number>();

  get isOver(): boolean {
    return this.lit.size > 0 || this.isCleared;
  }

  /** Updates the call's progress from a committed command. */
  record(leg: Leg, command: Command, before: State): void {
    const { intersection, id, group } = leg;
    const now = performance.now();
    if (command.kind === 'preempt.clear' && command.id === id) this.isCleared ||= !this.isOver;
    if (!('intersection' in command) || command.intersection !== intersection) return;
    if (command.kind === 'right.release') note(this.gave, command.node, now);
    if (command.kind !== 'right.grant' || command.last.call !== id || this.isOver) return;
    const found = intersectionsOf(before).find((one) => one.id === intersection);
    if (!found) return;
    const waited = blockingNodes(before, found, { id, group, nowMs: command.nowMs });
    if (this.waitedFor.length === 0) this.waitedFor = waited;
  }
}

const note = (instants: Map<string, number>, node: string, now: number): void => {
  if (!instants.has(node)) instants.set(node, now);
};

/**
 * Commits a call for every leg. Waits until every call is green or cleared, the timeout expires, or
 * `onStop` invokes its callback.
 */
export const followCalls = async (
  observer: DistrictClient,
  legs: readonly Leg[],
  onStop: (stop: () => void) => void = onStopSignal,
): Promise<CallOutcome[]> => {
  const heard = legs.map(() => new CallRecord());
  let look: () => void = () => {};
  observer.onCommit((command, before) => {
    for (const [k, leg] of legs.entries()) heard[k]?.record(leg, command, before);
    look();
  });
  observer.onLampStatus(({ moment, call, from }) => {
    const k = legs.findIndex(({ id }) => id === call);
    const of = heard[k];
    if (!of || moment === 'asked') return;
    note(moment === 'taken' ? of.taken : of.lit, from, performance.now());
    look();
  });
  const committed = await Promise.all(
    legs.map((leg, k) => {
      (heard[k] as CallRecord).sinceMs = performance.now();
      return observer.commit(callOf(leg));
    }),
  );
  const latestS = Math.max(...legs.map(({ afterS }) => afterS));
  await new Promise<void>((resolve) => {
    setTimeout(resolve, latestS * 1000 + GREEN_MS_MAX);
    onStop(resolve);
    look = () => {
      if (heard.every(({ isOver }) => isOver)) setTimeout(resolve, TOGETHER_MS);
    };
    look();
  });
  const servers = servingNodes(observer.state());
  return legs.map((leg, k) => {
    const nodes = servers.filter(({ intersection }) => intersection === leg.intersection);
    const { index, ms } = committed[k] as (typeof committed)[number];
    return outcomeOf(
      leg,
      { index, commitMs: ms },
      heard[k] as CallRecord,
      nodes.map(({ node }) => node),
    );
  });
};

const outcomeOf = (
  leg: Leg,
  committed: Pick<CallOutcome, 'index' | 'commitMs'>,
  heard: CallRecord,
  nodes: readonly string[],
): CallOutcome => {
  const since = (at: number | undefined) => (at === undefined ? null : at - heard.sinceMs);
  const first = (instants: Map<string, number>) =>
    instants.size === 0 ? null : Math.min(...instants.values()) - heard.sinceMs;
  return {
    ...leg,
    ...committed,
    takenMs: first(heard.taken),
    greenMs: first(heard.lit),
    isCleared: heard.isCleared,
    waitedFor: heard.waitedFor,
    nodes: nodes.map((node) => ({
      node,
      takenMs: since(heard.taken.get(node)),
      gaveMs: since(heard.gave.get(node)),
      litMs: since(heard.lit.get(node)),
    })),
  };
};
