/** Complete nodes in single situations that the time base must survive. */
import { expect, test } from 'vitest';
import { readTimeBaseStatus } from '../../../actors/district/observability/time-base-view.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { computeLatenessS, wrap } from './plan-oracle.ts';
import { createStreet } from './street.ts';
import { createTown, HOUR_MS, MINUTE_MS, slowTiming } from './town.ts';

/** 06:55 in Berlin, five minutes before the plan `rush`. */
const START_MS = Date.parse('2027-01-14T05:55:07.300Z');
const town = createTown({
  count: 3,
  timeZone: 'Europe/Berlin',
  hours: { from: '07:00', to: '07:08' },
});
const [usual, { hours: _, ...rush }] = town.plans as [Plan, District['plans'][number]];
const changeIntersections = (change: (one: Intersection) => Intersection): District => ({
  ...town,
  intersections: town.intersections.map(change),
});

/** Heartbeats are slow unless a situation depends on the time that an election takes. */
const slowTown = { ...town, timing: slowTiming() };

const startStreet = async (district = slowTown, startWallMs = START_MS) => {
  const clocks = { offsetMsMax: 1e8, driftPpmMax: 20 };
  const { simulation, ends } = createStreet({ seed: 1, district, startWallMs, clocks });
  const adopted: string[] = [];
  const moves: string[] = [];
  let leader = '';
  for (const id of simulation.ids) {
    let offsetMs: number | undefined;
    simulation.node(id).onEvent = (event) => {
      if (event.type === 'election.elected') leader = event.leader;
      if (
        event.type === 'replica.committed' &&
        event.command.kind === 'plan.adopt' &&
        id === leader
      )
        adopted.push(event.command.plan.id.replace(/\.t.*/, ''));
      if (event.type !== 'timebase.changed' || event.offsetMs === undefined) return;
      if (Math.abs(event.offsetMs - (offsetMs ?? event.offsetMs)) > 50) moves.push(id);
      offsetMs = event.offsetMs;
    };
  }
  simulation.start();
  await simulation.runFor(20_000);
  const runUntil = (minute: number) => simulation.run(minute * MINUTE_MS);
  return {
    simulation,
    adopted,
    moves,
    runUntil,
    leader: () => leader,
    follower: () => simulation.ids.findLast((id) => id !== leader) as string,
    cutAll: () => simulation.partition(simulation.ids.map((id) => [id])),
    statusOf: (id: string) =>
      readTimeBaseStatus(simulation.node(id).getSnapshot, simulation.node(id).clock.now()),
    /** Runs for a minute, and returns by how much the greens of each intersection miss a plan. */
    measureS: async (plan: Plan) => {
      ends.length = 0;
      await simulation.runFor(MINUTE_MS);
      expect(simulation.violations).toEqual([]);
      return district.intersections.map(({ id }) => {
        const latenessesS = ends.flatMap((end) =>
          end.intersection === id ? computeLatenessS(district, plan, end) : [],
        );
        expect(latenessesS.length).toBeGreaterThan(2);
        return latenessesS.reduce((a, b) => (Math.abs(b) > Math.abs(a) ? b : a));
      });
    },
  };
};

const onTime = (count = 3, lateS = 0) => Array(count).fill(expect.closeTo(lateS, 0.5));

test('a cabinet that is cut off keeps the timetable, and returns without a further change', async () => {
  const street = await startStreet();
  const id = street.follower();
  street.simulation.partition([[id], street.simulation.ids.filter((other) => other !== id)]);
  await street.runUntil(8);
  expect(await street.measureS(rush)).toEqual(onTime());
  expect(street.statusOf(id)).toMatchObject({
    source: 'carried',
    ownPlan: 'rush.t0.1',
    zoneMs: HOUR_MS,
  });
  street.simulation.heal();
  expect(await street.measureS(rush)).toEqual(onTime());
  expect(street.statusOf(id)).toEqual({
    source: 'leader',
    localMs: expect.any(Number),
    zoneMs: HOUR_MS,
  });
});

