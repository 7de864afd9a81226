/** Tests the counters in the summary of `greenwave up`. */
import { expect, test } from 'vitest';
import { TerminalState } from '../../cli/up/terminal-state.ts';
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
