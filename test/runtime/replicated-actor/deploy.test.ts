/** Deploys versions of a replicated machine in virtual time, as a user of `simulateCluster` does. */
import { expect, test } from 'vitest';
import {
  type Actor,
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  setup,
} from 'xstate';
import { commit, type ReplicatedLogic, readCurrent, replicate } from '../../../library/cluster.ts';
import { decideRollout } from '../../../machines/cluster/replicated-actor/rollout.ts';
import { nameSystemVersion } from '../../../runtime/replicated-actor/machine-version.ts';
import type { Migrate } from '../../../runtime/replicated-actor/migration.ts';
import type { CreateRootActor } from '../../../simulation/application/application-host.ts';
import { simulateCluster } from '../../../simulation/application/simulate-cluster.ts';
import type { SimulatedCluster } from '../../../simulation/application/simulated-cluster.ts';

type Member = Actor<ReplicatedLogic<AnyStateMachine>>;

const count = (key: string) => ({
  actions: assign(({ context }) => ({ [key]: context[key] + 1 })),
});

const createShop = (
  version: string,
  events: string[],
  migrate?: Migrate,
): CreateRootActor<Member> => {
  const machine: AnyStateMachine = createMachine({
    version,
    context: { sell: 0, refund: 0 },
    on: Object.fromEntries(events.map((type) => [type, count(type)])),
  } as object);
  const logic = replicate(machine, migrate && { migrate });
  return (id, clock) =>
    createActor(logic, {
      clock,
      input: { cluster: 'shop', id, data: id, expect: 3, onError() {} },
    });
};

const v1 = createShop('1', ['sell']);
const v2 = createShop('2', ['sell', 'refund'], (stored) => stored);

const createTools = (cluster: SimulatedCluster<Member>) => {
  const memberOf = (id: string) => cluster.actors.get(id) ?? expect.unreachable(`${id} is down`);
  const statusOf = (id: string) => memberOf(id).getSnapshot().replication;
  const leader = statusOf('a').leader ?? '';
  const [first = '', second = ''] = ['a', 'b', 'c'].filter((id) => id !== leader);
  /** Sends an event, or a read without a type. The outcome changes once it is known. */
  const send = async (id: string, type?: string) => {
    const sent = { outcome: 'pending' };
    const options = { timeoutMs: Number.POSITIVE_INFINITY };
    (type ? commit(memberOf(id), { type }, options) : readCurrent(memberOf(id), options)).then(
      () => Object.assign(sent, { outcome: 'committed' }),
      ({ outcome }) => Object.assign(sent, { outcome }),
    );
    await cluster.runFor(3_000);
    return sent;
  };
  return { cluster, memberOf, statusOf, leader, first, second, send };
};

const runShop = (script: (tools: ReturnType<typeof createTools>) => Promise<void>) =>
  simulateCluster({
    seeds: 1,
    faults: 'none',
    create: v1,
    run: async (cluster) => {
      await cluster.runFor(6_000);
      await script(createTools(cluster));
    },
  });

test('an event waits for its version, which begins as soon as a majority has it', () =>
  runShop(async ({ cluster, memberOf, statusOf, leader, first, second, send }) => {
    await cluster.deploy(v2, [first]);
    expect(await send(first)).toEqual({ outcome: 'committed' });
    const refund = await send(first, 'refund');
    expect(refund.outcome).toBe('pending');
    await cluster.deploy(v2, [second]);
    expect(refund.outcome).toBe('committed');
    expect(statusOf(leader).incompatibility).toMatch(/its version is 2/);
    // The old member still votes, and its events count, but it cannot read.
    cluster.kill(second);
    expect(await send(leader, 'sell')).toEqual({ outcome: 'committed' });
    expect(await send(leader)).toEqual({ outcome: 'refused' });
    expect(memberOf(first).getSnapshot().context).toEqual({ sell: 1, refund: 1 });
  }));

