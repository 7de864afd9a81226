/** Tests when measured traffic or the time of day causes the leader to propose a new plan. */
import { describe, expect, test } from 'vitest';
import { coordinationMachine } from '../../../machines/coordination/coordination.ts';
import { nextPlan } from '../../../machines/coordination/plan-selection.ts';
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { Command, Member } from '../../../protocol/cluster/log-commands.ts';
import type { FiledPlan, Plan } from '../../../protocol/district/plan.ts';
import { lan } from '../../../protocol/district/timing.ts';
import { heard, only, Play } from '../play.ts';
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
  ...nextPlan({
    filed: [],
    state: { voters: [], members },
    term,
    count: 1,
    minute: null,
    reports: [],
    absences: [],
  }),
  id,
});
const hourly = (id: string, from: string, to: string): FiledPlan => {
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

const plansIn = (said: readonly Emitted[]): Plan[] =>
  only(said, 'replica.request').flatMap(({ command }) =>
    command.kind === 'plan.adopt' ? [command.plan] : [],
  );

/**
 * Starts node n1 as the leader of a district with two intersections and the active plan `plan`. Its
 * proposals are committed immediately.
 */
const leading = (plan: Plan | undefined, ...filed: FiledPlan[]) => {
  const play = new Play(coordinationMachine, { id: 'n1', timing, filed });
  let index = 1;
  const proposed: Plan[] = [];
  const take = (said: readonly Emitted[]) => {
    for (const one of plansIn(said)) {
      proposed.push(one);
      commit({ kind: 'plan.adopt', plan: one });
    }
  };
  const commit = (command: Command) => {
    index += 1;
    take(play.hear({ type: 'replica.committed', index, term: 2, command }));
  };
  const state = { voters: [], members, ...(plan && { plan }) };
  play.hear({ type: 'replica.restored', index, term: 1, state });
  play.hear({ type: 'election.elected', leader: 'n1', term: 2 });
  commit({ kind: 'term.open', leader: 'n1' });
  return {
    play,
    proposed,
    commit,
    pass: (ms: number) => take(play.pass(ms)),
    hour: (minute: number) => take(play.hear({ type: 'clock.told', minute })),
    /** Reports the flows of both intersections once a minute for the given number of minutes. */
    measure: (minutes: number, a: number, b: number, from = 'n2') => {
      const flows = [
        { group: 'a', perHour: a, used: 0 },
        { group: 'b', perHour: b, used: 0 },
      ];
      for (let k = 0; k < minutes; k += 1) {
        play.hear({ type: 'arrivals.counted', intersection: 'x1', flows });
        const other = { type: 'arrivals.tell', intersection: 'x2', flows } as const;
        play.hear(heard(from, other));
        take(play.pass(MINUTE));
      }
    },
  };
};
const begun = () => {
  const led = leading(undefined);
  led.pass(2 * timing.retryMs);
  expect(led.proposed).toHaveLength(1);
  return led;
};
/** Returns the first split of each intersection. */
const firsts = (plan: Plan | undefined) =>
  plan?.intersections.map(({ splits }) => splits[0]?.splitS ?? 0);

describe('measured traffic', () => {
  test('triggers a new plan if that clearly reduces delay and the last change was at least five minutes ago', () => {
    const led = begun();
    led.measure(5, 1100, 60);
    expect(led.proposed).toHaveLength(1);
    led.measure(1, 1100, 60);
    expect(led.proposed).toHaveLength(2);
    const [before, after] = led.proposed;
    expect(after?.id).toBe('measured.t2.2');
    expect(firsts(after)?.[0]).toBeGreaterThan((firsts(before)?.[0] ?? 0) * 1.1);
    led.measure(5, 60, 1100);
    expect(led.proposed).toHaveLength(2);
    led.measure(1, 60, 1100);
    expect(led.proposed).toHaveLength(3);
  });

  test('does not change the plan while it stays roughly constant', () => {
    const led = begun();
    led.measure(6, 1100, 60);
    expect(led.proposed).toHaveLength(2);
    led.measure(60, 1100, 60);
    led.measure(60, 1080, 70);
    expect(led.proposed).toHaveLength(2);
  });

  test('is ignored if the reporting node does not serve the intersection', () => {
    const led = begun();
    const flows = [{ group: 'a', perHour: 1100, used: 0 }];
    for (let k = 0; k < 20; k += 1) {
      const lie = { type: 'arrivals.tell', intersection: 'x2', flows } as const;
      led.play.hear(heard('n1', lie));
      led.play.hear(heard('stranger', { ...lie, intersection: 'x1' }));
      led.play.hear(heard('stranger', { ...lie, intersection: 'nowhere' }));
      led.pass(MINUTE);
    }
    expect(led.proposed).toHaveLength(1);
  });

  test('does not replace an operator plan', () => {
    const led = leading(planOf('operator'));
    led.measure(30, 1100, 60);
    expect(led.proposed).toEqual([]);
  });

  test('replaces the configured plan, which is only the initial plan', () => {
    const { hours: _, ...filed } = hourly('rush', '00:00', '01:00');
    const led = leading(undefined, filed);
    led.pass(2 * timing.retryMs);
    led.measure(6, 1100, 60);
    expect(led.proposed.map(({ id }) => id)).toEqual(['rush.t2.1', 'measured.t2.2']);
  });

  test('still applies after an election: the new leader keeps the measured plan', () => {
    const led = leading(planOf('measured.t1.7'));
    led.pass(10 * MINUTE);
    expect(led.proposed).toEqual([]);
  });

  test('is ignored once it is ten minutes older than the latest report', () => {
    const led = begun();
    const flows = (perHour: number) => [{ group: 'a', perHour, used: 0 }];
    led.play.hear({ type: 'arrivals.counted', intersection: 'x1', flows: flows(1800) });
    led.measure(4, 0, 0);
    for (let k = 0; k < 12; k += 1) {
      led.play.hear(heard('n2', { type: 'arrivals.tell', intersection: 'x2', flows: flows(0) }));
      led.pass(MINUTE);
    }
    expect(led.proposed).toHaveLength(1);
  });
});

describe('a time-of-day plan', () => {
  const morning = hourly('morning', '07:00', '09:30');
  const night = hourly('night', '22:00', '05:00');
  const names = (led: ReturnType<typeof leading>) =>
    led.proposed.map(({ id }) => id.replace(/\.?t\d+\.\d+$/, ''));
  const at = (hours: number, minutes = 0) => hours * 60 + minutes;

  test('is proposed when its hours begin, and replaced when they end', () => {
    const led = leading(undefined, morning, night);
    led.hour(at(6, 59));
    led.pass(2 * timing.retryMs);
    led.hour(at(7));
    led.pass(MINUTE);
    led.hour(at(9, 29));
    led.pass(MINUTE);
    led.hour(at(9, 30));
    led.pass(MINUTE);
    led.hour(at(23));
    led.pass(MINUTE);
    led.hour(at(4, 59));
    led.pass(MINUTE);
    led.hour(at(5));
    expect(names(led)).toEqual(['', 'morning', '', 'night', '']);
  });

  test('is proposed immediately by a leader that is elected during its hours', () => {
    const play = new Play(coordinationMachine, { id: 'n1', timing, filed: [morning] });
    play.hear({ type: 'replica.restored', index: 1, term: 1, state: { voters: [], members } });
    const asked = play.hear({ type: 'election.elected', leader: 'n1', term: 2 });
    expect(asked).toEqual([{ type: 'clock.ask' }]);
    play.hear({ type: 'clock.told', minute: at(8) });
    const said = play.hear({
      type: 'replica.committed',
      index: 2,
      term: 2,
      command: { kind: 'term.open', leader: 'n1' },
    });
    expect(plansIn(said)).toMatchObject([{ id: 'morning.t2.1', cycleS: morning.cycleS }]);
  });

  test('stays active during its hours regardless of traffic, and is followed by a measured plan', () => {
    const led = leading(undefined, morning);
    led.pass(2 * timing.retryMs);
    led.hour(at(8));
    led.pass(MINUTE);
    led.measure(20, 1100, 60);
    expect(names(led).at(-1)).toBe('morning');
    led.hour(at(9, 30));
    expect(names(led).at(-1)).toBe('measured');
  });

  test('is not preceded by a measured plan that would be active only briefly', () => {
    const led = leading(undefined, morning);
    led.pass(2 * timing.retryMs);
    for (let minute = at(6, 54); minute < at(7); minute += 1) {
      led.hour(minute);
      led.measure(1, 1100, 60);
    }
    led.hour(at(7));
    expect(names(led)).toEqual(['', 'morning']);
  });

  test('does not replace an operator plan', () => {
    const led = leading(planOf('operator'), morning);
    led.pass(2 * timing.retryMs);
    for (let hour = 6; hour < 12; hour += 1) {
      led.hour(at(hour));
      led.pass(MINUTE);
    }
    expect(led.proposed).toEqual([]);
  });

  test('must be configured for the leader to request the time of day', () => {
    const led = begun();
    led.pass(10 * MINUTE);
    const asked = led.play.told.filter(({ event }) => event.type === 'clock.ask');
    expect(asked).toEqual([]);
  });
});
