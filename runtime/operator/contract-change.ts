/**
 * Changes the cluster configuration (`contract`) of a running district in two committed steps, and
 * measures when each node was ready and when it switched.
 */

import type { HeardAs } from '../../protocol/cluster/event.ts';
import type { Command as Agreed, State } from '../../protocol/cluster/log-commands.ts';
import {
  changeProblems,
  changesBetween,
  takesEffect,
} from '../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../protocol/digest.ts';
import { contractDigest, type Timing } from '../../protocol/district/timing.ts';
import { OperatorError } from '../files/operator-error.ts';
import { onStopSignal } from '../io/process-io.ts';
import type { ProposedContract } from './contract-file.ts';
import type { Committed } from './district-client.ts';
import { type Joining, type Observer, OtherContractError, withObserver } from './observer.ts';

/**
 * Time limits for the nodes to become ready, and then to announce themselves with the new
 * configuration. The second limit grows with the cluster size, so the constant is its minimum.
 */
const READY_MS_MAX = 60_000;
const FOLLOW_MS_MIN = 10_000;
/** Number of announcement intervals to wait for each node, because announcements can be lost. */
const MISSED_MAX = 2;

/**
 * The time from the command until a node was ready, and until it announced the new configuration.
 */
interface NodeResult {
  readonly node: string;
  readonly readyMs: number | null;
  readonly inEffectMs: number | null;
}

export interface ContractResult {
  /**
   * `half-way` means that a live node is not ready yet. `unseen` means that the change is in
   * effect, but not every node was observed to apply it.
   */
  readonly outcome: 'changed' | 'same' | 'withdrawn' | 'half-way' | 'unseen';
  readonly changes: readonly { readonly text: string; readonly when: string }[];
  readonly nodes: readonly NodeResult[];
  readonly absent: readonly string[];
  /** The timing parameters that are now in effect. */
  readonly timing: Timing;
}

/** A progress step of a configuration change, reported as soon as it is observed. */
export type ContractStep =
  | { readonly kind: 'validated'; readonly changes: ContractResult['changes'] }
  | { readonly kind: 'resumed' }
  | ({ readonly kind: 'prepared' } & Committed)
  | { readonly kind: 'switched'; readonly ms: number; readonly absent: readonly string[] };

/**
 * Joins the district and applies the proposed configuration, or completes an interrupted change.
 * Throws an `OperatorError` if the change is invalid.
 */
export const changeContract = (
  proposed: ProposedContract,
  joining: Joining,
  onStep: (step: ContractStep) => void,
): Promise<ContractResult> =>
  observeInForce(proposed, joining, (observer) => change(observer, proposed, onStep));

/** Joins the district and withdraws its pending change. Throws an `OperatorError` if there is none. */
export const withdrawContract = (
  proposed: ProposedContract,
  joining: Joining,
): Promise<ContractResult> => observeInForce(proposed, joining, withdraw);

/**
 * Runs `action` as an observer. The operator's file may differ from the active configuration; in
 * that case this function takes the active timing from the district's rejection and joins again.
 */
const observeInForce = async <T>(
  { district }: ProposedContract,
  options: Joining,
  act: (observer: Observer) => Promise<T>,
): Promise<T> => {
  try {
    return await withObserver(district, options, act);
  } catch (error) {
    if (!(error instanceof OtherContractError)) throw error;
    const { timing, discovery } = error.contract;
    if (digestOf(discovery) !== digestOf(district.discovery)) throw error;
    return withObserver({ ...district, timing }, options, act);
  }
};

interface InForce {
  readonly state: State;
  readonly timing: Timing;
  readonly next: Timing | undefined;
}

const contractInForce = (observer: Observer): InForce => {
  const state = observer.state();
  const own = observer.node.stateOf('contract')?.context as { timing: Timing };
  const { timing = own.timing, next } = state.contract ?? {};
  return { state, timing, next: next?.timing };
};

const withdraw = async (observer: Observer): Promise<ContractResult> => {
  const { timing, next } = contractInForce(observer);
  if (!next) throw new OperatorError('no contract change is pending');
  await observer.commit({ kind: 'contract.withdraw', next: digestOf(next) });
  const changes = changesBetween(timing, next).map((text) => ({ text, when: 'withdrawn' }));
  return { outcome: 'withdrawn', changes, nodes: [], absent: [], timing };
};

