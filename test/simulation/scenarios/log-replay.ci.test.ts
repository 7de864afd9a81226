/**
 * A restarted node applies its stored snapshot, and then its log in several batches. The plans and
 * preemptions that it passes on the way must not reach the lamps.
 */
import { assert, expect, test } from 'vitest';
import { PREPARE_ENTRIES_MAX } from '../../../protocol/cluster/consensus-messages.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { crossroads } from '../../e2e/crossroads.ts';

const adopt = (id: string): Command => {
  const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS: 6 }));
  const intersections = ['x1', 'x2', 'x3'].map((x) => ({ id: x, offsetS: 0, splits }));
  return { kind: 'plan.adopt', plan: { id, cycleS: 12, intersections } };
};

const preempt = (id: string, intersection: string, group: string): Command => ({
  kind: 'preempt.call',
  id,
  intersection,
  group,
  forS: 600,
});

/**
 * Commits the plan `old` and a preemption at x3, then `count` entries that do not concern x3, and
 * then the plan `new` and the end of the preemption.
 */
const runHistory = async (count: number) => {
  const checked = checkDistrict({ ...crossroads(3, 5007), expect: 3, fallbackCycle: true });
  assert('district' in checked);
  const simulation = createSimulation({ seed: 1, district: checked.district });
  const runFor = (ms: number) => simulation.run(simulation.now() + ms);
  const commit = async (command: Command) => {
    simulation.node('n1').propose(command);
    await runFor(50);
  };
  simulation.start();
  await runFor(20_000);
  await commit(adopt('old'));
  await commit(preempt('past', 'x3', 'EW'));
  for (let k = 0; k < count; k += 1) await commit(preempt('elsewhere', 'x1', 'NS'));
  await commit(adopt('new'));
  await commit({ kind: 'preempt.clear', id: 'past' });
  await runFor(5_000);

  /** Restarts n3, and returns each combination of plan and calls that its machines then hold. */
  const restart = async () => {
    simulation.restart('n3');
    const held = new Set<string>();
    for (let ms = 0; ms < 10_000; ms += 10) {
      await runFor(10);
      for (const machine of ['phases', 'fallback'] as const) {
        const { plan, calls = [] } = simulation.node('n3').getSnapshot(machine)?.context ?? {};
        if (plan) held.add([machine, plan.id, ...calls.map(({ id }) => id)].join(' '));
      }
    }
    expect(simulation.violations).toEqual([]);
    return [...held];
  };
  const replica = () => simulation.node('n3').getSnapshot('replica')?.context;
  return { simulation, commit, restart, replica };
};

test('a log that is committed again in batches revives no plan and no preemption', async () => {
  const { simulation, restart, replica } = await runHistory(2 * PREPARE_ENTRIES_MAX);
  simulation.kill('n3');
  expect(await restart()).toEqual(['phases new', 'fallback new']);
  expect(replica()?.commit).toBeGreaterThan(2 * PREPARE_ENTRIES_MAX);
});

test('without a leader, the stored snapshot revives no plan and no preemption', async () => {
  const { simulation, restart, replica } = await runHistory(300);
  for (const id of simulation.ids) simulation.kill(id);
  expect(await restart()).toEqual(['phases new', 'fallback new']);
  expect(replica()?.state).toMatchObject({ plan: { id: 'old' } });
});

test('a preemption that is still active takes effect again after the replay', async () => {
  const { simulation, commit, restart } = await runHistory(0);
  await commit(preempt('active', 'x3', 'NS'));
  await commit(preempt('elsewhere', 'x1', 'NS'));
  simulation.kill('n3');
  expect((await restart()).slice(-2)).toEqual(['phases new active', 'fallback new active']);
});
