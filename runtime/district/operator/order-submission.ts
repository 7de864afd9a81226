/**
 * Commits an operator override for one or all intersections as a single log entry, and waits until
 * their lamps show it. A flash or dark override must also be on the disks of their nodes.
 */

import { randomUUID } from 'node:crypto';
import { realClock } from '../../../actors/bus/clock.ts';
import { withSuspended } from '../../../machines/district/commands/overrides.ts';
import type { Observation } from '../../../machines/district/operator/command.ts';
import { hasFallbackCycle } from '../../../protocol/cabinet/fallback-notice.ts';
import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import {
  type Order,
  orderedLamps,
  targetsOf,
} from '../../../protocol/district/log/operator-orders.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import { findWait, type NodeWait } from '../../../protocol/district/status/startup-status.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Dispatch } from './command-runner.ts';
import { listServingNodes } from './command-targets.ts';
import { commitOrder } from './conditional-order.ts';
import type { DistrictSession } from './district-session.ts';
import { tolerate } from './obstacles.ts';
import {
  buildOrderCommand,
  doLampsFollow,
  findEndedOrders,
  isApplied,
  type OrderCommand,
  type OrderExpiry,
  type OrderSpec,
  REPORT_TIMEOUT_MS,
  resolveOrder,
} from './order-commands.ts';
import {
  computeOrderDuration,
  computeOrderExpiry,
  type ExpiryOptions,
  measureClockOffsetMs,
  readClockOffsetMs,
} from './order-expiry.ts';
import { findDisplacedOrders, listUndoCommands } from './order-undo.ts';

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
export type PendingReason =
  'absent' | 'silent' | 'waiting' | 'lamps' | 'suspended' | 'ended' | 'store';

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
  /** The overrides that the command has ended or replaced, most recent first. */
  readonly replaced?: readonly Order[];
  /** The overrides that return when this one expires, most recent first. */
  readonly suspended?: readonly Order[];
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

/** Validates the duration at once, and returns the `prepare` step of a command that gives the override. */
export const prepareOrder = (
  district: District,
  request: Omit<OrderRequest, 'expiry'>,
  options: ExpiryOptions & { readonly onWarning?: (warning: string) => void },
) => {
  const forMs = computeOrderDuration(request.spec, district, options);
  const computedAt = performance.now();
  return async (session: DistrictSession) => {
    if (forMs === undefined) return submitOrder(session, { ...request, expiry: undefined });
    const offsetMs = await measureClockOffsetMs(session);
    // A time of day has come closer while the command was connecting.
    const leftMs = options.until
      ? Math.max(0, Math.ceil(forMs - (performance.now() - computedAt)))
      : forMs;
    const { expiry, warning } = computeOrderExpiry(leftMs, offsetMs, options);
    if (warning !== undefined) options.onWarning?.(warning);
    return submitOrder(session, { ...request, expiry });
  };
};

/** Commits the override, and waits until it takes effect at the lamps of each intersection. */
export const submitOrder = async (
  session: DistrictSession,
  request: OrderRequest,
): Promise<Dispatch<OrderResult[]>> => {
  const { client } = session;
  const { command, spec } = await prepareCommand(session, request);
  let before = client.tentativeState?.() ?? client.state();
  client.onCommit((committed, state) => {
    if (requestIdOf(committed) === requestIdOf(command) && committed.kind === command.kind)
      before = state;
  });
  const ended = new Set(findEndedOrders(before, command).map(({ intersection }) => intersection));
  const targets = targetsOf(command).filter((id) => ended.size === 0 || ended.has(id));
  const effects = new Map(targets.map((id) => [id, new Effect(session, { id, command, spec })]));
  const results = new Map<string, OrderResult>();
  return {
    send: async () => {
      const { index, ms: commitMs, suspends } = await commitOrder(session, command);
      const label = suspends ? 'suspended' : 'replaced';
      const displaced = findDisplacedOrders(before, command).flatMap(withSuspended);
      for (const id of targets) {
        const local = displaced.flatMap(({ suspended: _, ...one }) =>
          one.intersection === id ? one : [],
        );
        const fields = { intersection: id, ...spec, ...request.expiry, index, commitMs };
        results.set(id, { ...fields, ...(local.length > 0 && { [label]: local }), ...NO_EFFECT });
      }
    },
    targets,
    limitMs: LAMPS_TIMEOUT_MS + REPORT_TIMEOUT_MS,
    observe: (id, elapsedMs) => effects.get(id)?.observe(elapsedMs) ?? { status: 'failed' },
    result: () => [...results].map(([id, result]) => ({ ...result, ...effects.get(id)?.summary })),
    // Another operator's order may be committed between the preparation and this one.
    get undo() {
      const wallMs = Date.now() + readClockOffsetMs(session);
      return listUndoCommands(before, { ...command, by: client.author() }, wallMs);
    },
  };
};

const prepareCommand = async (session: DistrictSession, request: OrderRequest) => {
  const { client } = session;
  const { intersection, expiry } = request;
  const state = client.tentativeState?.() ?? client.state();
  const isEnd = request.spec.order === 'normal';
  // An override outlives the removal of its intersection, and must remain cancellable.
  const orderedIds = isEnd ? (state.orders ?? []).map((order) => order.intersection) : [];
  const knownIds = [...new Set([...session.intersections().keys(), ...orderedIds])].sort();
  const [first = '', ...alsoAt] = intersection === undefined ? knownIds : [intersection];
  if (!knownIds.includes(first)) {
    throw new OperatorError(
      `unknown intersection ${first}; the district has ${knownIds.join(', ')}`,
    );
  }
  const spec = await resolveOrder(session, first, request.spec);
  const built = buildOrderCommand(state, { intersection: first, alsoAt, spec, expiry });
  const command: OrderCommand = { ...built, requestId: randomUUID() };
  return { command, spec };
};

