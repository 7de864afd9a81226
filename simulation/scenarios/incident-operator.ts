/**
 * An operator's session with one cluster. Like the real commands, it joins as an observer, builds
 * each command from the observer's state, and submits it with the operator's key.
 */

import type { CommandOutcome } from '../../actors/district/node/command-submitter.ts';
import { COMMIT_TIMEOUT_MS } from '../../actors/requests/request-client.ts';
import { tentativeState } from '../../machines/cluster/consensus/replica-state.ts';
import { districtStateMachine } from '../../machines/district/state-machine.ts';
import { buildPlan } from '../../machines/signals/coordination/plan-builder.ts';
import { assert } from '../../protocol/assert.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';
import { buildRetireCommand, descriptionOf } from '../../protocol/district/log/roster.ts';
import { listCurrent, type Setting } from '../checks/command-ledger.ts';
import type { InvariantName } from '../checks/invariants.ts';
import type { Random } from '../district/random.ts';
import type { SimulatedNode } from '../district/simulated-node.ts';
import type { Field } from './incident-field.ts';
import { HolderKeys } from './incident-keys.ts';
import { shiftMaximumGreens } from './maintenance.ts';

/** Time for a cluster to elect a leader, and for an observer to receive its state. */
const JOIN_TIMEOUT_MS = 30_000;
/** Time for a confirmed command to reach every connected node. */
const REPLICATION_TIMEOUT_MS = 15_000;
/** Time for an observer to find a running leader, and again for that leader to commit. */
const ATTEMPT_MS = 4_000;
/** The times for which `greenwave retire` waits before it revokes the keys. */
const VOTERS_TIMEOUT_MS = 15_000;
const INFORMED_TIMEOUT_MS = 3_000;
const COMMIT_POLL_INTERVAL_MS = 2;
const ORDER_MS_MIN = 20_000;
const ORDER_MS_MAX = 120_000;

/**
 * Runs `action` with an operator at the cluster of these nodes, which must be able to commit. They
 * are the nodes that store the commands. The operator has the key of `role` if they have keys.
 */
export const withOperator = async <Result>(
  field: Field,
  nodes: readonly string[],
  action: (operator: Operator) => Promise<Result>,
  role: 'operator' | 'administrator' = 'operator',
): Promise<Result> => {
  const [first = ''] = nodes;
  const observer = field.startObserver(
    first,
    field.simulation.node(first).seal && field.keys?.[role],
  );
  const hasJoined = () => {
    const replica = observer.observed.replica();
    const members = replica?.leader ? replica.state.members.map(({ node }) => node) : [];
    const commitIndexes = nodes.map((id) => field.simulation.node(id).observed.replica()?.commit);
    const isCurrent = commitIndexes.every((index = 0) => index <= (replica?.commit ?? 0));
    return isCurrent && nodes.every((node) => members.includes(node));
  };
  if (!(await field.waitUntil(hasJoined, JOIN_TIMEOUT_MS))) {
    field.fail(
      'commands are confirmed',
      first,
      `an operator finds no leader of ${nodes.join(', ')}`,
    );
  }
  const result = await action(new Operator(field, observer, nodes));
  observer.kill();
  return result;
};

/**
 * Submits an order that changes no signal to whichever cluster an observer beside this node finds,
 * and violates `invariant` if it is committed.
 */
export const expectRefusal = async (
  field: Field,
  invariant: InvariantName,
  { beside, seal }: { beside: string; seal: MessageAuthenticator | undefined },
): Promise<void> => {
  const observer = field.startObserver(beside, seal);
  const readLeader = () => observer.observed.replica()?.leader ?? undefined;
  // Without the state, the observer would get its own entry in a snapshot, and not see the commit.
  const hasState = () => (observer.observed.replica()?.state.voters.length ?? 0) > 0;
  await field.waitUntil(() => readLeader() !== undefined && hasState(), ATTEMPT_MS);
  const { id: intersection } = field.intersectionOf(beside);
  const order = { intersection, order: 'sensitivity', of: 'loop', value: 1 } as const;
  const identity = { requestId: field.createId('request'), by: { user: 'operator' } };
  observer.submit({ kind: 'order.give', ...order, ...identity }, ({ outcome }) => {
    if (outcome !== 'committed') return;
    const leader = readLeader() ?? beside;
    field.simulation.invariants.violate(invariant, leader, `${leader} has committed an order`);
  });
  await field.wait(ATTEMPT_MS);
  observer.kill();
};

