/** Tests what a cabinet follows through a sequence of states that a leader presents. */
import { expect, test } from 'vitest';
import { emptyStoredState } from '../../actors/storage.ts';
import { CommandVerifier } from '../../actors/verification/command-verifier.ts';
import { admitDescription } from '../../actors/verification/description-verification.ts';
import { signCommand } from '../../actors/wire/command-signature.ts';
import { findAssignment } from '../../machines/description/description-choice.ts';
import type { Followed } from '../../machines/followed-commands.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { crossing } from '../cabinet/crossing.ts';
import { TestRoot } from '../runtime/keys/test-root.ts';

const root = new TestRoot('town');
const ann = root.createKeyring('ann', { role: 'person', commands: ['order'] });
const dark: Order = { intersection: 'x1', order: 'dark', requestId: 'a' };
const flash: Order = { intersection: 'x1', order: 'flash', requestId: 'b' };
const timed: Order = { ...flash, untilMs: 60_000, forMs: 60_000 };
const sign = (order: Order): Command => signCommand({ ...order, kind: 'order.give' }, ann);

const toState = (orders: Order[], commands: Command[]): State => {
  const writes = [{ target: ['order', 'x1', 'lamps'], version: [] }];
  const records = commands.map((command, k) => ({ id: `${k}`, command, writes }));
  const registers = { cluster: 'c', term: 1, count: 1, records, held: [], conflicts: [] };
  return { voters: [], members: [], orders, registers };
};

const createCabinet = (followed: Followed = { orders: [], ended: [] }) => {
  const seal = root.createKeyring('n1', { role: 'board' });
  const verifier = new CommandVerifier({
    cabinet: { node: 'n1', store: 's', intersection: 'x1' },
    stored: { ...emptyStoredState, followed },
    seal,
  });
  /** Returns the orders that the machine receives of a snapshot. */
  const present = (orders: Order[], commands = orders.map(sign), index = 10) => {
    const state = toState(orders, commands);
    const event = verifier.filter('orders', {
      type: 'replica.restored',
      index,
      term: 1,
      state,
      at: 0,
    });
    return (event.type === 'replica.restored' && event.state.orders) || [];
  };
  return { seal, verifier, present };
};

test.each<[string, Order]>([
  ['kind', { ...timed, order: 'dark' }],
  ['end', { ...timed, untilMs: 61_000 }],
  ['request id', { ...timed, requestId: 'c' }],
])('a signed command yields no order with another %s', (_, order) => {
  expect(createCabinet().present([order], [sign(timed)])).toMatchObject([timed]);
});

test('a command for another intersection yields no order here', () => {
  expect(createCabinet().present([dark], [sign({ ...dark, intersection: 'x2' })])).toEqual([]);
});

test('a leader can neither lengthen the countdown of an order nor start it again', () => {
  const { present } = createCabinet();
  for (const forMs of [1e9, 59_000])
    expect(present([{ ...timed, forMs }], [sign(timed)])).toEqual([timed]);
  const remainder = { ...timed, forMs: 5_000 };
  expect(createCabinet().present([remainder], [sign(timed)])).toEqual([remainder]);
});

test('an unsigned order cannot hide behind a signed one that suspends it', () => {
  const { present } = createCabinet();
  expect(present([{ ...timed, suspended: [dark] }], [sign(timed)])).toEqual([timed]);
});

test('an order that a merge has outranked may return, but one that was replaced may not', () => {
  const [merged, replaced] = [createCabinet(), createCabinet()];
  for (const { present } of [merged, replaced]) present([flash]);
  merged.present([dark], [sign(dark), sign(flash)]);
  replaced.present([dark]);
  expect([merged.present([flash]), replaced.present([flash])]).toEqual([[flash], [dark]]);
});

test('a refused order ends neither the order that it replaces nor one that it outranks', () => {
  const unsigned = { ...dark, requestId: 'unsigned' };
  const { present } = createCabinet();
  present([flash]);
  expect([present([unsigned], []), present([unsigned], []), present([])]).toEqual([
    [flash],
    [flash],
    [],
  ]);
  expect(createCabinet().present([unsigned], [sign(flash)])).toMatchObject([flash]);
});

test('a log that a power cut has shortened ends no order', () => {
  const before = createCabinet();
  before.present([dark]);
  const [stored] = before.verifier.takeWrite() ?? [];
  const { present } = createCabinet(stored?.value as Followed);
  expect(present([], [], 9)).toEqual([]);
  expect(present([dark], [], 10)).toEqual([dark]);
});

test('a malformed command in a snapshot is ignored', () => {
  const malformed = Object.assign(sign(dark), { alsoAt: 5 });
  expect(createCabinet().present([dark], [malformed])).toEqual([]);
});

test('a refused order is judged again when its grant arrives', () => {
  const { seal, verifier, present } = createCabinet();
  const grant = `${ann.keyPair?.public}~`;
  const signed = sign(dark);
  const command = { ...signed, by: { ...('by' in signed && signed.by), grant } };
  expect(present([dark], [command])).toEqual([]);
  seal.registry.add(ann.holder?.chain ?? []);
  expect(verifier.reconsider()).toMatchObject([{ type: 'replica.restored' }]);
  expect(verifier.findings.refusedOrders).toEqual([]);
});

test('a state that omits the intersection holds a cabinet to its own description', () => {
  const intersection = { ...crossing(), id: 'x1' };
  const { verifier } = createCabinet({ orders: [], ended: [], description: { intersection } });
  const position = { index: 1, term: 1, at: 0 };
  const event = verifier.filter('description', {
    type: 'replica.restored',
    ...position,
    state: toState([], []),
  });
  expect(event.type === 'replica.restored' && findAssignment(event.state, 'n1', 'x1')).toBe(
    intersection,
  );
});

test('a change that no register records counts as a file, so the migration voids nothing', () => {
  const intersection = { ...crossing(), id: 'x1' };
  const cabinet = { node: 'n1', store: 's' };
  const change = { id: 'old', from: '0123456789abcdef' };
  const command: Command = { kind: 'district.admit', ...cabinet, intersection, links: [], change };
  const admit = (isRecorded: boolean) =>
    admitDescription(
      intersection,
      { ...cabinet, intersection: 'x1' },
      { orders: [], ended: [] },
      {
        commands: [command],
        records: isRecorded ? [{ id: 'old', command, writes: [] }] : [],
        isAuthorised: () => false,
        isEnforced: false,
      },
    );
  expect([admit(false), admit(true)]).toEqual([{ intersection }, { intersection, command }]);
});
