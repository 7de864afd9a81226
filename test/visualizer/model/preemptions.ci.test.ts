/** Tests which preemptions the map shows while a fire engine passes three intersections. */
import { expect, test } from 'vitest';
import { layOutCorridors } from '../../../simulation/time-space/corridor.ts';
import { planFireEngine } from '../../../visualizer/model/guide/guided-actions.ts';
import { History } from '../../../visualizer/model/history.ts';
import { listPreemptions } from '../../../visualizer/model/preemptions.ts';
import { createDemoDistrict } from '../../../visualizer/sources/districts.ts';
import { SimulationRun } from '../../../visualizer/sources/simulation-run.ts';
import { findApproaches } from '../../../visualizer/views/map/preempted-arms.ts';
import { sceneOf } from '../../../visualizer/views/map/scene.ts';

const run = new SimulationRun({ seed: 5, district: createDemoDistrict('arterial') });
const history = new History(run.snapshot);
const runTo = async (untilMs: number) => {
  await run.run(untilMs);
  history.append(run.takeLines());
};
await runTo(20_000);
const { streets } = run.snapshot;
run.act(planFireEngine(history.at(20_000), layOutCorridors(streets)[0])!);
await runTo(22_000);
run.act({ kind: 'kill', node: 'n3' });
await runTo(110_000);

const at = (t: number) => listPreemptions(history.at(t), t);
const list = (t: number) => at(t).map(({ intersection, status }) => `${intersection} ${status}`);

test('a route has the preempted intersections first, and then those to come', () => {
  expect(list(19_000)).toEqual([]);
  expect(list(21_000)).toEqual(['a1 active', 'a2 active', 'a3 upcoming']);
  expect(at(21_000).map(({ next }) => next)).toEqual(['a2', 'a3', undefined]);
  expect(list(110_000)).toEqual([]);
});

test('an intersection whose node is down is not shown as preempted', () => {
  const states = Array.from({ length: 50 }, (_, k) => list(23_000 + k * 1000)).flat();
  expect(states).toContain('a3 waiting');
  expect(states).not.toContain('a3 active');
});

test('each intersection has one approach, the one from which the vehicle comes', () => {
  for (const preemption of at(21_000)) {
    const arms = findApproaches(sceneOf(streets).byId.get(preemption.intersection)!, preemption);
    expect(arms.map(({ out }) => Math.round(out.x))).toEqual([-1]);
  }
});

test('a renewed call stays active, although its new entry has a delay', async () => {
  const renewed = new SimulationRun({ seed: 5, district: createDemoDistrict('arterial') });
  const log = new History(renewed.snapshot);
  for (const t of [20_000, 48_000, 52_000]) {
    await renewed.run(t);
    log.append(renewed.takeLines());
    renewed.act(planFireEngine(log.at(t), layOutCorridors(streets)[0])!);
  }
  const atA3 = listPreemptions(log.at(52_000), 52_000).filter((one) => one.intersection === 'a3');
  expect(atA3.map(({ status }) => status)).toEqual(['active']);
});
