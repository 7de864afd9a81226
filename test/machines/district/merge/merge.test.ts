/**
 * Tests cluster merges: which of two clusters a node leaves, when it leaves, and which messages it
 * sends.
 */
import { describe, expect, test } from 'vitest';
import { mergeMachine } from '../../../../machines/district/merge/merge.ts';
import {
  createClusterName,
  parseClusterRank,
  ranksAbove,
} from '../../../../protocol/cluster/cluster-name.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { MachineRunner, receivedFrom } from '../../machine-runner.ts';
import { isPlain, prove, type Row, runStep, sends } from '../../table.ts';

const timing = lan();
const OURS = '1.3.b.00000000';
const ABOVE = '1.5.a.00000000';
const BELOW = '1.2.x.00000000';
const address = { host: 'h', port: 2 };
const runner = () => {
  const begun = new MachineRunner(mergeMachine, { id: 'b', district: 'town', timing });
  begun.send({ type: 'wire.opened', ...address });
  return begun;
};
const rows = (...table: Row<typeof mergeMachine>[]) => prove(runner, table);

const formed = { type: 'genesis.formed' as const, group: OURS };
const elected = (leader: string) => ({ type: 'election.elected' as const, leader, term: 1 });
const lost = { type: 'election.lost' as const, term: 1, reason: 'silent' };
const sighted = (group: string, leader: string | null = 'z') => ({
  type: 'membership.sighted' as const,
  peer: 'y',
  store: 'sy',
  group,
  phase: 'member',
  host: 'h',
  port: 1,
  ...(leader !== null && { leader }),
});
const welcome = (group: string) => ({
  ...receivedFrom('z', { type: 'merge.welcome', district: 'town' }),
  group,
});
const reply = { host: 'y', port: 3 };
const ask = (wanted: string) =>
  receivedFrom('y', { type: 'merge.ask', district: 'town', wanted, reply });
const written = { type: 'storage.written' as const, owner: 'merge', ticket: 1 };
const leaderlessTimeoutMs = timing.electionTimeoutMs + timing.heartbeatTimeoutMs;

describe('a node that discovers another cluster', () => {
  rows(
    {
      proves: 'contacts the leader of a higher-ranked cluster',
      given: [formed, elected('a')],
      when: sighted(ABOVE),
      emits: [sends(ALL, { type: 'merge.ask', district: 'town', wanted: ABOVE, reply: address })],
      state: 'asking',
    },
    {
      proves: 'ignores a lower-ranked cluster',
      given: [formed, elected('a')],
      when: sighted(BELOW),
      emits: [],
      state: 'watching',
    },
    {
      proves: 'ignores a cluster without a leader, regardless of its rank',
      given: [formed],
      when: sighted(ABOVE, null),
      emits: [],
      state: 'watching',
    },
    {
      proves: 'ignores nodes of its own cluster and nodes without a cluster',
      given: [formed, sighted(OURS)],
      when: sighted(''),
      emits: [],
      state: 'watching',
    },
    {
      proves: 'does not merge if it has no cluster of its own',
      when: sighted(ABOVE),
      emits: [],
      state: 'alone',
    },
    {
      proves: 'ignores a lower-ranked cluster while its own may still be electing a leader',
      given: [formed, elected('a'), lost, leaderlessTimeoutMs - 1],
      when: sighted(BELOW),
      emits: [],
      state: 'watching',
    },
    {
      proves: 'contacts the leader of a lower-ranked cluster after being leaderless for too long',
      given: [formed, elected('a'), lost, leaderlessTimeoutMs],
      when: sighted(BELOW),
      emits: [sends(ALL, { type: 'merge.ask', wanted: BELOW })],
    },
    {
      proves: 'contacts the leader of a lower-ranked cluster if it has never had a leader',
      given: [formed, leaderlessTimeoutMs],
      when: sighted(BELOW),
      emits: [sends(ALL, { type: 'merge.ask', wanted: BELOW })],
    },
    {
      proves:
        'resets its store and assigns it to the other cluster when that cluster’s leader responds',
      given: [formed, sighted(ABOVE)],
      when: welcome(ABOVE),
      emits: [
        {
          type: 'storage.reset',
          owner: 'merge',
          puts: [{ key: 'group', value: { group: ABOVE, voters: [] } }],
        },
      ],
      state: 'yielding',
    },
    {
      proves: 'does not merge into a cluster that it did not contact',
      given: [formed, sighted(ABOVE)],
      when: welcome('1.4.c.00000000'),
      emits: [],
      state: 'asking',
    },
    {
      proves: 'does not merge into a lower-ranked cluster once its own has a leader again',
      given: [formed, leaderlessTimeoutMs, sighted(BELOW), elected('a')],
      when: welcome(BELOW),
      emits: [],
      state: 'asking',
    },
    {
      proves:
        'stays in its cluster if the other leader does not respond, because that leader is unreachable',
      given: [formed, sighted(ABOVE)],
      when: timing.retryMs,
      emits: [],
      state: 'watching',
    },
    {
      proves: 'ignores a response that arrives after the timeout',
      given: [formed, sighted(ABOVE), timing.retryMs],
      when: welcome(ABOVE),
      emits: [],
      state: 'watching',
    },
    {
      proves: 'reports the merge only after the store reset completes',
      given: [formed, sighted(ABOVE), welcome(ABOVE), { ...written, owner: 'replica' }],
      when: written,
      emits: [{ type: 'merge.yielded', group: ABOVE }],
      state: 'yielded',
    },
  );
});

