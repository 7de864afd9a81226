/**
 * Sends operator commands to a district of real processes through a real NATS server. The results
 * match those of local commands, and replayed commands have no effect.
 */

import { connect, type NatsConnection } from '@nats-io/transport-node';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sendRequest } from '../../../gateways/city/client/request-reply.ts';
import { subjectsOf, toSubjectToken } from '../../../gateways/city/subjects.ts';
import {
  createKeys,
  createLimitedKey,
} from '../../../runtime/district/keys/administration/shared-key-creation.ts';
import { listOperatorEntries } from '../../operator-entries.ts';
import { crossroads } from '../crossroads.ts';
import { type RunningDistrict, startDistrict } from '../district.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';
import { PROGRESS } from '../progress.ts';
import { hasNats, NatsServer } from './nats.ts';

const NAME = 'new town';
const { order: subject } = subjectsOf(toSubjectToken(NAME));
const sandbox = new Sandbox();
let run: RunningDistrict;
let server: NatsServer;
let centre: NatsConnection;
let operator = '';
let gateway: Process;

const isAvailable = hasNats('tests of commands from the control centre');

beforeAll(async () => {
  if (!isAvailable) return;
  const [nodes = '', own = ''] = createKeys(sandbox.path('town.key'), true).files;
  operator = own;
  const limited = sandbox.path('city.key');
  createLimitedKey(own, limited, { commands: ['order', 'plan', 'preempt'], intersections: [] });
  server = await NatsServer.open(sandbox);
  centre = await connect({ servers: server.url });
  const district = crossroads(2, discoveryPort(23), NAME);
  run = await startDistrict(sandbox, district, () => ['--key-file', nodes]);
  gateway = sandbox.start('city', run.file, '--nats', server.url, '--key-file', limited);
  await gateway.until('orders', () =>
    gateway.stdout.includes('accepting commands from the control centre'),
  );
});
afterAll(async () => {
  await centre?.close();
  await server?.kill();
  await sandbox.clear();
});

const greenwave = async (...args: readonly string[]) => {
  const process = sandbox.start(...args, '--nats', server.url, '--json');
  const code = await process.ended(90_000);
  return { code, stderr: process.stderr, json: () => JSON.parse(process.stdout) };
};
const signed = (...args: readonly string[]) => greenwave(...args, '--key-file', operator);

describe.skipIf(!isAvailable)('from the control centre', () => {
  test('operators can list the nodes and the active overrides', async () => {
    const status = await greenwave('status', run.file);
    expect(status.json()).toMatchObject({
      groups: [{ district: NAME, leader: run.leader, view: ['n1', 'n2'] }],
      nodes: [{ intersection: 'x1' }, { intersection: 'x2' }],
    });
    expect((await greenwave('order', run.file)).json()).toEqual({ orders: [] });
  });

  test('an override takes effect at the lamps, and a replay of it is rejected', async () => {
    const recorded: Uint8Array[] = [];
    const tap = centre.subscribe(subject, { callback: (_, { data }) => void recorded.push(data) });
    await centre.flush();
    const { code, json, stderr } = await signed('order', 'x1', 'flash', run.file, '--by', 'ann');
    expect({ code, stderr }).toEqual({ code: 0, stderr: PROGRESS });
    expect(json().orders).toMatchObject([{ intersection: 'x1', order: 'flash' }]);
    expect((await signed('order', 'x1', 'normal', run.file)).code).toBe(0);
    tap.unsubscribe();
    expect(recorded).toHaveLength(2);
    for (const bytes of recorded) {
      const order = JSON.parse(Buffer.from(bytes).toString());
      const answer = await sendRequest(centre, order, {
        subject,
        limitMs: 10_000,
        keys: undefined,
      });
      expect(answer).toEqual({ refusal: 'replayed command: its nonce has already been used' });
    }
    expect((await greenwave('order', run.file)).json()).toEqual({ orders: [] });
    expect(
      listOperatorEntries((await greenwave('history', run.file)).json().history),
    ).toMatchObject([
      { kind: 'order.give', by: { user: 'ann', via: 'nats', signer: 'operator', key: 'city' } },
      { kind: 'order.end', by: { via: 'nats', signer: 'operator' } },
    ]);
  });

  test('a plan and a route preemption are tracked until the lamps follow them', async () => {
    const plan = await signed('plan', '--cycle', '14', run.file);
    expect(plan.code).toBe(0);
    expect(plan.json().nodes.map(({ node }: { node: string }) => node)).toEqual(['n1', 'n2']);
    const calls = await signed('preempt', '--route', 'x1:EW,x2:EW', run.file);
    expect(calls.code).toBe(0);
    expect(calls.json().calls).toMatchObject([{ intersection: 'x1' }, { intersection: 'x2' }]);
  });

  test('a timed order suspends the order of another author, which a preemption names at once', async () => {
    expect((await signed('order', 'x1', 'dark', run.file, '--by', 'crew')).code).toBe(0);
    const timed = await signed('order', 'x1', 'flash', run.file, '--for', '2h', '--by', 'ann');
    expect(timed.json().orders).toMatchObject([{ suspended: [{ by: { user: 'crew' } }] }]);
    const call = await signed('preempt', 'x1', 'NS', run.file);
    expect([call.code, call.json().obstacles]).toMatchObject([1, [{ kind: 'order' }]]);
    expect((await signed('preempt', 'x1', 'NS', run.file, '--clear')).code).toBe(0);
    expect((await signed('order', 'x1', 'normal', run.file)).code).toBe(0);
  });

  test('the gateway continues to accept orders after a key rotation', async () => {
    const files = [sandbox.path('town.key'), operator, sandbox.path('city.key')];
    for (const step of [1, 2, 3]) {
      expect(await sandbox.start('key', 'rotate', ...files).ended()).toBe(0);
      const hasReloaded = ({ stdout, stderr }: Process) =>
        `${stdout}${stderr}`.split('reloaded the keys from').length > step;
      for (const one of [gateway, ...run.nodes.values()]) {
        await one.until(`step ${step}`, () => hasReloaded(one));
      }
    }
    expect((await signed('order', 'x2', 'flash', run.file)).code).toBe(0);
    expect((await signed('order', 'x2', 'normal', run.file)).code).toBe(0);
  });

  test('invalid commands are rejected with a reason, and a command for an absent district fails instead of waiting', async () => {
    const elsewhere = sandbox.file('other.json', crossroads(2, discoveryPort(23), 'elsewhere'));
    const cases: [readonly string[], string][] = [
      [['priority', 'x1', 'EW', run.file, '--key-file', operator], 'does not permit this command'],
      [['preempt', 'x1', 'EW', run.file], 'accepts only signed commands'],
      [['preempt', 'x1', 'up', run.file, '--key-file', operator], 'unknown signal group up at x1'],
      [
        ['preempt', 'x1', 'NS', run.file, '--clear', '--key-file', operator],
        'no active preemption with id x1/NS',
      ],
      [['contract', run.file], 'without --nats'],
      [['order', elsewhere], 'no gateway responds for elsewhere'],
    ];
    for (const [args, reason] of cases) {
      const { code, stderr } = await greenwave(...args);
      expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(reason) });
    }
  });
});
