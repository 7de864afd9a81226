/**
 * A Python node that shares no code with Greenwave joins a Greenwave district.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { sized } from '../size.ts';
import { waitForExit } from '../wait-for-exit.ts';
import { crossroads } from './crossroads.ts';
import { opensTerm, startDistrict, viewOf, waitForPeers } from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const python = fileURLToPath(new URL('../interop/node.py', import.meta.url));
const STAY_MS = sized(8_000, 60_000);

interface PythonEvent {
  readonly what: string;
  readonly index?: number;
  readonly term?: number;
  readonly reason?: string;
}

let sandbox: Sandbox;
let child: ChildProcess | undefined;
let pythonEvents: PythonEvent[] = [];
beforeEach(() => {
  sandbox = new Sandbox();
  pythonEvents = [];
});
afterEach(() => {
  child?.kill('SIGKILL');
  return sandbox.clear();
});

const describeDistrict = (name: string) => {
  const plain = crossroads(2, discoveryPort(9), name);
  return { ...plain, timing: lan(), discovery: { ...discoveryDefault, ...plain.discovery } };
};

const startPython = (program: string, file: string, id: string): ChildProcess => {
  child = spawn('python3', [program, file, id], { stdio: ['ignore', 'pipe', 'inherit'] });
  createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (line) =>
    pythonEvents.push(JSON.parse(line) as PythonEvent),
  );
  return child;
};

const eventsOf = (what: string) => pythonEvents.filter((one) => one.what === what);

const readStatus = async (file: string) => {
  const status = sandbox.start('status', file, '--json');
  await status.ended();
  return JSON.parse(status.stdout) as { warnings: string[]; groups: unknown[] };
};

test('a Python node without features is refused with the remedy, and changes nothing', async () => {
  const source = readFileSync(python, 'utf8').replace(/^FEATURES = \[[^\]]*\]/m, 'FEATURES = []');
  const district = describeDistrict('outdated');
  // It starts first and has the lowest id, so a bootstrap that counted it would wait for it.
  startPython(sandbox.file('outdated.py', source), sandbox.file('py.json', district), 'a');
  const { nodes, file, leader } = await startDistrict(sandbox, district);
  await expect
    .poll(() => eventsOf('refused')[0]?.reason)
    .toMatch(/^a lacks required features .*: upgrade to Greenwave 0.11.0 or later; another impl/);

  const { warnings, groups } = await readStatus(file);
  expect(warnings).toContainEqual(
    expect.stringMatching(/^Required features are missing on a: .* does not admit such a node/),
  );
  expect(groups).toMatchObject([{ voters: [{ node: expect.stringMatching(/^n/) }], outdated: [] }]);
  expect(await sandbox.start('order', 'x1', 'flash', file).ended()).toBe(0);
  const isAdmission = ({ command }: { command: Command }) =>
    command.kind === 'district.admit' && command.node === 'a';
  expect(nodes.get(leader)?.findFact('replica.committed', isAdmission)).toBeUndefined();
});

test('a Python node joins, votes, acknowledges log entries, and leaves', async () => {
  const { nodes, file, leader } = await startDistrict(sandbox, describeDistrict('interop'));
  const member = startPython(python, file, 'py');
  const ended = waitForExit(member);
  for (const node of nodes.values()) await waitForPeers(node, 2);
  const killed = nodes.get(leader) as Process;
  const [other] = [...nodes.values()].filter((node) => node !== killed) as [Process];
  await other.fact('replica.configured', ({ voters }) => voters.some(({ node }) => node === 'py'));
  await other.until('three voters', () => eventsOf('acknowledges').length > 0);
  await new Promise((resolve) => setTimeout(resolve, STAY_MS));
  expect(viewOf(killed)).toContain('py');
  expect(viewOf(other)).toContain('py');
  expect(
    other.lines.filter((line) => line.kind === 'fact' && line.event.type === 'membership.left'),
  ).toEqual([]);
  expect((await readStatus(file)).warnings).toEqual([]);
  expect(await sandbox.start('order', 'x1', 'flash', file).ended()).toBe(0);

  // Kill one of the three voters, so that every commit requires both remaining voters.
  const mark = other.lines.length;
  killed.signal('SIGKILL');
  const elected = await other.fact('election.elected', () => true, mark);
  await other.fact('replica.committed', opensTerm, mark);
  expect(eventsOf('votes')).toContainEqual({
    what: 'votes',
    candidate: elected.leader,
    term: elected.term,
  });
  expect(Math.max(...eventsOf('acknowledges').map(({ index = 0 }) => index))).toBeGreaterThan(0);

  const before = other.lines.length;
  member.kill('SIGTERM');
  expect(await ended).toBe(0);
  const left = await other.fact('membership.left', ({ peer }) => peer === 'py', before);
  expect(left.how).toBe('goodbye');
  expect(pythonEvents.at(-1)).toEqual({ what: 'left' });
});
