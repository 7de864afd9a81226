/** Tests the entry point `greenwave/cluster` over real sockets. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInspector } from '@statelyai/inspect';
import { expect, onTestFinished, test } from 'vitest';
import { createActor, setup } from 'xstate';
import {
  type ClusterEvent,
  type ClusterMemberInput,
  clusterMember,
  type Fact,
  joinCluster,
} from '../../library/cluster.ts';
import { firstNodePort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';
import { discoveryPort } from './processes.ts';

const common = (cluster: string) => ({
  cluster,
  discovery: { port: discoveryPort(0), tcpPort: firstNodePort },
});

/** Starts a machine that is a member in its state `on`. */
const invoke = (input: ClusterMemberInput) => {
  const events: ClusterEvent[] = [];
  const errors: string[] = [];
  const machine = setup({
    types: { events: {} as ClusterEvent | { type: 'off' | 'again' } },
    actors: { clusterMember },
  }).createMachine({
    initial: 'on',
    on: { 'cluster.*': { actions: ({ event }) => events.push(event) } },
    states: {
      on: {
        invoke: { src: 'clusterMember', input: { ...input, onError: (one) => errors.push(one) } },
        on: { off: 'off', again: { target: 'on', reenter: true } },
      },
      off: {},
    },
  });
  const actor = createActor(machine).start();
  onTestFinished(() => void actor.stop());
  const role = () =>
    events.findLast(({ type }) => type === 'cluster.leading' || type === 'cluster.following');
  const members = () => events.findLast((one) => one.type === 'cluster.membersChanged')?.members;
  const isLeading = () => role()?.type === 'cluster.leading';
  return { id: input.id, actor, events, errors, role, members, isLeading };
};

test('a leader whose actor stops is told at once, and another member leads a later term', async () => {
  const all = ['a', 'b', 'c'].map((id) => invoke({ ...common('handover'), id }));
  await expect
    .poll(() => all.map(({ members }) => members()?.join('')))
    .toEqual(['abc', 'abc', 'abc']);
  await expect.poll(() => all.filter(({ isLeading }) => isLeading())).toHaveLength(1);
  const first = all.find(({ isLeading }) => isLeading());
  const others = all.filter((one) => one !== first);
  const following = { type: 'cluster.following', leader: first?.id };
  await expect.poll(() => others.map(({ role }) => role())).toEqual([following, following]);
  const token = first?.role();
  first?.actor.send({ type: 'off' });
  expect(first?.role()).toEqual({ type: 'cluster.following', leader: null });
  await expect.poll(() => others.some(({ isLeading }) => isLeading())).toBe(true);
  expect(others.find(({ isLeading }) => isLeading())?.role()).toEqual({
    ...token,
    term: expect.toSatisfy((term) => token?.type === 'cluster.leading' && term > token.term),
  });
  await expect.poll(() => others[0]?.members()).toEqual(others.map(({ id }) => id));
  expect(all.flatMap(({ errors }) => errors)).toEqual([]);
});

test('a new invocation with the same id waits for the departure', async () => {
  const [a, b] = ['a', 'b'].map((id) => invoke({ ...common('return'), id }));
  await expect.poll(() => a?.isLeading() || b?.isLeading()).toBe(true);
  await expect.poll(() => a?.members()).toEqual(['a', 'b']);
  for (let k = 0; k < 3; k += 1) a?.actor.send({ type: 'again' });
  expect(a?.members()).toEqual(['a']);
  await expect.poll(() => a?.members()).toEqual(['a', 'b']);
  await expect.poll(() => a?.role()).toEqual({ type: 'cluster.following', leader: 'b' });
  expect([a?.errors, b?.errors]).toEqual([[], []]);
});

test('invalid input and a duplicate id are events, not errors of the parent', async () => {
  const invalid = invoke({ ...common(''), id: 'a' });
  const owner = invoke({ ...common('duplicate'), id: 'a' });
  await expect.poll(owner.isLeading).toBe(true);
  const duplicate = invoke({ ...common('duplicate'), id: 'a' });
  for (const { events, errors, actor } of [invalid, duplicate]) {
    await expect.poll(() => errors).toHaveLength(1);
    expect(events.at(-1)).toEqual({ type: 'cluster.failed', reason: errors[0] });
    expect(actor.getSnapshot().status).toBe('active');
  }
  expect(owner.isLeading()).toBe(true);
});

test('a store keeps its cluster across a restart, and names its owner to another id', async () => {
  const data = mkdtempSync(join(tmpdir(), 'greenwave-member-'));
  onTestFinished(() => removeFolder(data));
  const run = async (id: string) => {
    const tokens: unknown[] = [];
    const errors: string[] = [];
    const member = await joinCluster({
      ...common('stored'),
      id,
      data,
      onEvent: (event) => {
        if (event.type === 'genesis.formed') tokens.push(event.group);
        if (event.type === 'replica.committed') tokens[1] = event.term;
      },
      onError: (message) => errors.push(message),
    });
    await expect.poll(() => tokens.length === 2 || errors.length > 0).toBe(true);
    await member.stop();
    return { tokens, errors };
  };
  const [cluster] = (await run('a')).tokens;
  expect(await run('a')).toEqual({ tokens: [cluster, 2], errors: [] });
  expect((await run('b')).errors).toEqual([expect.stringContaining('the vote of a, not of b')]);
});

test('the Stately inspector receives the machines of a member', async () => {
  const names = new Set<string>();
  const { inspect } = createInspector({
    send: (event) => event.type === '@xstate.actor' && names.add(event.name),
  });
  invoke({ ...common('inspected'), id: 'a', inspect });
  await expect.poll(() => [...names]).toEqual(expect.arrayContaining(['memberRole', 'node']));
});

type Member = Awaited<ReturnType<typeof joinCluster>>;

test.each<[string, (member: Member) => unknown, number]>([
  ['stops', (member) => member.stop(), 0],
  ['is killed', (member) => member.currentNode.kill(), 0],
  [
    'fails an assertion',
    ({ currentNode }) => {
      Object.assign(currentNode.getSnapshot('replica')?.context ?? {}, { commit: 99 });
      void currentNode.propose({ kind: 'merge.record' });
    },
    1,
  ],
])('the last member is told that it no longer leads when it %s', async (name, end, errorCount) => {
  const events: Fact[] = [];
  const errors: string[] = [];
  const member = await joinCluster({
    ...common(name.replaceAll(' ', '-')),
    id: 'a',
    onEvent: (event) => events.push(event),
    onError: (message) => errors.push(message),
  });
  onTestFinished(() => member.stop());
  await expect.poll(() => events.some(({ type }) => type === 'replica.committed')).toBe(true);
  await end(member);
  const types = events.map(({ type }) => type).filter((type) => /elected|lost/.test(type));
  expect(types).toEqual(['election.elected', 'election.lost']);
  expect(errors).toHaveLength(errorCount);
});

test('an error in `onEvent` is reported, and the member goes on', async () => {
  const errors: string[] = [];
  const member = await joinCluster({
    ...common('throwing'),
    id: 'a',
    onEvent: () => {
      throw new Error('thrown for a test');
    },
    onError: (message) => errors.push(message),
  });
  onTestFinished(() => member.stop());
  await expect.poll(() => errors.join()).toContain('onEvent failed on replica.committed');
});
