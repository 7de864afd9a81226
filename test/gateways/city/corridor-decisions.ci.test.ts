/**
 * Tests when a district adopts a corridor plan. Two gateways exchange messages directly, and an
 * adopted plan takes effect immediately.
 */
import { describe, expect, test } from 'vitest';
import { createActor } from 'xstate';
import { corridorMachine } from '../../../gateways/city/corridor/corridor.ts';
import type {
  CorridorMessage,
  CorridorPlan,
} from '../../../gateways/city/corridor/corridor-messages.ts';
import { planCorridor } from '../../../gateways/city/corridor/corridor-plan.ts';
import {
  computeCorridorPart,
  computeOwnPlan,
} from '../../../gateways/city/corridor/district-plan.ts';
import { markPlanReleased } from '../../../machines/district/commands/plan-ids.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { type DistrictOnStreet, splitStreet } from './simulated-corridor.ts';

const BEGIN_MS = Date.UTC(2026, 0, 5, 8);
const POLL_INTERVAL_MS = 10_000;
const MINUTE_MS = 60_000;
const clock = { minute: 480, days: { today: ['mon'], yesterday: ['sun'] } };

/** Creates a district without nodes, in which every adopted plan is committed immediately. */
const createStubDistrict = (config: DistrictOnStreet) => {
  const members = config.intersections.map((intersection) => ({
    node: intersection.node ?? '',
    store: 's',
    links: [],
    intersection,
  }));
  let state: State = { voters: [], members };
  state = { ...state, plan: { ...computeOwnPlan(config, { state, ...clock }), id: 'own.t1.1' } };
  const adopted: Plan[] = [];
  const refused: string[] = [];
  const sent: CorridorMessage[] = [];
  const gateway = createActor(corridorMachine, { input: { corridor: 'main', config } });
  const put = (plan: Plan) => {
    state = { ...state, plan };
  };
  gateway.on('corridor.adopt', ({ plan }) => {
    adopted.push(plan);
    put(plan);
  });
  gateway.on('corridor.refuse', ({ problems }) => refused.push(...problems));
  gateway.on('corridor.tell', ({ message }) => sent.push(message));
  gateway.start();
  return {
    config,
    gateway,
    adopted,
    refused,
    sent,
    put,
    plan: () => state.plan,
    state: () => state,
  };
};

type District = ReturnType<typeof createStubDistrict>;

const createPair = (config = splitStreet(['east', 'west'])) => {
  const districts = config.map(createStubDistrict) as [District, District];
  const [east, west] = districts;
  let atMs = BEGIN_MS;
  const poll = (district: District, aheadMs: number) => {
    const now = { type: 'corridor.look', atMs, boundMs: 20, aheadMs, ...clock } as const;
    district.gateway.send({ ...now, state: district.state() });
  };
  /**
   * Advances time. `there` lists the reachable districts; all others neither send nor receive
   * messages.
   */
  const pass = (minutes: number, { aheadMs = 5_000, there = districts as District[] } = {}) => {
    for (const untilMs = atMs + minutes * MINUTE_MS; atMs < untilMs; atMs += POLL_INTERVAL_MS) {
      for (const district of there) poll(district, aheadMs);
      const messages = there.flatMap(({ sent }) => sent.splice(0));
      for (const message of messages) {
        for (const { gateway } of there) gateway.send({ type: 'corridor.told', atMs, message });
      }
    }
  };
  /** Sends both districts a modified copy of their current plan, as if from a third district. */
  const sendPlan = (change: (plan: CorridorPlan) => CorridorPlan) => {
    const { plan } = east.gateway.getSnapshot().context;
    if (!plan) throw new Error('the gateway has no plan');
    const part = { cycleS: 60, intersections: [], planned: [], links: [], borders: [] };
    const message = { district: 'north', atMs, part, plan: change(plan) };
    for (const { gateway } of districts) gateway.send({ type: 'corridor.told', atMs, message });
  };
  return { east, west, pass, sendPlan, now: () => atMs };
};

const offsetsOf = (plan: Plan | undefined): number[] =>
  plan?.intersections.map(({ offsetS }) => offsetS) ?? [];

test('both districts adopt the same cycle length, and every split meets its minimum', () => {
  const { east, west, pass } = createPair();
  pass(4);
  expect(east.adopted).toHaveLength(1);
  expect(west.adopted.map(({ id }) => id)).toEqual(east.adopted.map(({ id }) => id));
  expect(west.plan()?.cycleS).toBe(east.plan()?.cycleS);
  for (const { config, plan } of [east, west]) {
    expect(checkPlan(plan() as Plan, config.intersections)).toEqual([]);
  }
});

test('two districts may use the same id for intersections that are not on a border street', () => {
  const [east, west] = splitStreet(['east', 'west']) as [DistrictOnStreet, DistrictOnStreet];
  const [first] = east.intersections;
  const last = west.intersections.at(-1);
  const named = (id: string) => (id === last?.id ? (first?.id ?? '') : id);
  const renamed = {
    ...west,
    intersections: west.intersections.map((one) => ({ ...one, id: named(one.id) })),
    links: west.links.map((link) => ({ ...link, from: named(link.from), to: named(link.to) })),
  };
  const [original, other] = [createPair(), createPair([east, renamed])];
  original.pass(4);
  other.pass(4);
  expect(other.west.adopted).toHaveLength(1);
  expect(offsetsOf(other.west.plan()).sort()).toEqual(offsetsOf(original.west.plan()).sort());
});