describe('a node that receives a merge request', () => {
  rows(
    {
      proves: 'responds at the reply address if it is the leader of the requested cluster',
      given: [formed, elected('b')],
      when: ask(OURS),
      emits: [{ to: reply, message: { type: 'merge.welcome', district: 'town' } }],
    },
    {
      proves: 'welcomes an observer without deciding which cluster yields',
      given: [formed, elected('b')],
      when: { ...ask(OURS), group: BELOW, weight: 99 },
      emits: [{ to: reply, message: { type: 'merge.welcome', district: 'town' } }],
    },
    {
      proves: 'does not respond on behalf of the leader',
      given: [formed, elected('a')],
      when: ask(OURS),
      emits: [],
    },
    {
      proves: 'does not respond after losing leadership',
      given: [formed, elected('b'), lost],
      when: ask(OURS),
      emits: [],
    },
    {
      proves: 'does not respond to a request for another cluster',
      given: [formed, elected('b')],
      when: ask(ABOVE),
      emits: [],
    },
    {
      proves: 'does not respond while it is merging into another cluster itself',
      given: [formed, elected('b'), sighted(ABOVE), welcome(ABOVE)],
      when: ask(OURS),
      emits: [],
    },
  );
});

describe('the rank of a cluster', () => {
  const origin = { generation: 1, founders: 3, node: 'n1', store: 's', round: 1 };

  test('is encoded in the cluster name, which is short and unique', () => {
    const names = [1, 2, 3].map((round) => createClusterName({ ...origin, round }));
    names.push(createClusterName({ ...origin, store: 't' }));
    expect(new Set(names).size).toBe(4);
    for (const name of names) expect(name).toMatch(/^1\.3\.n1\.[0-9a-f]{8}$/);
    expect(
      createClusterName({ ...origin, node: 'n'.repeat(64), founders: 1000 }).length,
    ).toBeLessThan(64);
    expect(parseClusterRank(names[0] as string)).toEqual({ generation: 1, founders: 3 });
  });

  test('prefers the later generation, then more bootstrap nodes, then the lower name', () => {
    const order = ['3.1.z.0', '2.1.z.0', '1.10.b.0', '1.9.a.0', '1.9.b.0', '1.9.b.1', 'g', 'h'];
    for (const [k, one] of order.entries()) {
      for (const [m, other] of order.entries()) expect(ranksAbove(one, other)).toBe(k < m);
    }
  });
});

test('the context is plain JSON', () => {
  const node = runner();
  for (const step of [formed, elected('a'), lost, sighted(ABOVE), welcome(ABOVE), written]) {
    runStep(node, step);
    expect(isPlain(node.snapshot.context)).toBe(true);
  }
});

test('the orders that a repair has added outlast the reset of the store', () => {
  const orders = [{ intersection: 'x2', order: 'dark' as const }];
  const stored = {
    log: { base: null, first: 1, entries: [] },
    added: { index: 9, term: 2, orders },
  };
  const node = new MachineRunner(mergeMachine, { id: 'b', district: 'town', timing, stored });
  for (const event of [{ type: 'wire.opened' as const, ...address }, formed, sighted(ABOVE)])
    node.send(event);
  expect(node.send(welcome(ABOVE))).toMatchObject([
    {
      type: 'storage.reset',
      puts: expect.arrayContaining([{ key: 'added', value: { index: 1, term: 0, orders } }]),
    },
  ]);
});
