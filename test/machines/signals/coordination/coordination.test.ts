/** Tests that only the leader proposes plans, and when it proposes them. */
import { describe, expect, test } from 'vitest';
import { markPlanReleased } from '../../../../machines/district/commands/plan-ids.ts';
import { coordinationMachine } from '../../../../machines/signals/coordination/coordination.ts';
import { selectNextPlan } from '../../../../machines/signals/coordination/plan-selection.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Command, Member } from '../../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan, Plan } from '../../../../protocol/district/plan.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection } from '../../any-intersection.ts';
import { MachineRunner, only } from '../../machine-runner.ts';

const timing = lan();

const member = (k: number): Member => ({
  node: `n${k}`,
  store: `s${k}`,
  intersection: anyIntersection(seeded(k), `x${k}`, `n${k}`),
  links: [],
});

const members = [member(1), member(2)];
const planOf = (count: number): Plan =>
  selectNextPlan({
    filed: [],
    state: { voters: [], members: members.slice(0, count) },
    term: 9,
    count,
    minute: null,
  });

/** Starts the coordination machine on node n1. Each helper returns the plans that n1 proposes. */
const startNode = (...configured: ConfiguredPlan[]) => {
  const runner = new MachineRunner(coordinationMachine, {
    id: 'n1',
    timing,
    file: { plans: configured },
  });
  let index = 0;
  return {
    runner,
    commit: (command: Command, term = 1) =>
      plansIn(runner.send({ type: 'replica.committed', index: ++index, term, command })),
    elect: (leader: string, term = 1) =>
      plansIn(runner.send({ type: 'election.elected', leader, term })),
    pass: (ms: number) => plansIn(runner.pass(ms)),
  };
};

const plansIn = (emitted: readonly Emitted[]): Plan[] =>
  only(emitted, 'replica.request').flatMap(({ command }) =>
    command.kind === 'plan.adopt' ? [command.plan] : [],
  );

const admit = (k: number): Command => ({ kind: 'district.admit', ...member(k) });
const opened: Command = { kind: 'term.open', leader: 'n1' };
const ids = (plans: readonly Plan[]) =>
  plans.map(({ intersections }) => intersections.map(({ id }) => id).join(' '));

describe('a plan is proposed', () => {
  test('only after an entry of the leader’s own term is committed (Raft 5.4.2)', () => {
    const { commit, elect, pass } = startNode();
    commit(admit(1));
    expect(elect('n1', 2)).toEqual([]);
    expect(pass(10_000)).toEqual([]);
    expect(commit({ kind: 'term.open', leader: 'n0' }, 1)).toEqual([]);
    expect(ids(commit(opened, 2))).toEqual(['x1']);
  });

  test('once for all nodes that join at about the same time', () => {
    const { commit, elect, pass } = startNode();
    elect('n1');
    commit(opened);
    expect(commit(admit(1))).toEqual([]);
    expect(commit(admit(2))).toEqual([]);
    expect(ids(pass(timing.retryMs))).toEqual(['x1 x2']);
  });

  test('again if the previous proposal was not committed', () => {
    const { commit, elect, pass } = startNode();
    commit(admit(1));
    elect('n1');
    const [first] = commit(opened);
    expect(pass(10_000).length).toBeGreaterThan(3);
    commit({ kind: 'plan.adopt', plan: first as Plan });
    pass(2 * timing.retryMs);
    expect(pass(60_000)).toEqual([]);
  });

  test('from the district file if that plan covers all current intersections, and is computed otherwise', () => {
    const configured = { ...planOf(2), id: 'rush-hour' };
    const { commit, elect, pass } = startNode(configured);
    commit(admit(1));
    elect('n1');
    const [part] = commit(opened);
    expect(part).toMatchObject({ cycleS: configured.cycleS, id: 'rush-hour.t1.1' });
    expect(part?.intersections).toEqual(configured.intersections.slice(0, 1));
    commit({ kind: 'plan.adopt', plan: part as Plan });
    commit(admit(2));
    const [whole] = pass(timing.retryMs);
    expect(whole).toMatchObject({
      cycleS: configured.cycleS,
      intersections: configured.intersections,
    });
    expect(whole?.id).toContain('rush-hour');
    commit({ kind: 'plan.adopt', plan: whole as Plan });
    commit(admit(3));
    const [computed] = pass(timing.retryMs);
    expect(computed?.id).not.toContain('rush-hour');
    expect(ids([computed as Plan])).toEqual(['x1 x2 x3']);
  });

  test('that is valid even if the configured plan is invalid', () => {
    const valid = planOf(2);
    const configured = { ...valid, cycleS: valid.cycleS + 1 };
    const { commit, elect } = startNode(configured);
    commit(admit(1));
    commit(admit(2));
    elect('n1');
    const intersections = members.flatMap(({ intersection }) => intersection ?? []);
    for (const plan of commit(opened)) expect(checkPlan(plan, intersections)).toEqual([]);
  });
});

