/**
 * Tests that an operator command from the control centre is accepted only once, and only for the
 * district and validity period that the operator signed. Every other command is rejected with a
 * reason.
 */
import { describe, expect, test } from 'vitest';
import {
  buildSignedText,
  LIFETIME_MS_MAX,
  OrderAuthoriser,
  type RemoteCommand,
  type SignedOrder,
} from '../../../gateways/city/order-authoriser.ts';
import { SHARED_KEY } from '../../../protocol/cluster/key-records.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { newKeyPair } from '../../../runtime/keys/holders/key-pair.ts';
import {
  buildLimitedKeyFile,
  type KeyFile,
  newDistrictKey,
  toKeySet,
} from '../../../runtime/keys/shared/shared-key-file.ts';
import { SampleKeys } from '../../../tools/sample-keys.ts';

const operators: KeyFile = { district: [newDistrictKey('seal')], operator: newKeyPair() };
const ring = (file: KeyFile, district = 'town') => new Keyring(district, toKeySet(file));
const operator = ring(operators);
const limited = (limits: OperatorLimits) => ring(buildLimitedKeyFile(operators, limits));
const gateway = limited({ commands: ['order', 'plan', 'preempt', 'acknowledge'] });
const nodes = ring({
  district: operators.district,
  operator: { public: operators.operator?.public ?? '' },
});

const flash: Command = { kind: 'order.give', intersection: 'a3', order: 'flash' };
const call = { id: 'a1/W', intersection: 'a1', group: 'W', forS: 60 };
const state: State = { voters: [], members: [], preemptions: [call] };

const wallMs = Date.UTC(2030, 0, 1);

const createValidator = (keys: Keyring | undefined, isOpen = false) => {
  let issued = 0;
  return new OrderAuthoriser({
    district: 'town',
    keys,
    acceptsUnsignedOrders: isOpen,
    nonce: () => `n${++issued}`,
  });
};

const signed = (
  by: Keyring | undefined,
  number: string,
  { command = flash, district = 'town', lifetimeMs = 10_000 }: Partial<SignedOrder> = {},
): SignedOrder => {
  const order = { id: 'q', gateway: 'g', number, district, lifetimeMs, command };
  if (!by) return order;
  const { grant } = by;
  return {
    ...order,
    proof: by.signText(buildSignedText(order)),
    ...(grant !== undefined && { grant }),
  };
};

/**
 * Returns the reason why a new gateway rejects an operator command that arrives `afterMs` after its
 * nonce was issued, or undefined if the command is accepted.
 */
const rejectionOf = (order: (number: string) => SignedOrder, afterMs = 100) => {
  const validator = createValidator(gateway);
  const number = validator.issueNonce(1_000) ?? '';
  return validator.checkOrder(order(number), { nowMs: 1_000 + afterMs, wallMs, state });
};