test('with every link cut, all cabinets begin and end the timed plan, and commit nothing', async () => {
  const street = await startStreet();
  street.cutAll();
  await street.runUntil(7);
  expect(await street.measureS(rush)).toEqual(onTime());
  await street.runUntil(15);
  expect(await street.measureS(usual)).toEqual(onTime());
  expect(street.adopted).toEqual(['usual']);
});

test("restarted cabinets keep their choice while a new leader's log is replayed", async () => {
  const street = await startStreet();
  street.cutAll();
  for (const id of street.simulation.ids) {
    street.simulation.kill(id);
    street.simulation.restart(id);
  }
  await street.runUntil(7);
  expect(street.statusOf('n1')).toMatchObject({ source: 'host', ownPlan: 'rush.t0.1' });
  street.simulation.heal();
  expect(await street.measureS(rush)).toEqual(onTime());
  expect([street.adopted.at(-1), street.moves]).toEqual(['rush', []]);
});

test.for([
  ['gives up its choice for a plan that it has missed', true],
  ['keeps its choice if it has missed no plan', false],
] as const)('a cabinet that has restarted while cut off %s', async ([, hasMissed]) => {
  const { simulation, follower, leader, runUntil } = await startStreet();
  const id = follower();
  const others = simulation.ids.filter((other) => other !== id);
  simulation.partition([[id], others]);
  simulation.kill(id);
  simulation.restart(id);
  // The others take it for three hours earlier, and so see no reason for a new plan.
  for (const other of others) simulation.setWall(other, -3 * HOUR_MS);
  if (hasMissed) simulation.node(leader()).propose({ kind: 'plan.adopt', plan: usual });
  await runUntil(6);
  const readPlan = () => simulation.node(id).getSnapshot('phases')?.context.plan?.id;
  expect(readPlan()).toBe('rush.t0.1');
  simulation.heal();
  await simulation.runFor(30_000);
  expect(simulation.node(id).observed.replica()?.commit).toBeGreaterThan(0);
  expect(readPlan()).toBe(hasMissed ? usual.id : 'rush.t0.1');
});

test("a cabinet keeps an operator's plan", async () => {
  const street = await startStreet();
  street.simulation.node(street.leader()).propose({ kind: 'plan.adopt', plan: usual });
  await street.runUntil(1);
  street.cutAll();
  await street.runUntil(8);
  expect(await street.measureS(usual)).toEqual(onTime());
});

test('the committed plan wins 70 s after the return of a leader that commits no other', async () => {
  const street = await startStreet(town);
  const id = street.follower();
  const others = street.simulation.ids.filter((other) => other !== id);
  street.simulation.partition([[id], others]);
  // The others take it for three hours earlier, and so see no reason for a new plan.
  for (const other of others) street.simulation.setWall(other, -3 * HOUR_MS);
  await street.runUntil(6);
  street.simulation.heal();
  await street.runUntil(7);
  expect(street.statusOf(id).ownPlan).toBe('rush.t0.1');
  await street.runUntil(7.4);
  expect(street.statusOf(id).ownPlan).toBeUndefined();
  expect(street.simulation.node(id).getSnapshot('phases')?.context.plan?.id).toMatch(/^usual/);
});

test('new cabinets that never form a cluster run the plans of their file', async () => {
  const { simulation, ends } = createStreet({ seed: 1, district: town, startWallMs: START_MS });
  simulation.start(['n2']);
  await simulation.run(9 * MINUTE_MS);
  const latenessesS = ends.slice(-3).map((end) => computeLatenessS(town, rush, end));
  expect(latenessesS).toEqual(onTime());
});

