/** Tests what a cabinet follows through a sequence of states that a leader presents. */
import { expect, test } from 'vitest';
import {
  listFindings,
  reconsider,
  startVerifier,
  stepVerifier,
} from '../../actors/district/command-verification/command-verifier.ts';
import { admitDescription } from '../../actors/district/command-verification/description-verification.ts';
import { readKeys } from '../../actors/district/node/verifier-wiring.ts';
import { signCommand } from '../../actors/district/wire/command-signature.ts';
import { emptyStoredState } from '../../actors/io/storage.ts';
import { findAssignment } from '../../machines/district/description/description-choice.ts';
import type { Followed } from '../../machines/district/orders/followed-commands.ts';
import type { Write } from '../../protocol/cluster/requests.ts';
import type { BusEvent } from '../../protocol/district/events/event.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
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
  const file = { ...crossing(), id: 'x1' };
  const agreed = { intersection: file, index: 0, term: 0, doubt: 'unverified' } as const;
  const cabinet = { node: 'n1', store: 's', intersection: 'x1' };
  const stored = { ...emptyStoredState, followed };
  let { verifier } = startVerifier({ cabinet, stored, agreed, file }, readKeys(seal));
  const writes: Write[] = [];
  /** The values of `verifier.changed`. */
  const waits: boolean[] = [];
  const step = (received: BusEvent) => {
    const { next, event, emits } = stepVerifier(verifier, received, readKeys(seal));
    verifier = next;
    for (const emitted of emits) {
      if (emitted.type === 'storage.write') writes.push(emitted);
      if (emitted.type === 'verifier.changed') waits.push(emitted.hasUnverifiedOrder);
    }
    return event;
  };
  /** Returns the orders that the machine receives of a snapshot. */
  const present = (orders: Order[], commands = orders.map(sign), index = 10) => {
    const state = toState(orders, commands);
    const event = step({ type: 'replica.restored', index, term: 1, state, at: 0 });
    return (event.type === 'replica.restored' && event.state.orders) || [];
  };
  const readStore = () => writes.at(-1)?.puts[0]?.value as Followed;
  return { seal, step, present, waits, readStore, read: () => verifier };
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
  const { present } = createCabinet(before.readStore());
  expect(present([], [], 9)).toEqual([]);
  expect(present([dark], [], 10)).toEqual([dark]);
});

test('a malformed command in a snapshot is ignored', () => {
  const malformed = Object.assign(sign(dark), { alsoAt: 5 });
  expect(createCabinet().present([dark], [malformed])).toEqual([]);
});

test('a refused order is judged again when its grant arrives', () => {
  const { seal, read, present } = createCabinet();
  const grant = `${ann.keyPair?.public}~`;
  const signed = sign(dark);
  const command = { ...signed, by: { ...('by' in signed && signed.by), grant } };
  expect(present([dark], [command])).toEqual([]);
  seal.registry.add(ann.holder?.chain ?? []);
  const { next, repeats, emits } = reconsider(read(), readKeys(seal));
  expect(repeats).toMatchObject([{ type: 'replica.restored', state: { orders: [dark] } }]);
  expect(listFindings(next, readKeys(seal)).refusedOrders).toEqual([]);
  expect(emits).toContainEqual({ type: 'verifier.changed', hasUnverifiedOrder: false });
});

test('a state that omits the intersection holds a cabinet to its own description', () => {
  const intersection = { ...crossing(), id: 'x1' };
  const { step } = createCabinet({ orders: [], ended: [], description: { intersection } });
  const position = { index: 1, term: 1, at: 0 };
  const event = step({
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

const confirmed: Followed = {
  orders: [],
  ended: [],
  description: { intersection: { ...crossing(), id: 'x1' } },
};
const stage: Order = { intersection: 'x1', order: 'stage', of: 's1', requestId: 'c' };

test.each<[string, Followed | undefined, Order, boolean[]]>([
  ['a cabinet without a log waits for an unsigned dark order', undefined, dark, [true]],
  ['a cabinet without a log waits for an unsigned flash order', undefined, flash, [true]],
  ['a cabinet without a log ignores an unsigned stage order', undefined, stage, []],
  ['a cabinet with a log ignores an unsigned dark order', confirmed, dark, []],
])('%s', (_, followed, order, expected) => {
  const { present, waits } = createCabinet(followed);
  present([order], []);
  expect(waits).toEqual(expected);
});

test.each<[string, Order[], Command[], boolean[]]>([
  ['a valid order replaces it', [flash], [sign(flash)], [true, false]],
  ['it is ended', [], [], [true, false]],
  ['not when another unsigned order replaces it', [stage], [], [true]],
])('the wait for an unsigned order ends: %s', (_, orders, commands, expected) => {
  const { present, waits } = createCabinet();
  present([dark], []);
  present(orders, commands, 11);
  expect(waits).toEqual(expected);
});

test('the wait for an unsigned order is stored, and so is its end by a technician', () => {
  const first = createCabinet();
  first.present([dark], []);
  const second = createCabinet(first.readStore());
  second.step({ type: 'node.lossAccepted', at: 0 });
  const third = createCabinet(second.readStore());
  third.present([dark], []);
  expect([first.waits, second.waits, third.waits]).toEqual([[true], [false], []]);
});
