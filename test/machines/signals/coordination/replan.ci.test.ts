/** Tests when the time of day causes the leader to propose a new plan. */

import { describe, expect, test } from 'vitest';
import { coordinationMachine } from '../../../../machines/signals/coordination/coordination.ts';
import { selectNextPlan } from '../../../../machines/signals/coordination/plan-selection.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Command, Member } from '../../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan, Plan } from '../../../../protocol/district/plan.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { crossroads } from '../signal-control/two-stage-intersection.ts';

const timing = lan();
const MINUTE = 60_000;

const member = (k: number): Member => ({
  node: `n${k}`,
  store: `s${k}`,
  links: [],
  intersection: { ...crossroads, id: `x${k}`, node: `n${k}` },
});
const members = [member(1), member(2)];
const planOf = (id: string, term = 1): Plan => ({
  ...selectNextPlan({
    filed: [],
    state: { voters: [], members },
    term,
    count: 1,
    minute: null,
  }),
  id,
});
const hourly = (id: string, from: string, to: string): ConfiguredPlan => {
  const { cycleS, intersections } = planOf(id);
  // Each plan has a different cycle length, so that the plans are distinguishable.
  const moreS = id.length;
  return {
    id,
    cycleS: cycleS + moreS,
    hours: { from, to },
    intersections: intersections.map(({ splits, ...one }) => ({
      ...one,
      splits: splits.map((split, k) =>
        k === 0 ? { ...split, splitS: split.splitS + moreS } : split,
      ),
    })),
  };
};

const plansIn = (emitted: readonly Emitted[]): Plan[] =>
  only(emitted, 'replica.request').flatMap(({ command }) =>
    command.kind === 'plan.adopt' ? [command.plan] : [],
  );

/**
 * Starts node n1 as the leader of a district with two intersections and the active plan `plan`. Its
 * proposals are committed immediately.
 */
const startLeader = (plan: Plan | undefined, ...configured: ConfiguredPlan[]) => {
  const runner = new MachineRunner(coordinationMachine, {
    id: 'n1',
    timing,
    file: { plans: configured },
  });
  let index = 1;
  const proposed: Plan[] = [];
  const handle = (emitted: readonly Emitted[]) => {
    for (const one of plansIn(emitted)) {
      proposed.push(one);
      commit({ kind: 'plan.adopt', plan: one });
    }
  };
  const commit = (command: Command) => {
    index += 1;
    handle(runner.send({ type: 'replica.committed', index, term: 2, command }));
  };
  const state = { voters: [], members, ...(plan && { plan }) };
  runner.send({ type: 'replica.restored', index, term: 1, state });
  runner.send({ type: 'election.elected', leader: 'n1', term: 2 });
  commit({ kind: 'term.open', leader: 'n1' });
  return {
    runner,
    proposed,
    commit,
    pass: (ms: number) => handle(runner.pass(ms)),
    hour: (minute: number) => handle(runner.send({ type: 'clock.told', minute })),
  };
};
const startLeaderWithPlan = () => {
  const leader = startLeader(undefined);
  leader.pass(2 * timing.retryMs);
  expect(leader.proposed).toHaveLength(1);
  return leader;
};

test('a leader returns from a plan that an earlier release has computed from traffic', () => {
  const leader = startLeader(hourly('measured.t1.7', '00:00', '01:00'));
  expect(leader.proposed).toMatchObject([{ cycleS: planOf('p').cycleS }]);
});

describe('a time-of-day plan', () => {
  const morning = hourly('morning', '07:00', '09:30');
  const night = hourly('night', '22:00', '05:00');
  const names = (leader: ReturnType<typeof startLeader>) =>
    leader.proposed.map(({ id }) => id.replace(/\.?t\d+\.\d+$/, ''));
  const at = (hours: number, minutes = 0) => hours * 60 + minutes;

  test('is proposed when its hours begin, and replaced when they end', () => {
    const leader = startLeader(undefined, morning, night);
    leader.hour(at(6, 59));
    leader.pass(2 * timing.retryMs);
    leader.hour(at(7));
    leader.pass(MINUTE);
    leader.hour(at(9, 29));
    leader.pass(MINUTE);
    leader.hour(at(9, 30));
    leader.pass(MINUTE);
    leader.hour(at(23));
    leader.pass(MINUTE);
    leader.hour(at(4, 59));
    leader.pass(MINUTE);
    leader.hour(at(5));
    expect(names(leader)).toEqual(['', 'morning', '', 'night', '']);
  });

  test('is proposed immediately by a leader that is elected during its hours', () => {
    const runner = new MachineRunner(coordinationMachine, {
      id: 'n1',
      timing,
      file: { plans: [morning] },
    });
    runner.send({ type: 'replica.restored', index: 1, term: 1, state: { voters: [], members } });
    const requests = runner.send({ type: 'election.elected', leader: 'n1', term: 2 });
    expect(requests).toEqual([{ type: 'clock.ask' }]);
    runner.send({ type: 'clock.told', minute: at(8) });
    const emitted = runner.send({
      type: 'replica.committed',
      index: 2,
      term: 2,
      command: { kind: 'term.open', leader: 'n1' },
    });
    expect(plansIn(emitted)).toMatchObject([{ id: 'morning.t2.1', cycleS: morning.cycleS }]);
  });

  test('does not replace an operator plan', () => {
    const leader = startLeader(planOf('operator'), morning);
    leader.pass(2 * timing.retryMs);
    for (let hour = 6; hour < 12; hour += 1) {
      leader.hour(at(hour));
      leader.pass(MINUTE);
    }
    expect(leader.proposed).toEqual([]);
  });

  test('must be configured for the leader to request the time of day', () => {
    const leader = startLeaderWithPlan();
    leader.pass(10 * MINUTE);
    const requests = leader.runner.emitted.filter(({ event }) => event.type === 'clock.ask');
    expect(requests).toEqual([]);
  });
});
