/** Steers the virtual controller in virtual time, and judges by what the controller does. */
import { describe, expect, test } from 'vitest';
import { enqueueActions } from 'xstate';
import type { Command } from '../../../gateways/ntcip/steering/command.ts';
import { steeringMachine } from '../../../gateways/ntcip/steering/steering.ts';
import type { VirtualController } from '../../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../../gateways/ntcip/virtual-controller/database.ts';
import { DEFAULT_MAX_WAIT_S } from '../../../protocol/district/signal-rules.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import type { VirtualCabinet } from '../../../tools/ntcip/virtual-cabinet.ts';
import {
  ASC,
  findLongestWaitS,
  HOLD,
  isReleased,
  OMIT,
  SYSTEM_PATTERN,
  setUpCabinet,
  showsYellowTrap,
} from './cabinet-setup.ts';

const ALL = [1, 2, 3, 4, 5, 6, 7, 8];
const PLAN = {
  id: 'x1',
  offsetS: 17,
  coordinated: ['phase2', 'phase6'],
  splits: [
    { stage: '1+5', splitS: 12 },
    { stage: '2+6', splitS: 36 },
    { stage: '3+7', splitS: 12 },
    { stage: '4+8', splitS: 30 },
  ],
};

/** Returns the statechart with a planner that ignores everything. */
const withPlanner = (choose: () => Command) =>
  steeringMachine.provide({
    actions: {
      requestStage: enqueueActions(({ enqueue }) => {
        enqueue.emit({ type: 'steering.request', command: choose() });
      }),
    },
  });

const listModes = ({ modes }: VirtualCabinet) => modes.map(({ mode }) => mode);

/** Counts the steps in which a called pedestrian phase has been omitted for longer than 0.2 s. */
const watchRules = (controller: VirtualController) => {
  const broken = { traps: 0, omittedPedestrians: 0 };
  let history = [0, 0];
  const check = () => {
    const omitted = Number(controller.get(OMIT)) & Number(controller.get(`${ASC}.1.4.1.9.1`));
    if (history.reduce((all, mask) => all & mask, omitted)) broken.omittedPedestrians += 1;
    history = [...history.slice(1), omitted];
    if (!isReleased(controller) && showsYellowTrap(controller)) broken.traps += 1;
  };
  return { broken, check };
};

