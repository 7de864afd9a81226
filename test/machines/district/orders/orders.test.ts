/**
 * Tests which operator overrides are active at an intersection, including after a restart, a clock
 * correction or the restoration of an older snapshot.
 */
import { describe, expect, test } from 'vitest';
import { ordersMachine } from '../../../../machines/district/orders/orders.ts';
import { recoverOrders } from '../../../../machines/district/orders/stored-orders.ts';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../../protocol/district/log/operator-orders.ts';
import { MachineRunner } from '../../machine-runner.ts';
import { crossroads } from '../../signals/signal-control/two-stage-intersection.ts';

const NOON_MS = 1_800_000_000_000;
const intersectionId = crossroads.id;
const admit: Command = {
  kind: 'district.admit',
  node: crossroads.node ?? '',
  store: 's',
  intersection: crossroads,
  links: [],
};
const flash: Command = { kind: 'order.give', intersection: intersectionId, order: 'flash' };
const until = (untilMs: number): Command => ({ ...flash, untilMs });
const state = (...commands: readonly Command[]): State =>
  commands.reduce<State>(apply, { voters: [], members: [] });

const orderChanges = (emitted: readonly Emitted[]): string[] =>
  emitted.flatMap((event) =>
    event.type === 'orders.changed' ? [event.orders.map(({ order }) => order).join(' ')] : [],
  );

const none = { orders: [], index: 0, term: 0 };

/** Starts the machine for operator overrides (`orders`) with the wall clock at noon. */
const startNode = (stored = none as ReturnType<typeof recoverOrders>) => {
  const runner = new MachineRunner(ordersMachine, { intersection: crossroads, stored });
  let wallMs = NOON_MS;
  /**
   * Responds to every request for the time of day, and returns all events that the machine emits.
   */
  const answerClockRequests = (emitted: readonly Emitted[]): Emitted[] => {
    if (!emitted.some(({ type }) => type === 'clock.ask')) return [...emitted];
    const answer = { type: 'clock.told', minute: 0, wallMs: wallMs + runner.nowMs } as const;
    return [...emitted, ...answerClockRequests(runner.send(answer))];
  };
  const committed = (index: number, after: State, command: Command, term = 1) =>
    answerClockRequests(
      runner.send({ type: 'replica.committed', index, term, command, state: after }),
    );
  const pass = (ms: number) => {
    const emitted: Emitted[] = [];
    for (let k = 0; k < ms / 1000; k += 1) emitted.push(...answerClockRequests(runner.pass(1000)));
    return emitted;
  };
  const first = answerClockRequests(runner.send({ type: 'membership.settled' }));
  return {
    runner,
    committed,
    pass,
    first,
    correct: (byMs: number) => {
      wallMs += byMs;
    },
  };
};

describe('an operator order', () => {
  test('without an end time stays active until it is ended', () => {
    const node = startNode();
    expect(orderChanges(node.committed(1, state(admit, flash), flash))).toEqual(['flash']);
    expect(orderChanges(node.pass(3600))).toEqual([]);
    const end: Command = { kind: 'order.end', intersection: intersectionId };
    expect(orderChanges(node.committed(2, state(admit, flash, end), end))).toEqual(['']);
  });

  test('an override expires after its duration even without a quorum, and the node then proposes its removal', () => {
    const node = startNode();
    const order = until(NOON_MS + 90_000);
    node.committed(1, state(admit, order), order);
    expect(orderChanges(node.pass(89_000))).toEqual([]);
    const emitted = node.pass(2000);
    expect(orderChanges(emitted)).toEqual(['']);
    const command = { ...order, kind: 'order.end' };
    expect(emitted).toContainEqual(expect.objectContaining({ type: 'replica.request', command }));
  });

  test('lasts for its duration although the clock jumps', () => {
    const node = startNode();
    const order = until(NOON_MS + 600_000);
    node.committed(1, state(admit, order), order);
    node.correct(300_000);
    expect(orderChanges(node.pass(599_000))).toEqual([]);
    expect(orderChanges(node.pass(2_000))).toEqual(['']);
  });

  test('survives a restart, and an older snapshot does not interrupt it', () => {
    const entries = [admit, flash].map((command) => ({ term: 3, command }));
    const node = startNode(recoverOrders({ base: null, first: 1, entries }, crossroads));
    expect(orderChanges(node.first)).toEqual(['flash']);
    const older = state(admit);
    expect(
      orderChanges(node.runner.send({ type: 'replica.restored', index: 1, term: 3, state: older })),
    ).toEqual([]);
    expect(orderChanges(node.committed(2, state(admit, flash), flash, 3))).toEqual([]);
  });

  test('that was never committed ends when the node follows a newer leader', () => {
    const entries = [admit, flash].map((command) => ({ term: 3, command }));
    const node = startNode(recoverOrders({ base: null, first: 1, entries }, crossroads));
    const open: Command = { kind: 'term.open', leader: 'x' };
    expect(orderChanges(node.committed(2, state(admit, open), open, 4))).toEqual(['']);
  });
});

