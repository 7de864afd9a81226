/**
 * Tests changes of the cluster configuration (`contract`) in a running simulation. A change never
 * causes nodes to reject each other, even if some of them crash or are offline.
 */
import { describe, expect, test } from 'vitest';
import { computeSettlingTimeMs } from '../../../machines/district/commands/right-of-way.ts';
import { nodeMachines } from '../../../machines/node.ts';
import { lan, type Timing } from '../../../protocol/cluster/timing.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import {
  createSimulation,
  type Simulation,
  type SimulationOptions,
} from '../../../simulation/district/simulation.ts';
import {
  CONVERGENCE_MS_MAX,
  findConvergenceProblem,
  progressOf,
} from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans, requestReads } from '../../../simulation/scenarios/workload.ts';
import { sampled } from '../../size.ts';
import { LIT_MS } from './shared-scenarios.ts';

/**
 * The timing parameters after the change: shorter heartbeat intervals, a longer lease, and lower
 * values for `rightHorizonMs` and `clockBoundMsMax`, which are recorded for each leader.
 */
const to: Timing = {
  ...lan(),
  beatMs: 250,
  retryMs: 500,
  leaseMs: 1150,
  heartbeatTimeoutMs: 3500,
  rightHorizonMs: 40_000,
  clockBoundMsMax: 190,
};
const prepare = { kind: 'contract.prepare' as const, from: lan(), to };
const SETTLED_MS = 10_500;

/** Starts a simulation, by default with a workload, and records the local events of its nodes. */
const startSimulation = (options: SimulationOptions, isBusy = true) => {
  const facts: { t: number; node: string; event: Emitted }[] = [];
  const city = createSimulation({
    ...options,
    journal: (line) => line.kind === 'fact' && facts.push(line),
  });
  city.start();
  if (isBusy) {
    proposePlans(city, 700);
    requestReads(city, 200);
  }
  const eventsOfType = <Type extends Emitted['type']>(type: Type) =>
    facts.flatMap(({ t, node, event }) =>
      event.type === type ? [{ t, node, event: event as Extract<Emitted, { type: Type }> }] : [],
    );
  return { city, eventsOfType };
};
type RecordedSimulation = ReturnType<typeof startSimulation>;

const stateAt = (city: Simulation, id: string): State =>
  city.node(id).observed.replica()?.state ?? { voters: [], members: [] };

/** Advances virtual time in small steps until the condition holds. */
const runUntil = async (city: Simulation, limitMs: number, is: () => boolean) => {
  const endMs = city.now() + limitMs;
  while (!is() && city.now() < endMs && city.violations.length === 0) {
    await city.run(city.now() + 10);
  }
  expect(city.violations).toEqual([]);
  expect(is()).toBe(true);
};

const isHalfWay = (city: Simulation) => () =>
  city.running().some((id) => stateAt(city, id).contract?.next !== undefined);

const isInForce = (city: Simulation, id: string) =>
  Object.keys(nodeMachines).every((concern) => {
    const context = city.node(id).getSnapshot(concern as keyof typeof nodeMachines)?.context;
    const { timing = to } = context as { timing?: Timing };
    return JSON.stringify(timing) === JSON.stringify(to);
  });
const isInForceEverywhere = (city: Simulation) => () =>
  city.running().every((id) => isInForce(city, id));

const expectSettled = async (city: Simulation) => {
  const since = progressOf(city);
  await runUntil(city, CONVERGENCE_MS_MAX, () => findConvergenceProblem(city, since) === undefined);
};

/**
 * Asserts that no node has rejected another, and that only killed nodes have left the membership
 * view.
 */
const expectNoNodeLost = ({ eventsOfType }: RecordedSimulation, killed: readonly string[] = []) => {
  expect(eventsOfType('membership.refused')).toEqual([]);
  const lost = eventsOfType('membership.left').filter(({ event }) => !killed.includes(event.peer));
  expect(lost.filter(({ node }) => !killed.includes(node))).toEqual([]);
};

