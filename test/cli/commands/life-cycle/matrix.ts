/**
 * Every operator command in every state of a district. A cell compares the exit code and the named
 * cause with what the lamps do, during the fault and after its repair.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { readAudit } from '../../../../protocol/cluster/audit.ts';
import { listOperatorEntries } from '../../../operator-entries.ts';
import { CHART_STATES, type ChartState, type Run, VirtualDistrict } from './virtual-district.ts';

/** A district, with the follower `k` whose intersection the command is about. */
export interface Scene {
  readonly town: VirtualDistrict;
  readonly k: number;
  readonly other: number;
  readonly leader: number;
}

export const openScene = async (): Promise<Scene> => {
  const town = new VirtualDistrict();
  const [k, other, leader] = await town.start();
  return { town, k, other, leader };
};

/** Replaces the K in `xK` and `nK`, and the O in `nO`, with the numbers of the hosts. */
export const fill = (text: string, { k, other, town }: Scene): string =>
  text
    .replace(/\b([xn])K/g, `$1${k}`)
    .replace(/\b([xn])O/g, `$1${other}`)
    .replace('FOLDER', town.folder);

export const succeed = async (scene: Scene, line: string): Promise<Run> => {
  const run = await scene.town.run(fill(line, scene));
  expect(run.code, `${line}: ${run.text}`).toBe(0);
  return run;
};

interface Fault {
  readonly cause: RegExp;
  readonly inject: (scene: Scene) => unknown;
  readonly repair: (scene: Scene) => unknown;
}

const killAll = ({ town }: Scene, hosts: number[]) => hosts.map((k) => town.killNode(k));
const startAll = ({ town }: Scene, hosts: number[]) => hosts.map((k) => town.startNode(k));

export const FAULTS = {
  healthy: { cause: /^$/, inject: () => {}, repair: () => {} },
  nodeDead: {
    cause: /cannot reach n\d of x\d.*[Cc]heck the network|fallback cycle, which ignores/s,
    inject: ({ town, k }) => town.killNode(k),
    repair: ({ town, k }) => town.startNode(k),
  },
  // The rest of the district cannot tell this from a frozen node.
  cutOff: {
    cause: /cannot reach n\d of x\d.*(network first|check the network and its host)/s,
    inject: ({ town, k }) => town.network.partition([[`n${k}`]]),
    repair: ({ town }) => town.network.partition([]),
  },
  driverDead: {
    cause: /no connection to its lamp driver|no lamp driver for x\d/,
    inject: ({ town, k }) => town.stopDriver(k),
    repair: ({ town, k }) => town.startDriver(k),
  },
  latched: {
    cause: /x\d is latched.*greenwave clear/s,
    inject: (scene) => succeed(scene, 'flash xK FILE'),
    repair: (scene) => succeed(scene, 'clear xK FILE'),
  },
  underFlash: {
    cause: /(?<!yellow )flash.*crew/,
    inject: (scene) => succeed(scene, 'order xK flash FILE --by crew'),
    repair: async ({ town, k }) => {
      const isUnchanged = town.state(k).orders?.some(({ by }) => by?.user === 'crew');
      if (isUnchanged) await town.run(`order x${k} normal FILE`);
    },
  },
  preempted: {
    cause: /serves (a|another) preemption/,
    inject: (scene) => succeed(scene, 'preempt xK EW FILE --local --for 600'),
    repair: (scene) => succeed(scene, 'preempt xK EW FILE --local --clear'),
  },
  noMajority: {
    cause: /no majority.*network first.*recover/s,
    inject: (scene) => killAll(scene, [scene.other, scene.leader]),
    repair: (scene) => startAll(scene, [scene.other, scene.leader]),
  },
  nothingRuns: {
    cause: /no node of the district \S+ responds|No nodes found|fallback cycle, which ignores/,
    inject: (scene) => killAll(scene, [1, 2, 3]),
    repair: (scene) => startAll(scene, [1, 2, 3]),
  },
} satisfies Record<string, Fault>;
export type FaultName = keyof typeof FAULTS;

interface Case {
  readonly line: string;
  /** Runs before the fault. */
  readonly setUp?: (scene: Scene) => unknown;
  /** The exit codes other than 0. With each of them, the command must name the cause. */
  readonly exits: Partial<Record<FaultName, number>>;
  /** The faults that the command must name although it succeeds. */
  readonly names?: readonly FaultName[];
  /** True if the effect is there now. */
  readonly hasEffect?: (scene: Scene, sinceMs: number) => boolean;
  /** True if the effect must follow the repair. Calls expire instead. */
  readonly lasts?: boolean;
}

