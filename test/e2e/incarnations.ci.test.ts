/**
 * Tests incarnations with real nodes. A node that lost its store and had its clock set back resumes
 * service, and a duplicate of a running node exits without sending lamp commands.
 */
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const wallClock = fileURLToPath(new URL('../network/wall-clock.mjs', import.meta.url));
const BACK_MS = 600_000;

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const greenAt = (lamps: Process, from: number) =>
  lamps.until('a green lamp', () =>
    lamps.lines
      .slice(from)
      .find((line) => line.kind === 'lamps' && Object.values(line.lamps).includes('green')),
  );

/**
 * Returns the commands that the lamp driver rejected because it had already accepted a command from
 * a newer incarnation of the node.
 */
const fencedOff = (lamps: Process) =>
  lamps.lines.filter((line) => line.kind === 'refused' && /is not newer than/.test(line.reason));

/** Starts a lamp driver for one intersection. The driver keeps running when its nodes exit. */
const startIntersection = async (portIndex: number) => {
  const file = sandbox.file('crossroads.json', crossroads(1, discoveryPort(portIndex)));
  const socket = sandbox.path('lamps.sock');
  const lamps = sandbox.start('lamps', file, 'x1', '--socket', socket, '--json');
  await lamps.until('the initial lamp state', () => lamps.lines.length > 0);
  const node = (data: string, flags: readonly string[] = []) =>
    sandbox.launch(
      ['node', file, 'n1', '--json', '--lamps', socket, '--data', sandbox.path(data)],
      {
        flags,
      },
    );
  return { lamps, node };
};

test('a node that lost its store and had its clock set back restarts with a higher incarnation and resumes service', async () => {
  const { lamps, node } = await startIntersection(9);
  const former = node('data');
  await greenAt(lamps, 0);
  former.signal('SIGKILL');
  await former.ended();
  rmSync(sandbox.path('data'), { recursive: true });
  const mark = lamps.lines.length;
  const next = node('data', ['--import', `file://${wallClock}?aheadMs=${-BACK_MS}`]);
  const { by } = await next.fact('membership.outlived');
  expect(by).toBeGreaterThan(Date.now() - BACK_MS);
  await next.fact('membership.settled');
  await next.fact('phases.changed');
  await greenAt(lamps, mark);
  expect(fencedOff(lamps)).toEqual([]);
});

test('a duplicate of a running node exits without sending lamp commands', async () => {
  const { lamps, node } = await startIntersection(10);
  const original = node('data');
  await greenAt(lamps, 0);
  const copy = node('copy');
  expect(await copy.ended()).toBe(3);
  expect(copy.stderr).toMatch(/another node with the id n1 is running/);
  // The duplicate has a newer incarnation. Had it sent a single command, the lamp driver would have
  // rejected all further commands from the original node.
  await greenAt(lamps, lamps.lines.length);
  expect(fencedOff(lamps)).toEqual([]);
  expect(original.code).toBeUndefined();
});