test.each([
  ['is alone with its version', v2],
  ['cannot run the state', createShop('2', ['sell'])],
])('a member that %s, and alone can win an election, replicates and hands over', (_, next) =>
  runShop(async ({ cluster, memberOf, statusOf, leader, first, second, send }) => {
    await cluster.deploy(next, [first]);
    cluster.kill(second);
    await send(leader, 'sell');
    cluster.kill(leader);
    cluster.restart(second);
    await cluster.runFor(5_000);
    expect(await send(second, 'sell')).toEqual({ outcome: 'committed' });
    expect(statusOf(second).leader).toBe(second);
    expect(memberOf(second).getSnapshot().context.sell).toBe(2);
  }),
);

test('a majority whose `migrate` throws leaves the machine to the old member', () =>
  runShop(async ({ cluster, statusOf, leader, first, second, send }) => {
    const broken = createShop('2', [], () => expect.unreachable('no such version'));
    await cluster.deploy(broken, [leader, first]);
    expect(statusOf(first)).toMatchObject({ leader: second, isVoter: false });
    expect(statusOf(first).incompatibility).toContain('no such version');
    expect(await send(second, 'sell')).toEqual({ outcome: 'committed' });
  }));

test('after a rollback, the events of the withdrawn version wait again', () =>
  runShop(async ({ cluster, first, second, send }) => {
    await cluster.deploy(v2);
    await cluster.deploy(createShop('1', ['sell'], (stored) => stored));
    await cluster.deploy(v2, [first]);
    expect(await send(second, 'sell')).toEqual({ outcome: 'committed' });
    expect(await send(first, 'refund')).toEqual({ outcome: 'pending' });
  }));

test('the state outlives all disks and ids, if they go one at a time', () =>
  runShop(async ({ cluster, memberOf, statusOf, send }) => {
    await send('a', 'sell');
    cluster.loseDisk('a');
    cluster.restart('a');
    expect(await cluster.runFor(20_000, () => statusOf('a').isVoter)).toBe(true);
    for (const id of ['a', 'b', 'c']) {
      cluster.replace(id, `${id}2`);
      expect(await cluster.runFor(20_000, () => statusOf(`${id}2`).isVoter)).toBe(true);
    }
    expect([...cluster.actors.keys()]).toEqual(['a2', 'b2', 'c2']);
    expect(memberOf('c2').getSnapshot().context.sell).toBe(1);
    expect(() => cluster.replace('a2', 'a')).toThrow('an id that is new');
    for (const id of cluster.actors.keys()) cluster.loseDisk(id);
    cluster.restart('a2');
    cluster.restart('b2');
    expect(await send('a2')).toEqual({ outcome: 'pending' });
  }));

// A voter is silent (`-`), dead (`x`), or reports a version, with `!` if it cannot run the state.
test.each([
  ['1', '1 - -', 'run'],
  ['1', '1 2 -', 'run'],
  ['1', '1 2 2', ['b', 'c']],
  ['1', '1 2 2!', 'run'],
  ['1', '2 - x', ['b']],
  ['1', '2 2 x', 'run'],
  ['1', '2 3 x', []],
  ['1', '1! 1! -', ['c']],
  ['1 2', '1 1 -', ['c']],
  ['1 2', '1 1 x', 'run'],
])(
  'with the versions %s and the voters %s, the first one decides %j',
  (versions, row, expected) => {
    const toReport = (cell: string) => ({ version: cell.charAt(0), canRun: !cell.endsWith('!') });
    const cells = row.split(' ');
    const voters = cells.map((cell, k) => ({
      node: 'abc'.charAt(k),
      isLive: cell !== 'x',
      report: cell === '-' ? undefined : toReport(cell),
    }));
    const leader = { node: 'a', ...toReport(cells[0] ?? '') };
    const decision = decideRollout({ leader, versions: versions.split(' '), voters });
    expect(decision === 'run' ? decision : decision.successors).toEqual(expected);
  },
);

test('the version of a child machine is part of the version of the system', () => {
  const line = createMachine({ id: 'line', version: '7' });
  const order = createMachine({ id: 'order', version: '5', invoke: { src: line } });
  const shop = setup({ actors: { order } }).createMachine({ version: '2' });
  expect([shop, line, createMachine({})].map(nameSystemVersion)).toEqual([
    '2 (line 7, order 5)',
    '7',
    '',
  ]);
});
