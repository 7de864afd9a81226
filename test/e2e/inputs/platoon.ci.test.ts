/** Tests with two real nodes that a neighbour's stop-line zone serves as an advance detector. */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { DETECTOR_OFF, DETECTOR_ON } from '../../../formats/event-log/event-codes.ts';
import { PLATOON_STEPS_MIN } from '../../../machines/signals/intersection-model/tuning.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { discoveryPort, Sandbox } from '../processes.ts';

const GROUPS = ['main', 'side'];
const TRAVEL_S = 12;

const district: DistrictFile = {
  name: 'platoon',
  discovery: { port: discoveryPort(5) },
  intersections: [1, 2].map((k) => ({
    id: `x${k}`,
    node: `n${k}`,
    position: [200 * k, 0],
    groups: GROUPS.map((id, link) => ({
      id,
      kind: 'vehicle',
      minGreenS: 2,
      maxGreenS: 60,
      amberS: 1,
      redClearanceS: 0.5,
      skipWhenEmpty: true,
      movements: [{ link, from: `x${k}.${id}`, to: 'out' }],
    })),
    conflicts: [['main', 'side']],
    yields: [],
    stages: GROUPS.map((id) => ({ id, green: [id] })),
  })),
  links: [
    {
      from: 'x1',
      to: 'x2',
      lengthM: 14 * TRAVEL_S,
      speedMps: 14,
      fromGroups: ['main'],
      toGroups: ['main'],
    },
  ],
};

test('a platoon that leaves one zone gets green at the next signal before any detector there sees it', {
  timeout: 300_000,
}, async () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  sandbox.file('town.json', district);
  const start = (command: string, ...args: string[]) =>
    sandbox.launch([command, 'town.json', '--json', ...args], { env: { TMPDIR: sandbox.folder } });
  const log = ['--event-log', sandbox.path('log')];
  const set = (lane: string, value: number) => writeFileSync(sandbox.path(lane), `${value}\n`);
  const occupy = async (lanes: readonly string[], forMs: number) => {
    for (const lane of lanes) set(lane, 1);
    await sleep(forMs);
    for (const lane of lanes) set(lane, 0);
  };
  const [, downstream] = await Promise.all(
    [1, 2].map(async (k) => {
      const lanes = GROUPS.map((group) => `x${k}.${group}`);
      for (const lane of lanes) set(lane, 0);
      const node = start('node', `n${k}`, ...log);
      await node.fact('lamps.ready');
      const channels = lanes.map((lane) => ({ kind: 'loop', lane, lengthM: 15, file: lane }));
      start('inputs', sandbox.file(`x${k}.json`, { intersection: `x${k}`, channels }));
      return node;
    }),
  );
  if (!downstream) throw new Error('the second node has not started');
  const findStage = (stage: string, from: number) =>
    downstream.findFact('phases.changed', (fact) => fact.stage === stage, from);
  const readDetectorEvents = async () => {
    const printed = sandbox.start('event-log', 'x1', sandbox.path('town.json'), ...log);
    await printed.ended();
    const codes = printed.nonJsonLines.map((row) => Number(row.split(',')[2]));
    return codes.filter((code) => code === DETECTOR_ON || code === DETECTOR_OFF);
  };

  // The second node first measures how many of the announced vehicles arrive.
  for (let elapsedS = 0; elapsedS < PLATOON_STEPS_MIN + 20; elapsedS += 5) {
    await occupy(['x1.main', 'x2.main'], 1200);
    await sleep(3800);
  }
  await sleep(1000 * (TRAVEL_S + 3));
  const beforeCall = downstream.lines.length;
  set('x2.side', 1);
  await downstream.until('the side street’s green', () => findStage('side', beforeCall));
  set('x2.side', 0);

  const resting = downstream.lines.length;
  await sleep(1000 * TRAVEL_S);
  expect(findStage('main', resting)).toBeUndefined();
  const logged = (await readDetectorEvents()).length;
  // The zone counts nothing while it stays on, so only inferred departures can be announced.
  set('x1.main', 1);
  expect(
    await downstream.until('the platoon’s green', () => findStage('main', resting)),
  ).toMatchObject({ mode: 'adaptive' });

  // The event log stays measured: it has the whole platoon as one actuation.
  set('x1.main', 0);
  await expect
    .poll(async () => (await readDetectorEvents()).slice(logged))
    .toEqual([DETECTOR_ON, DETECTOR_OFF]);
});
