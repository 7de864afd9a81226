/**
 * Tests that restarts do not change the signal plan: the other nodes keep their plan, and the
 * restarted node follows its stored plan from its first green.
 */
import { expect, test } from 'vitest';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const MINUTE_MS = 60_000;

/** Runs four nodes for two minutes. `plansSince` returns the plan of each green since `sinceMs`. */
const runCity = async () => {
  const greens: { node: string; atMs: number; plan: string | undefined }[] = [];
  const city = createSimulation({
    seed: 5,
    district: 4,
    journal: ({ t, node, ...line }) => {
      if (line.kind !== 'fact' || line.event.type !== 'phases.changed') return;
      greens.push({ node, atMs: t, plan: line.event.plan });
    },
  });
  city.start();
  await city.run(2 * MINUTE_MS);
  const plansSince = (sinceMs: number, node?: string) =>
    greens.flatMap((one) =>
      one.atMs >= sinceMs && (!node || one.node === node) ? [one.plan ?? 'none'] : [],
    );
  return { city, plansSince };
};

test.each(['the leader', 'another node'])(
  'every green follows the same plan while %s restarts',
  async (who) => {
    const { city, plansSince } = await runCity();
    const leads = (id: string) => city.node(id).getSnapshot('election')?.value === 'leader';
    const one = city.ids.find((id) => leads(id) === (who === 'the leader')) ?? '';
    const [plan = ''] = plansSince(MINUTE_MS);
    const stoppedMs = city.now();
    city.stop(one);
    await city.run(stoppedMs + 3000);
    city.restart(one);
    await city.run(stoppedMs + 5 * MINUTE_MS);
    expect(new Set(plansSince(stoppedMs))).toEqual(new Set([plan]));
    expect(plansSince(stoppedMs, one).length).toBeGreaterThan(3);
    expect(city.violations).toEqual([]);
  },
);

test('a node that starts without a majority follows its stored plan', async () => {
  const { city, plansSince } = await runCity();
  const [plan = ''] = plansSince(MINUTE_MS);
  const [one = ''] = city.ids;
  for (const id of city.ids) city.kill(id);
  const killedMs = city.now() + MINUTE_MS;
  await city.run(killedMs);
  city.restart(one);
  await city.run(killedMs + 3 * MINUTE_MS);
  expect(new Set(plansSince(killedMs))).toEqual(new Set([plan]));
});
