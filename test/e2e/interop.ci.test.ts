/**
 * A Python node that shares no code with Greenwave joins a Greenwave district. `npm run
 * test:interop` keeps it in the cluster for a minute.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { discoveryDefault, lan } from '../../protocol/district/timing.ts';
import { waitForExit } from '../wait-for-exit.ts';
import { crossroads } from './crossroads.ts';
import { opensTerm, startDistrict, viewOf, waitForPeers } from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const python = fileURLToPath(new URL('../interop/node.py', import.meta.url));
const STAY_MS = Number(process.env['INTEROP_STAY_S'] ?? 8) * 1000;

interface PythonEvent {
  readonly what: string;
  readonly index?: number;
  readonly term?: number;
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

test('a Python node joins, votes, acknowledges log entries, and leaves', async () => {
  const plain = crossroads(2, discoveryPort(9), 'interop');
  const discovery = { ...discoveryDefault, ...plain.discovery };
  const { nodes, file, leader } = await startDistrict(sandbox, {
    ...plain,
    timing: lan(),
    discovery,
  });
  child = spawn('python3', [python, file, 'py'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = waitForExit(child);
  createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (line) =>
    pythonEvents.push(JSON.parse(line) as PythonEvent),
  );
  const eventsOf = (what: string) => pythonEvents.filter((one) => one.what === what);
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
  child.kill('SIGTERM');
  expect(await ended).toBe(0);
  const left = await other.fact('membership.left', ({ peer }) => peer === 'py', before);
  expect(left.how).toBe('goodbye');
  expect(pythonEvents.at(-1)).toEqual({ what: 'left' });
});