const NO_LEADER = { noMajority: 2, nothingRuns: 2 };
const NO_LAMPS = { ...NO_LEADER, nodeDead: 1, cutOff: 1, driverDead: 1, latched: 1 };
const NO_GREEN = { ...NO_LAMPS, underFlash: 1, preempted: 1 };
const AT_INTERSECTION = [
  'nodeDead',
  'cutOff',
  'driverDead',
  'latched',
  'underFlash',
  'preempted',
] as const;

const shows =
  (group: string, lamp: string) =>
  ({ town, k }: Scene) =>
    town.lamps(k)[group] === lamp;
const isRecorded =
  (pattern: RegExp) =>
  ({ town, k, leader }: Scene) =>
    [leader, k].some(
      (host) =>
        town.isRunning(host) && town.state(host).history?.some(({ text }) => pattern.test(text)),
    );

const writeTiming = ({ town }: Scene) =>
  writeFileSync(join(town.folder, 'timing.json'), '{"timing": {"announceMs": 6000}}');

export const CASES = {
  status: {
    line: 'status FILE',
    exits: { nothingRuns: 1 },
    names: [...AT_INTERSECTION, 'noMajority'],
  },
  list: { line: 'order FILE', exits: { nothingRuns: 2 }, names: AT_INTERSECTION },
  history: { line: 'history FILE', exits: { nothingRuns: 2 } },
  preempt: {
    line: 'preempt xK NS FILE --for 20',
    exits: NO_GREEN,
    hasEffect: shows('NS', 'green'),
  },
  local: {
    line: 'preempt xK NS FILE --for 20 --local',
    exits: { nodeDead: 2, nothingRuns: 2, driverDead: 2, latched: 1, underFlash: 1, preempted: 1 },
    hasEffect: shows('NS', 'green'),
  },
  clearCall: {
    line: 'preempt xK NS FILE --clear',
    setUp: (scene) => succeed(scene, 'preempt xK NS FILE --for 600'),
    exits: NO_LEADER,
    names: AT_INTERSECTION,
  },
  release: {
    line: 'preempt xK NS FILE --local --clear',
    exits: { driverDead: 2 },
    names: ['latched', 'underFlash', 'preempted'],
  },
  output: {
    line: 'order xK output 1 on FILE --for 5s',
    exits: { ...NO_LEADER, nodeDead: 1, cutOff: 1 },
    names: AT_INTERSECTION,
  },
  priority: {
    line: 'priority xK NS FILE --for 25',
    exits: NO_GREEN,
    // The node reports a green as it schedules it.
    hasEffect: ({ town, k }, sinceMs) => town.greens(k, 'NS', sinceMs).length > 0,
  },
  call: {
    line: 'call xK walk FILE',
    exits: { driverDead: 2, latched: 1, underFlash: 1, preempted: 1 },
    hasEffect: shows('walk', 'green'),
  },
  plan: {
    line: 'plan FILE --cycle 30',
    exits: NO_GREEN,
    hasEffect: ({ town, k }) =>
      town.isRunning(k) && town.state(k).plan?.cycleS === 30 && !town.isOutOfService(k),
    lasts: true,
  },
  dark: {
    line: 'order xK dark FILE',
    exits: NO_LAMPS,
    names: ['underFlash'],
    hasEffect: shows('NS', 'dark'),
    lasts: true,
  },
  stage: {
    line: 'order xK stage ns FILE',
    exits: { ...NO_LAMPS, preempted: 1 },
    // The stage's walk signal may have ended before the order arrives.
    hasEffect: (scene) =>
      shows('NS', 'green')(scene) && scene.town.state(scene.k).orders?.[0]?.order === 'stage',
    lasts: true,
  },
  normal: {
    line: 'order xK normal FILE',
    setUp: (scene) => succeed(scene, 'order xK fixed FILE'),
    exits: NO_LAMPS,
    names: ['preempted'],
    hasEffect: ({ town, k }) =>
      town.isRunning(k) && !town.state(k).orders && !town.isOutOfService(k),
    lasts: true,
  },
  timetable: {
    line: 'timetable FILE --from-file',
    exits: NO_LEADER,
    hasEffect: isRecorded(/hours/),
  },
  contract: {
    line: 'contract FOLDER/timing.json FILE',
    setUp: writeTiming,
    exits: NO_LEADER,
    hasEffect: isRecorded(/announceMs|timing|configuration/),
  },
  retire: { line: 'retire xK FILE', exits: NO_LEADER, hasEffect: isRecorded(/retires/) },
  change: {
    line: 'change xK FILE',
    exits: { ...NO_LEADER, nodeDead: 1, cutOff: 1, driverDead: 1 },
  },
  flash: {
    line: 'flash xK FILE',
    exits: { driverDead: 1 },
    hasEffect: ({ town, k }) => town.isOutOfService(k),
  },
  clear: { line: 'clear xK FILE', exits: { driverDead: 2 }, names: ['underFlash'] },
} satisfies Record<string, Case>;
export type CaseName = keyof typeof CASES;