export class Operator {
  readonly #field: Field;
  readonly #observer: SimulatedNode;
  readonly #nodes: readonly string[];

  constructor(field: Field, observer: SimulatedNode, nodes: readonly string[]) {
    this.#field = field;
    this.#observer = observer;
    this.#nodes = nodes;
  }

  /** Gives an order to the intersections of `targets`, or returns them to normal control. */
  async order(targets: readonly string[], value: 'dark' | 'flash' | 'normal', forMs?: number) {
    const ids = targets.map((node) => this.#field.intersectionOf(node).id);
    const [intersection = '', ...alsoAt] = ids;
    const expiry = forMs ? { forMs, untilMs: this.#observer.readWallMs() + forMs } : undefined;
    const order = { intersection, alsoAt, spec: { order: value }, expiry };
    await this.#submit(
      this.#field.tools.buildOrderCommand(this.#readState(), order),
      ids.map((id) => ({ kind: 'lamps', intersection: id, value, ...(forMs && { forMs }) })),
    );
  }

  /** Lengthens the maximum greens of a node's intersection, so that every plan still fits. */
  async change(node: string): Promise<void> {
    const field = this.#field;
    const own = field.intersectionOf(node);
    const intersection = shiftMaximumGreens(own, Math.ceil(field.simulation.now()) / 100_000);
    const state = this.#readState();
    const member = state.members.find((one) => one.intersection?.id === own.id);
    const change = { id: field.createId('change'), from: digestOf(descriptionOf(state, own.id)) };
    if (this.#nodes.includes(node)) {
      field.copyFile(node, intersection);
      field.simulation.node(node).reloadFile();
    }
    field.rule.disputed.delete(node);
    await this.#submit(
      { kind: 'district.admit', node, store: member?.store ?? '', intersection, links: [], change },
      [{ kind: 'description', intersection: own.id, value: digestOf(intersection) }],
    );
  }

  async adoptPlan(): Promise<void> {
    const plan = buildPlan(this.#readState(), this.#field.createId('plan'));
    await this.#submit({ kind: 'plan.adopt', plan }, [{ kind: 'plan', value: plan.id }]);
  }

  /** Like `greenwave retire`, which also revokes the keys of holders. Needs an administrator. */
  async retire(nodes: readonly string[]): Promise<void> {
    const field = this.#field;
    const retirement = { nodes: [...nodes], intersections: [] };
    await this.#submit(buildRetireCommand(this.#readState(), retirement), []);
    if (!(field.keys instanceof HolderKeys)) return;
    const isVoter = (id: string) => this.#readState().voters.some(({ node }) => node === id);
    await field.waitUntil(() => !nodes.some(isVoter), VOTERS_TIMEOUT_MS);
    await field.wait(INFORMED_TIMEOUT_MS);
    for (const node of nodes) if (!isVoter(node)) field.keys.retireBoard(node);
    await this.#confirmRevocations(this.#nodes);
  }

  /** Like `greenwave key revoke`. Needs an administrator. */
  async revokeBoard(node: string): Promise<void> {
    this.#requireHolderKeys().revokeBoard(node);
    await this.#confirmRevocations(this.#nodes.filter((other) => other !== node));
  }

  /**
   * Replaces the operator's key, and returns a thief's copy of the old one. Needs an administrator.
   */
  async revokeOperator({ voidsAll }: { voidsAll: boolean }): Promise<MessageAuthenticator> {
    const stolen = this.#requireHolderKeys().revokeOperator({ state: this.#readState(), voidsAll });
    await this.#confirmRevocations(this.#nodes);
    return stolen;
  }

  /** Switches fixed-time control on and off, which only fills the history. */
  async fillHistory(count: number): Promise<void> {
    const { id: intersection } = this.#field.intersectionOf(this.#nodes[0] ?? '');
    for (let k = 0; k < count; k += 2) {
      for (const order of ['fixed', 'normal'] as const) {
        const request = { intersection, alsoAt: [], spec: { order } };
        await this.#submit(this.#field.tools.buildOrderCommand(this.#readState(), request), []);
      }
    }
  }

  /** Gives a random command, which mostly concerns the intersection of `focus`. */
  async improvise(rng: Random, focus: string): Promise<void> {
    const { nodes, simulation } = this.#field;
    const members = this.#readState().members.map(({ node }) => node);
    const node = rng.chance(0.75) ? focus : rng.pick(nodes);
    const kind = rng.pick(['order', 'order', 'order', 'order', 'change', 'plan'] as const);
    if (kind === 'change' && members.includes(node)) return this.change(node);
    if (kind === 'plan' && members.length === simulation.ids.length) return this.adoptPlan();
    if (this.hasOrder(node) && rng.chance(0.7)) return this.order([node], 'normal');
    const forMs = rng.chance(0.25)
      ? Math.round(rng.between(ORDER_MS_MIN, ORDER_MS_MAX))
      : undefined;
    return this.order(
      rng.chance(0.1) ? nodes : [node],
      rng.pick(['dark', 'flash'] as const),
      forMs,
    );
  }

  /** True if the cluster holds a flash or dark order without an end for a node's intersection. */
  hasOrder(node: string): boolean {
    const holdings = this.#field.rule.ledger.heldBy(this.#nodes);
    const { id: intersection } = this.#field.intersectionOf(node);
    return listCurrent(holdings, { kind: 'lamps', intersection }).some(
      (order) => order.kind === 'lamps' && order.value !== 'normal' && order.forMs === undefined,
    );
  }

  #requireHolderKeys(): HolderKeys {
    const { keys } = this.#field;
    assert(keys instanceof HolderKeys, 'only the key of a holder can be revoked');
    return keys;
  }

