/** Shows that a node refuses what a limited key of an operator may not order. */
import { expect, test } from 'vitest';
import { encode } from '../../../protocol/cluster/codec.ts';
import { ALL, type Message } from '../../../protocol/cluster/event.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import {
  keySetOf,
  limitedKeyFile,
  newDistrictKey,
  newOperatorKey,
} from '../../../runtime/keys/key-file.ts';
import { Keyring } from '../../../transport/keyring.ts';
import { announce, inGroup, sender } from './wire-fixture.ts';

const limits: OperatorLimits = { commands: ['plan', 'order', 'priority'], intersections: ['x1'] };
const plan = (...ids: string[]) => ({
  id: 'rush',
  cycleS: 60,
  intersections: ids.map((id) => ({ id, offsetS: 0, splits: [{ stage: 'a', splitS: 60 }] })),
});
const call = { id: 'c', group: 'a', forS: 10 };
const propose = (command: object) =>
  ({ type: 'replica.propose', ticket: 1, command }) as unknown as Message;
const reply = { host: '127.0.0.1', port: 1 };
const seen: Message = { type: 'node.acknowledge', district: 'town', about: 'x1', by: 'ann', reply };

test.each([
  ['a plan for its intersection', propose({ kind: 'plan.adopt', plan: plan('x1') }), undefined],
  [
    'a plan for others too',
    propose({ kind: 'plan.adopt', plan: plan('x1', 'x2') }),
    'nothing at x2',
  ],
  ['an order', propose({ kind: 'order.give', intersection: 'x1', order: 'flash' }), undefined],
  [
    'the end of orders elsewhere',
    propose({ kind: 'order.end', intersection: 'x2' }),
    'nothing at x2',
  ],
  ['priority', propose({ kind: 'priority.call', ...call, intersection: 'x1' }), undefined],
  [
    'preemption',
    propose({ kind: 'preempt.call', ...call, intersection: 'x1' }),
    'preempt.call is not',
  ],
  [
    'the end of a timing change',
    propose({ kind: 'contract.withdraw', next: '0'.repeat(16) }),
    'contract.withdraw is not',
  ],
  ['what every node may say', propose({ kind: 'preempt.clear', id: 'c' }), undefined],
  ['who sees to an alarm', seen, 'may not acknowledge'],
])('%s', async (_, message, reason) => {
  const { public: verifies, private: signs } = newOperatorKey();
  const operators = {
    district: [newDistrictKey('seal')],
    operator: { public: verifies, private: signs },
  };
  const ringOf = (file: Parameters<typeof keySetOf>[0]) => new Keyring('town', keySetOf(file));
  const world = await inGroup({}, ringOf({ ...operators, operator: { public: verifies } }));
  world.take({ type: 'wire.send', to: ALL, message: announce() });
  const limited = ringOf(limitedKeyFile(operators, limits));
  // A connection proves by itself that its sender runs.
  const bytes = limited.seal(encode(message, sender({ counter: 3_000_000 })), 'operator');
  world.ears[0]?.port.sendOne({ host: '10.0.0.0', port: 6000 }, bytes);
  world.run();
  const refused = world.delivered.filter(({ type }) => type === 'wire.refused');
  if (reason === undefined) {
    expect(refused).toEqual([]);
    expect(world.delivered).toContainEqual(
      expect.objectContaining({ type: message.type, from: 'n2' }),
    );
  } else expect(refused).toMatchObject([{ reason: expect.stringContaining(reason) }]);
});
