/**
 * Commits an operator override for one or all intersections, and waits until their lamps show it.
 */

import { intersectionsOf } from '../../machines/replicated-state/apply-command.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import { OperatorError } from '../files/operator-error.ts';
import {
  buildOrderCommands,
  doLampsFollow,
  isApplied,
  nodesAt,
  type OrderSession,
  type OrderSpec,
  REPORT_TIMEOUT_MS,
  resolveOrder,
} from './order-commands.ts';

/**
 * Timeout for an override to take effect at the lamps. Minimum green, amber and red clearance times
 * still apply.
 */
const LAMPS_TIMEOUT_MS = 120_000;
/** Maximum number of intersections for which override commands are proposed concurrently. */
const BATCH_SIZE = 32;

interface OrderRequest {
  /** The target intersection, or undefined for all intersections. */
  readonly intersection?: string;
  readonly spec: OrderSpec;
  readonly untilMs: number | undefined;
}

/** The result of an override at one intersection, as printed with `--json`. */
export interface OrderResult extends OrderSpec {
  readonly intersection: string;
  readonly untilMs?: number;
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

/** Commits the override for each intersection, and waits until it takes effect at the lamps. */
export const submitOrder = async (
  session: OrderSession,
  { intersection, spec, untilMs }: OrderRequest,
): Promise<OrderResult[]> => {
  const state = session.observer.state();
  const knownIds = intersectionsOf(state)
    .map(({ id }) => id)
    .sort();
  if (intersection !== undefined && !knownIds.includes(intersection)) {
    throw new OperatorError(
      `unknown intersection ${intersection}; the district has ${knownIds.join(', ')}`,
    );
  }
  const targetIds = intersection === undefined ? knownIds : [intersection];
  const resolved = await resolveOrder(session, targetIds[0] ?? '', spec);
  const tasks = targetIds.flatMap((intersectionId): OrderTask[] => {
    const commands = buildOrderCommands(state, { intersectionId, spec: resolved, untilMs });
    return commands.length > 0 ? [{ intersectionId, commands }] : [];
  });
  if (tasks.length === 0) {
    const description =
      spec.order === 'normal'
        ? 'is already under normal control'
        : `has no active override for ${spec.order} ${spec.of}`;
    throw new OperatorError(
      `${intersection ?? 'every intersection'} ${description}; run greenwave order to list the active overrides`,
    );
  }
  const committedTasks: CommittedTask[] = [];
  for (let k = 0; k < tasks.length; k += BATCH_SIZE) {
    const batch = tasks.slice(k, k + BATCH_SIZE);
    committedTasks.push(...(await Promise.all(batch.map((task) => commitAll(session, task)))));
  }
  return Promise.all(committedTasks.map((item) => waitForEffect(session, item, resolved)));
};

/**
 * The commands to append to the replicated log in order to apply an override at one intersection.
 */
interface OrderTask {
  readonly intersectionId: string;
  readonly commands: readonly Command[];
}

/**
 * The override commands that were committed for one intersection, with the log index of the last
 * command and the commit latency.
 */
interface CommittedTask extends OrderTask {
  readonly sinceMs: number;
  readonly index: number;
  readonly commitMs: number;
}

const commitAll = async (
  { observer }: OrderSession,
  { intersectionId, commands }: OrderTask,
): Promise<CommittedTask> => {
  const sinceMs = performance.now();
  const committed = await Promise.all(commands.map((command) => observer.commit(command)));
  const last = Math.max(...committed.map(({ index }) => index));
  return { intersectionId, commands, sinceMs, index: last, commitMs: performance.now() - sinceMs };
};

const waitForEffect = async (
  { observer, reports }: OrderSession,
  { intersectionId, commands, sinceMs, index, commitMs }: CommittedTask,
  spec: OrderSpec,
): Promise<OrderResult> => {
  const nodes = nodesAt(observer.state(), intersectionId);
  const nodeReports = () => nodes.map((node) => reports.byNode.get(node));
  const haveAllReceived = () =>
    nodes.length > 0 &&
    nodeReports().every(
      (report) => report && commands.every((item) => isApplied(item, report.orders)),
    );
  const wasReceived = await reports.waitUntil(observer, haveAllReceived, REPORT_TIMEOUT_MS);
  const knownMs = wasReceived ? performance.now() - sinceMs : null;
  const found = intersectionsOf(observer.state()).find(({ id }) => id === intersectionId);
  const doLampsMatch = () =>
    !!found && nodeReports().every((report) => doLampsFollow(spec, report?.lamps ?? {}, found));
  const isDone = wasReceived && (await reports.waitUntil(observer, doLampsMatch, LAMPS_TIMEOUT_MS));
  const lampsMs = isDone ? performance.now() - sinceMs : null;
  const [first] = commands;
  const untilMs = first?.kind === 'order.give' ? first.untilMs : undefined;
  const end = untilMs === undefined ? {} : { untilMs };
  return { intersection: intersectionId, ...spec, ...end, index, commitMs, knownMs, lampsMs };
};
