/**
 * Tests what the leader and a follower report when the leader lacks committed entries because
 * stores were restored from an old backup. The follower keeps its log.
 */
import { describe, expect } from 'vitest';
import type { replicaMachine } from '../../../../machines/district/consensus/replica.ts';
import { prove, sends } from '../../table.ts';
import {
  beat,
  elected,
  entry,
  formed,
  nack,
  prepare,
  prepared,
  type ReplicaRow,
  replica,
  written,
} from './replica-fixtures.ts';

const appended = { type: 'replica.appended' };
const stores = { type: 'storage.write' };
const reports = (leader: string, index: number, follower: string) => ({
  type: 'replica.refused',
  peer: leader,
  code: 'entriesLost',
  reason: expect.stringContaining(
    `the leader lacks entries up to index ${index} that ${follower} has committed`,
  ) as string,
});

describe('a follower with three committed entries', () => {
  const three = [entry(1), entry(1), entry(1)];
  const COMMITTED = [formed, elected('a', 1), prepare('a', 1, [0, 0], three, 3), written(1)];
  const rows = (...table: ReplicaRow[]) =>
    prove<typeof replicaMachine>(() => replica({ steps: COMMITTED }), table);
  const lost = [
    reports('c', 3, 'b'),
    { type: 'replica.diverged', leaders: ['c'] },
    sends('c', { type: 'replica.nack', term: 2, index: 3, lost: 3, isMember: true }),
  ];
  const other = prepare('c', 2, [1, 1], [entry(2, 'c')]);

  rows(
    {
      proves: 'reports a leader that would overwrite a committed entry, and keeps its log',
      when: other,
      emits: lost,
      context: { leader: null, log: { entries: three } },
    },
    {
      proves: 'asks for the last entry of a later leader whose log is equally long',
      given: [beat('c', 2, { leader: 'c', index: 3, commit: 3 }), 10_000],
      when: beat('c', 2, { leader: 'c', index: 3, commit: 3 }),
      emits: [sends('c', { type: 'replica.nack', term: 2, index: 2 })],
    },
    {
      proves: 'does not follow that leader in a later term',
      given: [other],
      when: elected('c', 3),
      context: { term: 2, leader: null },
    },
    {
      proves: 'reports a leader whose previous entry conflicts with a committed entry',
      when: prepare('c', 2, [2, 3], [entry(2, 'c')]),
      emits: lost,
    },
    {
      proves: 'reports lost entries only once',
      given: [prepare('c', 2, [2, 2])],
      when: other,
      emits: [],
    },
    {
      proves: 'reports nothing when it receives entries from the leader of an earlier term',
      given: [elected('c', 3)],
      when: other,
      emits: [],
    },
    {
      proves: 'reports nothing if a new leader has all committed entries',
      when: prepare('c', 2, [0, 0], [...three, entry(2, 'c')]),
      emits: [appended, stores],
    },
    {
      proves: 'reports nothing if an uncommitted entry is replaced',
      given: [prepare('a', 1, [1, 3], [entry(1)])],
      when: prepare('c', 2, [1, 3], [entry(2, 'c')]),
      emits: [appended, stores],
    },
  );
});

describe('a leader', () => {
  prove<typeof replicaMachine>(
    () => replica({ steps: [formed, elected('b', 1)] }),
    [
      {
        proves: 'reports that it lacks entries that a follower has committed',
        when: { ...nack('c', 1, 7), lost: 7 },
        emits: [reports('b', 7, 'c')],
      },
      {
        proves: 'sends its last log position to a follower with a higher commit index',
        when: beat('c', 1, { leader: 'b', index: 5, commit: 5 }),
        emits: [prepared('c', [1, 1], [])],
      },
      {
        proves: 'sends nothing to a follower whose commit index is within the leader’s log',
        when: beat('c', 1, { leader: 'b', index: 1, commit: 1 }),
        emits: [],
      },
    ],
  );
});
