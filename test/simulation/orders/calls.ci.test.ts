/** A call over the network ends when its time is over, whatever has failed meanwhile. */
import { describe, expect, test } from 'vitest';
import { readCalls } from '../../../actors/district/observability/call-status.ts';
import type { Context as Phases } from '../../../machines/signals/signal-control/phases-context.ts';
import { formatCall, listCalls } from '../../../protocol/district/log/calls.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

/** Starts a district, and selects an intersection whose first node is a follower. */
const start = async (district: District = createDistrict(3), warmUpMs = 20_000) => {
  const simulation = createSimulation({ seed: 1, district });
  simulation.start();
  await simulation.runFor(warmUpMs);
  const leader = leaderOf(simulation) ?? '';
  const intersection = district.intersections.find((one) =>
    nodesOf(one).some((id) => id !== leader),
  );
  if (!intersection) throw new Error('the district has one node');
  const target = nodesOf(intersection).find((id) => id !== leader) ?? '';
  const stop = {
    id: 'call',
    intersection: intersection.id,
    group:
      intersection.groups.find(({ id }) => (intersection.nodes?.[id] ?? target) === target)?.id ??
      '',
  };
  const propose = (command: Command) =>
    simulation.node(leaderOf(simulation) ?? '').propose(command);
  const readPhases = () =>
    simulation.node(target).getSnapshot('phases')?.context as Phases | undefined;
  return {
    simulation,
    leader,
    target,
    third: simulation.ids.find((id) => id !== leader && id !== target) ?? '',
    stop,
    propose,
    preempt: (forS: number, afterS = 0) => {
      simulation.invariants.calls.register(stop, (afterS + forS) * 1000);
      propose({ kind: 'preempt.call', ...stop, forS, afterS });
    },
    isServing: () => simulation.invariants.calls.isServing(target),
    listTransitCalls: () => readPhases()?.calls.filter(({ kind }) => kind === 'transit') ?? [],
    listCommitted: () =>
      simulation.node(leaderOf(simulation) ?? '').observed.replica()?.state.preemptions ?? [],
    listAlarms: () =>
      simulation.ids.flatMap((id) => simulation.node(id).alarms.map(({ alarm }) => alarm)),
    formatStatus: () =>
      listCalls(
        simulation.running().map((id) => {
          const node = simulation.node(id);
          return { calls: readCalls(node.getSnapshot, node.clock.now()) };
        }),
      ).map(formatCall),
    /** Lets time pass, and fails on a late or repeated preemption and on unsafe lamps. */
    wait: async (ms: number) => {
      await simulation.runFor(ms);
      expect(simulation.violations).toEqual([]);
    },
  };
};
type Run = Awaited<ReturnType<typeof start>>;

const OUTAGE_MS = 20_000;

/** Each outage lasts 20 s, and `place` gives the call in its first two seconds. */
const outages: Record<string, (run: Run, place: () => void) => Promise<void>> = {
  'its node is cut off': async ({ simulation, target, wait }, place) => {
    simulation.partition([[target]]);
    place();
    await wait(OUTAGE_MS);
    simulation.heal();
  },
  'its node is dead': async ({ simulation, target, wait }, place) => {
    simulation.kill(target);
    place();
    await wait(OUTAGE_MS);
    simulation.restart(target);
  },
  'its node is frozen': async ({ simulation, target, wait }, place) => {
    simulation.stall(target, OUTAGE_MS);
    place();
    await wait(OUTAGE_MS);
  },
  'its node is cut off, and the leader dies': async (run, place) => {
    const { simulation, target, leader, wait } = run;
    simulation.partition([[target]]);
    place();
    await wait(1_000);
    simulation.kill(leader);
    await wait(OUTAGE_MS - 1_000);
    simulation.heal();
  },
  'both followers are frozen, so it commits late': async (run, place) => {
    for (const id of [run.target, run.third]) run.simulation.stall(id, OUTAGE_MS);
    place();
    await run.wait(OUTAGE_MS);
  },
};

const preemptionOutages: typeof outages = {
  ...outages,
  'its node restarts': async ({ simulation, target, wait }, place) => {
    place();
    await wait(1_000);
    simulation.kill(target);
    await wait(OUTAGE_MS - 1_000);
    simulation.restart(target);
  },
  'its node returns through a snapshot': async (run, place) => {
    const { simulation, target, stop, propose, wait } = run;
    simulation.partition([[target]]);
    place();
    for (let k = 0; k < 400; k += 1)
      propose({ kind: 'priority.call', ...stop, forS: 1, checksOut: true });
    await wait(OUTAGE_MS);
    simulation.heal();
  },
  'only a follower has kept running': async ({ simulation, target, leader, wait }, place) => {
    place();
    await wait(1_000);
    for (const id of [target, leader]) simulation.kill(id);
    await wait(OUTAGE_MS - 1_000);
    for (const id of [target, leader]) simulation.restart(id);
  },
  'its host is suspended': async ({ simulation, target, wait }, place) => {
    place();
    await wait(1_000);
    simulation.suspend(target, OUTAGE_MS - 1_000);
    await wait(OUTAGE_MS - 1_000);
  },
};

