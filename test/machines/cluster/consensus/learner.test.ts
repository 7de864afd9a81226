/**
 * Tests learners. A learner replicates the log but sends no acknowledgements, because it does not
 * count towards a quorum. It starts to acknowledge with the entry that promotes it to voter
 * (Ongaro's dissertation, sections 4.1 and 4.2.1).
 */
import { describe, expect, test } from 'vitest';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { only, sent } from '../../machine-runner.ts';
import { runStep, runSteps } from '../../table.ts';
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
} from './replica-fixtures.ts';

const others = ['a', 'c', 'd'].map((node) => voter(node));
const promoted = { term: 1, command: changing([...others, voter('b')]) };
const timing = lan();

describe('a learner', () => {
  /** Starts node b in a cluster with the voters a, c and d and the leader a. */
  const learner = () => replica({ steps: [{ ...formed, voters: others }, elected('a', 1)] });

  test('appends and commits entries, but acknowledges none', () => {
    const runner = learner();
    expect(sent(runSteps(runner, [prepare('a', 1, [0, 0], [entry(1)]), written(1)]))).toEqual([]);
    const emitted = runStep(runner, prepare('a', 1, [1, 1], [], 1));
    expect(emitted).toContainEqual(expect.objectContaining(committed(1, 1)));
    expect(sent(emitted)).toEqual([]);
  });

  test('requests missing entries when it receives the leader’s heartbeat', () => {
    const runner = learner();
    expect(runStep(runner, beat('a', 1, { leader: 'a', index: 2 }))).toMatchObject([
      nacked('a', 0),
    ]);
    runner.pass(timing.repairMs);
    expect(runStep(runner, prepare('a', 1, [1, 1], [entry(1)]))).toMatchObject([nacked('a', 0)]);
  });

  test('acknowledges the entry that promotes it to voter, and all earlier entries (section 6)', () => {
    const runner = learner();
    runSteps(runner, [prepare('a', 1, [0, 0], [entry(1), promoted])]);
    expect(runStep(runner, written(1))).toMatchObject([acked('a', 1, 2)]);
    expect(runStep(runner, prepare('a', 1, [0, 0], [entry(1), promoted]))).toMatchObject([
      acked('a', 1, 2),
    ]);
  });

  test('sends no acknowledgements if only its lost store is in the voter set', () => {
    const voters = [...others, voter('b', 'former')];
    const runner = replica({ steps: [{ ...formed, voters }, elected('a', 1)] });
    expect(sent(runSteps(runner, [prepare('a', 1, [0, 0], [entry(1)]), written(1)]))).toEqual([]);
  });
});

describe('the leader', () => {
  const primary = () => {
    const runner = replica({ steps: [formed, elected('b', 1)] });
    runSteps(runner, [written(1), ack('a', 1, 1), request(admitting('x')), written(2)]);
    return runner;
  };

  test('does not request acknowledgements from a learner', () => {
    const runner = primary();
    const holds = beat('x', 1, { leader: 'b', index: 2 });
    expect(sent(runSteps(runner, [holds, holds]))).toEqual([]);
  });

  test('retransmits missing entries to a learner', () => {
    const runner = primary();
    const lacks = beat('x', 1, { leader: 'b', index: 1 });
    expect(sent(runSteps(runner, [lacks, lacks]))).toMatchObject([{ to: 'x' }]);
    expect(sent(runStep(runner, nack('x', 1, 0)))).toMatchObject([{ to: 'x' }]);
  });

  test('counts a learner’s acknowledgements from the entry that promotes it to voter (section 6)', () => {
    const runner = primary();
    const four = [...['a', 'b', 'c'].map((node) => voter(node)), voter('x')];
    runSteps(runner, [ack('a', 1, 2), request(changing(four)), written(3), ack('a', 1, 3)]);
    expect(only(runStep(runner, ack('x', 1, 3)), 'replica.committed')).toMatchObject([
      committed(3, 1),
    ]);
  });
});