describe('the replicated state', () => {
  const kinds = ({ orders = [] }: State) => orders.map(({ order, of }) => [order, of].join(' '));
  const give = (order: Order['order'], rest: Partial<Order> = {}): Command => ({
    kind: 'order.give',
    intersection: intersectionId,
    order,
    ...rest,
  });
  const force = (of: string) => give('sensor', { of, on: true, untilMs: 1 });

  test('holds one order for the lamp mode, and one for each forced item', () => {
    const stage = give('stage', { of: 'A' });
    const after = state(admit, flash, force('a'), stage, force('b'), give('fixed'), force('a'));
    expect(kinds(after)).toEqual(['stage A', 'sensor b', 'fixed ', 'sensor a']);
  });

  test('the replicated state keeps the overrides of a node that shuts down gracefully, because the node may only be restarting', () => {
    const goodbye: Command = { kind: 'district.dismiss', node: crossroads.node ?? '' };
    expect(kinds(state(admit, flash, goodbye))).toEqual(['flash ']);
  });

  test('removes an expired order, but not a newer order that replaced it', () => {
    const end: Command = {
      kind: 'order.end',
      intersection: intersectionId,
      order: 'flash',
      untilMs: 5,
    };
    expect(kinds(state(admit, until(5), end))).toEqual([]);
    expect(validateCommand(state(admit, until(5), until(6)), end)).toEqual([
      `no active flash override at ${intersectionId}`,
    ]);
  });

  test.each([
    [
      'an unknown intersection',
      { ...flash, intersection: 'y' },
      'no intersection y in this district',
    ],
    ['a stage order without a stage', give('stage'), 'specify the stage: '],
    ['an unknown stage', give('stage', { of: 'x' }), 'no stage x at '],
    ['an unknown input', give('input', { of: 'x', on: true, untilMs: 1 }), 'no input x at '],
    [
      'a forced value without an end time',
      give('sensor', { of: 'x', on: true }),
      'requires an end time',
    ],
  ] as const)('rejects %s with a specific message', (_, command, text) => {
    expect(validateCommand(state(admit), command as Command).join('; ')).toContain(text);
  });
});

test('the overrides that a repair has added apply until the log reaches them, and are then removed', () => {
  const stored = { orders: state(admit, flash).orders ?? [], index: 3, term: 1 };
  const input = { intersection: crossroads, stored, hasAdded: true };
  const runner = new MachineRunner(ordersMachine, input);
  const commit = (index: number, after: State) =>
    runner.send({ type: 'replica.committed', index, term: 1, command: admit, state: after });
  expect(orderChanges(runner.send({ type: 'membership.settled' }))).toEqual(['flash']);
  expect(commit(2, state(admit))).toEqual([]);
  expect(commit(3, state(admit, flash))).toMatchObject([
    { type: 'storage.write', puts: [{ key: 'added', value: null }] },
  ]);
  expect(commit(4, state(admit, flash))).toEqual([]);
});