describe('steering', () => {
  test('requests free operation, and gives everything back when it stops', async () => {
    const { cabinet, controller } = await setUpCabinet({
      steering: {},
      database: { localPattern: 1 },
    });
    await cabinet.run(10);
    expect(cabinet.mode).toBe('adaptive');
    expect(controller.get(`${ASC}.4.10.0`)).toBe(254);
    expect(await cabinet.supervisor.stop()).toBe(true);
    expect(isReleased(controller)).toBe(true);
    await cabinet.run(1);
    expect(controller.get(`${ASC}.4.10.0`)).toBe(1);
  });

  test.for([
    { backupTimeS: 0 },
    { backupTimeS: 11 },
    { backupTimeS: 5, userDefinedBackupTimeS: 300 },
  ])('writes nothing with %o', async (database) => {
    const { cabinet } = await setUpCabinet({ steering: {}, database });
    await cabinet.run(3);
    expect([cabinet.mode, cabinet.writes]).toEqual(['suspended backupTimer', []]);
  });

  test.for([{ backupTimeS: 1 }, { backupTimeS: 300, userDefinedBackupTimeS: 10 }])(
    'keeps control with %o',
    async (database) => {
      const { cabinet } = await setUpCabinet({ steering: {}, database, link: { delayMs: 40 } });
      await cabinet.run(15);
      expect(listModes(cabinet)).toEqual(['monitoring', 'adaptive']);
    },
  );

  test('serves every call without a yellow trap or an omitted pedestrian', async () => {
    const { cabinet, controller, log } = await setUpCabinet({
      steering: {},
      link: { maxVarbinds: 20 },
    });
    const { broken, check } = watchRules(controller);
    await cabinet.run(600, check);
    expect(broken).toEqual({ traps: 0, omittedPedestrians: 0 });
    expect(listModes(cabinet)).toEqual(['monitoring', 'adaptive']);
    expect(findLongestWaitS(log, controller.timeMs)).toBeLessThan(DEFAULT_MAX_WAIT_S);
  });

  test('keeps control over a slow and lossy link to an agent with small requests', async () => {
    const link = { maxVarbinds: 3, delayMs: 30, lossRate: 0.01 };
    const { cabinet, log } = await setUpCabinet({ steering: {}, link });
    await cabinet.run(360);
    expect(listModes(cabinet)).toEqual(['monitoring', 'adaptive']);
    // A green whose queue has cleared is logged as a gap-out, even if steering ends it.
    expect(log.filter(({ code }) => code === 6).length).toBeGreaterThan(3);
    expect(log.filter(({ code }) => code === 1).length).toBeGreaterThan(24);
  });

  test('reaches a left turn across the barrier if only that avoids a yellow trap', async () => {
    const vehiclesPerHour = [200, 400, 0, 0, 0, 400, 0, 0];
    const options = { steering: {}, vehiclesPerHour, pedestriansPerHour: 0 };
    const { cabinet, controller, log } = await setUpCabinet(options);
    const { broken, check } = watchRules(controller);
    await cabinet.run(300, check);
    expect(broken.traps).toBe(0);
    expect(listModes(cabinet)).toEqual(['monitoring', 'adaptive']);
    // 20 s to find a gap, 40 s for the through queue, and 18 s for the detour.
    expect(findLongestWaitS(log, controller.timeMs)).toBeLessThan(80);
  });

  test('commands phases above 8, one object at a time', async () => {
    const phases = defaultDatabase().phases.map((one) => ({ ...one, number: one.number + 4 }));
    const lists = {
      vehicleDetectors: ALL.map((n) => n + 4),
      pedestrianDetectors: [],
      preempts: [[6]],
    };
    const { cabinet, log } = await setUpCabinet({
      steering: {},
      database: { phases, overlaps: [], patterns: [], ...lists },
      link: { maxVarbinds: 1, delayMs: 10 },
    });
    await cabinet.run(90);
    expect(listModes(cabinet)).toEqual(['monitoring', 'adaptive']);
    expect(log.some(({ code, parameter }) => code === 6 && parameter > 8)).toBe(true);
  });

  test('gives a phase whose detectors have failed its maximum green', async () => {
    const { cabinet, controller, log } = await setUpCabinet({
      steering: {},
      pedestriansPerHour: 0,
    });
    controller.setDetectorFailure(4, true);
    await cabinet.run(150);
    const [startMs = 0, endMs = 0] = log
      .filter(({ code, parameter }) => parameter === 4 && (code === 1 || code === 8))
      .map(({ at }) => at);
    expect(endMs - startMs).toBeGreaterThanOrEqual(25_000);
    expect(listModes(cabinet)).toEqual(['monitoring', 'adaptive']);
  });

  test('ends when the phases no longer match the district file', async () => {
    const { cabinet, controller } = await setUpCabinet({ steering: {} });
    await cabinet.run(5);
    cabinet.link.missing = /\.1\.2\.1\.22\.3$/;
    await cabinet.run(60);
    expect([cabinet.mode, isReleased(controller)]).toEqual(['suspended mismatch', true]);
  });

  test('ends the coordinated phases at the plan’s force-off', async () => {
    const { cabinet, log } = await setUpCabinet({
      steering: {},
      intersection: { control: 'coordinated' },
      vehiclesPerHour: [80, 400, 200, 300, 80, 400, 200, 300],
      pedestriansPerHour: 0,
    });
    cabinet.supervisor.update({ plan: PLAN, offsetMs: 4_000 });
    await cabinet.run(420);
    const endsS = log
      .filter(({ at, code, parameter }) => at > 90_000 && code === 8 && parameter === 2)
      .map(({ at }) => ((at + 4_000) / 1000) % 90);
    // The offset and two splits, less 5.5 s of yellow and red clearance.
    expect(endsS.length).toBeGreaterThanOrEqual(3);
    for (const endS of endsS) expect(Math.abs(endS - 59.5)).toBeLessThanOrEqual(0.3);
    expect(listModes(cabinet)).toEqual(['monitoring', 'coordinated']);
  });
});

