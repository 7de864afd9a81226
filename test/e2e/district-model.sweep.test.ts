/**
 * Runs generated paths of the district model against real processes.
 * @module-tag posix
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, assert, expect, test } from 'vitest';
import { DistrictDriver, intersectionOf, type System } from '../district-model/driver.ts';
import { model, testPath } from '../district-model/model.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const startSystem = async (index: number): Promise<System> => {
  const name = `modelled-${index}`;
  const file = sandbox.file(`${name}.json`, crossroads(3, discoveryPort(50 + index), name));
  const lamps = sandbox.start('lamps', file, '--json');
  await lamps.until('lamps', () => lamps.lines.length > 0);
  const nodes = new Map<string, Process>();
  const end = (node: string, signal: NodeJS.Signals) => {
    nodes.get(node)?.signal(signal);
    return nodes.get(node)?.ended();
  };
  const operate = async (...args: string[]) => {
    const command = sandbox.start(...args, file);
    expect(await command.ended(), command.stderr).toBe(0);
  };
  return {
    start: (node) =>
      nodes.set(
        node,
        sandbox.start('node', file, node, '--json', '--data', sandbox.path(`${name}-${node}`)),
      ),
    stop: async (node) => expect(await end(node, 'SIGTERM')).toBe(0),
    kill: (node) => end(node, 'SIGKILL'),
    order: (node, mode) => operate('order', intersectionOf(node), mode),
    preempt: (node, group, forMs) =>
      operate('preempt', '--for', String(forMs / 1000), intersectionOf(node), group),
    journalOf: (node) => nodes.get(node)?.lines ?? [],
    lampsOf: (node) =>
      lamps.lines
        .filter((line) => line.kind === 'lamps')
        .findLast(({ intersection }) => intersection === intersectionOf(node))?.lamps ?? {},
    now: () => performance.now(),
    pass: sleep,
  };
};

const ENDINGS = [
  ': kill → start',
  ': order {mode: flash} → stop → start',
  ': preempt → after 16000 ms',
];

test.concurrent.each(ENDINGS)(
  'real nodes follow the path%s',
  async (ending) => {
    const path = model.getShortestPaths().find(({ description }) => description.endsWith(ending));
    assert(path);
    await testPath(path, new DistrictDriver(await startSystem(ENDINGS.indexOf(ending))));
  },
  180_000,
);
