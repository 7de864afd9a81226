/**
 * An operator changes the cluster configuration (`contract`) of a running district of real
 * processes. No node leaves the cluster during the change, and a node that starts later with an
 * outdated file learns the active configuration.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { lan } from '../../protocol/cluster/timing.ts';
import { crossroads } from './crossroads.ts';
import { type RunningDistrict, startDistrict, waitForPeers } from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';
import { PROGRESS } from './progress.ts';

const { beatMs, retryMs } = lan();
const sandbox = new Sandbox();
let run: RunningDistrict;
beforeAll(async () => {
  run = await startDistrict(sandbox, crossroads(3, discoveryPort(13), 'contracted'));
});
afterAll(() => sandbox.clear());

const greenwave = async (...args: readonly string[]) => {
  const process = sandbox.start('contract', ...args);
  const code = await process.ended(80_000);
  const { stderr, stdout } = process;
  return { code, stderr, stdout, json: () => JSON.parse(stdout) };
};

const statusOf = async () => {
  const process = sandbox.start('status', run.file, '--for', '2', '--json');
  await process.ended();
  const { groups } = JSON.parse(process.stdout);
  return groups[0] as { contract: Record<string, string[]>; nextContract: object };
};

const file = (timing: object, name = 'timing.json') => sandbox.file(name, { timing });
const refusalsOf = ({ lines }: Process) => lines.filter(({ kind }) => kind === 'refused');

describe('greenwave contract', () => {
  test('rejects invalid changes, lists every problem, and proposes nothing', async () => {
    const raised = file({ rightHorizonMs: 60_000, leaseMs: 9_000, retryMs: 9_000 });
    const unsafeChange = await greenwave(raised, run.file);
    expect(unsafeChange.code).toBe(2);
    expect(unsafeChange.stderr).toContain('nothing was proposed');
    expect(unsafeChange.stderr).toMatch(
      /timing\.json:1:\d+ timing\.rightHorizonMs: cannot be raised/,
    );
    expect(unsafeChange.stderr).toMatch(/timing\.leaseMs: must not exceed leaderSilenceMs/);
    const moved = { ...run.district, discovery: { port: discoveryPort(12) } };
    const other = await greenwave(sandbox.file('moved.json', moved), run.file);
    expect(other.code).toBe(2);
    expect(other.stderr).toContain('discovery cannot be changed while a district is running');
    const shape = await greenwave(file({ beatMs: 'fast', beat: 3 }, 'shape.json'), run.file);
    expect(shape.code).toBe(2);
    expect(shape.stderr).toContain('2 problems; nothing was proposed');
    const withdrawal = await greenwave(run.file, '--withdraw');
    expect(withdrawal).toMatchObject({ code: 2 });
    expect(withdrawal.stderr).toContain('no contract change is pending');
  });

  test('reconfigures all nodes, and prints when each node was ready and when it applied the change', async () => {
    const before = await statusOf();
    expect(Object.values(before.contract)).toEqual([['n1', 'n2', 'n3']]);
    const { code, json, stderr } = await greenwave(
      file({ beatMs: beatMs - 40 }),
      run.file,
      '--json',
    );
    expect({ code, stderr }).toEqual({ code: 0, stderr: PROGRESS });
    expect(json()).toMatchObject({ outcome: 'changed', absent: [] });
    expect(json().changes).toMatchObject([{ text: `beatMs ${beatMs} → ${beatMs - 40}` }]);
    expect(json().nodes).toHaveLength(3);
    for (const { readyMs, inEffectMs } of json().nodes) {
      expect(readyMs).toBeGreaterThan(0);
      expect(inEffectMs).toBeGreaterThan(readyMs);
      expect(inEffectMs).toBeLessThan(20_000);
    }
    const after = await statusOf();
    expect(Object.values(after.contract)).toEqual([['n1', 'n2', 'n3']]);
    expect(Object.keys(after.contract)).not.toEqual(Object.keys(before.contract));
    expect(after.nextContract).toEqual({});
    for (const node of run.nodes.values()) {
      expect(refusalsOf(node)).toEqual([]);
      expect(node.findFact('membership.left')).toBeUndefined();
    }
    const repeated = await greenwave(file({ beatMs: beatMs - 40 }), run.file);
    expect(repeated).toMatchObject({ code: 0 });
    expect(repeated.stdout).toContain('already uses this configuration');
  });

  test('lists absent nodes, which learn the active configuration on restart, with or without their store', async () => {
    const { leader = '' } = (await run.nodes.get('n1')?.fact('election.elected')) ?? {};
    const absentNode = leader === 'n3' ? 'n2' : 'n3';
    run.nodes.get(absentNode)?.signal('SIGKILL');
    await run.nodes.get(absentNode)?.ended();
    await waitForPeers(run.nodes.get('n1') as Process, 1);
    // The operator can pass a complete district file, which is compared with the active
    // configuration.
    const whole = sandbox.file('new.json', { ...run.district, timing: { retryMs: retryMs - 50 } });
    const { code, json } = await greenwave(whole, '--json');
    expect(json()).toMatchObject({ outcome: 'changed', absent: [absentNode] });
    expect(code).toBe(0);
    const withStore = () => run.start(absentNode);
    const withFileAlone = () => sandbox.start('node', run.file, absentNode, '--no-data', '--json');
    for (const startNode of [withStore, withFileAlone]) {
      const node = startNode();
      const change = `retryMs ${retryMs} → ${retryMs - 50}`;
      await node.fact('contract.changed', ({ changes }) => changes.includes(change));
      await waitForPeers(node, 2);
      expect(refusalsOf(node)).toEqual([]);
      node.signal('SIGKILL');
      await node.ended();
    }
    const checker = createSafetyChecker(run.district.intersections);
    for (const line of run.lamps.lines) if (line.kind === 'lamps') checker.see(line);
    expect(checker.verdict().unsafe).toEqual([]);
  });
});