describe('steering is suspended', () => {
  type Switch = (
    set: { controller: VirtualController; cabinet: VirtualCabinet },
    on: boolean,
  ) => void;
  const causes: [cause: string, toggle: Switch][] = [
    ['preemption', ({ controller }, on) => controller.setPreemptInput(1, on)],
    ['flash', ({ controller }, on) => controller.setFlash(on)],
    ['manual', ({ controller }, on) => controller.setManualControl(on)],
    [
      'backupTimer',
      ({ controller }, on) => controller.set([{ oid: `${ASC}.3.3.0`, value: on ? 0 : 5 }]),
    ],
    [
      'stale',
      ({ cabinet }, on) =>
        Object.assign(cabinet.link, { missing: on ? /\.1\.4\.1\.4\.1$/ : undefined }),
    ],
  ];

  test.for(causes)('by %s, releases everything, and resumes', async ([cause, toggle]) => {
    const setup = await setUpCabinet({ steering: {} });
    const { cabinet, controller } = setup;
    await cabinet.run(8);
    toggle(setup, true);
    await cabinet.run(2);
    expect([cabinet.mode, isReleased(controller)]).toEqual([`suspended ${cause}`, true]);
    const writes = cabinet.writes.length;
    await cabinet.run(8);
    expect(cabinet.writes).toHaveLength(writes);
    toggle(setup, false);
    await cabinet.run(45);
    expect(cabinet.mode).toBe('adaptive');
  });

  test('after a freeze of the process, writes no old command, and resumes', async () => {
    const { cabinet, controller, step } = await setUpCabinet({
      steering: {},
      link: { delayMs: 20 },
    });
    await cabinet.run(5);
    for (let k = 0; k < 200; k += 1) step();
    cabinet.clock.stall(20_000);
    await cabinet.run(4, () => expect(isReleased(controller)).toBe(true));
    await cabinet.run(3);
    expect(listModes(cabinet).slice(2)).toEqual(['suspended stale', 'monitoring', 'adaptive']);
  });

  test('if the controller refuses writes', async () => {
    const { cabinet } = await setUpCabinet({ steering: {}, link: { isReadOnly: true } });
    await cabinet.run(4);
    expect(cabinet.mode).toBe('suspended writeFailed');
  });

  test('if the controller lacks an object that tells of a preemption', async () => {
    const { cabinet } = await setUpCabinet({ steering: {}, link: { missing: /\.6\.2\.1\.16\./ } });
    await cabinet.run(3);
    expect([cabinet.mode, cabinet.writes]).toEqual(['suspended missingObjects', []]);
  });

  test('if the planner throws', async () => {
    let requests = 0;
    const machine = withPlanner(() => {
      if (++requests > 5) throw new Error('a defect');
      return { hold: [], omit: [4], call: [], forceOff: [] };
    });
    const { cabinet, controller } = await setUpCabinet({ steering: { machine } });
    await cabinet.run(3);
    expect([cabinet.mode, isReleased(controller)]).toEqual(['suspended guard', true]);
  });

  test.for([
    ['a pattern', SYSTEM_PATTERN, 1],
    ['standby', SYSTEM_PATTERN, 0],
    ['a pedestrian call', `${ASC}.1.5.1.7.1`, 2],
  ] as const)(
    'while a second system writes %s, and every call is served',
    async ([, oid, value]) => {
      const { cabinet, controller, log } = await setUpCabinet({ steering: {} });
      await cabinet.run(20);
      expect(controller.get(OMIT)).not.toBe(0);
      for (let k = 0; k < 60; k += 1) {
        controller.set([{ oid, value }]);
        await cabinet.run(3);
        expect([OMIT, HOLD, oid].map((one) => controller.get(one))).toEqual([0, 0, value]);
      }
      expect(listModes(cabinet)).toEqual(['monitoring', 'adaptive', 'suspended otherWriter']);
      expect(findLongestWaitS(log, controller.timeMs)).toBeLessThan(150);
    },
  );

  test('by a cut link, and then clears the commands that a second system has kept alive', async () => {
    const { cabinet, controller } = await setUpCabinet({ steering: {} });
    await cabinet.run(20);
    cabinet.link.lossRate = 1;
    const writePattern = () => void controller.set([{ oid: SYSTEM_PATTERN, value: 1 }]);
    await cabinet.run(20, writePattern);
    expect(controller.get(OMIT)).not.toBe(0);
    cabinet.link.lossRate = 0;
    await cabinet.run(2);
    expect([OMIT, HOLD, SYSTEM_PATTERN].map((oid) => controller.get(oid))).toEqual([0, 0, 1]);
  });
});

