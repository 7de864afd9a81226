/**
 * An order from the centre counts once, in the district and within the time that its operator has
 * signed. Everything else is refused, with its reason.
 */
import { describe, expect, test } from 'vitest';
import {
  LIFETIME_MS_MAX,
  OrderDesk,
  type Ordered,
  orderWord,
  type SignedOrder,
} from '../../../integrations/nats/order-desk.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import {
  type KeyFile,
  keySetOf,
  limitedKeyFile,
  newDistrictKey,
  newOperatorKey,
} from '../../../runtime/keys/key-file.ts';
import { Keyring } from '../../../transport/keyring.ts';

const operators: KeyFile = { district: [newDistrictKey('seal')], operator: newOperatorKey() };
const ring = (file: KeyFile, district = 'town') => new Keyring(district, keySetOf(file));
const operator = ring(operators);
const limited = (limits: OperatorLimits) => ring(limitedKeyFile(operators, limits));
const gateway = limited({ commands: ['order', 'plan', 'preempt', 'acknowledge'] });
const nodes = ring({
  district: operators.district,
  operator: { public: operators.operator?.public ?? '' },
});

const flash: Command = { kind: 'order.give', intersection: 'a3', order: 'flash' };
const call = { id: 'a1/W', intersection: 'a1', group: 'W', forS: 60 };
const state: State = { voters: [], members: [], preemptions: [call] };

const deskOf = (keys: Keyring | undefined, isOpen = false) => {
  let given = 0;
  return new OrderDesk({ district: 'town', keys, isOpen, nonce: () => `n${++given}` });
};

const signed = (
  by: Keyring | undefined,
  number: string,
  { command = flash, district = 'town', lifetimeMs = 10_000 }: Partial<SignedOrder> = {},
): SignedOrder => {
  const order = { id: 'q', gateway: 'g', number, district, lifetimeMs, command };
  if (!by) return order;
  const { grant } = by;
  return { ...order, proof: by.signed(orderWord(order)), ...(grant !== undefined && { grant }) };
};

/** What a new desk says to an order that comes `afterMs` after its number. */
const answerTo = (order: (number: string) => SignedOrder, afterMs = 100) => {
  const desk = deskOf(gateway);
  const number = desk.number(1_000) ?? '';
  return desk.refusal(order(number), { nowMs: 1_000 + afterMs, state });
};

describe('an order from the centre', () => {
  test('counts once', () => {
    const desk = deskOf(gateway);
    const order = signed(operator, desk.number(0) ?? '');
    expect(desk.refusal(order, { nowMs: 10, state })).toBeUndefined();
    expect(desk.refusal(order, { nowMs: 20, state })).toContain('said before');
  });

  const refused: [string, ReturnType<typeof answerTo>, string][] = [
    ['with a number of its own', answerTo(() => signed(operator, 'mine')), 'number is not good'],
    [
      'for another district',
      answerTo((number) => signed(ring(operators, 'village'), number, { district: 'village' })),
      'it is for village, and this is town',
    ],
    [
      'for another district, which was changed to this one',
      answerTo((number) => ({
        ...signed(ring(operators, 'village'), number, { district: 'village' }),
        district: 'town',
      })),
      'no operator of town has signed it',
    ],
    [
      'after its lifetime',
      answerTo((number) => signed(operator, number), 12_000),
      'it came after 12 s, and was good for 10 s',
    ],
    [
      'whose lifetime was made longer',
      answerTo((number) => ({ ...signed(operator, number), lifetimeMs: 20_000 }), 12_000),
      'no operator of town has signed it',
    ],
    [
      'that was changed',
      answerTo((number) => ({
        ...signed(operator, number),
        command: { ...flash, order: 'dark' } as Command,
      })),
      'no operator of town has signed it',
    ],
    [
      'of somebody else’s key',
      answerTo((number) => signed(ring({ ...operators, operator: newOperatorKey() }), number)),
      'no operator of town has signed it',
    ],
    ['without a signature', answerTo((number) => signed(undefined, number)), 'signed orders only'],
    [
      'that only nodes give',
      answerTo((number) =>
        signed(operator, number, { command: { kind: 'district.dismiss', node: 'n1' } }),
      ),
      'district.dismiss is nothing that operators order',
    ],
  ];
  test.each(refused)('%s is refused, with the reason', (_, answer, reason) => {
    expect(answer).toContain(reason);
  });

  test('that is refused for its signature leaves the number to whoever has it', () => {
    const desk = deskOf(gateway);
    const number = desk.number(0) ?? '';
    const order = signed(operator, number);
    expect(desk.refusal({ ...order, lifetimeMs: 1 }, { nowMs: 1, state })).toContain('no operator');
    expect(desk.refusal(order, { nowMs: 2, state })).toBeUndefined();
  });

  test.each<[Ordered, string | undefined]>([
    [{ kind: 'preempt.call', ...call }, undefined],
    [{ kind: 'preempt.clear', id: 'a1/W' }, undefined],
    [{ kind: 'preempt.call', ...call, intersection: 'a2' }, 'may order nothing at a2'],
    [flash, 'order.give is not among what this key may order (preempt)'],
    [{ kind: 'alarm.acknowledge', about: 'n1', by: 'ann' }, 'may not acknowledge'],
  ])('of a key with limits keeps them: %o', (command, reason) => {
    const ann = limited({ commands: ['preempt'], intersections: ['a1'] });
    const answer = answerTo((number) => signed(ann, number, { command }));
    if (reason === undefined) expect(answer).toBeUndefined();
    else expect(answer).toContain(reason);
  });

  test('of a key with limits may not end calls elsewhere', () => {
    const ann = limited({ commands: ['preempt'], intersections: ['a2'] });
    const command: Command = { kind: 'preempt.clear', id: 'a1/W' };
    expect(answerTo((number) => signed(ann, number, { command }))).toContain('nothing at a1');
  });
});

describe('a gateway', () => {
  test('refuses what its own key may not order, and says whose key it is', () => {
    const command: Ordered = { kind: 'priority.call', ...call };
    expect(answerTo((number) => signed(operator, number, { command }))).toContain(
      'the gateway of town has a key that does not suffice: priority.call',
    );
  });

  test('says what it needs to take orders', () => {
    expect(deskOf(undefined).objection(true)).toContain('--unsigned-orders');
    expect(deskOf(nodes).objection(true)).toContain('greenwave key limit');
    expect(deskOf(gateway).objection(false)).toContain('--key-file');
    expect(deskOf(gateway).objection(true)).toBeUndefined();
  });

  test('without keys takes unsigned orders only if it was told to, and each once', () => {
    const desk = deskOf(undefined, true);
    const order = signed(undefined, desk.number(0) ?? '');
    expect(desk.refusal(order, { nowMs: 1, state })).toBeUndefined();
    expect(desk.refusal(order, { nowMs: 2, state })).toContain('said before');
    const closed = deskOf(undefined);
    const other = signed(undefined, closed.number(0) ?? '');
    expect(closed.refusal(other, { nowMs: 1, state })).toContain('anybody could order');
  });

  test('gives no more numbers than it can remember, until the first are too old', () => {
    const desk = deskOf(gateway);
    const given = Array.from({ length: 10_001 }, () => desk.number(0));
    expect(given.filter((number) => number === undefined)).toHaveLength(1);
    expect(desk.number(LIFETIME_MS_MAX)).toBeUndefined();
    expect(desk.number(LIFETIME_MS_MAX + 1)).toBeDefined();
    const old = signed(operator, given[0] ?? '');
    expect(desk.refusal(old, { nowMs: LIFETIME_MS_MAX + 2, state })).toContain('not good');
  });
});