describe('a corridor plan', () => {
  test('is adjusted when cluster time drifts by more than the correction threshold', () => {
    const { west, pass } = createPair();
    pass(4);
    const [first] = west.adopted;
    pass(1, { aheadMs: 5_150 });
    expect(west.adopted).toHaveLength(1);
    pass(1, { aheadMs: 5_300 });
    const [, second] = west.adopted;
    expect(second?.id).toBe(first?.id);
    const laterS = second?.intersections.map(({ offsetS }, k) => {
      const { cycleS, intersections } = first as Plan;
      return (offsetS - (intersections[k]?.offsetS ?? 0) + cycleS) % cycleS;
    });
    for (const seconds of laterS ?? []) expect(seconds).toBeCloseTo(0.3, 6);
  });

  test('does not replace an operator’s plan, and is restored when the operator releases that plan', () => {
    const { west, pass } = createPair();
    pass(4);
    const operators = { ...(west.plan() as Plan), id: 'roadworks' };
    west.put(operators);
    pass(15);
    expect(west.plan()).toBe(operators);
    west.put(markPlanReleased(operators));
    pass(1);
    expect(west.plan()?.id).toMatch(/^corridor:main\./);
  });

  test('is not renewed by a district that has lost contact with all others', () => {
    const { east, pass } = createPair();
    pass(4);
    pass(60, { there: [east] });
    const last = east.adopted.at(-1);
    // If the district's leader later selects another plan, the gateway does not replace that plan.
    const own = { ...(last as Plan), id: 'own.t1.2' };
    east.put(own);
    pass(10, { there: [east] });
    expect(east.plan()).toBe(own);
  });

  test.each([
    ['is accepted if it has a higher number', 1, 0, true],
    ['is ignored if it has a lower number', -1, 0, false],
    ['is ignored if its number is a day in the future', 86_400, 0, false],
    ['is ignored if it is valid for a whole day', 1, 86_400_000, false],
  ])('%s', (_, laterS, longerMs, isAccepted) => {
    const { west, pass, sendPlan } = createPair();
    pass(4);
    const { number } = west.gateway.getSnapshot().context.plan as CorridorPlan;
    sendPlan((plan) => ({ ...plan, number: number + laterS, untilMs: plan.untilMs + longerMs }));
    const known = west.gateway.getSnapshot().context.plan?.number;
    expect(known).toBe(isAccepted ? number + laterS : number);
  });

  test('is rejected if a split is too short, and the district keeps its current plan', () => {
    const { west, pass, sendPlan } = createPair();
    pass(4);
    const before = west.plan();
    sendPlan((plan) => ({
      ...plan,
      number: plan.number + 1,
      districts: plan.districts.map((one) => ({
        ...one,
        intersections: one.intersections.map(({ splits: [first, second], ...rest }) => ({
          ...rest,
          splits: [
            { stage: first?.stage ?? '', splitS: 1 },
            { stage: second?.stage ?? '', splitS: plan.cycleS - 1 },
          ],
        })),
      })),
    }));
    pass(1);
    expect(west.refused[0]).toContain('less than the sum of minimum green');
    expect(west.plan()).toBe(before);
  });
});

test('an intersection next to the corridor keeps its offset relative to its neighbour on the corridor', () => {
  const [east, west] = splitStreet(['east', 'west']) as [DistrictOnStreet, DistrictOnStreet];
  const [first] = west.intersections;
  const { borders, links } = west;
  if (!first) throw new Error('no intersection');
  const beside = { ...first, id: 'beside', node: 'beside', position: [2500, 400] as const };
  const side = { from: 'beside', to: first.id, lengthM: 400, speedMps: 14 };
  const withSide = {
    ...west,
    intersections: [
      ...west.intersections,
      { ...beside, position: [2500, 400] as [number, number] },
    ],
    links: [...links, { ...side, toGroups: ['NS'] }, { ...side, from: first.id, to: 'beside' }],
    borders,
  };
  const pair = createPair([east, withSide]);
  const betweenS = () => {
    const { cycleS, intersections } = pair.west.plan() as Plan;
    const offsetAt = (id: string) => intersections.find((one) => one.id === id)?.offsetS ?? 0;
    return (offsetAt('beside') - offsetAt(first.id) + cycleS) % cycleS;
  };
  const before = betweenS();
  pair.pass(4);
  expect(pair.west.adopted).toHaveLength(1);
  expect(betweenS()).toBeCloseTo(before, 1);
});

test('a district that runs free imposes no cycle on the corridor', () => {
  const { config, state } = createStubDistrict(
    splitStreet(['east', 'west'])[0] as DistrictOnStreet,
  );
  const own = computeOwnPlan(config, { state: state(), ...clock });
  const others = (config.borders ?? []).map(({ district }) => district);
  const intersections = own.intersections.map((one) => ({ ...one, free: true }));
  const partOf = (plan: Plan) => computeCorridorPart(config, plan, { state: state(), others });
  const night = partOf({ ...own, cycleS: 200, intersections });
  expect(
    planCorridor([
      [config.name, partOf(own)],
      ['night', night],
    ]).cycleS,
  ).toBe(own.cycleS);
});