/** Long enough for the failure detector, and for a fallback cycle or a latch to begin. */
const SETTLE_MS = 25_000;
const NAMING_MS = 5_000;
/** The calls of the cases have expired after this time. */
const CALL_MS = 26_000;

/** The commands of one row share a district, because none of them hides the effect of another. */
export const ROWS = {
  'the commands that leave no order': [
    ...(['status', 'list', 'history', 'change', 'call', 'priority', 'preempt', 'local'] as const),
    ...(['timetable', 'contract', 'plan'] as const),
  ],
  dark: ['dark'],
  stage: ['stage'],
  normal: ['normal'],
  'the commands that need no green': ['clearCall', 'release', 'output'],
  'flash, clear and retire': ['flash', 'clear', 'retire'],
} satisfies Record<string, CaseName[]>;

export const openFaultyScene = async (
  names: readonly CaseName[],
  fault: FaultName,
): Promise<Scene> => {
  const scene = await openScene();
  for (const name of names) await (CASES[name] as Case).setUp?.(scene);
  await (FAULTS[fault] as Fault).inject(scene);
  if (fault !== 'healthy') await scene.town.advance(SETTLE_MS);
  return scene;
};

const checkCell = async (scene: Scene, name: CaseName, fault: FaultName): Promise<void> => {
  const { line, exits, names, hasEffect, lasts }: Case = CASES[name];
  const { town } = scene;
  const startMs = performance.now();
  const run = await town.run(fill(line, scene), 310_000);
  const [expected, label] = [exits[fault] ?? 0, `${line}: ${run.text}`];
  expect.soft(run.code, label).toBe(expected);
  if (expected !== 0 || names?.includes(fault)) {
    const limitMs = name === 'status' ? Infinity : NAMING_MS;
    const early = run.writes.flatMap(({ atMs, text }) => (atMs <= limitMs ? text : []));
    expect.soft(early.join('').replace(/\s+/g, ' '), label).toMatch(FAULTS[fault].cause);
  }
  expect.soft(run.text, label).not.toContain('FILE');
  if (expected === 2)
    expect.soft(run.text.split('Check the network').length, label).toBeLessThan(3);
  if (fault === 'healthy')
    expect.soft(run.text, label).not.toMatch(/\. (Check|Start|Wait|Inspect)/);
  if (fault === 'latched' && expected === 1)
    expect.soft(performance.now() - startMs, label).toBeLessThan(20_000);
  if (lasts && expected === 1) expect.soft(run.text, label).toMatch(/stays in force/);
  if (hasEffect && expected === 0)
    expect.soft(await town.until(() => hasEffect(scene, startMs), 5_000), label).toBe(true);
  if (name === 'dark' && expected !== 2) {
    const { orders } = JSON.parse((await town.run('status FILE --json')).stdout);
    expect.soft(orders[0].isPending, label).toBe(expected === 1 || undefined);
  }
  if (name === 'preempt' || name === 'local')
    await town.advance(startMs + CALL_MS - performance.now());
};

