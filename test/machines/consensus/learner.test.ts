/**
 * Tests learners. A learner replicates the log but sends no acknowledgements, because it does not
 * count towards a quorum. It starts to acknowledge with the entry that promotes it to voter
 * (Ongaro's dissertation, sections 4.1 and 4.2.1).
 */
import { describe, expect, test } from 'vitest';
import { lan } from '../../../protocol/district/timing.ts';
import { only, sent } from '../play.ts';
import { take, takeAll } from '../table.ts';
import {
  ack,
  acked,
  admitting,
  beat,
  changing,
  committed,
  elected,
  entry,
  formed,
  nack,
  nacked,
  prepare,
  replica,
  request,
  voter,
  written,
} from './log-words.ts';

const others = ['a', 'c', 'd'].map((node) => voter(node));
const promoted = { term: 1, command: changing([...others, voter('b')]) };
const timing = lan();

describe('a learner', () => {
  /** Starts node b in a cluster with the voters a, c and d and the leader a. */
  const learner = () => replica({ steps: [{ ...formed, voters: others }, elected('a', 1)] });

  test('appends and commits entries, but acknowledges none', () => {
    const play = learner();
    expect(sent(takeAll(play, [prepare('a', 1, [0, 0], [entry(1)]), written(1)]))).toEqual([]);
    const said = take(play, prepare('a', 1, [1, 1], [], 1));
    expect(said).toContainEqual(expect.objectContaining(committed(1, 1)));
    expect(sent(said)).toEqual([]);
  });

  test('requests missing entries when it receives the leader’s heartbeat', () => {
    const play = learner();
    expect(take(play, beat('a', 1, { leader: 'a', index: 2 }))).toMatchObject([nacked('a', 0)]);
    play.pass(timing.repairMs);
    expect(take(play, prepare('a', 1, [1, 1], [entry(1)]))).toMatchObject([nacked('a', 0)]);
  });

  test('acknowledges the entry that promotes it to voter, and all earlier entries (section 6)', () => {
    const play = learner();
    takeAll(play, [prepare('a', 1, [0, 0], [entry(1), promoted])]);
    expect(take(play, written(1))).toMatchObject([acked('a', 1, 2)]);
    expect(take(play, prepare('a', 1, [0, 0], [entry(1), promoted]))).toMatchObject([
      acked('a', 1, 2),
    ]);
  });

  test('sends no acknowledgements if only its lost store is in the voter set', () => {
    const voters = [...others, voter('b', 'former')];
    const play = replica({ steps: [{ ...formed, voters }, elected('a', 1)] });
    expect(sent(takeAll(play, [prepare('a', 1, [0, 0], [entry(1)]), written(1)]))).toEqual([]);
  });
});

describe('the leader', () => {
  const primary = () => {
    const play = replica({ steps: [formed, elected('b', 1)] });
    takeAll(play, [written(1), ack('a', 1, 1), request(admitting('x')), written(2)]);
    return play;
  };

  test('does not request acknowledgements from a learner', () => {
    const play = primary();
    const holds = beat('x', 1, { leader: 'b', index: 2 });
    expect(sent(takeAll(play, [holds, holds]))).toEqual([]);
  });

  test('retransmits missing entries to a learner', () => {
    const play = primary();
    const lacks = beat('x', 1, { leader: 'b', index: 1 });
    expect(sent(takeAll(play, [lacks, lacks]))).toMatchObject([{ to: 'x' }]);
    expect(sent(take(play, nack('x', 1, 0)))).toMatchObject([{ to: 'x' }]);
  });

  test('counts a learner’s acknowledgements from the entry that promotes it to voter (section 6)', () => {
    const play = primary();
    const four = [...['a', 'b', 'c'].map((node) => voter(node)), voter('x')];
    takeAll(play, [ack('a', 1, 2), request(changing(four)), written(3), ack('a', 1, 3)]);
    expect(only(take(play, ack('x', 1, 3)), 'replica.committed')).toMatchObject([committed(3, 1)]);
  });
});
