/** Kills, stops and restarts processes of a running district. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { crossroads, relaxedCrossroads } from './crossroads.ts';
import {
  isPlan,
  opensTerm,
  type RunningDistrict,
  startDistrict,
  waitForPeers,
} from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const greens = ({ lines }: Process, intersection: string, sinceT: number) =>
  lines.filter(
    (line) =>
      line.kind === 'lamps' &&
      line.intersection === intersection &&
      line.t > sinceT &&
      Object.values(line.lamps).includes('green'),
  ).length;

const findViolations = ({ district, lamps }: RunningDistrict) => {
  const checker = createSafetyChecker(district.intersections);
  for (const line of lamps.lines) if (line.kind === 'lamps') checker.see(line);
  return checker.verdict().unsafe;
};

test('when a minority of voters is killed simultaneously, the plan is unchanged and the restarted nodes catch up', async () => {
  const run = await startDistrict(sandbox, crossroads(5, discoveryPort(2)));
  const { nodes, start, leader, lamps } = run;
  // On a busy host, three nodes bootstrap the cluster, and the others become voters later.
  for (const node of nodes.values())
    await node.fact('replica.configured', ({ voters, former }) => voters.length === 5 && !former);
  const victims = [leader, [...nodes.keys()].find((id) => id !== leader) ?? ''];
  const others = [...nodes].filter(([id]) => !victims.includes(id));
  const marks = new Map(others.map(([id, node]) => [id, node.lines.length]));
  for (const victim of victims) (nodes.get(victim) as Process).signal('SIGKILL');
  let commit = 0;
  for (const [id, node] of others) {
    const opened = await node.fact('replica.committed', opensTerm, marks.get(id));
    commit = Math.max(commit, opened.index);
  }
  const t = Date.now();
  const returned = victims.map((victim) => ({ victim, restarted: start(victim) }));
  for (const { victim, restarted } of returned) {
    await waitForPeers(restarted, 4);
    await restarted.until(
      `commit ${commit}`,
      () =>
        restarted.findFact('replica.committed', ({ index }) => index >= commit) ??
        restarted.findFact('replica.restored', ({ index }) => index >= commit),
    );
    const other = `x${victim.slice(1)}`;
    await lamps.until(`greens at ${other}`, () => greens(lamps, other, t) >= 1);
  }
  for (const [id, node] of others) {
    await waitForPeers(node, 4);
    expect(node.findFact('replica.committed', isPlan, marks.get(id))).toBeUndefined();
  }
  expect(findViolations(run)).toEqual([]);
});

test('a leader that shuts down transfers its leadership', async () => {
  const { nodes, leader } = await startDistrict(sandbox, relaxedCrossroads(3, discoveryPort(4)));
  const process = nodes.get(leader) as Process;
  process.signal('SIGTERM');
  expect(await process.ended()).toBe(0);
  for (const [id, node] of nodes) {
    if (id === leader) continue;
    const elected = await node.fact('election.elected', (event) => event.leader !== leader);
    expect(elected.term).toBe(2);
    expect(node.findFact('detector.suspected')).toBeUndefined();
  }
});
