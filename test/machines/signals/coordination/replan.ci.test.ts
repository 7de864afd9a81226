/** Tests when measured traffic or the time of day causes the leader to propose a new plan. */

import { describe, expect, test } from 'vitest';
import { coordinationMachine } from '../../../../machines/signals/coordination/coordination.ts';
import { selectNextPlan } from '../../../../machines/signals/coordination/plan-selection.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Command, Member } from '../../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan, Plan } from '../../../../protocol/district/plan.ts';
import { MachineRunner, only, receivedFrom } from '../../machine-runner.ts';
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
    reports: [],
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
    /** Reports the flows of both intersections once a minute for the given number of minutes. */
    measure: (minutes: number, a: number, b: number, from = 'n2') => {
      const flows = [
        { group: 'a', perHour: a, used: 0 },
        { group: 'b', perHour: b, used: 0 },
      ];
      for (let k = 0; k < minutes; k += 1) {
        runner.send({ type: 'arrivals.counted', intersection: 'x1', flows });
        const other = { type: 'arrivals.tell', intersection: 'x2', flows } as const;
        runner.send(receivedFrom(from, other));
        handle(runner.pass(MINUTE));
      }
    },
  };
};
const startLeaderWithPlan = () => {
  const leader = startLeader(undefined);
  leader.pass(2 * timing.retryMs);
  expect(leader.proposed).toHaveLength(1);
  return leader;
};
/** Returns the first split of each intersection. */
const firsts = (plan: Plan | undefined) =>
  plan?.intersections.map(({ splits }) => splits[0]?.splitS ?? 0);

describe('measured traffic', () => {
  test('triggers a new plan if that clearly reduces delay and the last change was at least five minutes ago', () => {
    const leader = startLeaderWithPlan();
    leader.measure(5, 1100, 60);
    expect(leader.proposed).toHaveLength(1);
    leader.measure(1, 1100, 60);
    expect(leader.proposed).toHaveLength(2);
    const [before, after] = leader.proposed;
    expect(after?.id).toBe('measured.t2.2');
    expect(firsts(after)?.[0]).toBeGreaterThan((firsts(before)?.[0] ?? 0) * 1.1);
    leader.measure(5, 60, 1100);
    expect(leader.proposed).toHaveLength(2);
    leader.measure(1, 60, 1100);
    expect(leader.proposed).toHaveLength(3);
  });

  test('does not change the plan while it stays roughly constant', () => {
    const leader = startLeaderWithPlan();
    leader.measure(6, 1100, 60);
    expect(leader.proposed).toHaveLength(2);
    leader.measure(60, 1100, 60);
    leader.measure(60, 1080, 70);
    expect(leader.proposed).toHaveLength(2);
  });

  test('is ignored if the reporting node does not serve the intersection', () => {
    const leader = startLeaderWithPlan();
    const flows = [{ group: 'a', perHour: 1100, used: 0 }];
    for (let k = 0; k < 20; k += 1) {
      const forged = { type: 'arrivals.tell', intersection: 'x2', flows } as const;
      leader.runner.send(receivedFrom('n1', forged));
      leader.runner.send(receivedFrom('stranger', { ...forged, intersection: 'x1' }));
      leader.runner.send(receivedFrom('stranger', { ...forged, intersection: 'nowhere' }));
      leader.pass(MINUTE);
    }
    expect(leader.proposed).toHaveLength(1);
  });

  test('does not replace an operator plan', () => {
    const leader = startLeader(planOf('operator'));
    leader.measure(30, 1100, 60);
    expect(leader.proposed).toEqual([]);
  });

  test('replaces the configured plan, which is only the initial plan', () => {
    const { hours: _, ...configured } = hourly('rush', '00:00', '01:00');
    const leader = startLeader(undefined, configured);
    leader.pass(2 * timing.retryMs);
    leader.measure(6, 1100, 60);
    expect(leader.proposed.map(({ id }) => id)).toEqual(['rush.t2.1', 'measured.t2.2']);
  });

  test('does not replace a plan with actuated coordination', () => {
    const { hours: _, ...configured } = hourly('rush', '00:00', '01:00');
    const intersections = configured.intersections.map((one) => ({ ...one, coordinated: ['a'] }));
    const leader = startLeader(undefined, { ...configured, intersections });
    leader.pass(2 * timing.retryMs);
    leader.measure(6, 1100, 60);
    expect(leader.proposed.map(({ id }) => id)).toEqual(['rush.t2.1']);
  });

  test('still applies after an election: the new leader keeps the measured plan', () => {
    const leader = startLeader(planOf('measured.t1.7'));
    leader.pass(10 * MINUTE);
    expect(leader.proposed).toEqual([]);
  });

  test('is ignored once it is ten minutes older than the latest report', () => {
    const leader = startLeaderWithPlan();
    const flows = (perHour: number) => [{ group: 'a', perHour, used: 0 }];
    leader.runner.send({ type: 'arrivals.counted', intersection: 'x1', flows: flows(1800) });
    leader.measure(4, 0, 0);
    for (let k = 0; k < 12; k += 1) {
      leader.runner.send(
        receivedFrom('n2', { type: 'arrivals.tell', intersection: 'x2', flows: flows(0) }),
      );
      leader.pass(MINUTE);
    }
    expect(leader.proposed).toHaveLength(1);
  });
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

  test('stays active during its hours regardless of traffic, and is followed by a measured plan', () => {
    const leader = startLeader(undefined, morning);
    leader.pass(2 * timing.retryMs);
    leader.hour(at(8));
    leader.pass(MINUTE);
    leader.measure(20, 1100, 60);
    expect(names(leader).at(-1)).toBe('morning');
    leader.hour(at(9, 30));
    expect(names(leader).at(-1)).toBe('measured');
  });

  test('is not preceded by a measured plan that would be active only briefly', () => {
    const leader = startLeader(undefined, morning);
    leader.pass(2 * timing.retryMs);
    for (let minute = at(6, 54); minute < at(7); minute += 1) {
      leader.hour(minute);
      leader.measure(1, 1100, 60);
    }
    leader.hour(at(7));
    expect(names(leader)).toEqual(['', 'morning']);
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
