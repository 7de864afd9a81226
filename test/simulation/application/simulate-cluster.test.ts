/** Tests `simulateCluster` as an application uses it, with a parent of `clusterMember`. */
import { expect, test } from 'vitest';
import { type Actor, type AnyStateMachine, createActor, setup } from 'xstate';
import { type ClusterEvent, clusterMember } from '../../../library/cluster.ts';
import { SeedError, simulateCluster } from '../../../simulation/application/simulate-cluster.ts';
import type { SimulatedCluster } from '../../../simulation/application/simulated-cluster.ts';

type Clock = Actor<AnyStateMachine>['clock'];

const createWorker = (id: string, clock: Clock, { stopsWorking = true } = {}) => {
  // None of these exists, and the simulation must not need them.
  const host = { data: `data/${id}`, keyFile: 'cluster.key', interface: '127.0.0.77' };
  const machine = setup({
    types: { events: {} as ClusterEvent },
    actors: { clusterMember },
  }).createMachine({
    invoke: { src: 'clusterMember', input: { cluster: 'workers', id, ...host } },
    initial: 'standby',
    states: {
      standby: { on: { 'cluster.leading': 'working' } },
      working: { on: stopsWorking ? { 'cluster.following': 'standby' } : {} },
    },
  });
  return createActor(machine, { clock });
};

type Cluster = SimulatedCluster<ReturnType<typeof createWorker>>;
const listWorking = ({ actors }: Cluster) =>
  [...actors].filter(([, actor]) => actor.getSnapshot().matches('working')).map(([id]) => id);
const expectOneWorker = async (cluster: Cluster) => {
  await cluster.runFor(45_000);
  expect(cluster.actors.size).toBe(3);
  expect(listWorking(cluster)).toHaveLength(1);
};
const faulty = { faultsUntilMs: 30_000, run: expectOneWorker };
const fail = (run: Promise<void>) =>
  run.then(
    () => expect.unreachable(),
    (error: unknown) => (error instanceof SeedError ? error : expect.unreachable(String(error))),
  );

test('a correct application passes its seeds', () =>
  simulateCluster({ ...faulty, seeds: 3, create: createWorker }));

test('a mistake fails with a seed that replays it exactly', async () => {
  const create = (id: string, clock: Clock) => createWorker(id, clock, { stopsWorking: false });
  const first = await fail(simulateCluster({ ...faulty, create }));
  expect(first.message).toContain(`Replay it with \`seeds: [${first.seed}]\``);
  const second = await fail(simulateCluster({ ...faulty, create, seeds: [first.seed] }));
  expect(second.history).toEqual(first.history);
  expect(second.message).toBe(first.message);
});

test('a script kills the leader, and the invariant sees the moment of the failover', async () => {
  let killed: string | undefined;
  const { message } = await fail(
    simulateCluster({
      create: createWorker,
      faults: 'none',
      invariant: (cluster) => killed === undefined || listWorking(cluster).length === 0,
      run: async (cluster) => {
        await cluster.runFor(10_000);
        [killed = ''] = listWorking(cluster);
        cluster.kill(killed);
        await cluster.runFor(10_000);
      },
    }),
  );
  expect(message).toMatch(/^seed 1 failed after 1[0-2]\.\d+ s: the invariant returned false/);
});

test('an error of a root actor fails the seed', async () => {
  const throwing = () => {
    throw new Error('out of paper');
  };
  const machine = setup({}).createMachine({ after: { 5000: { actions: throwing } } });
  const create = (_: string, clock: Clock) => createActor(machine, { clock });
  const { message } = await fail(simulateCluster({ create, faults: 'none' }));
  expect(message).toContain('after 5.000 s: out of paper');
});

test('an actor without the simulated clock is refused before it can open a socket', async () => {
  const create = (id: string) => createActor(clusterMember, { input: { cluster: 'c', id } });
  await expect(simulateCluster({ create })).rejects.toThrow('with the given clock');
});

test.each([[0], [-1], [[]], [[1.5]]])('the seeds %j are refused', (seeds) =>
  expect(simulateCluster({ create: createWorker, seeds })).rejects.toThrow('seeds must be'),
);
