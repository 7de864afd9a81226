/** Plants a bug in the quorum, and tests how the web UI explains the two leaders that result. */
import { expect, test } from 'vitest';
import { nodeMachines } from '../../../machines/node.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createViolationLine } from '../../../simulation/checks/violation-line.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import { extractStreets } from '../../../visualizer/model/district-view.ts';
import { History } from '../../../visualizer/model/history.ts';
import { readReplay } from '../../../visualizer/model/replay/replay.ts';
import { createViolationEpisode } from '../../../visualizer/model/replay/violation-episode.ts';

/** Runs five nodes for which two votes are a majority. The first leader is killed during a cut. */
const simulateWithBug = async () => {
  const { election } = nodeMachines;
  const faulty = election.provide({
    guards: { hasMajority: ({ context }) => context.granted.length >= 2, hasQuorum: () => true },
  });
  Object.assign(nodeMachines, { election: faulty });
  try {
    const lines: JournalLine[] = [];
    const journal = (line: JournalLine) => lines.push(line);
    const city = createSimulation({ seed: 3, district: 5, reference: true, journal });
    city.start();
    await city.run(3000);
    const leader = leaderOf(city) ?? '';
    city.partition([city.ids.filter((id) => id !== leader).slice(0, 2)]);
    await city.run(9000);
    city.kill(leader);
    await city.run(12_000);
    return { city, lines, opening: { name: 'town', streets: extractStreets(city.district) } };
  } finally {
    Object.assign(nodeMachines, { election });
  }
};

const { city, opening, lines } = await simulateWithBug();
const history = new History({ ...opening, lines });
const { node, peer } = city.violations[0] ?? {};

test('a violation is one sentence that names the invariant and both leaders', () => {
  expect(history.violation).toMatchObject({
    text: `The invariant “a cluster has at most one leader per term” is violated: ${node} is the leader of term 2, but so was ${peer}.`,
    nodes: [node, peer],
  });
  expect(history.at(8000).violation).toBeUndefined();
});

test('two leaders are found without a checker, as in the journal of real nodes', () => {
  const unchecked = lines.filter((line) => line.kind !== 'error' || !line.violation);
  expect(new History({ ...opening, lines: unchecked }).violation?.nodes).toEqual([node, peer]);
});

test('the replay leads from the first fault through both elections to the violation', () => {
  const { steps } = readReplay(history, createViolationEpisode(history, history.violation!));
  const elected = steps.filter(({ kind }) => kind === 'elected');
  expect(steps[1]?.events?.[0]?.fault?.kind).toBe('cut');
  expect(elected.map(({ events }) => events?.[0]?.node)).toEqual([peer, node]);
  expect(elected[0]?.text).toContain('only 2 of 5 voters, which is no majority');
  expect(steps.at(-1)).toMatchObject({ kind: 'violation', text: history.violation?.text });
});

test('a failed assertion is told without its stack trace', () => {
  const message =
    'AssertionError: a vote for n3 follows one for n2 in term 2\n    at assert (x.js)';
  expect(
    createViolationLine({ invariant: 'nodes do not fail', t: 1, node: 'n4', message }),
  ).toMatchObject({
    message: expect.stringMatching(/is violated: at n4, AssertionError: a vote .* in term 2\.$/),
    violation: { nodes: ['n4'] },
  });
});