describe.each(Object.entries(preemptionOutages))('while %s, a preemption', (_, outage) => {
  test('that expires is cleared and never served', async () => {
    const run = await start();
    await outage(run, () => run.preempt(15));
    await run.wait(30_000);
    expect(run.listCommitted()).toEqual([]);
  });

  test('that outlasts the outage is served for the remainder', async () => {
    const run = await start();
    await outage(run, () => run.preempt(50, 10));
    await run.wait(39_000);
    expect(run.isServing()).toBe(true);
    await run.wait(2_000);
    expect([run.isServing(), run.listCommitted()]).toEqual([false, []]);
    expect(run.listAlarms()).not.toContain('callDropped');
  });
});

describe.each(Object.entries(outages))('while %s, a priority call', (_, outage) => {
  test('that expires never reaches the controller', async () => {
    const run = await start();
    await outage(run, () => run.propose({ kind: 'priority.call', ...run.stop, forS: 15 }));
    for (let k = 0; k < 100; k += 1) {
      await run.wait(100);
      expect(run.listTransitCalls()).toEqual([]);
    }
  });

  test('that outlasts the outage keeps its end and its arrival', async () => {
    const run = await start();
    const { clock } = run.simulation.node(run.target);
    const placedMs = clock.now();
    await outage(run, () =>
      run.propose({ kind: 'priority.call', ...run.stop, forS: 90, etaS: 80 }),
    );
    await run.wait(15_000);
    const [call] = run.listTransitCalls();
    expect(call?.untilMs).toBeCloseTo(placedMs + 90_000, -3);
    expect(call?.arrivalMs).toBeCloseTo(placedMs + 80_000, -3);
  });
});

test('after a power cut of the whole district, a preemption is dropped and reported', async () => {
  const { simulation, preempt, wait, isServing, listCommitted, listAlarms } = await start();
  preempt(600);
  await wait(5_000);
  for (const id of simulation.ids) simulation.kill(id);
  for (const id of simulation.ids) simulation.restart(id);
  for (let k = 0; k < 200; k += 1) {
    await wait(100);
    expect(isServing()).toBe(false);
  }
  expect([listCommitted(), listAlarms()]).toEqual([[], ['callDropped']]);
});

test.each([-3, -1, 0, 3])('a renewal %i ms after the expiry stays in force', async (ms) => {
  const { preempt, wait, isServing, listCommitted } = await start();
  preempt(10);
  await wait(10_000 + ms);
  preempt(10);
  await wait(9_000);
  expect([isServing(), listCommitted().length]).toEqual([true, 1]);
});

test('a node that has missed a renewal does not clear the call', async () => {
  const { simulation, leader, target, preempt, wait, listCommitted } = await start();
  preempt(10);
  await wait(9_900);
  simulation.delay(leader, target, 1_400);
  preempt(10);
  await wait(5_000);
  expect(listCommitted()).toHaveLength(1);
});

test('a node that hears the leader but cannot ask it serves a call', async () => {
  const { simulation, leader, target, preempt, wait, isServing } = await start();
  simulation.block(target, leader, 'tcp');
  preempt(15);
  await wait(3_000);
  expect(isServing()).toBe(true);
  await wait(20_000);
});

test('the nodes report a call as waiting, as active, as unknown without its node, and then no more', async () => {
  const { simulation, target, stop, preempt, wait, formatStatus } = await start();
  const text = `preemption for ${stop.group}`;
  preempt(50, 5);
  await wait(1_500);
  expect(formatStatus()).toEqual([`${text}, waiting, begins in 4 s, ends in 54 s`]);
  await wait(10_000);
  expect(formatStatus()).toEqual([`${text}, active, ends in 44 s`]);
  simulation.kill(target);
  await wait(10_000);
  expect(formatStatus()).toEqual([`${text}, state unknown, ends in 34 s`]);
  await wait(34_000);
  expect(formatStatus()).toEqual([]);
});

describe('at a shared intersection', () => {
  const startShared = () => start(createSharedDistrict([3]), 90_000);

  test('a call keeps its end through restarts and a change of leader', async () => {
    const { simulation, leader, third, preempt, wait, listCommitted, formatStatus } =
      await startShared();
    preempt(120);
    for (const id of [third, leader]) {
      await wait(10_000);
      simulation.kill(id);
      await wait(5_000);
      simulation.restart(id);
    }
    await wait(89_000);
    expect(formatStatus()).toEqual([expect.stringContaining('active')]);
    await wait(2_000);
    expect(listCommitted()).toEqual([]);
    await wait(30_000);
  });

  test('a call that commits after its time gets no green', async () => {
    const { simulation, leader, preempt, wait, listCommitted } = await startShared();
    for (const id of simulation.ids) if (id !== leader) simulation.stall(id, OUTAGE_MS);
    preempt(15);
    await wait(60_000);
    expect(listCommitted()).toEqual([]);
  });
});