/** The progress of a configuration change. Timestamps come from `performance.now`. */
interface ChangeProgress {
  readonly ready: Map<string, number>;
  readonly follows: Map<string, number>;
  over?: { readonly atMs: number; readonly absent: readonly string[] };
  /** Set if another operator has withdrawn the change. */
  isWithdrawn?: true;
}

const change = async (
  observer: Observer,
  { from, refusal, district: { discovery } }: ProposedContract,
  onStep: (step: ContractStep) => void,
): Promise<ContractResult> => {
  const { state, timing, next } = contractInForce(observer);
  const to = from(timing);
  const isResumed = next !== undefined && digestOf(next) === digestOf(to);
  const keys = (Object.keys(to) as (keyof Timing)[]).filter((key) => to[key] !== timing[key]);
  const changes = keys.map((key) => ({
    text: `${key} ${timing[key]} → ${to[key]}`,
    when: takesEffect(key),
  }));
  if (keys.length === 0 && !next) {
    return { outcome: 'same', changes, nodes: [], absent: [], timing };
  }
  const problems = isResumed ? [] : changeProblems(timing, to);
  if (problems.length > 0) throw refusal(problems);
  onStep({ kind: 'validated', changes });
  const progress: ChangeProgress = { ready: new Map(), follows: new Map() };
  for (const { node } of state.contract?.next?.ready ?? []) progress.ready.set(node, 0);
  const sinceMs = performance.now();
  const waitUntil = trackChange(observer, {
    progress,
    digest: contractDigest({ timing: to, discovery }),
    to,
  });
  if (isResumed) onStep({ kind: 'resumed' });
  else {
    const committed = await observer.commit({ kind: 'contract.prepare', from: timing, to });
    onStep({ kind: 'prepared', ...committed });
  }
  const since = (atMs: number | undefined) =>
    atMs === undefined ? null : Math.max(0, atMs - sinceMs);
  await waitUntil(() => progress.over !== undefined || progress.isWithdrawn === true, READY_MS_MAX);
  if (progress.isWithdrawn) return { outcome: 'withdrawn', changes, nodes: [], absent: [], timing };
  if (progress.over) {
    const { atMs, absent } = progress.over;
    onStep({ kind: 'switched', ms: atMs - sinceMs, absent });
  }
  const members = (observer.state().members ?? []).map(({ node }) => node);
  const absent = progress.over?.absent ?? [];
  const here = members.filter((node) => !absent.includes(node));
  const isSeen = () => here.every((node) => progress.follows.has(node));
  const rounds = MISSED_MAX * to.announceMs * Math.max(1, members.length / 4);
  if (progress.over) await waitUntil(isSeen, Math.max(FOLLOW_MS_MIN, rounds));
  const nodes = members.map((node): NodeResult => {
    const readyMs = since(progress.ready.get(node));
    return { node, readyMs, inEffectMs: since(progress.follows.get(node)) };
  });
  const outcome = progress.over ? (isSeen() ? 'changed' : 'unseen') : 'half-way';
  return { outcome, changes, nodes, absent, timing: progress.over ? to : timing };
};

interface ExpectedContract {
  readonly progress: ChangeProgress;
  readonly to: Timing;
  readonly digest: string;
}

/**
 * Records the progress of a configuration change. Returns a function that waits until a condition
 * holds or a timeout expires.
 */
const trackChange = (observer: Observer, { progress, digest, to }: ExpectedContract) => {
  const next = digestOf(to);
  let look: () => void = () => {};
  const take = (command: Agreed) => {
    const atMs = performance.now();
    if (command.kind === 'contract.ready' && command.next === next) {
      if (!progress.ready.has(command.node)) progress.ready.set(command.node, atMs);
    }
    if (command.kind === 'contract.switch' && command.next === next) {
      progress.over ??= { atMs, absent: command.absent };
    }
    if (command.kind === 'contract.withdraw' && command.next === next) progress.isWithdrawn = true;
  };
  observer.node.watch((event) => {
    if (event.type === 'replica.committed') take(event.command);
    const { type } = event as { type: string };
    if (type === 'membership.announce') {
      const { from, contract } = event as unknown as HeardAs<'membership.announce'>;
      if (contract === digest && !progress.follows.has(from)) {
        progress.follows.set(from, performance.now());
      }
    }
    look();
  });
  return (is: () => boolean, limitMs: number): Promise<void> =>
    new Promise((resolve) => {
      const limit = setTimeout(resolve, limitMs);
      const end = () => {
        clearTimeout(limit);
        resolve();
      };
      onStopSignal(end);
      look = () => is() && end();
      look();
    });
};
