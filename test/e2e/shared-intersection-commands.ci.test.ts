/**
 * Tests operator commands at an intersection that three real node processes share. The output
 * matches the actual lamp states, and identifies any unreachable node that has been granted a
 * conflicting green.
 */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { formatPreemptionCall } from '../../cli/output/preemption-text.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { resolveLegs } from '../../runtime/district/operator/command-targets.ts';
import { runWithClient } from '../../runtime/district/operator/district-session.ts';
import { withObserver } from '../../runtime/district/operator/observer.ts';
import { trackCalls } from '../../runtime/district/operator/preemption-tracking.ts';
import { createLampDistrict } from '../../tools/bench/lamp-district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';
import { PROGRESS } from './progress.ts';

const sandbox = new Sandbox();
const described = createLampDistrict({
  name: 'shared',
  port: discoveryPort(16),
  shared: 1,
  singleNode: 0,
});
/** Signal group `c` is in the same stage as `a`, but gets green only on demand. */
const district = {
  ...described,
  intersections: described.intersections.map((intersection) => ({
    ...intersection,
    groups: intersection.groups.map((group) =>
      group.id === 'c' ? { ...group, onCall: true } : group,
    ),
  })),
};
const nodes = new Map<string, Process>();
let file = '';
let lamps: Process;

const greensOf = (group: string, sinceT = 0) =>
  lamps.lines.filter(
    (line) => line.kind === 'lamps' && line.t >= sinceT && line.lamps[group] === 'green',
  ).length;
/** One row of the output of `greenwave plan`. */
interface PlanRow {
  readonly takenMs: number;
  readonly litMs: number;
  readonly onCall: boolean;
}
const greenwave = async (...args: readonly string[]) => {
  const process = sandbox.start(...args, '--json');
  const code = await process.ended(100_000);
  const { stderr } = process;
  return { code, stderr, json: () => JSON.parse(process.stdout) };
};

beforeAll(async () => {
  file = sandbox.file('shared.json', district);
  lamps = sandbox.start('lamps', file, '--json');
  await lamps.until('lamps', () => lamps.lines.length > 0);
  for (const id of ['s1a', 's1b', 's1c']) {
    nodes.set(id, sandbox.start('node', file, id, '--json', '--data', sandbox.path(id)));
  }
  await lamps.until('greens', () => greensOf('a') > 0 && greensOf('b') > 0, 80_000);
});
afterAll(() => sandbox.clear());

test('greenwave preempt reports when each node received the call, gave way and showed green', async () => {
  for (const group of ['b', 'a']) {
    const { code, json, stderr } = await greenwave('preempt', 's1', group, file);
    expect({ code, stderr }).toEqual({ code: 0, stderr: PROGRESS });
    const [call] = json().calls;
    expect(call).toMatchObject({ waitedFor: [], isCleared: false });
    const followed = call.nodes.find(({ node }: { node: string }) => node === `s1${group}`);
    expect(followed.litMs).toBeGreaterThan(followed.takenMs);
    for (const { takenMs } of call.nodes) expect(takenMs).toBeLessThan(5_000);
    await greenwave('preempt', 's1', group, file, '--clear');
  }
});

test('greenwave plan waits for the lamps of all nodes that share an intersection', async () => {
  const splits = [
    { stage: 'across', splitS: 6 },
    { stage: 'along', splitS: 5 },
  ];
  const plan = { id: 'rush', cycleS: 11, intersections: [{ id: 's1', offsetS: 0, splits }] };
  const { code, json, stderr } = await greenwave('plan', sandbox.file('rush.json', plan), file);
  expect({ code, stderr }).toEqual({ code: 0, stderr: PROGRESS });
  // An on-demand signal group might never turn green, so the command does not wait for it.
  const followed: PlanRow[] = json().nodes;
  expect(followed).toMatchObject([
    { node: 's1a', onCall: false },
    { node: 's1b', onCall: false },
    { node: 's1c', onCall: true },
  ]);
  for (const { takenMs } of followed) expect(takenMs).toBeLessThan(5_000);
  for (const { onCall, takenMs, litMs } of followed) {
    if (!onCall) expect(litMs).toBeGreaterThan(takenMs);
  }
});

test('an on-call signal group stays red until the button is pressed, and then turns green once', async () => {
  const t = Date.now();
  await lamps.until('two more greens of signal group a', () => greensOf('a', t) > 1, 60_000);
  expect(greensOf('c', t)).toBe(0);
  const { code, json } = await greenwave('call', 's1', 'c', file);
  expect(code).toBe(0);
  expect(json().walkMs).toBeGreaterThan(0);
});

test('greenwave priority reports when the vehicle gets its green', async () => {
  const { code, json } = await greenwave('priority', 's1', 'b', file);
  expect(code).toBe(0);
  expect(json().greenMs).toBeLessThan(45_000);
});

test('a cabinet input requests and releases a preemption through the replicated log', async () => {
  const { code, json } = await greenwave('preempt', 's1', 'b', file, '--local');
  expect(code).toBe(0);
  expect(json()).toMatchObject({ local: true, calls: [{ intersection: 's1', group: 'b' }] });
  const node = nodes.get('s1b') as Process;
  const isOurs = ({ command }: { command: { kind: string; id?: string } }) =>
    command.id === 'local:s1/b';
  await node.fact('replica.committed', isOurs);
  const mark = node.lines.length;
  await greenwave('preempt', 's1', 'b', file, '--local', '--clear');
  await node.fact('replica.committed', isOurs, mark);
  const t = Date.now();
  await lamps.until('a green of signal group a', () => greensOf('a', t) > 0, 60_000);
});

test('greenwave preempt waits for an unreachable node that holds a conflicting green, and reports that node', async () => {
  const held = await withObserver(
    readDistrict(file),
    { interface: '127.0.0.1' },
    async (observer) => {
      const [green, called] = observer.leader() === 's1a' ? ['b', 'a'] : ['a', 'b'];
      const mark = Date.now();
      await lamps.until('the start of a green', () => greensOf(green, mark) > 0);
      nodes.get(`s1${green}`)?.signal('SIGSTOP');
      const legs = resolveLegs(observer.state(), [{ intersection: 's1', group: called }], 60);
      const [call] = await runWithClient(observer, readDistrict(file), (session) =>
        trackCalls(session, legs),
      );
      nodes.get(`s1${green}`)?.signal('SIGCONT');
      expect(call).toMatchObject({ waitedFor: [`s1${green}`], isCleared: false });
      expect(call?.greenMs).toBeGreaterThan(2_000);
      return call;
    },
  );
  expect(held && formatPreemptionCall(held, 'stdout')).toContain('did not respond');
  const checker = createSafetyChecker(district.intersections);
  for (const line of lamps.lines) if (line.kind === 'lamps') checker.see(line);
  expect(checker.verdict().unsafe).toEqual([]);
});

test('greenwave preempt names the lost node of its signal group', async () => {
  // The previous test has left a preemption, so the group that is red now stays red.
  const last = lamps.lines.findLast((line) => line.kind === 'lamps');
  const lost = last?.kind === 'lamps' && last.lamps['a'] === 'green' ? 'b' : 'a';
  nodes.get(`s1${lost}`)?.signal('SIGKILL');
  const { code, json } = await greenwave('preempt', 's1', lost, file, '--for', '8');
  expect(code).toBe(1);
  const cause = expect.stringContaining(`s1${lost} of s1`);
  expect(json().obstacles).toMatchObject([{ kind: 'nodeLost', cause }]);
});
