/**
 * Tests the in-browser simulation, which runs the real node code and can create a link to any point
 * in time.
 */
import { expect, test } from 'vitest';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import type { Action, ActionKind } from '../../visualizer/model/actions.ts';
import { actionTable } from '../../visualizer/model/actions.ts';
import { leaderOf } from '../../visualizer/model/district-view.ts';
import { History } from '../../visualizer/model/history.ts';
import {
  createDemoDistrict,
  districts,
  isDistrictName,
} from '../../visualizer/sources/districts.ts';
import {
  formatSimulationQuery,
  parseSimulationQuery,
} from '../../visualizer/sources/simulation-link.ts';
import { SimulationRun } from '../../visualizer/sources/simulation-run.ts';

const plan = { seed: 11, district: createDistrict(9) };

const simulate = async (
  steps: readonly number[],
  done: readonly { atMs: number; deed: Action }[],
) => {
  const run = new SimulationRun(plan);
  for (const { atMs, deed } of done) {
    await run.run(atMs);
    run.act(deed);
  }
  for (const untilMs of steps) await run.run(untilMs);
  return run.takeLines().map((line) => JSON.stringify(line));
};

test('the same seed, district and actions produce the same journal, regardless of the time step', async () => {
  const done = [
    { atMs: 6_000, deed: { kind: 'kill', node: 'n1' } },
    { atMs: 7_500, deed: { kind: 'weather', lossRatio: 0.1, latencyMsMax: 20 } },
  ] satisfies { atMs: number; deed: Action }[];
  const once = await simulate([12_000], done);
  const frames = Array.from({ length: 250 }, (_, k) => 7_500 + 18 * (k + 1));
  expect(await simulate([...frames, 12_000], done)).toEqual(once);
});

test('the simulation starts with traffic that is already moving through the streets', async () => {
  const run = new SimulationRun(plan);
  await run.run(6_000);
  const [first] = run.takeLines().filter((line) => line.kind === 'traffic');
  if (first?.kind !== 'traffic') throw new Error('the journal has no traffic line');
  expect(first.inside).toBeGreaterThan(15);
  expect(first.left).toBeGreaterThan(0);
  expect(first.queue).toBeLessThan(first.inside);
  expect(first.t).toBeLessThanOrEqual(6_000);
});

test('the context of a machine can be read while its node runs', async () => {
  const run = new SimulationRun(plan);
  await run.run(4_000);
  const context = run.contextOf('n1', 'election');
  expect(context).toMatchObject({ id: 'n1', leader: expect.any(String) });
  expect(JSON.parse(JSON.stringify(context))).toEqual(context);
  run.act({ kind: 'kill', node: 'n1' });
  expect(run.contextOf('n1', 'election')).toBeUndefined();
  expect(run.contextOf('nobody', 'election')).toBeUndefined();
});

/** One example of each kind of user action that the simulation supports. */
const ACTIONS: { [K in ActionKind]: Action } = {
  kill: { kind: 'kill', node: 'n1' },
  restart: { kind: 'restart', node: 'n1' },
  stop: { kind: 'stop', node: 'n2' },
  stall: { kind: 'stall', node: 'n3', forS: 1 },
  partition: { kind: 'partition', sides: [['n3', 'n4']] },
  cut: { kind: 'cut', from: 'n4', to: 'n5' },
  heal: { kind: 'heal' },
  weather: { kind: 'weather', lossRatio: 0.1, latencyMsMax: 20 },
  drift: { kind: 'drift', node: 'n5', ppm: 100 },
  preempt: { kind: 'preempt', route: [{ intersection: 'x9', group: 'NS' }], forS: 10 },
  slow: { kind: 'slow', from: 'n4', to: 'n5', byMs: 200 },
  mend: { kind: 'mend', from: 'n4', to: 'n5' },
  demand: { kind: 'demand', perHour: 1200 },
};

test('every web UI action appears in the journal of the simulation', async () => {
  const run = new SimulationRun(plan);
  await run.run(8_000);
  for (const kind of Object.keys(actionTable) as ActionKind[]) {
    run.takeLines();
    run.act(ACTIONS[kind]);
    if (kind === 'preempt') await run.run(run.nowMs + 3_000);
    const traces = run
      .takeLines()
      .filter((line) =>
        kind === 'preempt'
          ? line.kind === 'fact' &&
            line.event.type === 'replica.committed' &&
            line.event.command.kind === 'preempt.call'
          : line.node === 'city',
      );
    expect({ kind, count: traces.length }).not.toEqual({ kind, count: 0 });
    await run.run(run.nowMs + 500);
  }
  expect(run.violation).toBeUndefined();
});

test('an action on an unknown node is rejected', () => {
  expect(() => new SimulationRun(plan).act({ kind: 'kill', node: 'n77' })).toThrow(
    'unknown node n77',
  );
});

test.each(Object.keys(districts).filter((name) => !/\d\d/.test(name)))(
  'the district %s elects a leader within seconds',
  async (name) => {
    if (!isDistrictName(name)) throw new Error(name);
    const district = createDemoDistrict(name);
    const run = new SimulationRun({ seed: 11, district });
    const history = new History(run.snapshot);
    await run.run(8_000);
    history.append(run.takeLines());
    expect(leaderOf(history.at(8_000))).toBeDefined();
    expect(run.snapshot.streets.intersections).toHaveLength(district.intersections.length);
  },
);

test('a link contains seed, district, time and actions, and invalid parts are ignored', () => {
  const done = [{ atMs: 5, deed: { kind: 'kill' as const, node: 'n1' } }];
  const given = { seed: 5, district: 'arterial', untilMs: 9_000, done } as const;
  expect(parseSimulationQuery(new URLSearchParams(formatSimulationQuery(given)))).toEqual(given);
  const wrong = new URLSearchParams({ seed: '-1', district: 'toString', t: 'x', done: '{' });
  expect(parseSimulationQuery(wrong)).toEqual({ seed: 7, district: 'town9', untilMs: 0, done: [] });
  expect(parseSimulationQuery(new URLSearchParams({ t: '9e99' })).untilMs).toBeLessThan(4_000_000);
});
