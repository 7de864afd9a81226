/**
 * What two nodes report when the leader lacks committed entries, because stores were put back from an
 * old backup. Replication goes on as ever.
 */
import { describe, expect } from 'vitest';
import type { replicaMachine } from '../../../machines/consensus/replica.ts';
import { prove, sends } from '../table.ts';
import {
  acked,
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
} from './log-words.ts';

const appended = { type: 'replica.appended' };
const stores = { type: 'storage.write' };
const reports = (leader: string, index: number, follower: string) => ({
  type: 'replica.refused',
  peer: leader,
  code: 'entriesLost',
  reason: expect.stringContaining(
    `it leads without entries up to ${index}, which ${follower} knows to be committed`,
  ) as string,
});

describe('a follower with three committed entries', () => {
  const three = [entry(1), entry(1), entry(1)];
  const COMMITTED = [formed, elected('a', 1), prepare('a', 1, [0, 0], three, 3), written(1)];
  const rows = (...table: ReplicaRow[]) =>
    prove<typeof replicaMachine>(() => replica({ steps: COMMITTED }), table);
  const lost = [
    reports('c', 3, 'b'),
    sends('c', { type: 'replica.nack', term: 2, index: 3, lost: 3 }),
  ];
  const other = prepare('c', 2, [1, 1], [entry(2, 'c')]);

  rows(
    {
      proves: 'reports a leader that has another entry in their place, and follows it',
      when: other,
      says: [appended, ...lost, stores],
      context: { log: { entries: [{ term: 1 }, { term: 2 }] } },
    },
    {
      proves: 'acknowledges the other entry, because the leader may need it for its majority',
      given: [other],
      when: written(2),
      says: [acked('c', 2, 2)],
    },
    {
      proves: 'reports a leader whose entry before the new ones is another one',
      when: prepare('c', 2, [2, 3], [entry(2, 'c')]),
      says: [...lost, sends('c', { type: 'replica.nack', index: 3 })],
    },
    {
      proves: 'reports it once in a term',
      given: [prepare('c', 2, [2, 2])],
      when: other,
      says: [appended, stores],
    },
    {
      proves: 'reports nothing when the leader of an earlier term still sends entries',
      given: [elected('c', 3)],
      when: other,
      says: [],
    },
    {
      proves: 'reports nothing when a new leader has them all',
      when: prepare('c', 2, [0, 0], [...three, entry(2, 'c')]),
      says: [appended, stores],
    },
    {
      proves: 'reports nothing when another entry replaces one that was not committed',
      given: [prepare('a', 1, [1, 3], [entry(1)])],
      when: prepare('c', 2, [1, 3], [entry(2, 'c')]),
      says: [appended, stores],
    },
  );
});

describe('a leader', () => {
  prove<typeof replicaMachine>(
    () => replica({ steps: [formed, elected('b', 1)] }),
    [
      {
        proves: 'reports that it lacks entries which a follower knows to be committed',
        when: { ...nack('c', 1, 7), lost: 7 },
        says: [reports('b', 7, 'c')],
      },
      {
        proves: 'shows the end of its log to a follower that has committed more',
        when: beat('c', 1, { leader: 'b', index: 5, commit: 5 }),
        says: [prepared('c', [1, 1], [])],
      },
      {
        proves: 'shows nothing to a follower that has committed no more',
        when: beat('c', 1, { leader: 'b', index: 1, commit: 1 }),
        says: [],
      },
    ],
  );
});
