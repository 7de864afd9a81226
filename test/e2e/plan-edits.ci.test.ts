/**
 * Changes a split on real nodes with keys and bulb files, and undoes that. Each takes one command
 * and no restart, and the bulbs then agree with the printed timing sheet.
 */
import { readFileSync, statSync } from 'node:fs';
import { afterAll, expect, test, vi } from 'vitest';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { HistoryEntry } from '../../protocol/district/log/history.ts';
import type { TimingSheet } from '../../runtime/district/timing-sheet/timing-sheet.ts';
import { firstNodePort } from '../ports.ts';
import { relaxedCrossroads } from './crossroads.ts';
import { isPlan } from './district.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const TOLERANCE_S = 0.2;
/** The amber and the red clearance of every signal group. */
const CHANGE_S = 1.5;

const base = relaxedCrossroads(2, discoveryPort(26), 'edited');
const splits = [
  { stage: 'ns', splitS: 4 },
  { stage: 'ew', splitS: 5 },
];
const town: DistrictFile = {
  ...base,
  timeZone: 'UTC',
  intersections: base.intersections.map((one) => ({
    ...one,
    control: 'coordinated',
    groups: one.groups.map((group) => ({ ...group, flash: 'red', acceptedAmberS: group.amberS })),
  })),
  plans: [
    { id: 'AM', cycleS: 9, intersections: ['x1', 'x2'].map((id) => ({ id, offsetS: 0, splits })) },
  ],
  timetable: {
    week: [1, 1, 1, 1, 1, 1, 1],
    tables: [{ number: 1, switches: [{ minute: 0, plan: 'AM' }] }],
  },
};

const greenwave = async (line: string, key = 'admin', exitCode = 0) => {
  const command = sandbox.start(...line.split(' '), ...(key ? ['--key-file', `${key}.key`] : []));
  const code = await command.ended();
  expect(code, command.stdout + command.stderr).toBe(exitCode);
  return command.stdout + (code === 0 ? '' : command.stderr);
};

/** Times the greens of x2 by the mtimes of its bulb files, which a slow poll cannot distort. */
const watchGreens = () => {
  const startsMs = new Map<string, number>();
  const greensS = new Map<string, number>();
  return () => {
    for (const stage of ['ns', 'ew']) {
      const path = sandbox.path(`bulbs/x2/${stage.toUpperCase()}/green/value`);
      const [value, { mtimeMs }] = [readFileSync(path, 'utf8').trim(), statSync(path)];
      const startMs = startsMs.get(stage);
      if (value === '1') startsMs.getOrInsert(stage, mtimeMs);
      else if (value === '0' && startMs !== undefined) {
        greensS.set(stage, (mtimeMs - startMs) / 1000);
        startsMs.delete(stage);
      }
    }
    return greensS;
  };
};

const expectBulbsToShow = async (nsS: number) => {
  const readGreensS = watchGreens();
  const poll = setInterval(readGreensS, 20);
  try {
    const sheet: TimingSheet = JSON.parse(await greenwave('plan town.json --json'));
    expect(sheet.running).toEqual({ plan: 'AM', isManual: false });
    const printed = sheet.signals[1]?.plans.find(({ isRunning }) => isRunning)?.splits ?? [];
    expect(printed.map(({ splitS }) => splitS)).toEqual([nsS, 9 - nsS]);
    await vi.waitFor(() => {
      for (const { phase, splitS } of printed) {
        const shownS = (readGreensS().get(phase) ?? 0) + CHANGE_S;
        expect(Math.abs(shownS - splitS)).toBeLessThan(TOLERANCE_S);
      }
    }, 60_000);
  } finally {
    clearInterval(poll);
  }
};

test('a key for one signal changes its split permanently, and one command undoes that', async () => {
  sandbox.file('town.json', town);
  await greenwave('key init town.json', '');
  await greenwave('key add town.json --all-boards --offline');
  await greenwave('key add town.json --person tech --commands plan --intersection x2 --offline');
  sandbox.start('lamps', 'town.json', '--driver', 'files:bulbs');
  const nodes = ['n1', 'n2'].map((id) =>
    sandbox.start(
      'node',
      'town.json',
      id,
      '--key-file',
      `${id}.key`,
      '--port',
      `${firstNodePort}`,
      '--json',
    ),
  );
  await nodes[1]?.fact(
    'replica.committed',
    (event) =>
      isPlan(event) &&
      event.command.kind === 'plan.adopt' &&
      event.command.plan.intersections.length === 2,
  );

  const [edited, refusal] = await Promise.all([
    greenwave('plan town.json --split x2:ns=5', 'tech'),
    greenwave('plan town.json --split x1:ns=5', 'tech', 2),
  ]);
  expect(edited).toMatch(/x2 .*stage ew.* 5 s.* 4 s/);
  expect(refusal).toContain('may not');
  const [history] = await Promise.all([
    greenwave('history town.json --json'),
    greenwave('plan town.json --export agreed.json'),
    expectBulbsToShow(5),
  ]);

  const { number } = JSON.parse(history).history.findLast(
    ({ kind }: HistoryEntry) => kind === 'plans.edit',
  );
  await greenwave(`history town.json --undo ${number}`, 'tech');
  const [review] = await Promise.all([
    greenwave('plan agreed.json --apply --dry-run'),
    expectBulbsToShow(4),
  ]);
  expect(review).toMatch(/x2 .*stage ns.* 4 s.* 5 s/);
  expect(nodes.map(({ code }) => code)).toEqual([undefined, undefined]);
});
