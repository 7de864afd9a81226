/** Tests `joinCluster` over real sockets: three members without a district or lamps. */

import { expect, expectTypeOf, onTestFinished, test } from 'vitest';
import {
  createDistrict,
  discoveryDefault,
  type Fact,
  joinCluster,
  machines,
} from '../../library/greenwave.ts';
import { findChartFile } from '../../xstate-tools/test-generator/command/machine-file.ts';
import { firstNodePort } from '../ports.ts';
import { discoveryPort } from './processes.ts';

const WAIT = { timeout: 40_000 };

const join = async (id: string) => {
  const events: Fact[] = [];
  const errors: string[] = [];
  const member = await joinCluster({
    cluster: 'workers',
    id,
    discovery: { port: discoveryPort(0), tcpPort: firstNodePort },
    onEvent: (event) => events.push(event),
    onError: (message) => errors.push(message),
  });
  onTestFinished(() => member.stop());
  const election = () => member.currentNode.getSnapshot('election');
  const countVoters = () => member.currentNode.getSnapshot('replica')?.context.state.voters.length;
  const countPeers = () => member.currentNode.getSnapshot('membership')?.context.view.length;
  return { id, member, events, errors, election, countVoters, countPeers };
};

test('a member runs no machine of the signals, but an observer of a district runs all', async () => {
  const { member } = await join('a');
  const discovery = { ...discoveryDefault, port: discoveryPort(1), tcpPort: firstNodePort };
  const district = { ...createDistrict(2), discovery };
  const observer = await joinCluster({ cluster: district, id: 'dashboard' });
  onTestFinished(() => observer.stop());
  const listMissing = ({ currentNode }: typeof observer) =>
    (Object.keys(machines) as (keyof typeof machines)[]).filter(
      (name) => !currentNode.getSnapshot(name),
    );
  expect(listMissing(member as unknown as typeof observer)).toEqual(
    Object.keys(machines).filter((name) => !findChartFile(name).startsWith('machines/cluster/')),
  );
  expect(listMissing(observer)).toEqual([]);
});

test('members find each other, commit their roster, and replace a leader that is killed', async () => {
  const all = await Promise.all(['a', 'b', 'c'].map(join));
  await expect.poll(() => all.map(({ countVoters }) => countVoters()), WAIT).toEqual([3, 3, 3]);
  // A leader can be elected before its announcement arrives, and only a member that has joined leaves.
  await expect.poll(() => all.map(({ countPeers }) => countPeers()), WAIT).toEqual([2, 2, 2]);
  const findLeader = () => all.find(({ election }) => election()?.matches('leader'));
  await expect.poll(findLeader, WAIT).toBeDefined();
  const former = findLeader();
  former?.member.currentNode.kill();
  const survivors = all.filter((one) => one !== former);
  await expect
    .poll(() => survivors.some(({ election }) => election()?.matches('leader')), WAIT)
    .toBe(true);
  for (const { events, errors } of survivors) {
    const left = expect.objectContaining({ type: 'membership.left', peer: former?.id });
    await expect.poll(() => events, WAIT).toContainEqual(left);
    await expect.poll(() => events.map(({ type }) => type), WAIT).toContain('replica.committed');
    expect(errors).toEqual([]);
  }
});

test('the snapshot of a machine has the types of its states and its context', () => {
  type Election = NonNullable<ReturnType<Awaited<ReturnType<typeof join>>['election']>>;
  expectTypeOf<'leader'>().toExtend<Parameters<Election['matches']>[0]>();
  expectTypeOf<'primary'>().not.toExtend<Parameters<Election['matches']>[0]>();
  expectTypeOf<Election['context']['term']>().toEqualTypeOf<number>();
});

test('a member becomes leader after all the others have stopped at once, and they can return', async () => {
  const all = await Promise.all(['a', 'b', 'c'].map(join));
  await expect.poll(() => all.map(({ countVoters }) => countVoters()), WAIT).toEqual([3, 3, 3]);
  await expect
    .poll(() => all.some(({ election }) => election()?.matches('leader')), WAIT)
    .toBe(true);
  const survivor = all.find(({ election }) => !election()?.matches('leader'));
  const leavers = all.filter((one) => one !== survivor);
  await Promise.all(leavers.map(({ member }) => member.stop()));
  await expect.poll(() => survivor?.election()?.matches('leader'), WAIT).toBe(true);
  expect(survivor?.countVoters()).toBe(1);
  await Promise.all(leavers.map(({ id }) => join(id)));
  await expect.poll(() => survivor?.countVoters(), WAIT).toBe(3);
  expect(all.flatMap(({ errors }) => errors)).toEqual([]);
});

test.each<[string, object]>([
  ['cluster', { cluster: '' }],
  ['cluster', { cluster: 'x'.repeat(53) }],
  ['cluster', { cluster: undefined }],
  ['cluster', { cluster: null }],
  ['id', { id: undefined }],
  ['data', { data: '' }],
  ['data', { data: null }],
  ['interface', { interface: null }],
  ['peers', { peers: '127.0.0.2' }],
  ['keyFile', { keyFile: null }],
  ['insecure', { insecure: 'false' }],
  ['discovery', { discovery: 5007 }],
  ['discovery.port', { discovery: { port: -1 } }],
  ['discovery.address', { discovery: { address: '127.0.0.1' } }],
])('an invalid %s is rejected by name: %j', async (name, invalid) => {
  const joined = joinCluster(Object.assign({ cluster: 'workers', id: 'a' }, invalid));
  await expect(joined).rejects.toMatchObject({
    name: 'ConfigError',
    message: expect.stringContaining(name),
  });
});

test('an option that is undefined has its default', async () => {
  const unset = (...names: string[]) => Object.fromEntries(names.map((name) => [name, undefined]));
  const member = await joinCluster({
    ...unset('data', 'interface', 'peers', 'keyFile', 'insecure'),
    cluster: 'defaults',
    id: 'a',
    discovery: { ...unset('address', 'tcpPort'), port: discoveryPort(0) },
  });
  onTestFinished(() => member.stop());
  await expect.poll(() => member.currentNode.getSnapshot('election')?.matches('leader')).toBe(true);
});

test.each(['interface', 'keyFile'])('an empty %s is an OperatorError', async (name) => {
  const joined = joinCluster({ cluster: 'workers', id: 'a', [name]: '' });
  await expect(joined).rejects.toMatchObject({ name: 'OperatorError' });
});