test.for([
  ['20 s ahead', 20_000],
  ['hours behind', -5 * HOUR_MS],
  ['in 1970', -START_MS],
] as const)('leaders whose clock is %s move no signal', async ([, errorMs]) => {
  const street = await startStreet(town);
  const { simulation } = street;
  const leaders = new Set<string>();
  simulation.setWall('n2', errorMs);
  for (let round = 0; round < 8 && leaders.size < 3; round += 1) {
    await simulation.runFor(15_000);
    leaders.add(street.leader());
    simulation.stall(street.leader(), 5_000);
  }
  expect(leaders).toContain('n2');
  expect([street.moves, street.adopted]).toEqual([[], ['usual']]);
});

test.for([
  ['15 s ahead', 15_000],
  ['hours behind', -5 * HOUR_MS],
  ['in 1970', -START_MS],
] as const)(
  'a leader that has just started %s inherits the time of its follower',
  async ([, errorMs]) => {
    const street = await startStreet(town);
    const { simulation } = street;
    expect(street.leader()).toBe('n1');
    // Only n1 has the last entry, so only n1 can be elected.
    simulation.kill('n3');
    simulation.partition([['n1'], ['n2']]);
    simulation.node('n1').propose({ kind: 'plan.adopt', plan: { ...usual, id: 'usual.t1.9' } });
    await simulation.runFor(200);
    simulation.kill('n1');
    simulation.setWall('n1', errorMs);
    simulation.heal();
    simulation.restart('n1');
    await simulation.runFor(30_000);
    const { source, localMs = 0 } = street.statusOf('n1');
    expect([street.leader(), source]).toEqual(['n1', 'leader']);
    expect(Math.abs(localMs - HOUR_MS - START_MS - simulation.now())).toBeLessThan(50);
    expect(street.moves).not.toContain('n2');
    expect(street.adopted.filter((id) => id !== 'usual')).toEqual([]);
  },
);

test('the leader follows a majority of the clocks once it is more than 0.5 s away', async () => {
  const street = await startStreet();
  for (const id of street.simulation.ids) street.simulation.setWall(id, 400);
  await street.runUntil(1.5);
  expect(street.moves).toEqual([]);
  for (const id of street.simulation.ids) street.simulation.setWall(id, 3_000);
  await street.runUntil(3);
  expect(await street.measureS(usual)).toEqual(onTime(3, -3));
});

test('hosts with other time zone rules use those of the majority, also when cut off', async () => {
  const street = await startStreet();
  const { simulation } = street;
  simulation.kill('n1');
  simulation.node('n1').file = { ...slowTown, timeZone: 'Europe/London' };
  simulation.restart('n1');
  await street.runUntil(1);
  expect(simulation.ids.flatMap((id) => simulation.node(id).alarms)).toMatchObject([
    { alarm: 'clockDiffers', about: 'n1', reason: expect.stringContaining('UTC+00:00') },
  ]);
  street.cutAll();
  await street.runUntil(8);
  expect(await street.measureS(rush)).toEqual(onTime());
});

test('a cabinet that starts alone in 1970 runs free until its clock is set', async () => {
  const street = await startStreet();
  const { simulation } = street;
  street.cutAll();
  simulation.kill('n1');
  simulation.setWall('n1', -START_MS);
  simulation.restart('n1');
  await street.runUntil(6);
  expect(street.statusOf('n1')).toEqual({ source: 'host' });
  simulation.setWall('n1', 0);
  await street.runUntil(9);
  expect(await street.measureS(rush)).toEqual(onTime());
});

test('unset clocks are blamed, also if they are the majority', async () => {
  const street = await startStreet();
  const { simulation } = street;
  for (const id of ['n1', 'n2']) simulation.setWall(id, -START_MS);
  await street.runUntil(2);
  for (const id of simulation.ids) {
    const blamed = simulation
      .node(id)
      .alarms.flatMap(({ alarm, about }) => (alarm === 'clockDiffers' ? about : []));
    expect(blamed.sort(), id).toEqual(['n1', 'n2']);
  }
  expect(street.moves).toEqual([]);
});

