/**
 * Test generator inputs for cluster merging: clusters of higher and lower rank, their responses to
 * merge requests, and stores with and without operator commands.
 */

import { applyMergeRecord } from '../../../machines/district/commands/merge-records.ts';
import { versionOf } from '../../../machines/district/merge/transfer/state-transfer.ts';
import { replayLog } from '../../../machines/district/replicated-state/log-replay.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import type { EventDomain } from '../event-domain.ts';
import { committedEvent, restoredEvent, self } from './shared-values.ts';

const [OWN, HIGHER, LOWER, EARLIER] = ['2.1.m.0', '2.1.a.0', '2.1.z.0', '1.1.a.0'];
const node = { id: 'b', district: 'd', timing: self.timing };
const order = { kind: 'order.give', intersection: 'x', order: 'dark', allowsAbsent: true };
const retirement = { kind: 'district.dismiss', node: 'b' };
const withOrder = {
  ...node,
  store: 'sb',
  intersection: 'x',
  stored: { log: { base: null, first: 1, entries: [{ term: 1, command: order }] } },
};
const status = { digest: 'd'.repeat(22), stored: 'd'.repeat(22) };
const record = { direction: { group: LOWER, yields: true } };
const state = applyMergeRecord({ voters: [], members: [] }, record);

export const merge: EventDomain = {
  starts: {
    'a node': node,
    'a node with an order': withOrder,
  },
  leaves: ['replica.committed', 'replica.restored', 'storage.write', 'wire.keysChanged'],
  events: [
    { ...committedEvent({ kind: 'merge.record', ...record }), state },
    committedEvent({ kind: 'term.open', leader: 'a' }),
    // The machine compares by identity, and a generated file has a copy for each event.
    restoredEvent(structuredClone(state)),
    restoredEvent({}),
    { type: 'wire.keysChanged', status },
    { type: 'wire.keysChanged', status: { ...status, isRetired: true } },
    {
      type: 'membership.sighted',
      peer: 'a',
      store: 'sa',
      group: OWN,
      phase: 'member',
      isRetired: true,
      host: '127.0.0.1',
      port: 6000,
    },
    {
      type: 'storage.write',
      owner: 'orders',
      ticket: 1,
      puts: [{ key: 'orders', value: {} }],
      removes: [],
    },
  ],
  values: {
    'genesis.formed group': [OWN],
    'membership.sighted group': [HIGHER, OWN, LOWER, EARLIER, ''],
    'merge.ask wanted': [OWN, LOWER],
    'merge.ask storedVoters': [undefined],
    'merge.ask voterCount': [undefined],
    'merge.ask group': [LOWER, HIGHER],
    'merge.invite group': [HIGHER, EARLIER],
    'merge.invite part': [0, 1],
    'merge.refuse records': [undefined, [{ id: 'r', command: retirement, writes: [] }]],
    'merge.refuse unverified': [undefined, ['r']],
    'merge.refuse group': [HIGHER, EARLIER],
    'merge.welcome group': [HIGHER, EARLIER],
    'merge.welcome confirmed': ({ log }) => {
      const version = versionOf({ ...replayLog(log as StoredLog), group: OWN });
      const outdated = { digest: '0'.repeat(16), index: 0, term: 0 };
      return [
        undefined,
        ...[version, outdated].map((one) => ({ version: one, index: 3, term: 1 })),
      ];
    },
    'election.elected leader': ['b', 'a'],
    'membership.sighted phase': ['member'],
    'membership.sighted isRetired': [undefined],
    'membership.sighted isOutdated': [undefined],
    'membership.sighted leader': ['a', undefined],
    'storage.written ticket': [1, 0],
  },
  stallsMs: [10_000],
};

const members = [{ node: 'b', store: 'sb', links: [] }];
const member = {
  ...node,
  store: 'sb',
  stored: { index: 2, term: 1, state: { voters: [], members } },
};

export const migration: EventDomain = {
  starts: {
    'a stored member': { ...member, isStoredMember: true },
    'a member of a replicated actor': { ...member, neverMerges: true },
  },
  leaves: ['replica.committed', 'replica.restored', 'replica.configured'],
  events: [
    { ...committedEvent({ kind: 'merge.record', ...record }), state },
    committedEvent({ kind: 'term.open', leader: 'a' }),
    restoredEvent(structuredClone(state)),
    { type: 'replica.configured', voters: [{ node: 'b', store: 'sb' }], index: 1 },
  ],
  values: {
    'genesis.formed group': [OWN],
    'membership.sighted group': [HIGHER, OWN, LOWER, EARLIER, ''],
    'merge.ask wanted': [OWN, LOWER],
    'merge.ask group': [LOWER, HIGHER],
    'merge.ask weight': [2, 6],
    'merge.ask storedVoters': [undefined, ['c', 'd']],
    'merge.ask voterCount': [3],
    'merge.refuse group': [HIGHER, EARLIER],
    'merge.welcome group': [HIGHER, EARLIER],
    'election.elected leader': ['b', 'a'],
    'membership.sighted phase': ['member'],
    'membership.sighted isRetired': [undefined],
    'membership.sighted isOutdated': [undefined],
    'membership.sighted leader': ['a', undefined],
    'storage.written owner': ['migration', 'replica'],
  },
  stallsMs: [10_000],
};
