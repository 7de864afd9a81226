/**
 * Changes the cluster configuration (`contract`) of a running district in two phases, each
 * committed to the log. Measures when each node became ready for the new configuration and when it
 * switched.
 */

import { type Contract, contractDigest, type Timing } from '../../../protocol/cluster/timing.ts';
import {
  checkTimingChange,
  describeEffectiveTime,
  listTimingChanges,
} from '../../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Dispatch } from './command-runner.ts';
import type { ProposedContract } from './contract-file.ts';
import type { Committed } from './district-client.ts';
import type { DistrictSession } from './district-session.ts';
import { ContractMismatchError, type Observer } from './observer.ts';
import { tolerate } from './obstacles.ts';
import { Stopwatch } from './stopwatch.ts';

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
 * Runs a command with the district file. The nodes reject it if that file differs from the active
 * configuration. In that case, the function retries with the timing parameters from the rejection.
 */
export const withActiveContract = async <T>(
  district: District,
  run: (district: District) => Promise<T>,
): Promise<T> => {
  try {
    return await run(district);
  } catch (error) {
    if (!(error instanceof ContractMismatchError)) throw error;
    const { timing, discovery } = error.contract;
    if (digestOf(discovery) !== digestOf(district.discovery)) throw error;
    return run({ ...district, timing });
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

/** Cancels the pending configuration change. Throws an `OperatorError` if there is none. */
export const withdrawContract = ({
  client,
}: DistrictSession<Observer>): Dispatch<ContractResult> => {
  const { timing, next } = getActiveContract(client);
  if (!next) throw new OperatorError('no contract change is pending');
  const changes = listTimingChanges(timing, next).map((text) => ({ text, when: 'withdrawn' }));
  return {
    send: () => client.commit({ kind: 'contract.withdraw', next: digestOf(next) }),
    result: () => ({ outcome: 'withdrawn', changes, nodes: [], absent: [], timing }),
  };
};

/**
 * Applies the proposed configuration, or completes an interrupted change. Throws an `OperatorError`
 * if the change is invalid.
 */
export const changeContract = (
  session: DistrictSession<Observer>,
  { applyTo, createError, district: { discovery } }: ProposedContract,
  onStep: (step: ContractStep) => void,
): Dispatch<ContractResult> => {
  const { client } = session;
  const { state, timing, next } = getActiveContract(client);
  const to = applyTo(timing);
  const isResumed = next !== undefined && digestOf(next) === digestOf(to);
  const keys = (Object.keys(to) as (keyof Timing)[]).filter((key) => to[key] !== timing[key]);
  const changes = keys.map((key) => ({
    text: `${key} ${timing[key]} → ${to[key]}`,
    when: describeEffectiveTime(key),
  }));
  if (keys.length === 0 && !next) {
    return { result: () => ({ outcome: 'same', changes, nodes: [], absent: [], timing }) };
  }
  const problems = isResumed ? [] : checkTimingChange(timing, to);
  if (problems.length > 0) throw createError(problems);
  onStep({ kind: 'validated', changes });
  const progress = trackChange(client, { timing: to, discovery }, onStep);
  const { times } = progress;
  for (const { node } of state.contract?.next?.ready ?? []) times.record('ready', node, 0);
  const members = state.members.map(({ node }) => node);
  const isConfirmed = (node: string) =>
    progress.switched !== undefined &&
    (progress.switched.absent.includes(node) || times.read('announced', node) !== null);
  const announceMs = Math.max(
    ANNOUNCE_TIMEOUT_MS_MIN,
    ANNOUNCE_ROUNDS * to.announceMs * Math.max(1, members.length / 4),
  );
  return {
    send: async () => {
      if (isResumed) return onStep({ kind: 'resumed' });
      const committed = await client.commit({ kind: 'contract.prepare', from: timing, to });
      onStep({ kind: 'prepared', ...committed });
    },
    targets: members,
    limitMs: READY_TIMEOUT_MS + announceMs,
    observe: (node, elapsedMs) => {
      const { switched, isWithdrawn } = progress;
      const id = state.members.find((member) => member.node === node)?.intersection?.id ?? '';
      // The change completes without a lost node, and needs no lamps.
      const found = session.findObstacle(id, { nodes: [node] });
      const obstacle = found?.kind === 'nodeLost' ? tolerate(found) : undefined;
      if (isConfirmed(node)) return { status: 'done', obstacle };
      const isLate = switched
        ? times.elapsedMs - switched.ms >= announceMs
        : elapsedMs >= READY_TIMEOUT_MS;
      return { status: isLate || isWithdrawn ? 'failed' : 'waiting', obstacle };
    },
    result: () => {
      const { switched, isWithdrawn } = progress;
      if (isWithdrawn) return { outcome: 'withdrawn', changes, nodes: [], absent: [], timing };
      const nodes = members.map((node) => ({
        node,
        readyMs: times.read('ready', node),
        inEffectMs: times.read('announced', node),
      }));
      const outcome = switched ? (members.every(isConfirmed) ? 'changed' : 'unseen') : 'half-way';
      return {
        outcome,
        changes,
        nodes,
        absent: switched?.absent ?? [],
        timing: switched ? to : timing,
      };
    },
  };
};

interface ChangeProgress {
  readonly times: Stopwatch<'ready' | 'announced'>;
  switched?: Extract<ContractStep, { kind: 'switched' }>;
  /** Set if another operator has withdrawn the change. */
  isWithdrawn?: true;
}

/** Records the progress of a configuration change. */
const trackChange = (observer: Observer, to: Contract, onStep: (step: ContractStep) => void) => {
  const progress: ChangeProgress = { times: new Stopwatch() };
  const { times } = progress;
  const [next, digest] = [digestOf(to.timing), contractDigest(to)];
  observer.onCommit((command) => {
    if (!('next' in command) || command.next !== next) return;
    if (command.kind === 'contract.ready') times.record('ready', command.node);
    if (command.kind === 'contract.withdraw') progress.isWithdrawn = true;
    if (command.kind !== 'contract.switch' || progress.switched) return;
    progress.switched = { kind: 'switched', ms: times.elapsedMs, absent: command.absent };
    onStep(progress.switched);
  });
  observer.node.watch((emitted) => {
    const event = emitted as BusEvent;
    if (event.type === 'membership.announce' && event.contract === digest)
      times.record('announced', event.from);
  });
  return progress;
};
