/** The fallback cycle in a simulated district, with real nodes and lamp drivers. */
import { expect, test } from 'vitest';
import { isFlashing, isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { LampObservation } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import { readDistrict } from '../../../../runtime/district/files/district-file.ts';
import { createSimulation } from '../../../../simulation/district/simulation.ts';
import type { LampChange } from '../../../../simulation/timing-check/rules-oracle.ts';
import { judgeLamps, LAYOUTS, OUTAGES, pickOutageMs } from './handovers.ts';

const arterial = readDistrict('districts/arterial.json');
const first = arterial.intersections[0] as Intersection;
const groups = first.groups.map(({ id }) => id);

/** Runs the first intersections of the bundled district, and observes a1. */
const startDistrict = async ({
  count = 1,
  fallbackCycle = true,
  control = 'adaptive' as NonNullable<Intersection['control']>,
} = {}) => {
  const intersections = arterial.intersections.slice(0, count).map((one) => ({ ...one, control }));
  const shown: LampObservation[] = [];
  const simulation = createSimulation({
    seed: 1,
    district: { ...arterial, expect: count, intersections, links: [], plans: [], fallbackCycle },
    shown: (change) => change.intersection === first.id && shown.push(change),
  });
  /** Returns what a1 has shown during the period. */
  const runFor = async (ms: number) => {
    shown.length = 0;
    await simulation.run(simulation.now() + ms);
    expect(simulation.violations).toEqual([]);
    return {
      flashed: shown.some(({ lamps }) => Object.values(lamps).some(isFlashing)),
      served: groups.filter((id) => shown.some(({ lamps }) => isGreen(lamps[id]))),
    };
  };
  simulation.start();
  await runFor(30_000);
  return { simulation, runFor };
};
const CYCLING = { flashed: false, served: groups };

test.each([
  ['kill', 'adaptive'],
  ['stop', 'coordinated'],
  ['kill', 'actuated'],
  ['stop', 'fixed'],
] as const)(
  'after a %s under %s control, the signals cycle until a node with an empty store takes over',
  async (fault, control) => {
    const { simulation, runFor } = await startDistrict({ control });
    simulation[fault]('n1');
    expect(await runFor(600_000)).toEqual(CYCLING);
    expect(await runFor(130_000)).toEqual(CYCLING);
    simulation.restart('n1', { wipe: true });
    expect(await runFor(150_000)).toEqual(CYCLING);
    expect(simulation.node('n1').getSnapshot('fallback')?.value).toEqual({
      enabled: { armed: 'inControl' },
    });
  },
);

test('the signals cycle while a node hangs, and the node takes over when it resumes', async () => {
  const { simulation, runFor } = await startDistrict();
  simulation.stall('n1', 200_000);
  expect(await runFor(199_000)).toEqual(CYCLING);
  expect(await runFor(150_000)).toEqual(CYCLING);
  expect(simulation.node('n1').getSnapshot('fallback')?.value).toEqual({
    enabled: { armed: 'inControl' },
  });
});

test('without the setting, the signals flash', async () => {
  const { simulation, runFor } = await startDistrict({ fallbackCycle: false });
  simulation.kill('n1');
  expect((await runFor(120_000)).flashed).toBe(true);
});

const give = { kind: 'order.give', intersection: first.id } as const;
const preemption: Command = {
  kind: 'preempt.call',
  id: 'engine',
  intersection: first.id,
  group: groups[0] ?? '',
  forS: 20,
};

test.each<[string, Command]>([
  ['flash order', { ...give, order: 'flash' }],
  ['dark order', { ...give, order: 'dark' }],
  ['manual order', { ...give, order: 'stage', of: first.stages[0]?.id ?? '' }],
  ['preemption', preemption],
])('the cycle never replaces a %s', async (_, command) => {
  const { simulation, runFor } = await startDistrict();
  simulation.node('n1').propose(command);
  await runFor(200);
  simulation.kill('n1');
  expect((await runFor(300_000)).flashed).toBe(true);
  expect((await runFor(300_000)).served).toEqual([]);
});

test('the node arms the cycle again after a preemption', async () => {
  const { simulation, runFor } = await startDistrict();
  simulation.node('n1').propose(preemption);
  await runFor(25_000);
  simulation.kill('n1');
  expect(await runFor(300_000)).toEqual(CYCLING);
});

test('peers raise an alarm during fallback, and a pending order applies when the node returns', async () => {
  const { simulation, runFor } = await startDistrict({ count: 3 });
  const findAlarm = () =>
    simulation.node('n2').alarms.find(({ alarm }) => alarm === 'fallbackActive');
  simulation.stop('n1');
  await runFor(10_000);
  expect(findAlarm()?.reason).toContain(
    'remote commands cannot reach a1. Its signals should still cycle',
  );
  simulation.node('n2').propose({ ...give, order: 'flash' });
  expect((await runFor(60_000)).flashed).toBe(false);
  simulation.restart('n1');
  expect((await runFor(45_000)).flashed).toBe(true);
  expect(findAlarm()).toBeUndefined();
});

test('a node that takes over does not repeat a pedestrian clearance in all-red', async () => {
  const slow = first.groups.map((one) =>
    one.kind === 'pedestrian' ? { ...one, amberS: 25 } : one,
  );
  const intersections = [{ ...first, groups: slow }];
  const shown: LampObservation[] = [];
  const district = { ...arterial, expect: 1, intersections, links: [], plans: [] };
  const simulation = createSimulation({ seed: 1, district, shown: (one) => shown.push(one) });
  simulation.start();
  simulation.at(60_000, () => simulation.kill('n1'));
  await simulation.run(200_000);
  shown.length = 0;
  simulation.restart('n1');
  await simulation.run(300_000);
  const redsMs = shown.map(({ t, lamps }, k) =>
    Object.values(lamps).every((lamp) => lamp === 'red') ? (shown[k + 1]?.t ?? t) - t : 0,
  );
  expect(simulation.violations).toEqual([]);
  expect(Math.max(...redsMs)).toBeGreaterThan(0);
  expect(Math.max(...redsMs)).toBeLessThan(10_000);
});

test('every group is served while the node crashes every 15 s, and a stable node takes over', async () => {
  const { simulation, runFor } = await startDistrict({ control: 'fixed' });
  for (let afterMs = 0; afterMs < 180_000; afterMs += 15_000) {
    simulation.at(simulation.now() + afterMs, () => simulation.kill('n1'));
    simulation.at(simulation.now() + afterMs + 1_000, () => simulation.restart('n1'));
  }
  await runFor(60_000);
  expect(await runFor(120_000)).toEqual(CYCLING);
  expect(await runFor(250_000)).toEqual(CYCLING);
  expect(simulation.node('n1').getSnapshot('fallback')?.value).toEqual({
    enabled: { armed: 'inControl' },
  });
});

test('a past preemption in the snapshot of a node that finds no leader causes no flash', async () => {
  const { simulation, runFor } = await startDistrict({ count: 3, control: 'fixed' });
  simulation.stop('n1');
  await runFor(5_000);
  simulation.node('n2').propose(preemption);
  await runFor(1_000);
  simulation.restart('n1', { wipe: true });
  await runFor(30_000);
  for (const id of ['n1', 'n2', 'n3']) simulation.kill(id);
  await runFor(60_000);
  simulation.restart('n1');
  await runFor(5_000);
  expect(simulation.node('n1').getSnapshot('fallback')).toMatchObject({
    value: { enabled: 'waiting' },
    context: { calls: [] },
  });
  expect((await runFor(40_000)).flashed).toBe(false);
});

test('a node that has lost its leader arms the cycle again when a preemption expires', async () => {
  const { simulation, runFor } = await startDistrict({ count: 3, control: 'fixed' });
  simulation.node('n1').propose(preemption);
  await runFor(1_000);
  for (const id of ['n2', 'n3']) simulation.kill(id);
  expect(simulation.node('n1').getSnapshot('fallback')?.context.calls).toHaveLength(1);
  await runFor(90_000);
  simulation.kill('n1');
  expect(await runFor(300_000)).toEqual(CYCLING);
});

test.each(Object.entries(LAYOUTS))(
  'a complete node hands %s over and back without a long all-red',
  async (_, createLayout) => {
    const { district, intersection } = createLayout();
    const node = intersection.node ?? '';
    const changes: LampChange[] = [];
    const simulation = createSimulation({
      seed: 1,
      district,
      shown: ({ t, lamps }) => changes.push({ atMs: t, lamps }),
    });
    simulation.start();
    await simulation.runFor(60_000);
    for (let k = 0; k < 9; k += 1) {
      const outage = OUTAGES[k % OUTAGES.length] ?? 'kill';
      if (outage === 'hang') simulation.stall(node, pickOutageMs(k));
      else simulation[outage](node);
      await simulation.runFor(pickOutageMs(k));
      // A clean stop takes a moment.
      if (outage === 'stop') await simulation.runFor(3_000);
      if (outage !== 'hang') simulation.restart(node);
      await simulation.runFor(37_000);
      const phases = simulation.node(node).getSnapshot('phases');
      expect(phases?.context).toMatchObject({ lampControl: 'running' });
    }
    expect(simulation.violations).toEqual([]);
    expect(judgeLamps(intersection, changes)).toEqual([]);
  },
);