  async #confirmRevocations(nodes: readonly string[]): Promise<void> {
    const field = this.#field;
    const digestAt = ({ seal }: SimulatedNode) => seal?.records?.status.digest;
    const findLacking = () =>
      nodes.find((id) => digestAt(field.simulation.node(id)) !== digestAt(this.#observer));
    await field.waitUntil(() => findLacking() === undefined, REPLICATION_TIMEOUT_MS);
    const node = findLacking();
    if (node) field.fail('revocations spread', node, `${node} has not stored a revocation`);
  }

  #readState(): State {
    const replica = this.#observer.observed.replica();
    assert(replica, 'the observer has joined');
    return tentativeState(districtStateMachine, replica);
  }

  /** Submits a command, and waits until the nodes have stored it. Every command passes here. */
  async #submit(command: Command, settings: readonly Setting[]): Promise<void> {
    const [field, nodes] = [this.#field, this.#nodes];
    const { simulation, rule } = field;
    const entries = settings.map((one) => rule.ledger.submit(one, nodes, simulation.now()));
    const results: CommandOutcome[] = [];
    const identity = { requestId: field.createId('request'), by: { user: 'operator' } };
    this.#observer.submit({ ...identity, ...command }, (result) => results.push(result));
    await field.waitUntil(() => results.length > 0, 2 * COMMIT_TIMEOUT_MS, COMMIT_POLL_INTERVAL_MS);
    const [result = { outcome: 'unknown' } as const] = results;
    const failWith = (text: string) =>
      field.fail('commands are confirmed', nodes[0] ?? '', `${command.kind} ${text}`);
    if (result.outcome === 'unknown') return failWith('was not committed');
    if (result.outcome === 'refused') return failWith(`was refused: ${result.problems.join('; ')}`);
    simulation.invariants.orders.counts.committed += 1;
    const listLacking = () =>
      nodes.filter((id) => {
        const { disk, observed } = simulation.node(id);
        return Math.min(disk.lastIndex(), observed.replica()?.commit ?? 0) < result.index;
      });
    const isStored = () => listLacking().length === 0;
    if (!(await field.waitUntil(isStored, REPLICATION_TIMEOUT_MS, COMMIT_POLL_INTERVAL_MS))) {
      failWith(`was confirmed, but has not reached ${listLacking().join(', ')}`);
    }
    rule.ledger.share(nodes, entries);
  }
}
