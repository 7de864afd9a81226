/**
 * Tests that the plan of the other intersections does not change when one intersection is offline
 * for a few minutes.
 */
import { describe, expect, test } from 'vitest';
import { coordinationMachine } from '../../../../machines/signals/coordination/coordination.ts';
import {
  isSamePlan,
  selectNextPlan,
} from '../../../../machines/signals/coordination/plan-selection.ts';
import type { Emitted } from '../../../../protocol/cluster/event.ts';
import type { Command, Member, State } from '../../../../protocol/cluster/log-commands.ts';
import type { ConfiguredPlan, Plan } from '../../../../protocol/district/plan.ts';
import { lan } from '../../../../protocol/district/timing.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { crossroads } from '../signal-control/two-stage-intersection.ts';

const timing = lan();
const MINUTE = 60_000;

/**
 * Creates member `k`. The third intersection needs the longest cycle, so it determines the common
 * cycle length.
 */
const member = (k: number): Member => ({
  node: `n${k}`,
  store: `s${k}`,
  links: [],
  intersection: {
    ...crossroads,
    id: `x${k}`,
    node: `n${k}`,
    groups: crossroads.groups.map((group) => ({ ...group, minGreenS: 10 * k, maxGreenS: 60 })),
  },
});
const members = [member(1), member(2), member(3)];
const computedFor = (of: readonly Member[], id: string): Plan => {
  const state: State = { voters: [], members: [...of] };
  const choice = { filed: [], state, term: 1, count: 1, minute: null, reports: [], absences: [] };
  return { ...selectNextPlan(choice), id };
};
const plan = computedFor(members, 't1.1');
const admit = (one: Member): Command => ({ kind: 'district.admit', ...one });
const dismiss = (node: string): Command => ({ kind: 'district.dismiss', node });

/** Starts node n1 in a district with three intersections and the active plan `activePlan`. */
const district = (activePlan: Plan, ...configured: ConfiguredPlan[]) => {
  const runner = new MachineRunner(coordinationMachine, { id: 'n1', timing, filed: configured });
  const adopted: Plan[] = [];
  let index = 1;
  let term = 1;
  const handle = (emitted: readonly Emitted[]) => {
    for (const { command } of only(emitted, 'replica.request')) {
      if (command.kind === 'plan.adopt') adopted.push(command.plan);
      commit(command);
    }
  };
  const commit = (command: Command) => {
    index += 1;
    handle(runner.send({ type: 'replica.committed', index, term, command }));
  };
  const elect = (leader: string) => {
    term += 1;
    handle(runner.send({ type: 'election.elected', leader, term }));
    commit({ kind: 'term.open', leader });
    pass(MINUTE / 2);
  };
  /** Advances time in small steps, so that each proposal is committed before it is retried. */
  const pass = (ms: number) => {
    const untilMs = runner.nowMs + ms;
    while (runner.nowMs < untilMs) handle(runner.pass(timing.retryMs / 2));
  };
  runner.send({
    type: 'replica.restored',
    index,
    term,
    state: { voters: [], members, plan: activePlan },
  });
  return { adopted, commit, elect, pass };
};

describe('an intersection whose node restarts', () => {
  test.each([
    ['computed', plan],
    ['operator-defined', { ...plan, id: 'operator' }],
    ['measured', { ...plan, id: 'measured.t1.1' }],
  ])('returns to the active plan (%s)', (_, activePlan) => {
    const { adopted, commit, elect, pass } = district(activePlan);
    elect('n1');
    commit(dismiss('n3'));
    pass(5 * MINUTE);
    expect(adopted).toEqual([]);
    commit(admit({ ...member(3), store: 'another disk' }));
    pass(5 * MINUTE);
    expect(adopted).toHaveLength(1);
    expect(adopted[0]?.id).toBe(activePlan.id);
    expect(isSamePlan(adopted[0], plan)).toBe(true);
  });

  test('returns to the active plan under a new leader, and the election does not change the plan', () => {
    const { adopted, commit, elect, pass } = district(plan);
    elect('n3');
    elect('n1');
    commit(dismiss('n3'));
    elect('n2');
    elect('n1');
    expect(adopted).toEqual([]);
    commit(admit(member(3)));
    pass(MINUTE);
    expect(adopted.map(({ id }) => id)).toEqual([plan.id]);
  });

  test('returns to the active plan after repeated restarts while other nodes are absent', () => {
    const { adopted, commit, elect, pass } = district(plan);
    elect('n1');
    commit(dismiss('n3'));
    commit(dismiss('n2'));
    commit(admit(member(3)));
    commit(dismiss('n3'));
    pass(MINUTE);
    commit(admit(member(2)));
    pass(MINUTE);
    commit(admit(member(3)));
    pass(MINUTE);
    expect(adopted.map(({ id }) => id)).toEqual([plan.id, plan.id]);
    expect(isSamePlan(adopted[1], plan)).toBe(true);
  });

  test('triggers a new district plan if it returns with a different description', () => {
    const { adopted, commit, elect, pass } = district(plan);
    elect('n1');
    commit(dismiss('n3'));
    const { intersection } = member(3);
    const stages = [{ id: 'C', green: ['b'] }, ...(intersection?.stages ?? [])];
    commit(
      admit({ ...member(3), ...(intersection && { intersection: { ...intersection, stages } }) }),
    );
    pass(MINUTE);
    expect(adopted.map(({ id }) => id)).toEqual(['t2.1']);
    expect(adopted[0]?.intersections.at(-1)?.splits).toHaveLength(3);
  });
});

describe('removing an intersection', () => {
  test('triggers a new plan for the remaining intersections after ten minutes', () => {
    const { adopted, commit, elect, pass } = district(plan);
    elect('n1');
    commit(dismiss('n3'));
    pass(9 * MINUTE);
    expect(adopted).toEqual([]);
    pass(2 * MINUTE);
    expect(adopted).toHaveLength(1);
    expect(isSamePlan(adopted[0], computedFor(members.slice(0, 2), ''))).toBe(true);
    expect(adopted[0]?.cycleS).toBeLessThan(plan.cycleS);
    pass(60 * MINUTE);
    expect(adopted).toHaveLength(1);
  });

  test('does not change a plan from the district file', () => {
    const { adopted, commit, elect, pass } = district(
      { ...plan, id: 'day.t1.1' },
      {
        ...plan,
        id: 'day',
      },
    );
    elect('n1');
    commit(dismiss('n3'));
    pass(60 * MINUTE);
    expect(adopted).toEqual([]);
  });
});

test('a leader whose district file has a different plan adopts it once all nodes are present', () => {
  const { adopted, commit, elect, pass } = district(plan, {
    ...plan,
    id: 'new',
    intersections: plan.intersections.map((one) => ({ ...one, offsetS: 7 })),
  });
  elect('n3');
  commit(dismiss('n2'));
  elect('n1');
  expect(adopted).toEqual([]);
  commit(admit(member(2)));
  pass(MINUTE);
  expect(adopted.map(({ id }) => id)).toEqual(['new.t3.1']);
});
