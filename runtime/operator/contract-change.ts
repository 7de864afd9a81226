/**
 * Changes the cluster configuration (`contract`) of a running district in two phases, each
 * committed to the log. Measures when each node became ready for the new configuration and when it
 * switched.
 */

import type { InboundMessageOf } from '../../protocol/cluster/event.ts';
import type { Command as Agreed, State } from '../../protocol/cluster/log-commands.ts';
import {
  checkTimingChange,
  describeEffectiveTime,
  listTimingChanges,
} from '../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../protocol/digest.ts';
import { contractDigest, type Timing } from '../../protocol/district/timing.ts';
import { OperatorError } from '../files/operator-error.ts';
import { onStopSignal } from '../io/process-io.ts';
import type { ProposedContract } from './contract-file.ts';
import type { Committed } from './district-client.ts';
import {
  ContractMismatchError,
  type JoinOptions,
  type Observer,
  withObserver,
} from './observer.ts';

/**
 * Timeouts for the two phases of a configuration change: waiting for the nodes to be ready, and
 * waiting for them to announce the new configuration. The second timeout is a minimum and is
 * increased for larger clusters.
 */
const READY_TIMEOUT_MS = 60_000;
const ANNOUNCE_TIMEOUT_MS_MIN = 10_000;
/**
 * Nodes confirm a new configuration in their periodic announcements, which can be lost. The timeout
 * for these confirmations therefore covers at least this many announcement intervals.
 */
const ANNOUNCE_ROUNDS = 2;

/**
 * Latencies of a configuration change at one node, measured from the operator's command: until the
 * node was ready for the new configuration, and until it announced that it had applied it.
 */
interface NodeResult {
  readonly node: string;
  readonly readyMs: number | null;
  readonly inEffectMs: number | null;
}

export interface ContractResult {
  /**
   * The outcome of a cluster configuration change. The value `half-way` means that the change is
   * still pending because a running node is not ready for it. The value `unseen` means that the
   * change is in effect, but some nodes have not confirmed that they applied it.
   */
  readonly outcome: 'changed' | 'same' | 'withdrawn' | 'half-way' | 'unseen';
  readonly changes: readonly { readonly text: string; readonly when: string }[];
  readonly nodes: readonly NodeResult[];
  readonly absent: readonly string[];
  /** The timing parameters that are now in effect. */
  readonly timing: Timing;
}

/** A progress update for a cluster configuration change, reported as soon as it is observed. */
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
  joinOptions: JoinOptions,
  onStep: (step: ContractStep) => void,
): Promise<ContractResult> =>
  withActiveContract(proposed, joinOptions, (observer) => applyChange(observer, proposed, onStep));

/**
 * Joins the district and cancels its pending configuration change. Throws an `OperatorError` if no
 * change is pending.
 */
export const withdrawContract = (
  proposed: ProposedContract,
  joinOptions: JoinOptions,
): Promise<ContractResult> => withActiveContract(proposed, joinOptions, withdraw);

/**
 * Joins the district as an observer and runs `action`. The nodes reject the observer if the
 * operator's district file differs from the active configuration. In that case, the function
 * retries with the timing parameters from the rejection message.
 */
const withActiveContract = async <T>(
  { district }: ProposedContract,
  options: JoinOptions,
  action: (observer: Observer) => Promise<T>,
): Promise<T> => {
  try {
    return await withObserver(district, options, action);
  } catch (error) {
    if (!(error instanceof ContractMismatchError)) throw error;
    const { timing, discovery } = error.contract;
    if (digestOf(discovery) !== digestOf(district.discovery)) throw error;
    return withObserver({ ...district, timing }, options, action);
  }
};

interface ActiveContract {
  readonly state: State;
  readonly timing: Timing;
  readonly next: Timing | undefined;
}

const getActiveContract = (observer: Observer): ActiveContract => {
  const state = observer.state();
  const own = observer.node.getSnapshot('contract')?.context as { timing: Timing };
  const { timing = own.timing, next } = state.contract ?? {};
  return { state, timing, next: next?.timing };
};

const withdraw = async (observer: Observer): Promise<ContractResult> => {
  const { timing, next } = getActiveContract(observer);
  if (!next) throw new OperatorError('no contract change is pending');
  await observer.commit({ kind: 'contract.withdraw', next: digestOf(next) });
  const changes = listTimingChanges(timing, next).map((text) => ({ text, when: 'withdrawn' }));
  return { outcome: 'withdrawn', changes, nodes: [], absent: [], timing };
};