describe('no plan is proposed', () => {
  test('by a follower', () => {
    const { commit, elect, pass } = startNode();
    elect('n2');
    commit(opened);
    commit(admit(1));
    expect(pass(60_000)).toEqual([]);
  });

  test.each([
    ['another node is elected', { type: 'election.elected', leader: 'n2', term: 2 }],
    ['the node has lost leadership', { type: 'election.lost', term: 1, reason: 'silence' }],
  ] as const)('after %s', (_, event) => {
    const { runner, commit, elect, pass } = startNode();
    elect('n1');
    commit(opened);
    runner.send(event);
    commit(admit(1));
    expect(pass(60_000)).toEqual([]);
  });

  test('for a district without intersections', () => {
    const { commit, elect, pass } = startNode();
    elect('n1');
    expect(commit(opened)).toEqual([]);
    expect(pass(10_000)).toEqual([]);
  });

  test('when a node rejoins and the active plan still covers it', () => {
    const { runner, commit, elect, pass } = startNode();
    const state = { voters: [], members, plan: planOf(2) };
    runner.send({ type: 'replica.restored', index: 5, term: 1, state });
    elect('n1', 2);
    commit(opened, 2);
    pass(2 * timing.retryMs);
    expect(commit(admit(2), 2)).toEqual([]);
    expect(pass(60_000)).toEqual([]);
  });
});

/** Returns the plan with its cycle and each intersection's first split extended by one second. */
const longer = ({ id, cycleS, intersections }: Plan): Plan => ({
  id,
  cycleS: cycleS + 1,
  intersections: intersections.map(({ splits: [first, ...rest], ...one }) => ({
    ...one,
    splits: first ? [{ ...first, splitS: first.splitS + 1 }, ...rest] : rest,
  })),
});

describe('an operator plan', () => {
  const configured = { ...planOf(1), id: 'usual' };
  const own = { ...longer(configured), id: 'own' };
  /** Starts a leader whose active plan is the given operator plan. */
  const startLeader = (plan: Plan) => {
    const district = startNode(configured);
    district.commit(admit(1));
    district.elect('n1');
    const [usual] = district.commit(opened);
    district.commit({ kind: 'plan.adopt', plan: usual as Plan });
    district.commit({ kind: 'plan.adopt', plan });
    expect(district.pass(600_000)).toEqual([]);
    return district;
  };

  test('is replaced by the plan that the leader selects as soon as it is released', () => {
    const { commit, pass } = startLeader(own);
    const [chosen] = commit({ kind: 'plan.adopt', plan: markPlanReleased(own) });
    expect(chosen).toMatchObject({
      cycleS: configured.cycleS,
      id: expect.stringMatching(/^usual\.t1/),
    });
    commit({ kind: 'plan.adopt', plan: chosen as Plan });
    expect(pass(600_000)).toEqual([]);
  });

  test('stays active after its release if the leader would select the same plan', () => {
    const { commit, pass } = startLeader({ ...configured, id: 'same' });
    expect(
      commit({ kind: 'plan.adopt', plan: markPlanReleased({ ...configured, id: 'same' }) }),
    ).toEqual([]);
    expect(pass(600_000)).toEqual([]);
  });

  test('that was released under a failed leader is replaced by the next leader', () => {
    const { commit, elect } = startNode(configured);
    commit(admit(1));
    commit({ kind: 'plan.adopt', plan: markPlanReleased(own) });
    elect('n1', 2);
    expect(commit(opened, 2)).toMatchObject([{ cycleS: configured.cycleS }]);
  });
});

describe('a corridor plan', () => {
  const configured = { ...planOf(1), id: 'usual' };
  const shared = { ...longer(configured), id: 'corridor:ring.1' };
  const HALF_AN_HOUR_MS = 1_800_000;
  const startLeader = () => {
    const district = startNode(configured);
    district.commit(admit(1));
    district.elect('n1');
    district.commit(opened);
    district.commit({ kind: 'plan.adopt', plan: shared });
    return district;
  };

  test('expires after half an hour without renewal, and the leader selects a new plan', () => {
    const { pass } = startLeader();
    expect(pass(HALF_AN_HOUR_MS - 60_000)).toEqual([]);
    expect(pass(120_000)).toMatchObject([{ cycleS: configured.cycleS, id: 'usual.t1.2' }]);
  });

  test('stays active as long as it is renewed', () => {
    const { commit, pass } = startLeader();
    for (const number of [2, 3, 4]) {
      expect(pass(HALF_AN_HOUR_MS - 60_000)).toEqual([]);
      expect(
        commit({ kind: 'plan.adopt', plan: { ...shared, id: `corridor:ring.${number}` } }),
      ).toEqual([]);
    }
  });
});
