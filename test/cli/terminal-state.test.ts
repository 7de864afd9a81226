/** Tests the counters in the summary of `greenwave up`. */
import { expect, test } from 'vitest';
import { TerminalState } from '../../cli/up/terminal-state.ts';
import { createTerminalView } from '../../cli/up/terminal-view.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';

test.each([
  { isShutdown: false, leaderChanges: 1 },
  { isShutdown: true, leaderChanges: 0 },
])(
  'a handover is a leader change, except at shutdown: %o',
  async ({ isShutdown, leaderChanges }) => {
    const district = createDistrict(3);
    const state = new TerminalState(district);
    const simulation = createSimulation({
      seed: 1,
      district,
      journal: (line) => state.applyLine(line),
    });
    simulation.start();
    await simulation.run(3000);
    if (isShutdown) state.beginShutdown();
    simulation.stop(state.summary().leader ?? '');
    await simulation.run(6000);
    expect(state.summary()).toMatchObject({ leaderChanges });
  },
);

test('the summary keeps the commit index after all processes have ended', async () => {
  const district = createDistrict(3);
  const state = new TerminalState(district);
  const simulation = createSimulation({
    seed: 1,
    district,
    journal: (line) => state.applyLine(line),
  });
  simulation.start();
  await simulation.run(6000);
  const { commit } = state.summary();
  expect(commit).toBeGreaterThan(0);
  expect(state.isConverged()).toBe(true);
  state.beginShutdown();
  expect(state.isConverged()).toBe(false);
  for (const { node } of state.nodes)
    state.applyLine({ t: Date.now(), node, kind: 'process', standing: 'ended', pid: 1 });
  expect(state.summary()).toMatchObject({ nodesUp: 0, commit });
});

test.each([
  ['green', 1],
  ['amber', 1],
  ['red', 0],
  ['flashingRed', 0],
] as const)('a run that ends with %s has %i findings', (lamp, count) => {
  const district = createDistrict(1);
  const state = new TerminalState(district);
  for (const { id, groups } of district.intersections) {
    const lamps = Object.fromEntries(groups.map((group, k) => [group.id, k === 0 ? lamp : 'red']));
    state.applyLine({ t: 0, node: 'n1', kind: 'lamps', intersection: id, lamps });
  }
  expect(state.summary().unsafe).toEqual([]);
  state.checkLastLamps();
  expect(state.summary().unsafe).toHaveLength(count);
});

test('the entries that a restarted node applies again are not printed again', () => {
  const state = new TerminalState(createDistrict(3));
  const printed: string[] = [];
  const view = createTerminalView(state, { isQuiet: false, print: (text) => printed.push(text) });
  const command = { kind: 'order.give', intersection: 'x1', order: 'flash' } as const;
  for (const [t, index] of [
    [0, 7],
    [60_000, 7],
    [120_000, 8],
  ] as const) {
    const event = { type: 'replica.committed', index, term: 1, command } as const;
    const line = { t, node: 'n1', kind: 'fact', event } as const;
    state.applyLine(line);
    view.handleJournalLine(line);
  }
  expect(printed.flatMap((text) => /#\d+/.exec(text) ?? [])).toEqual(['#7', '#8']);
});