test('a suspended host returns to the time of day without a leader', async () => {
  const street = await startStreet();
  street.cutAll();
  await street.runUntil(1);
  street.simulation.suspend('n1', 9_000);
  await street.runUntil(2);
  const errorMs = (street.statusOf('n1').localMs ?? 0) - HOUR_MS - START_MS - 2 * MINUTE_MS;
  expect(Math.abs(errorMs)).toBeLessThan(100);
});

const withProgram = (one: Intersection): Intersection => ({
  ...one,
  control: 'fixed',
  programs: [
    {
      id: '0',
      offsetS: usual.intersections.find(({ id }) => id === one.id)?.offsetS ?? 0,
      steps: ['ns', 'ew'].map((stage) => ({ stage, greenS: 10, splitS: 14 })),
    },
  ],
});

test("a corridor's plan counts in cluster time, and fixed programs still from midnight", async () => {
  const street = await startStreet(
    changeIntersections((one) => (one.id === 'x3' ? withProgram(one) : one)),
  );
  const leader = street.simulation.node(street.leader());
  leader.propose({ kind: 'plan.adopt', plan: { ...usual, id: 'corridor:main.1' } });
  await street.runUntil(3);
  const clusterMs =
    leader.clock.now() + (leader.getSnapshot('timebase')?.context.clusterOffsetMs ?? Number.NaN);
  const sinceMidnightMs = (START_MS + HOUR_MS + 3 * MINUTE_MS) % (24 * HOUR_MS);
  const lateS = wrap((sinceMidnightMs - clusterMs) / 1000, usual.cycleS);
  expect(Math.abs(lateS)).toBeGreaterThan(2);
  expect(await street.measureS(usual)).toEqual([...onTime(2, lateS), ...onTime(1)]);
});

test('a shared intersection counts from midnight', async () => {
  const district = changeIntersections(({ node, ...one }) =>
    one.id === 'x3' ? { ...one, nodes: { NS: 'n3', EW: 'n4' } } : { ...one, ...(node && { node }) },
  );
  const street = await startStreet({ ...district, expect: 4 }, START_MS + 3 * HOUR_MS);
  await street.runUntil(5);
  const [first, second, shared = Number.NaN] = await street.measureS(usual);
  expect([first, second]).toEqual(onTime(2));
  // Its intergreens are longer, by the error bounds of its clocks.
  expect(Math.abs(shared)).toBeLessThan(1);
});

test('the only voter follows its clock when that is set after its start', async () => {
  const pair = {
    ...createTown({ count: 2, timeZone: 'Europe/Berlin', hours: { from: '07:00', to: '07:08' } }),
    timing: slowTiming(),
  };
  const { simulation, leader, follower, statusOf } = await startStreet(pair);
  const voter = leader();
  simulation.kill(follower(), { silent: true });
  simulation.kill(voter);
  simulation.setWall(voter, -5 * HOUR_MS);
  simulation.restart(voter);
  await simulation.runFor(40_000);
  const readErrorH = () =>
    ((statusOf(voter)?.localMs ?? 0) - START_MS - simulation.now()) / HOUR_MS - 1;
  expect(readErrorH()).toBeCloseTo(-5, 3);
  simulation.setWall(voter, 0);
  await simulation.runFor(15_000);
  expect(readErrorH()).toBeCloseTo(0, 3);
});

test('a cut-off node that is suspended across the start of summer time changes its zone', async () => {
  const startMs = Date.parse('2027-03-28T00:58:30Z');
  const { simulation, follower, cutAll, statusOf } = await startStreet(slowTown, startMs);
  const node = follower();
  cutAll();
  await simulation.runFor(30_000);
  for (const id of simulation.ids) if (id !== node) simulation.kill(id);
  simulation.suspend(node, 14 * MINUTE_MS);
  await simulation.runFor(14 * MINUTE_MS + 10_000);
  expect(statusOf(node)).toMatchObject({ source: 'carried', zoneMs: 2 * HOUR_MS });
});