describe('the cluster configuration of a running district', () => {
  test('changes in two phases without losing a node: all nodes report readiness, then all switch', async () => {
    const run = startSimulation({ seed: 71, district: 5 });
    const { city, eventsOfType } = run;
    await city.run(SETTLED_MS);
    city.node('n1').propose(prepare);
    await runUntil(city, 2_000, isHalfWay(city));
    expect(city.ids.some((id) => isInForce(city, id))).toBe(false);
    await runUntil(city, 5_000, isInForceEverywhere(city));
    const kinds = eventsOfType('replica.committed').filter(({ node }) => node === 'n1');
    expect(
      kinds.flatMap(({ event: { command } }) =>
        command.kind.startsWith('contract.') ? [command.kind] : [],
      ),
    ).toEqual(['contract.prepare', ...Array(5).fill('contract.ready'), 'contract.switch']);
    await expectSettled(city);
    expectNoNodeLost(run);
    expect(eventsOfType('election.elected').filter(({ t }) => t > SETTLED_MS)).toEqual([]);
  });

  test('the cluster configuration changes even if the leader crashes between the two phases and another node is offline', async () => {
    const run = startSimulation({ seed: 72, district: 5 });
    const { city, eventsOfType } = run;
    await city.run(SETTLED_MS);
    const leader = leaderOf(city) as string;
    const [away = '', asked = ''] = city.ids.filter((id) => id !== leader);
    city.kill(away, { silent: true });
    await city.run(city.now() + 5_000);
    city.node(asked).propose(prepare);
    await runUntil(city, 2_000, isHalfWay(city));
    city.kill(leader);
    await runUntil(city, 20_000, isInForceEverywhere(city));
    const over = eventsOfType('replica.committed').flatMap(({ event: { command } }) =>
      command.kind === 'contract.switch' ? [command.absent] : [],
    );
    expect(over[0]).toContain(away);
    // The offline node keeps its store, which contains at most the first phase of the configuration
    // change. The former leader restarts with an empty store, so it knows only the configuration in
    // its district file.
    city.restart(away);
    city.restart(leader, { wipe: true });
    await runUntil(city, 20_000, isInForceEverywhere(city));
    await expectSettled(city);
    expectNoNodeLost(run, [away, leader]);
  });

  test('the cluster configuration survives a simultaneous restart of all nodes, regardless of their district files', async () => {
    const run = startSimulation({ seed: 73, district: 4 });
    const { city, eventsOfType } = run;
    await city.run(SETTLED_MS);
    city.node('n1').propose(prepare);
    await runUntil(city, 8_000, isInForceEverywhere(city));
    for (const id of city.ids) city.kill(id);
    const sinceMs = city.now();
    city.start();
    await expectSettled(city);
    expect(isInForceEverywhere(city)()).toBe(true);
    const found = eventsOfType('contract.changed').filter(({ t }) => t >= sinceMs);
    // Each node emits `contract.changed` once, at startup. No node reverts to the old configuration
    // while it replays its log.
    expect(found.map(({ node }) => node).sort()).toEqual([...city.ids]);
    expect(found[0]?.event.changes).toContain('beatMs 320 → 250');
    expectNoNodeLost(run, city.ids);
  });

  test('stays unchanged if a change is invalid, is based on a different configuration or is withdrawn', async () => {
    const run = startSimulation({ seed: 74, district: 4 });
    const { city, eventsOfType } = run;
    await city.run(SETTLED_MS);
    city.node('n1').propose({ ...prepare, to: { ...to, rightHorizonMs: 60_000 } });
    city.node('n2').propose({ ...prepare, from: to, to: { ...to, beatMs: 200 } });
    await city.run(city.now() + 1_500);
    for (const id of city.ids) expect(stateAt(city, id).contract).toBeUndefined();
    city.node('n1').propose(prepare);
    await runUntil(city, 2_000, isHalfWay(city));
    city.node('n2').propose({ kind: 'contract.withdraw', next: digestOf(to) });
    await city.run(city.now() + 10_000);
    expect(isHalfWay(city)()).toBe(false);
    expect(city.ids.some((id) => isInForce(city, id))).toBe(false);
    expect(eventsOfType('contract.changed').every(({ event }) => event.changes.length === 0)).toBe(
      true,
    );
    expectNoNodeLost(run);
  });
});