/** The progress of a configuration change. Timestamps come from `performance.now`. */
interface ChangeProgress {
  readonly ready: Map<string, number>;
  readonly announced: Map<string, number>;
  switched?: { readonly atMs: number; readonly absent: readonly string[] };
  /** Set if another operator has withdrawn the change. */
  isWithdrawn?: true;
}

const applyChange = async (
  observer: Observer,
  { applyTo, createError, district: { discovery } }: ProposedContract,
  onStep: (step: ContractStep) => void,
): Promise<ContractResult> => {
  const { state, timing, next } = getActiveContract(observer);
  const to = applyTo(timing);
  const isResumed = next !== undefined && digestOf(next) === digestOf(to);
  const keys = (Object.keys(to) as (keyof Timing)[]).filter((key) => to[key] !== timing[key]);
  const changes = keys.map((key) => ({
    text: `${key} ${timing[key]} → ${to[key]}`,
    when: describeEffectiveTime(key),
  }));
  if (keys.length === 0 && !next) {
    return { outcome: 'same', changes, nodes: [], absent: [], timing };
  }
  const problems = isResumed ? [] : checkTimingChange(timing, to);
  if (problems.length > 0) throw createError(problems);
  onStep({ kind: 'validated', changes });
  const progress: ChangeProgress = { ready: new Map(), announced: new Map() };
  for (const { node } of state.contract?.next?.ready ?? []) progress.ready.set(node, 0);
  const startMs = performance.now();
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
  const elapsedUntil = (atMs: number | undefined) =>
    atMs === undefined ? null : Math.max(0, atMs - startMs);
  await waitUntil(
    () => progress.switched !== undefined || progress.isWithdrawn === true,
    READY_TIMEOUT_MS,
  );
  if (progress.isWithdrawn) return { outcome: 'withdrawn', changes, nodes: [], absent: [], timing };
  if (progress.switched) {
    const { atMs, absent } = progress.switched;
    onStep({ kind: 'switched', ms: atMs - startMs, absent });
  }
  const members = (observer.state().members ?? []).map(({ node }) => node);
  const absent = progress.switched?.absent ?? [];
  const present = members.filter((node) => !absent.includes(node));
  const haveAllAnnounced = () => present.every((node) => progress.announced.has(node));
  const announceTimeoutMs = ANNOUNCE_ROUNDS * to.announceMs * Math.max(1, members.length / 4);
  if (progress.switched)
    await waitUntil(haveAllAnnounced, Math.max(ANNOUNCE_TIMEOUT_MS_MIN, announceTimeoutMs));
  const nodes = members.map((node): NodeResult => {
    const readyMs = elapsedUntil(progress.ready.get(node));
    return { node, readyMs, inEffectMs: elapsedUntil(progress.announced.get(node)) };
  });
  const outcome = progress.switched ? (haveAllAnnounced() ? 'changed' : 'unseen') : 'half-way';
  return { outcome, changes, nodes, absent, timing: progress.switched ? to : timing };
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
  let check: () => void = () => {};
  const onCommitted = (command: Agreed) => {
    const atMs = performance.now();
    if (command.kind === 'contract.ready' && command.next === next) {
      if (!progress.ready.has(command.node)) progress.ready.set(command.node, atMs);
    }
    if (command.kind === 'contract.switch' && command.next === next) {
      progress.switched ??= { atMs, absent: command.absent };
    }
    if (command.kind === 'contract.withdraw' && command.next === next) progress.isWithdrawn = true;
  };
  observer.node.watch((event) => {
    if (event.type === 'replica.committed') onCommitted(event.command);
    const { type } = event as { type: string };
    if (type === 'membership.announce') {
      const { from, contract } = event as unknown as InboundMessageOf<'membership.announce'>;
      if (contract === digest && !progress.announced.has(from)) {
        progress.announced.set(from, performance.now());
      }
    }
    check();
  });
  return (condition: () => boolean, limitMs: number): Promise<void> =>
    new Promise((resolve) => {
      const timer = setTimeout(resolve, limitMs);
      const end = () => {
        clearTimeout(timer);
        resolve();
      };
      onStopSignal(end);
      check = () => condition() && end();
      check();
    });
};
