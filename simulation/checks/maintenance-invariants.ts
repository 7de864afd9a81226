/**
 * Checks what operators were told against what the district does, across replaced boards and merged
 * clusters. The checker keeps its own record of the commands, so it depends on no store and no log.
 *
 * A confirmed command is *binding* unless another command on the same subject may have taken effect
 * after it. A command of unknown outcome may take effect at any later time.
 */
import type { CommandOutcome } from '../../actors/district/node/command-submitter.ts';
import { HISTORY_MAX, readAudit } from '../../protocol/cluster/audit.ts';
import { requestIdOf } from '../../protocol/cluster/log-commands.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';
import { orderedLamps, targetsOf } from '../../protocol/district/log/operator-orders.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { ObservedNode } from './cluster-record.ts';
import { DRIFT_RATIO_MAX } from './order-invariants.ts';

export const maintenanceInvariants = {
  'commands survive':
    'after all merges, every confirmed command is in the history, and in force unless a later one replaced it',
  'orders survive merges':
    'a node that has followed a flash or dark order shows no green after it has moved to another cluster',
  'boards are checked':
    'a board that reached its district at start-up, or has its log, starts no green with a wrong file, and the district never adopts that file',
  'the roster is kept':
    'without a retirement, no intersection leaves the roster, and three voters never become fewer',
} as const;

type Violate = (invariant: keyof typeof maintenanceInvariants, node: string, text: string) => void;

interface Submission {
  readonly command: Command;
  readonly atMs: number;
  outcome?: CommandOutcome['outcome'];
  confirmedMs?: number;
  /** The cluster that committed the command first. */
  cluster?: string;
}

const VOTERS_MIN = 3;
/** An empty board has reached its district if it received an announcement this recently. */
const CONTACT_MS = 20_000;

const describedIn = ({ members }: State, id: string) =>
  members.find(({ intersection }) => intersection?.id === id)?.intersection;

/** Names what a command decides, so that commands with a common subject may replace each other. */
const listSubjects = (command: Command): string[] => {
  if (command.kind === 'order.give' || command.kind === 'order.end') {
    return targetsOf(command).map((id) => `lamps ${id}`);
  }
  if (command.kind === 'district.admit') return [`description ${command.intersection?.id}`];
  const decoded = decodeCommand(command);
  const retired = decoded.kind === 'roster.retire' ? decoded.retire.intersections : [];
  return retired.flatMap((id) => [`lamps ${id}`, `description ${id}`, `roster ${id}`]);
};

export class MaintenanceChecker {
  readonly #intersections: readonly Intersection[];
  readonly #now: () => number;
  readonly #violate: Violate;
  readonly #submissions = new Map<string, Submission>();
  /** The digests of the descriptions that no operator has approved. */
  readonly #wrongFiles = new Set<string>();
  /** The latest committed state of each cluster. */
  readonly #states = new Map<string, { index: number; state: State }>();
  /** The flash or dark order that each board last followed, and its store at that time. */
  readonly #followed = new Map<string, { store: string; order: Submission }>();
  /** The last cluster that each incarnation discovered while its store was empty. */
  readonly #contacts = new WeakMap<ObservedNode, { cluster: string; atMs: number }>();
  /** The cluster that each incarnation had reached when it began to run its lamps. */
  readonly #reached = new WeakMap<ObservedNode, string>();
  readonly #retiredStores = new Set<string>();

  constructor(intersections: readonly Intersection[], now: () => number, violate: Violate) {
    this.#intersections = intersections;
    this.#now = now;
    this.#violate = violate;
  }