describe('an order from the control centre', () => {
  test('is accepted only once', () => {
    const validator = createValidator(gateway);
    const order = signed(operator, validator.issueNonce(0) ?? '');
    expect(validator.checkOrder(order, { nowMs: 10, wallMs, state })).toBeUndefined();
    expect(validator.checkOrder(order, { nowMs: 20, wallMs, state })).toContain('replayed command');
  });

  const rejections: [string, ReturnType<typeof rejectionOf>, string][] = [
    [
      'with a nonce that the gateway did not issue',
      rejectionOf(() => signed(operator, 'mine')),
      'unknown nonce',
    ],
    [
      'for another district',
      rejectionOf((number) => signed(ring(operators, 'village'), number, { district: 'village' })),
      'the command is addressed to village, but this district is town',
    ],
    [
      'signed for another district and readdressed to this one',
      rejectionOf((number) => ({
        ...signed(ring(operators, 'village'), number, { district: 'village' }),
        district: 'town',
      })),
      'no valid signature from an operator of town',
    ],
    [
      'that arrives after its lifetime',
      rejectionOf((number) => signed(operator, number), 12_000),
      'it arrived after 12 s, but its lifetime was 10 s',
    ],
    [
      'whose lifetime was extended after signing',
      rejectionOf((number) => ({ ...signed(operator, number), lifetimeMs: 20_000 }), 12_000),
      'no valid signature from an operator of town',
    ],
    [
      'whose command was modified after signing',
      rejectionOf((number) => ({
        ...signed(operator, number),
        command: { ...flash, order: 'dark' } as Command,
      })),
      'no valid signature from an operator of town',
    ],
    [
      'signed with an unknown key',
      rejectionOf((number) => signed(ring({ ...operators, operator: newKeyPair() }), number)),
      'no valid signature from an operator of town',
    ],
    [
      'without a signature',
      rejectionOf((number) => signed(undefined, number)),
      'accepts only signed commands',
    ],
    [
      'with a command that only nodes may issue',
      rejectionOf((number) =>
        signed(operator, number, { command: { kind: 'term.open', leader: 'n1' } }),
      ),
      'term.open is not an operator command',
    ],
  ];
  test.each(rejections)('%s is rejected with a reason', (_, rejection, reason) => {
    expect(rejection).toContain(reason);
  });

  test('with an invalid signature does not consume the nonce', () => {
    const validator = createValidator(gateway);
    const number = validator.issueNonce(0) ?? '';
    const order = signed(operator, number);
    expect(
      validator.checkOrder({ ...order, lifetimeMs: 1 }, { nowMs: 1, wallMs, state }),
    ).toContain('no valid signature from an operator');
    expect(validator.checkOrder(order, { nowMs: 2, wallMs, state })).toBeUndefined();
  });

  test.each<[RemoteCommand, string | undefined]>([
    [{ kind: 'preempt.call', ...call }, undefined],
    [{ kind: 'preempt.clear', id: 'a1/W' }, undefined],
    [{ kind: 'preempt.call', ...call, intersection: 'a2' }, 'may not issue commands for a2'],
    [flash, 'this key may not issue order.give (allowed: preempt)'],
    [{ kind: 'alarm.acknowledge', about: 'n1', by: 'ann' }, 'may not acknowledge'],
  ])('signed with a restricted key is checked against the restrictions: %o', (command, reason) => {
    const ann = limited({ commands: ['preempt'], intersections: ['a1'] });
    const rejection = rejectionOf((number) => signed(ann, number, { command }));
    if (reason === undefined) expect(rejection).toBeUndefined();
    else expect(rejection).toContain(reason);
  });

  test('signed with a restricted key cannot clear a preemption at another intersection', () => {
    const ann = limited({ commands: ['preempt'], intersections: ['a2'] });
    const command: Command = { kind: 'preempt.clear', id: 'a1/W' };
    expect(rejectionOf((number) => signed(ann, number, { command }))).toContain(
      'may not issue commands for a1',
    );
  });
});

describe('a gateway', () => {
  test('rejects a command that its own key does not permit, and names its key as the cause', () => {
    const command: RemoteCommand = { kind: 'priority.call', ...call };
    expect(rejectionOf((number) => signed(operator, number, { command }))).toContain(
      'the key of the gateway of town does not permit this command: this key may not issue priority.call',
    );
  });

  test('reports which key or option is missing when it cannot accept orders', () => {
    expect(createValidator(undefined).findObjection(true)).toContain('--unsigned-orders');
    expect(createValidator(nodes).findObjection(true)).toContain('greenwave key limit');
    expect(createValidator(gateway).findObjection(false)).toContain('--key-file');
    expect(createValidator(gateway).findObjection(true)).toBeUndefined();
  });

  test('without keys accepts unsigned orders only if they are enabled, and each only once', () => {
    const validator = createValidator(undefined, true);
    const order = signed(undefined, validator.issueNonce(0) ?? '');
    expect(validator.checkOrder(order, { nowMs: 1, wallMs, state })).toBeUndefined();
    expect(validator.checkOrder(order, { nowMs: 2, wallMs, state })).toContain('replayed command');
    const closed = createValidator(undefined);
    const other = signed(undefined, closed.issueNonce(0) ?? '');
    expect(closed.checkOrder(other, { nowMs: 1, wallMs, state })).toContain(
      'has no operator key, so its gateway is read-only',
    );
  });

  test('stops issuing nonces at the limit, until the oldest nonces expire', () => {
    const validator = createValidator(gateway);
    const issued = Array.from({ length: 10_001 }, () => validator.issueNonce(0));
    expect(issued.filter((number) => number === undefined)).toHaveLength(1);
    expect(validator.issueNonce(LIFETIME_MS_MAX)).toBeUndefined();
    expect(validator.issueNonce(LIFETIME_MS_MAX + 1)).toBeDefined();
    const old = signed(operator, issued[0] ?? '');
    expect(validator.checkOrder(old, { nowMs: LIFETIME_MS_MAX + 2, wallMs, state })).toContain(
      'unknown nonce',
    );
  });
});

