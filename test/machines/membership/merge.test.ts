/**
 * Tests cluster merges: which of two clusters a node leaves, when it leaves, and which messages it
 * sends.
 */
import { describe, expect, test } from 'vitest';
import { mergeMachine } from '../../../machines/membership/merge.ts';
import { ALL } from '../../../protocol/cluster/event.ts';
import { groupName, isAbove, rankOf } from '../../../protocol/cluster/group-name.ts';
import { lan } from '../../../protocol/district/timing.ts';
import { heard, Play } from '../play.ts';
import { isPlain, prove, type Row, sends, take } from '../table.ts';

const timing = lan();
const OURS = '1.3.b.00000000';
const ABOVE = '1.5.a.00000000';
const BELOW = '1.2.x.00000000';
const address = { host: 'h', port: 2 };
const play = () => {
  const begun = new Play(mergeMachine, { id: 'b', district: 'town', timing });
  begun.hear({ type: 'wire.opened', ...address });
  return begun;
};
const rows = (...table: Row<typeof mergeMachine>[]) => prove(play, table);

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
  ...heard('z', { type: 'merge.welcome', district: 'town' }),
  group,
});
const reply = { host: 'y', port: 3 };
const ask = (wanted: string) => heard('y', { type: 'merge.ask', district: 'town', wanted, reply });
const written = { type: 'storage.written' as const, owner: 'merge', ticket: 1 };
const patienceMs = timing.electionTimeoutMs + timing.heartbeatTimeoutMs;

describe('a node that discovers another cluster', () => {
  rows(
    {
      proves: 'contacts the leader of a higher-ranked cluster',
      given: [formed, elected('a')],
      when: sighted(ABOVE),
      says: [sends(ALL, { type: 'merge.ask', district: 'town', wanted: ABOVE, reply: address })],
      state: 'asking',
    },
    {
      proves: 'ignores a lower-ranked cluster',
      given: [formed, elected('a')],
      when: sighted(BELOW),
      says: [],
      state: 'watching',
    },
    {
      proves: 'ignores a cluster without a leader, regardless of its rank',
      given: [formed],
      when: sighted(ABOVE, null),
      says: [],
      state: 'watching',
    },
    {
      proves: 'ignores nodes of its own cluster and nodes without a cluster',
      given: [formed, sighted(OURS)],
      when: sighted(''),
      says: [],
      state: 'watching',
    },
    {
      proves: 'does not merge if it has no cluster of its own',
      when: sighted(ABOVE),
      says: [],
      state: 'alone',
    },
    {
      proves: 'ignores a lower-ranked cluster while its own may still be electing a leader',
      given: [formed, elected('a'), lost, patienceMs - 1],
      when: sighted(BELOW),
      says: [],
      state: 'watching',
    },
    {
      proves: 'contacts the leader of a lower-ranked cluster after being leaderless for too long',
      given: [formed, elected('a'), lost, patienceMs],
      when: sighted(BELOW),
      says: [sends(ALL, { type: 'merge.ask', wanted: BELOW })],
    },
    {
      proves: 'contacts the leader of a lower-ranked cluster if it has never had a leader',
      given: [formed, patienceMs],
      when: sighted(BELOW),
      says: [sends(ALL, { type: 'merge.ask', wanted: BELOW })],
    },
    {
      proves:
        'resets its store and assigns it to the other cluster when that cluster’s leader responds',
      given: [formed, sighted(ABOVE)],
      when: welcome(ABOVE),
      says: [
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
      says: [],
      state: 'asking',
    },
    {
      proves: 'does not merge into a lower-ranked cluster once its own has a leader again',
      given: [formed, patienceMs, sighted(BELOW), elected('a')],
      when: welcome(BELOW),
      says: [],
      state: 'asking',
    },
    {
      proves:
        'stays in its cluster if the other leader does not respond, because that leader is unreachable',
      given: [formed, sighted(ABOVE)],
      when: timing.retryMs,
      says: [],
      state: 'watching',
    },
    {
      proves: 'ignores a response that arrives after the timeout',
      given: [formed, sighted(ABOVE), timing.retryMs],
      when: welcome(ABOVE),
      says: [],
      state: 'watching',
    },
    {
      proves: 'reports the merge only after the store reset completes',
      given: [formed, sighted(ABOVE), welcome(ABOVE), { ...written, owner: 'replica' }],
      when: written,
      says: [{ type: 'merge.yielded', group: ABOVE }],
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
      says: [{ to: reply, message: { type: 'merge.welcome', district: 'town' } }],
    },
    {
      proves: 'does not respond on behalf of the leader',
      given: [formed, elected('a')],
      when: ask(OURS),
      says: [],
    },
    {
      proves: 'does not respond after losing leadership',
      given: [formed, elected('b'), lost],
      when: ask(OURS),
      says: [],
    },
    {
      proves: 'does not respond to a request for another cluster',
      given: [formed, elected('b')],
      when: ask(ABOVE),
      says: [],
    },
    {
      proves: 'does not respond while it is merging into another cluster itself',
      given: [formed, elected('b'), sighted(ABOVE), welcome(ABOVE)],
      when: ask(OURS),
      says: [],
    },
  );
});

describe('the rank of a cluster', () => {
  const origin = { generation: 1, founders: 3, node: 'n1', store: 's', round: 1 };

  test('is encoded in the cluster name, which is short and unique', () => {
    const names = [1, 2, 3].map((round) => groupName({ ...origin, round }));
    names.push(groupName({ ...origin, store: 't' }));
    expect(new Set(names).size).toBe(4);
    for (const name of names) expect(name).toMatch(/^1\.3\.n1\.[0-9a-f]{8}$/);
    expect(groupName({ ...origin, node: 'n'.repeat(64), founders: 1000 }).length).toBeLessThan(64);
    expect(rankOf(names[0] as string)).toEqual({ generation: 1, founders: 3 });
  });

  test('prefers the later generation, then more bootstrap nodes, then the lower name', () => {
    const order = ['3.1.z.0', '2.1.z.0', '1.10.b.0', '1.9.a.0', '1.9.b.0', '1.9.b.1', 'g', 'h'];
    for (const [k, one] of order.entries()) {
      for (const [m, other] of order.entries()) expect(isAbove(one, other)).toBe(k < m);
    }
  });
});

test('the context is plain JSON', () => {
  const node = play();
  for (const step of [formed, elected('a'), lost, sighted(ABOVE), welcome(ABOVE), written]) {
    take(node, step);
    expect(isPlain(node.snapshot.context)).toBe(true);
  }
});