/** Runs some commands during a fault, and then checks what becomes of each after the repair. */
export const checkRow = async (row: keyof typeof ROWS, fault: FaultName): Promise<void> => {
  const names: readonly CaseName[] = ROWS[row];
  const scene = await openFaultyScene(names, fault);
  const { town, k } = scene;
  for (const name of names) await checkCell(scene, name, fault);
  const failed = names.filter((name) => (CASES[name] as Case).exits[fault] !== undefined);
  if (failed.length === 0) return;
  await (FAULTS[fault] as Fault).repair(scene);
  const repairedMs = performance.now();
  for (const name of failed) {
    const { exits, hasEffect = () => false, lasts }: Case = CASES[name];
    const isThere = () => hasEffect(scene, repairedMs);
    if (lasts && exits[fault] === 1)
      expect.soft(await town.until(isThere, 60_000), name).toBe(true);
    else if (lasts || exits === NO_LEADER) {
      await town.advance(repairedMs + 20_000 - performance.now());
      const isOrdered = town.state(k).orders !== undefined;
      expect.soft(name === 'stage' ? isOrdered : isThere(), name).toBe(false);
    } else if (name === 'preempt' || name === 'local') {
      // The call has expired, so the node never serves it.
      const isServed = await town.until(() => town.servedCall(k) === 'NS', 20_000);
      expect.soft(isServed, name).toBe(false);
    }
  }
};

/** Presses Ctrl-C in one state of the statechart. Returns undefined if the command never gets there. */
export const interrupt = async (scene: Scene, line: string, state: ChartState) => {
  const { town } = scene;
  const interruption = town.interruptIn(state);
  const run = await town.begin(fill(line, scene));
  await town.until(() => interruption.hasInterrupted || run.code !== undefined, 30_000);
  interruption.cancel();
  if (!interruption.hasInterrupted) return undefined;
  const label = () => `${line} in ${state}: ${run.text}`;
  expect(await town.until(() => run.code !== undefined, 5_000), label()).toBe(true);
  if (state === 'awaitingEffect') {
    if (run.code !== 0)
      expect.soft(run.text, label()).toMatch(/Interrupted.*\n.*(stays|not withdrawn)/);
    expect.soft(run.text, label()).not.toMatch(/within \d+ s|in time|did not respond/);
  } else {
    expect.soft(run.code, label()).toBe(state === 'sending' ? 5 : 2);
    expect
      .soft(run.text, label())
      .toMatch(state === 'sending' ? /unknown whether/ : /nothing was sent/);
  }
  return run;
};

/** Interrupts every command that sends something in each state of the statechart. */
export const checkInterrupts = async (fault: FaultName): Promise<void> => {
  const names = Object.values(ROWS)
    .flat()
    .slice(3)
    .filter((name) => name !== 'clearCall');
  const scene = await openFaultyScene(names, fault);
  const { town, k } = scene;
  const host = [scene.leader, k].find(town.isRunning);
  const summarise = () => [
    host && listOperatorEntries(town.state(host).history),
    town.isOutOfService(k),
  ];
  const before = summarise();
  for (const state of CHART_STATES) {
    if (state === 'sending') {
      await town.advance(12_000);
      expect(summarise()).toEqual(before);
    }
    const reached: CaseName[] = [];
    // Without a leader, a command over the network only ever connects.
    const isReachable = (name: CaseName) =>
      state === 'connecting' ||
      !(fault in NO_LEADER) ||
      /--local|^(call|flash|clear)/.test(CASES[name].line);
    for (const name of names.filter(isReachable))
      if (await interrupt(scene, CASES[name].line, state)) reached.push(name);
    if (fault === 'healthy' && state !== 'awaitingEffect') expect(reached).toEqual(names);
  }
};

/** An interrupted command takes effect, and the commands that it prints restore the previous state. */
export const checkUndo = async (
  name: 'plan' | 'dark' | 'stage' | 'normal',
  fault: FaultName,
): Promise<void> => {
  const scene = await openFaultyScene([name], fault);
  const { town, k, leader } = scene;
  const summarise = () => [
    town.state(leader).orders?.map(({ order, by }) => [order, readAudit(by).user]),
    town.state(leader).plan?.cycleS,
  ];
  const before = summarise();
  const run = await interrupt(scene, CASES[name].line, 'awaitingEffect');
  if (fault !== 'underFlash') await (FAULTS[fault] as Fault).repair(scene);
  expect(await town.until(() => CASES[name].hasEffect(scene), 60_000), `x${k}`).toBe(true);
  const undo = [...(run?.text ?? '').matchAll(/^ {2}greenwave (.*)$/gm)].map(
    ([, words = '']) => words,
  );
  expect(undo, run?.text).not.toEqual([]);
  for (const words of undo) await succeed(scene, words);
  expect(summarise()).toEqual(before);
};
