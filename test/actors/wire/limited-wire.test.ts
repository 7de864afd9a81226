/**
 * Tests that a node rejects commands that are outside the permissions of a restricted operator key.
 */
import { expect, test } from 'vitest';
import { encode } from '../../../protocol/cluster/codec.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import { buildAcknowledgementRecord } from '../../../protocol/district/log/preempt-clear.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { newKeyPair } from '../../../runtime/keys/holders/key-pair.ts';
import {
  buildLimitedKeyFile,
  newDistrictKey,
  toKeySet,
} from '../../../runtime/keys/shared/shared-key-file.ts';
import { announce, createWireInCluster, sender } from './wire-fixture.ts';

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
const acknowledgement: Message = {
  type: 'node.acknowledge',
  district: 'town',
  about: 'x1',
  by: 'ann',
  reply,
};

test.each([
  [
    'a plan for a permitted intersection is accepted',
    propose({ kind: 'plan.adopt', plan: plan('x1') }),
    undefined,
  ],
  [
    'a plan that includes other intersections is rejected',
    propose({ kind: 'plan.adopt', plan: plan('x1', 'x2') }),
    'may not issue commands for x2',
  ],
  [
    'an override at a permitted intersection is accepted',
    propose({ kind: 'order.give', intersection: 'x1', order: 'flash' }),
    undefined,
  ],
  [
    'an override that also names another intersection is rejected as a whole',
    propose({ kind: 'order.give', intersection: 'x1', alsoAt: ['x2'], order: 'dark' }),
    'may not issue commands for x2',
  ],
  [
    'an override with malformed audit data is accepted',
    propose({ kind: 'order.give', intersection: 'x1', order: 'dark', by: [{ key: 7 }] }),
    undefined,
  ],
  [
    'recording an acknowledgement is rejected',
    propose(buildAcknowledgementRecord('x1', { user: 'ann' })),
    'may not issue preempt.clear',
  ],
  [
    'ending the overrides at another intersection is rejected',
    propose({ kind: 'order.end', intersection: 'x2' }),
    'may not issue commands for x2',
  ],
  [
    'a priority call is accepted',
    propose({ kind: 'priority.call', ...call, intersection: 'x1' }),
    undefined,
  ],
  [
    'a preemption call is rejected',
    propose({ kind: 'preempt.call', ...call, intersection: 'x1' }),
    'may not issue preempt.call',
  ],
  [
    'withdrawing a cluster configuration change is rejected',
    propose({ kind: 'contract.withdraw', next: '0'.repeat(16) }),
    'may not issue contract.withdraw',
  ],
  [
    'a command that needs no operator key is accepted',
    propose({ kind: 'preempt.clear', id: 'c' }),
    undefined,
  ],
  ['acknowledging an alarm is rejected', acknowledgement, 'may not acknowledge'],
])('%s', async (_, message, reason) => {
  const { public: publicKey, private: privateKey } = newKeyPair();
  const operators = {
    district: [newDistrictKey('seal')],
    operator: { public: publicKey, private: privateKey },
  };
  const ringOf = (file: Parameters<typeof toKeySet>[0]) => new Keyring('town', toKeySet(file));
  const world = await createWireInCluster(
    {},
    ringOf({ ...operators, operator: { public: publicKey } }),
  );
  world.send({ type: 'wire.send', to: ALL, message: announce() });
  const limited = ringOf(buildLimitedKeyFile(operators, limits));
  // This message is sent over a TCP connection, so the node accepts it without an anti-replay
  // challenge.
  const bytes = limited.seal(encode(message, sender({ counter: 3_000_000 })), 'operator');
  world.peers[0]?.port.sendOne({ host: '10.0.0.0', port: 6000 }, bytes);
  world.run();
  const refused = world.delivered.filter(({ type }) => type === 'wire.refused');
  if (reason === undefined) {
    expect(refused).toEqual([]);
    expect(world.delivered).toContainEqual(
      expect.objectContaining({ type: message.type, from: 'n2' }),
    );
  } else expect(refused).toMatchObject([{ reason: expect.stringContaining(reason) }]);
});