interface Target {
  readonly id: string;
  readonly command: OrderCommand;
  readonly spec: OrderSpec;
}

type Summary = Pick<
  OrderResult,
  'outcome' | 'reason' | 'waiting' | 'mayStillCycle' | 'unstoredAt' | 'knownMs' | 'lampsMs'
>;

const NO_EFFECT: Summary = { outcome: 'pending', knownMs: null, lampsMs: null };

/** The effect of an override at one intersection. */
class Effect {
  summary = NO_EFFECT;
  readonly #session: DistrictSession;
  readonly #target: Target;
  readonly #startMs = realClock.now();
  /** A client behind a gateway may receive the commit before the entry. */
  #wasInState = false;

  constructor(session: DistrictSession, target: Target) {
    this.#session = session;
    this.#target = target;
  }

  observe(elapsedMs: number): Observation {
    const session = this.#session;
    const { id, command, spec } = this.#target;
    const description = session.intersections().get(id);
    const nodes = session.nodesAt(id);
    const reports = nodes.map((node) => session.reports.byNode.get(node));
    const sinceStartMs = realClock.now() - this.#startMs;
    const isKnown =
      nodes.length > 0 && reports.every((one) => one && isApplied(command, id, one.orders));
    const waiting = nodes.flatMap((node, k) => findWait(node, reports[k]?.startup));
    // A waiting node sends no command, although its driver's own display may look like the order.
    const isShown =
      isKnown &&
      waiting.length === 0 &&
      reports.every((one) => description && doLampsFollow(spec, one?.lamps ?? {}, description));
    const knownMs = this.summary.knownMs ?? (isKnown ? sinceStartMs : null);
    const lampsMs = this.summary.lampsMs ?? (isShown ? sinceStartMs : null);
    const mustBeStored =
      command.kind === 'order.give' && orderedLamps([command]) && knownMs !== null;
    const unstoredAt = nodes.filter((_, k) => mustBeStored && reports[k]?.areOrdersStored !== true);
    if (lampsMs !== null && unstoredAt.length === 0) {
      this.summary = { outcome: 'done', knownMs, lampsMs };
      return { status: 'done', obstacle: this.#findObstacle() };
    }
    const reason = lampsMs === null ? this.#findReason(knownMs !== null) : 'store';
    // The order that suspends this one is the obstacle, as soon as a node reports it.
    const obstacle =
      reason === 'suspended' && !isKnown
        ? session.findObstacle(id, { ignores: ['startUp'] })
        : this.#findObstacle();
    // A node that waits at start-up looks absent or silent, because it does not follow the order yet.
    const isWaiting = waiting.length > 0 && !['store', 'ended', 'suspended'].includes(reason);
    const isOnlyWaiting = isWaiting && reports.every(Boolean);
    const isOutOfReach = (reason === 'absent' || reason === 'silent') && !isOnlyWaiting;
    this.summary = {
      outcome: 'pending',
      reason: isOnlyWaiting ? 'waiting' : reason,
      knownMs,
      lampsMs,
      ...(isWaiting && { waiting }),
      ...(isOutOfReach &&
        description &&
        hasFallbackCycle(session.district, description) && { mayStillCycle: true }),
      ...(unstoredAt.length > 0 && { unstoredAt }),
    };
    const isOver = {
      ended: true,
      suspended: !isKnown && (obstacle !== undefined || elapsedMs >= REPORT_TIMEOUT_MS),
      absent: elapsedMs >= WAIT_REPORT_TIMEOUT_MS,
      silent: elapsedMs >= REPORT_TIMEOUT_MS && !session.reports.arrivals.isUnderWay(),
      lamps: false,
      store: sinceStartMs - (lampsMs ?? 0) >= REPORT_TIMEOUT_MS,
    }[reason];
    return { status: isOver ? 'failed' : 'waiting', obstacle };
  }

  #findObstacle(): Obstacle | undefined {
    const { id, spec } = this.#target;
    const { order, of = '' } = spec;
    if (order === 'flash' || order === 'dark')
      return this.#session.findObstacle(id, { ignores: ['startUp', 'order', 'preemption'] });
    if (order === 'stage' || order === 'normal')
      return this.#session.findObstacle(id, { ignores: ['startUp', 'order'] });
    // The other orders are done on receipt, even while another order controls the lamps.
    const ownCall = order === 'input' && { ownCall: of.replace(/^preempt:/, 'local:') };
    const obstacle = this.#session.findObstacle(id, { ignores: ['startUp'], ...ownCall });
    return obstacle?.kind === 'order' ? tolerate(obstacle) : obstacle;
  }

  #findReason(isKnown: boolean): Exclude<PendingReason, 'waiting' | 'store'> {
    const { client, reports } = this.#session;
    const { id, command } = this.#target;
    const { orders = [] } = client.state();
    const isInState = isApplied(command, id, orders);
    if (!isInState && isApplied(command, id, orders.flatMap(withSuspended))) return 'suspended';
    this.#wasInState ||= isInState;
    if (this.#wasInState && !isInState) return 'ended';
    if (isKnown) return 'lamps';
    const { stopped = [] } = reports.byNode.get(client.leader() ?? '')?.quorum ?? {};
    const present = listServingNodes(client.state(), id).filter((node) => !stopped.includes(node));
    const nodes = this.#session.nodesAt(id);
    return nodes.length > 0 && nodes.every((node) => present.includes(node)) ? 'silent' : 'absent';
  }
}
