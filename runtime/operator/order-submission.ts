/**
 * Commits an operator override for one or all intersections as a single log entry, and waits until
 * their lamps show it. A flash or dark override must also be on the disks of their nodes.
 */
import { randomUUID } from 'node:crypto';
import { hasFallbackCycle } from '../../protocol/cabinet/fallback-notice.ts';
import { findUnsupported } from '../../protocol/cluster/features.ts';
import { orderedLamps, targetsOf } from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { findWait, isWaiting, type NodeWait } from '../../protocol/startup-status.ts';
import { OperatorError } from '../files/operator-error.ts';
import {
  buildOrderCommand,
  doLampsFollow,
  findEndedOrders,
  isApplied,
  listIntersections,
  nodesAt,
  type OrderCommand,
  type OrderSession,
  type OrderSpec,
  REPORT_TIMEOUT_MS,
  resolveOrder,
} from './order-commands.ts';
import type { OrderExpiry } from './order-expiry.ts';

/**
 * Timeout for an override to take effect at the lamps. Minimum green, amber and red clearance times
 * still apply.
 */
const LAMPS_TIMEOUT_MS = 120_000;
/** How long a node that seems absent has to report that it only waits. */
const WAIT_REPORT_TIMEOUT_MS = 1_000;

interface OrderRequest {
  /** The target intersection, or undefined for all intersections. */
  readonly intersection?: string;
  readonly spec: OrderSpec;
  readonly expiry: OrderExpiry | undefined;
}

/** Why an intersection has not confirmed a committed override. */
export type PendingReason = 'absent' | 'silent' | 'waiting' | 'lamps' | 'ended' | 'store';

/** The result of an override at one intersection, as printed with `--json`. */
export interface OrderResult extends OrderSpec, Partial<OrderExpiry> {
  readonly intersection: string;
  readonly outcome: 'done' | 'pending';
  readonly reason?: PendingReason;
  /** The nodes of a pending intersection that run, but wait at start-up. */
  readonly waiting?: readonly NodeWait[];
  /** Set if the node is out of reach, and its signals may be running the fallback cycle. */
  readonly mayStillCycle?: true;
  /** The nodes that follow a flash or dark override, but would forget it in a power cut. */
  readonly unstoredAt?: readonly string[];
  readonly index: number;
  readonly commitMs: number;
  /**
   * Latencies of an override, measured from the operator's command: until all nodes of the
   * intersection received the override (`knownMs`), and until it took effect at the lamps
   * (`lampsMs`).
   */
  readonly knownMs: number | null;
  readonly lampsMs: number | null;
}

/** Commits the override, and waits until it takes effect at the lamps of each intersection. */
export const submitOrder = async (
  session: OrderSession,
  request: OrderRequest,
): Promise<OrderResult[]> => {
  const { observer } = session;
  const { command, spec } = await prepareCommand(session, request);
  const before = observer.tentativeState?.() ?? observer.state();
  const sinceMs = performance.now();
  const { index, ms: commitMs } = await observer.commit(command);
  const ended = new Set(findEndedOrders(before, command).map(({ intersection }) => intersection));
  const changedIds = targetsOf(command).filter((id) => ended.size === 0 || ended.has(id));
  const descriptions = listIntersections(session);
  return Promise.all(
    changedIds.map(async (id) => {
      const target = { id, description: descriptions.get(id), command, spec, sinceMs };
      const effect = await withWaits(session, target, await waitForEffect(session, target));
      const isOutOfReach = effect.reason === 'absent' || effect.reason === 'silent';
      const mayStillCycle =
        isOutOfReach &&
        target.description &&
        hasFallbackCycle(session.district, target.description);
      const result = { intersection: id, ...spec, ...request.expiry, index, commitMs, ...effect };
      return mayStillCycle ? { ...result, mayStillCycle } : result;
    }),
  );
};

const prepareCommand = async (session: OrderSession, request: OrderRequest) => {
  const { observer } = session;
  const { intersection, expiry } = request;
  const state = observer.tentativeState?.() ?? observer.state();
  const isEnd = request.spec.order === 'normal';
  // An override outlives the removal of its intersection, and must remain cancellable.
  const orderedIds = isEnd ? (state.orders ?? []).map((order) => order.intersection) : [];
  const knownIds = [...new Set([...listIntersections(session).keys(), ...orderedIds])].sort();
  const [first = '', ...alsoAt] = intersection === undefined ? knownIds : [intersection];
  if (!knownIds.includes(first)) {
    throw new OperatorError(
      `unknown intersection ${first}; the district has ${knownIds.join(', ')}`,
    );
  }
  const spec = await resolveOrder(session, first, request.spec);
  const built = buildOrderCommand(state, { intersection: first, alsoAt, spec, expiry });
  const command = { ...built, requestId: randomUUID() };
  if (command.kind === 'order.give' || findUnsupported(state, command).length === 0) {
    return { command, spec };
  }
  // While nodes of an earlier release run, an override can still be ended on its own.
  const [only, ...others] = findEndedOrders(state, command);
  if (!only || others.length > 0) return { command, spec };
  const single = { kind: command.kind, intersection: only.intersection, order: only.order };
  return { command: single, spec };
};