test.each([0, 1])(
  'separately bootstrapped clusters merge even if only the cluster on side %i has changed its configuration',
  async (changed) => {
    const district = { ...createDistrict(4), expect: 1 };
    const run = startSimulation({ seed: 75, district }, false);
    const { city } = run;
    const sides = [
      ['n1', 'n2'],
      ['n3', 'n4'],
    ];
    const [ours = [], theirs = []] = changed === 0 ? sides : [...sides].reverse();
    city.partition(sides);
    await city.run(SETTLED_MS);
    city.node(ours[0] as string).propose(prepare);
    await runUntil(city, 10_000, () => ours.every((id) => isInForce(city, id)));
    expect(theirs.some((id) => isInForce(city, id))).toBe(false);
    city.heal();
    await runUntil(city, 2 * CONVERGENCE_MS_MAX, () => findConvergenceProblem(city) === undefined);
    const [one, ...others] = city.ids.map((id) => city.node(id).getSnapshot('contract')?.context);
    const timingOf = (context: unknown) => (context as { timing: Timing }).timing;
    for (const other of others) expect(timingOf(other)).toEqual(timingOf(one));
  },
);

test.each(sampled(3, [81, 82, 83]))(
  'a configuration change reaches all nodes despite message loss and an isolated leader (seed %i)',
  async (seed) => {
    const network = { lossRatio: 0.1, latencyMsMax: 40, duplicationRatio: 0.05 };
    const run = startSimulation({ seed, district: 7, network });
    const { city, eventsOfType } = run;
    await city.run(2 * SETTLED_MS);
    const draw = city.random('change');
    city.node(draw.pick(city.running())).propose(prepare);
    await city.run(city.now() + draw.between(0, 2_500));
    const leader = leaderOf(city) ?? 'n1';
    city.partition([[leader]]);
    await city.run(city.now() + 12_000);
    city.heal();
    if (!isHalfWay(city)() && !isInForceEverywhere(city)()) {
      city.node(draw.pick(city.running())).propose(prepare);
    }
    await runUntil(city, 40_000, isInForceEverywhere(city));
    await expectSettled(city);
    expect(eventsOfType('membership.refused')).toEqual([]);
  },
);

test('a configuration change interrupts no green at shared intersections, and the next leader uses the new timing limits', async () => {
  const clocks = { offsetMsMax: 100_000_000, driftPpmMax: lan().clockDriftPpmMax };
  const run = startSimulation({ seed: 91, district: createSharedDistrict([4]), clocks }, false);
  const { city } = run;
  await city.run(LIT_MS);
  city.node('n1e').propose(prepare);
  await runUntil(city, 8_000, isInForceEverywhere(city));
  const newest = () => stateAt(city, leaderOf(city) ?? 'n1n').timescales?.at(-1);
  expect(newest()).toMatchObject({ horizonMs: 45_000, clockBoundMs: 200 });
  const before = city.invariants.streets.counts.greens;
  const leader = leaderOf(city) as string;
  city.kill(leader);
  await city.run(city.now() + 40_000);
  // The node that lost its disk reads the old, longer `rightHorizonMs` from its district file. That
  // value determines how long the node must wait after joining before it may show green.
  city.restart(leader, { wipe: true });
  const startedMs = city.now();
  expect(newest()).toMatchObject({ horizonMs: 40_000, clockBoundMs: 190 });
  await runUntil(city, 2 * LIT_MS, () =>
    run.eventsOfType('holder.settled').some(({ t, node }) => node === leader && t > startedMs),
  );
  expect(city.now() - startedMs).toBeGreaterThan(computeSettlingTimeMs(lan()));
  await city.run(city.now() + 60_000);
  expect(city.invariants.streets.counts.greens).toBeGreaterThan(before + 4);
  expect(city.violations).toEqual([]);
});