describe('the guard', () => {
  test('clears the command of a crashed process that a second system keeps alive', async () => {
    const { cabinet, controller, log } = await setUpCabinet({
      steering: {},
      intersection: { maxWaitS: 30 },
    });
    controller.set([
      { oid: OMIT, value: 0b1101_1101 },
      { oid: HOLD, value: 0b0010_0010 },
    ]);
    const writePattern = () => void controller.set([{ oid: SYSTEM_PATTERN, value: 1 }]);
    await cabinet.run(25, writePattern);
    expect(cabinet.writes).toEqual([]);
    await cabinet.run(120, writePattern);
    expect(cabinet.writes).toHaveLength(1);
    expect([OMIT, HOLD, SYSTEM_PATTERN].map((oid) => controller.get(oid))).toEqual([0, 0, 1]);
    expect(log.some(({ code, parameter }) => code === 1 && parameter === 4)).toBe(true);
  });

  const others = ALL.filter((phase) => phase !== 2);
  const wrongPlanners: [name: string, command: Command, releasedS: number][] = [
    ['holds one phase', { hold: [2], omit: others, call: [2], forceOff: others }, 30],
    ['omits all other phases', { hold: [], omit: others, call: [2], forceOff: others }, 60],
  ];

  test.for(wrongPlanners)('overrules a planner that always %s', async ([, command, releasedS]) => {
    const { cabinet, controller, log } = await setUpCabinet({
      steering: { machine: withPlanner(() => command), holdMaxS: 30 },
      intersection: { maxWaitS: 60 },
      pedestriansPerHour: 0,
    });
    await cabinet.run(240);
    const [, , tripped, ...later] = cabinet.modes;
    expect([tripped?.mode, later, isReleased(controller)]).toEqual(['suspended guard', [], true]);
    expect((tripped?.atMs ?? 0) / 1000).toBeGreaterThan(releasedS);
    expect((tripped?.atMs ?? 0) / 1000).toBeLessThan(releasedS + 15);
    const served = log.filter(({ at, code }) => code === 1 && at > (tripped?.atMs ?? 0));
    expect(new Set(served.map(({ parameter }) => parameter)).size).toBe(8);
    expect(findLongestWaitS(log, controller.timeMs)).toBeLessThan(180);
  });

  test('and the gate keep the rules against a random planner', async () => {
    const random = createRandom(7, 'planner');
    const pick = () => ALL.filter(() => random.chance(0.4));
    let command: Command = { hold: [], omit: [], call: [], forceOff: [] };
    const machine = withPlanner(() => {
      if (random.chance(0.1))
        command = { hold: pick(), omit: pick(), call: pick(), forceOff: pick() };
      return command;
    });
    const { cabinet, controller, log } = await setUpCabinet({ steering: { machine } });
    const { broken, check } = watchRules(controller);
    await cabinet.run(600, check);
    expect(broken).toEqual({ traps: 0, omittedPedestrians: 0 });
    expect(log.filter(({ code }) => code === 6).length).toBeGreaterThan(10);
  });
});
