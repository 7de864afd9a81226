/**
 * Checks that operator commands do what their outcome says, and that flash and dark orders last for
 * their duration. Only commands that were reported with {@link OrderChecker.submitted} are checked.
 */
import type { CommandOutcome } from '../../actors/district/node/command-submitter.ts';
import { requestIdOf } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { orderedLamps, targetsOf } from '../../protocol/district/log/operator-orders.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { ObservedNode } from './cluster-record.ts';

export const orderInvariants = {
  'refused is final': 'a command that was reported as refused never takes effect',
  'orders last':
    'a flash or dark order does not end before its duration has elapsed, whatever the clocks show',
} as const;

/** Covers the fastest monotonic clock of a simulation, which counts a duration slightly short. */
export const DRIFT_RATIO_MAX = 0.002;
/** How long a command of unknown outcome is assumed to be able to supersede a later order. */
const IN_FLIGHT_MS = 60_000;

type OrderCommand = Extract<Command, { kind: 'order.give' | 'order.end' }>;

interface Submission {
  readonly command: OrderCommand;
  readonly atMs: number;
  /** Where the command was first committed. A merge may commit it again in another cluster. */
  index?: number;
  cluster?: string;
  isRefused?: boolean;
}

type Violate = (invariant: keyof typeof orderInvariants, node: string, message: string) => void;

export class OrderChecker {
  /** How many commands had each outcome, and how many flash or dark orders expired. */
  readonly counts = { committed: 0, refused: 0, unknown: 0, expired: 0 };
  readonly #unshared: ReadonlySet<string>;
  readonly #now: () => number;
  readonly #violate: Violate;
  readonly #submissions = new Map<string, Submission>();
  readonly #expired = new Set<Submission>();
  /** The flash or dark order that each node last followed, keyed by node and store. */
  readonly #followed = new Map<string, { intersection: string; submission: Submission }>();

  constructor(intersections: readonly Intersection[], now: () => number, violate: Violate) {
    this.#unshared = new Set(intersections.filter((one) => !isShared(one)).map(({ id }) => id));
    this.#now = now;
    this.#violate = violate;
  }

  /** Records a command with a request id, and returns the callback for its outcome. */
  submitted(node: string, command: OrderCommand): (result: CommandOutcome) => void {
    const submission: Submission = { command, atMs: this.#now() };
    this.#submissions.set(command.requestId ?? '', submission);
    return ({ outcome }) => {
      this.counts[outcome] += 1;
      submission.isRefused = outcome === 'refused';
      this.#checkRefusal(node, submission);
    };
  }

  heard(node: ObservedNode, event: Emitted, cluster = ''): void {
    if (this.#submissions.size === 0) return;
    const key = `${node.id} ${node.store}`;
    if (event.type === 'replica.committed') this.#checkCommitted(node.id, cluster, event);
    else if (event.type === 'orders.changed') {
      const order = event.orders.find((one) => orderedLamps([one]));
      const submission = this.#submissions.get(order?.requestId ?? '');
      if (order && submission)
        this.#followed.set(key, { intersection: order.intersection, submission });
    } else if (event.type === 'phases.changed') {
      const followed = this.#followed.get(key);
      this.#followed.delete(key);
      if (followed?.submission.cluster === cluster)
        this.#checkGreen(node, followed.intersection, followed.submission);
    }
  }

  #checkCommitted(
    node: string,
    cluster: string,
    { command, index }: { command: Command; index: number },
  ): void {
    const submission = this.#submissions.get(requestIdOf(command) ?? '');
    if (submission) {
      submission.index ??= index;
      submission.cluster ??= cluster;
      this.#checkRefusal(node, submission);
    }
    if (command.kind !== 'order.end' || command.untilMs === undefined) return;
    for (const ended of this.#submissions.values()) {
      const { command: given } = ended;
      if (given.kind !== 'order.give' || given.untilMs !== command.untilMs) continue;
      if (given.order !== command.order || !orderedLamps([given])) continue;
      if (this.#isDue(ended)) this.counts.expired = this.#expired.add(ended).size;
      else this.#violate('orders last', node, `${this.#describe(ended)} was removed early`);
    }
  }

  #checkRefusal(node: string, { command, index, isRefused }: Submission): void {
    if (!isRefused || index === undefined) return;
    const message = `${command.kind} ${command.requestId} was refused, but is committed at index ${index}`;
    this.#violate('refused is final', node, message);
  }

  /**
   * Checks a green that starts after an order. A shared intersection may still show the greens that
   * were granted earlier, and a node that crashed before it stored the order cannot know it.
   */
  #checkGreen(node: ObservedNode, intersection: string, order: Submission): void {
    const { index } = order;
    if (index === undefined || node.disk.lastIndex() < index) return;
    if (!this.#unshared.has(intersection) || this.#isDue(order)) return;
    const mayHaveEnded = (other: Submission) =>
      other !== order &&
      !other.isRefused &&
      targetsOf(other.command).includes(intersection) &&
      (other.index === undefined
        ? other.atMs > order.atMs - IN_FLIGHT_MS
        : other.cluster !== order.cluster || other.index > index);
    if ([...this.#submissions.values()].some(mayHaveEnded)) return;
    this.#violate(
      'orders last',
      node.id,
      `${intersection} shows green during ${this.#describe(order)}`,
    );
  }

  #isDue({ command, atMs }: Submission): boolean {
    const forMs = (command.kind === 'order.give' && command.forMs) || Number.POSITIVE_INFINITY;
    return this.#now() - atMs >= forMs * (1 - DRIFT_RATIO_MAX);
  }

  #describe({ command, atMs }: Submission): string {
    return `the ${command.order} order of ${Math.round(this.#now() - atMs)} ms ago`;
  }
}