interface Target {
  readonly id: string;
  readonly description: Intersection | undefined;
  readonly command: OrderCommand;
  readonly spec: OrderSpec;
  readonly sinceMs: number;
}

type Effect = Pick<
  OrderResult,
  'outcome' | 'reason' | 'waiting' | 'unstoredAt' | 'knownMs' | 'lampsMs'
>;

/** A node that waits at start-up may look absent or silent, because it does not follow the order yet. */
const withWaits = async (
  { observer, reports }: OrderSession,
  { description }: Target,
  effect: Effect,
): Promise<Effect> => {
  const { reason } = effect;
  if (!description || !(reason === 'absent' || reason === 'silent' || reason === 'lamps'))
    return effect;
  const nodes = nodesOf(description);
  const haveAllReported = () => nodes.every((node) => reports.byNode.has(node));
  if (reason === 'absent')
    await reports.waitUntil(observer, haveAllReported, WAIT_REPORT_TIMEOUT_MS);
  const waiting = nodes.flatMap((node) => findWait(node, reports.byNode.get(node)?.startup));
  if (waiting.length === 0) return effect;
  return { ...effect, waiting, ...(haveAllReported() && { reason: 'waiting' }) };
};

const waitForEffect = async (
  { observer, reports }: OrderSession,
  { id, description, command, spec, sinceMs }: Target,
): Promise<Effect> => {
  const pending = (reason: PendingReason, knownMs: number | null = null): Effect => ({
    outcome: 'pending',
    reason,
    knownMs,
    lampsMs: null,
  });
  const nodes = description ? nodesOf(description) : [];
  const present = nodesAt(observer.state(), id);
  if (!description || !nodes.every((node) => present.includes(node))) return pending('absent');

  // A client behind a gateway may receive the commit before the entry, so wait for the entry first.
  let wasInState = false;
  const hasEnded = () => {
    const isInState = isApplied(command, id, observer.state().orders);
    wasInState ||= isInState;
    return wasInState && !isInState;
  };
  const nodeReports = () => nodes.map((node) => reports.byNode.get(node));
  const haveAllReceived = () =>
    nodeReports().every((report) => report && isApplied(command, id, report.orders));
  const doLampsMatch = () =>
    haveAllReceived() &&
    nodeReports().every((report) => doLampsFollow(spec, report?.lamps ?? {}, description));

  const isStopped = () =>
    reports.byNode
      .get(observer.leader() ?? '')
      ?.quorum?.stopped.some((node) => nodes.includes(node)) === true;

  await reports.waitUntil(
    observer,
    () => hasEnded() || haveAllReceived() || isStopped(),
    REPORT_TIMEOUT_MS,
  );
  if (!haveAllReceived() && isStopped()) return pending('absent');
  if (!haveAllReceived()) return pending(hasEnded() ? 'ended' : 'silent');
  const knownMs = performance.now() - sinceMs;
  const isOver = () => hasEnded() || doLampsMatch();
  const isAnyWaiting = () => nodeReports().some((report) => isWaiting(report?.startup ?? ''));
  // A wait at start-up that this order or a peer is about to end needs only a moment.
  await reports.waitUntil(observer, isOver, REPORT_TIMEOUT_MS);
  await reports.waitUntil(
    observer,
    () => isOver() || isAnyWaiting(),
    LAMPS_TIMEOUT_MS - REPORT_TIMEOUT_MS,
  );
  if (!doLampsMatch() && hasEnded()) return pending('ended', knownMs);
  const shown: Effect = doLampsMatch()
    ? { outcome: 'done', knownMs, lampsMs: performance.now() - sinceMs }
    : pending('lamps', knownMs);
  if (command.kind !== 'order.give' || !orderedLamps([command])) return shown;
  const unstoredAt = await listUnstored({ observer, reports }, nodes);
  if (unstoredAt.length === 0) return shown;
  return { reason: 'store', ...shown, outcome: 'pending', unstoredAt };
};

/**
 * Waits for the nodes' disks, and returns the nodes whose overrides are not stored. A node without a
 * data directory, or of an earlier release, does not report that, and counts as confirmed.
 */
const listUnstored = async (
  { observer, reports }: Pick<OrderSession, 'observer' | 'reports'>,
  nodes: readonly string[],
): Promise<string[]> => {
  const list = () => nodes.filter((node) => reports.byNode.get(node)?.areOrdersStored === false);
  await reports.waitUntil(observer, () => list().length === 0, REPORT_TIMEOUT_MS);
  return list();
};