  /**
   * Records a command, and returns the callback for its outcome. The command must name its request
   * id as its user, which identifies it in the history.
   */
  submitted(command: Command): (result: CommandOutcome) => void {
    const submission: Submission = { command, atMs: this.#now() };
    this.#submissions.set(requestIdOf(command) ?? '', submission);
    return ({ outcome }) => {
      submission.outcome = outcome;
      if (outcome === 'committed') submission.confirmedMs = this.#now();
    };
  }

  /** Records that a node has lost its store. It cannot know its orders until it is connected. */
  wiped(node: string): void {
    this.#followed.delete(node);
  }

  addWrongFile(description: Intersection): void {
    this.#wrongFiles.add(digestOf(description));
  }

  onEvent(node: ObservedNode, cluster: string, event: Emitted): void {
    if (this.#submissions.size === 0 && this.#wrongFiles.size === 0) return;
    if (event.type === 'replica.committed') this.#checkCommitted(node.id, cluster, event);
    else if (event.type === 'phases.changed') this.#checkGreen(node);
    else if (event.type === 'membership.sighted' && node.disk.lastIndex() === 0) {
      const isDistrict = (this.#states.get(event.group)?.state.members.length ?? 0) > 1;
      if (isDistrict) this.#contacts.set(node, { cluster: event.group, atMs: this.#now() });
    } else if (event.type === 'orders.checked') {
      const contact = this.#contacts.get(node);
      if (contact && this.#now() - contact.atMs < CONTACT_MS)
        this.#reached.set(node, contact.cluster);
    } else if (event.type === 'orders.changed') {
      const id = event.orders.find((one) => orderedLamps([one]))?.requestId;
      const order = this.#submissions.get(id ?? '');
      if (order) this.#followed.set(node.id, { store: node.store, order });
    }
  }

  /** Checks the state on which all nodes have converged. */
  checkFinalState(state: State): void {
    for (const [id, submission] of this.#submissions) {
      const loss = submission.outcome === 'committed' && this.#findLoss(state, submission);
      if (loss) this.#violate('commands survive', 'city', `${id} was confirmed, but ${loss}`);
    }
    for (const { node, store, intersection } of state.members) {
      if (this.#retiredStores.has(store)) {
        this.#violate('commands survive', node, 'is a member with a store that was retired');
      }
      const isUndecided = state.merges?.disputes.some(
        ({ description, isFile }) => isFile && description.id === intersection?.id,
      );
      // A retired intersection that joins again counts as new.
      if (this.#wrongFiles.has(digestOf(intersection)) && !isUndecided && !this.#mayHaveRetired()) {
        this.#violate('boards are checked', node, 'the district has adopted its wrong file');
      }
    }
  }

  #findLoss(state: State, submission: Submission): string | undefined {
    const { command } = submission;
    const { history = [], orders = [], merges } = state;
    const id = requestIdOf(command);
    if (history.length < HISTORY_MAX && !history.some(({ by }) => readAudit(by).user === id)) {
      return 'is missing from the history';
    }
    if (command.kind === 'district.admit' && command.intersection) {
      const to = command.intersection;
      const disputed = (merges?.disputes ?? []).map(({ description }) => description);
      const isKept = [describedIn(state, to.id), ...disputed].map(digestOf).includes(digestOf(to));
      const isLost = !isKept && this.#isBinding(submission, `description ${to.id}`);
      return isLost ? `${to.id} has another description` : undefined;
    }
    if (command.kind !== 'order.give' && command.kind !== 'order.end') return undefined;
    for (const target of targetsOf(command)) {
      const active = orders.filter(({ intersection }) => intersection === target);
      if (this.#stopsSignals(submission, target) && !orderedLamps(active)) {
        return `${target} has no flash or dark order`;
      }
      const replaced = active.find(({ requestId = '' }) => {
        const { cluster, confirmedMs = Number.NaN } = this.#submissions.get(requestId) ?? {};
        return cluster === submission.cluster && confirmedMs < submission.atMs;
      });
      if (replaced) return `the earlier ${replaced.requestId} is in force again at ${target}`;
    }
    return undefined;
  }

  #checkCommitted(
    node: string,
    cluster: string,
    { command, index, state }: Extract<Emitted, { type: 'replica.committed' }>,
  ): void {
    const before = this.#states.get(cluster);
    if (!state || (before && before.index >= index)) return;
    this.#states.set(cluster, { index, state });
    const submission = this.#submissions.get(requestIdOf(command) ?? '');
    if (submission) submission.cluster ??= cluster;
    for (const { store } of state.retired ?? []) this.#retiredStores.add(store);
    if (!before) return;
    for (const { id } of this.#intersections) {
      if (!describedIn(before.state, id) || describedIn(state, id)) continue;
      if (this.#listPossible(`roster ${id}`).length > 0) continue;
      this.#violate('the roster is kept', node, `${id} left the roster at index ${index}`);
    }
    const isReduced = before.state.voters.length >= VOTERS_MIN && state.voters.length < VOTERS_MIN;
    if (isReduced && !this.#mayHaveRetired()) {
      this.#violate('the roster is kept', node, `only two voters remain at index ${index}`);
    }
  }

  #checkGreen(node: ObservedNode): void {
    const own = this.#intersections.find((one) => nodesOf(one).includes(node.id));
    if (!own) return;
    const followed = this.#followed.get(node.id);
    if (followed?.store === node.store) this.#followed.delete(node.id);
    else if (followed && !own.nodes && this.#stopsSignals(followed.order, own.id)) {
      const id = requestIdOf(followed.order.command);
      this.#violate('orders survive merges', node.id, `${own.id} shows green during ${id}`);
    }
  }

  /** Checks a lamp sequence that a node sends to its driver while it runs `running`. */
  checkSequence(node: ObservedNode, running: Intersection): void {
    if (this.#wrongFiles.size === 0 || !this.#wrongFiles.has(digestOf(running))) return;
    // Without the log, a cabinet of a shared intersection has no lease and sends only red.
    const reached = running.nodes ? undefined : this.#states.get(this.#reached.get(node) ?? '');
    const state = reached?.state ?? node.replica()?.state;
    const agreed = state && describedIn(state, running.id);
    if (!agreed || digestOf(agreed) === digestOf(running)) return;
    if (state.merges?.disputes.some(({ nodes }) => nodes.includes(node.id))) return;
    this.#violate('boards are checked', node.id, `${running.id} runs a wrong file`);
  }

  /** True if the command is a binding flash or dark order whose duration has not elapsed. */
  #stopsSignals(submission: Submission, intersection: string): boolean {
    const { command, atMs } = submission;
    if (command.kind !== 'order.give' || !orderedLamps([command])) return false;
    const { forMs = Number.POSITIVE_INFINITY } = command;
    const isDue = this.#now() - atMs >= forMs * (1 - DRIFT_RATIO_MAX);
    return !isDue && this.#isBinding(submission, `lamps ${intersection}`);
  }

  #isBinding(submission: Submission, subject: string): boolean {
    const precedes = ({ confirmedMs }: Submission) =>
      confirmedMs !== undefined && confirmedMs < submission.atMs;
    return (
      submission.outcome === 'committed' &&
      this.#listPossible(subject).every((other) => other === submission || precedes(other))
    );
  }

  #listPossible(subject: string): Submission[] {
    return [...this.#submissions.values()].filter(
      ({ command, outcome }) => outcome !== 'refused' && listSubjects(command).includes(subject),
    );
  }

  #mayHaveRetired(): boolean {
    return [...this.#submissions.values()].some(
      ({ command, outcome }) => command.kind === 'district.dismiss' && outcome !== 'refused',
    );
  }
}