test('the audit data names the verified key, whatever the client claims', () => {
  const by = { user: 'ann', signer: 'somebody', key: 'somebody', via: 'rsmp' };
  const order = signed(operator, 'n1', { command: { ...flash, by } });
  expect(createValidator(gateway).identifyAuthor(order)).toEqual({
    user: 'ann',
    via: 'nats',
    signer: 'operator',
  });
  expect(createValidator(undefined, true).identifyAuthor(order)).toEqual({
    user: 'ann',
    via: 'nats',
  });
});

test.each([
  [['order'], '(acknowledgement)', false],
  [['acknowledge'], '(acknowledgement)', true],
  [['acknowledge'], call.id, false],
] as const)(
  'a key for %j may record an acknowledgement with id %s: %s',
  (commands, id, isAllowed) => {
    const command = { kind: 'preempt.clear', id, acknowledges: 'a1' } as const;
    const key = limited({ commands: [...commands] });
    expect(rejectionOf((number) => signed(key, number, { command })) === undefined).toBe(isAllowed);
  },
);

describe("with holders' keys", () => {
  const town = new SampleKeys('town');
  const person = (fields = {}) =>
    town.keyring('ann', { role: 'person', commands: ['order'], ...fields });
  const createGateway = () =>
    town.migrate(town.sharedKeyring(), 'city', { role: 'gateway', commands: ['order'] });

  test.each([
    ['an administrator', town.keyring('admin'), [], undefined],
    ['a person whom the gateway has never seen', person(), [], undefined],
    ['a person whose key is about to expire', person({ expiresMs: wallMs + 1 }), [], undefined],
    ['the shared operator key', town.sharedKeyring('operator'), [], undefined],
    ['the disabled operator key', town.sharedKeyring('operator'), [SHARED_KEY], 'no valid sig'],
    ['an expired key', person({ expiresMs: wallMs }), [], 'the key of ann expired at 2030-01-01'],
    ['a revoked key', person(), ['ann'], 'the key of ann is revoked'],
    ['a key without the permission', person({ commands: ['plan'] }), [], 'may not issue order'],
    ['a key for another intersection', person({ intersections: ['a1'] }), [], 'only for a1'],
    ['a board', town.keyring('n1'), [], 'no valid signature'],
    ['the root', town.keyring('root'), [], 'allowed: nothing'],
    ['another root', new SampleKeys('town', 'other').keyring('admin'), [], 'no valid signature'],
  ])('a command of %s is judged by its key', (_, by, revoked, reason) => {
    const keys = createGateway();
    keys.registry.add(revoked.map((name) => town.revocation(name)));
    const validator = createValidator(keys);
    const order = signed(by, validator.issueNonce(0) ?? '');
    expect(validator.checkOrder(order, { nowMs: 0, wallMs, state })).toEqual(
      reason && expect.stringContaining(reason),
    );
  });

  test("the audit data names the signer's key", () => {
    const author = createValidator(createGateway()).identifyAuthor(signed(person(), 'n1'));
    expect(author).toEqual({ via: 'nats', signer: 'ann' });
  });

  test('a gateway without permissions is read-only', () => {
    const keys = town.keyring('city', { role: 'gateway' });
    expect(createValidator(keys).findObjection(true)).toContain('read-only');
  });
});
