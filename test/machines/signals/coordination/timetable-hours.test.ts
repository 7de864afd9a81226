/**
 * Tests weekly timetables set by an operator: at every minute of the week, the scheduled plan must
 * be that of the most recent timetable entry.
 */
import { describe, expect, test } from 'vitest';
import { coordinationMachine } from '../../../../machines/signals/coordination/coordination.ts';
import { selectNextPlan } from '../../../../machines/signals/coordination/plan-selection.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { computePrecedence } from '../../../../protocol/district/calendar.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan } from '../../../../protocol/district/plan.ts';
import type { Timetable } from '../../../../protocol/district/plan-timetable.ts';
import { resolveSchedule } from '../../../../protocol/district/schedule.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { crossroads } from '../signal-control/two-stage-intersection.ts';

const NAMES = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const plan = (id: string, hours?: ConfiguredPlan['hours']): ConfiguredPlan => ({
  id,
  cycleS: 60,
  intersections: [],
  ...(hours && { hours }),
});
const configured = [
  plan('always'),
  plan('rush', { from: '07:00', to: '09:00' }),
  plan('night', { from: '22:00', to: '05:00', days: ['mon', 'holiday'] }),
];

/** Returns the id of the scheduled plan, using the same rule as the leader. */
const dueAt = (
  plans: readonly ConfiguredPlan[],
  minute: number,
  today: string,
  yesterday: string,
) => {
  const days = { today: [today], yesterday: [yesterday] };
  const due = plans.flatMap(({ id, hours }) => {
    const rank = hours && computePrecedence(hours, minute, days);
    return rank === undefined ? [] : [{ id, rank }];
  });
  return due.sort((a, b) => b.rank - a.rank)[0]?.id;
};

const workdays: Timetable = {
  week: [1, 1, 1, 1, 2, 0, 3],
  tables: [
    {
      number: 1,
      switches: [{ minute: 420, plan: 'rush' }, { minute: 540 }, { minute: 1320, plan: 'night' }],
    },
    { number: 2, switches: [{ minute: 0, plan: 'rush' }] },
    { number: 3, switches: [{ minute: 600 }] },
  ],
};

/**
 * Reference implementation: returns the plan of the most recent timetable entry, searching back one
 * week.
 */
const referencePlanAt = (
  { week, tables }: Timetable,
  day: number,
  minute: number,
): string | undefined => {
  for (let back = 0; back <= 7; back += 1) {
    const table = tables.find(({ number }) => number === week[(day - back + 14) % 7]);
    const before = (table?.switches ?? []).filter((one) => back > 0 || one.minute <= minute);
    const last = before.reduce<(typeof before)[number] | undefined>(
      (latest, one) => (latest && latest.minute > one.minute ? latest : one),
      undefined,
    );
    if (last) return last.plan;
  }
  return undefined;
};

describe('an operator timetable', () => {
  test('selects the plan of the most recent switch at every minute of the week', () => {
    const plans = resolveSchedule({ plans: configured }, workdays);
    const wrong: string[] = [];
    for (let k = 0; k < 7 * 1440; k += 1) {
      const [day, minute] = [Math.floor(k / 1440), k % 1440];
      const [today = '', yesterday = ''] = [NAMES[day], NAMES[(day + 6) % 7]];
      const due = dueAt(plans, minute, today, yesterday);
      if (due !== referencePlanAt(workdays, day, minute)) wrong.push(`${today} ${minute}: ${due}`);
    }
    expect(wrong).toEqual([]);
  });

  test('keeps the hours from the district file on holidays', () => {
    const plans = resolveSchedule({ plans: configured }, workdays);
    expect(dueAt(plans, 1400, 'holiday', 'mon')).toBe('night');
    expect(dueAt(plans, 450, 'holiday', 'mon')).toBeUndefined();
  });
});

test('the leader follows an operator timetable, and returns to the district file when it is removed', () => {
  const member = { node: 'n1', store: 's1', links: [], intersection: { ...crossroads, id: 'x1' } };
  const state: State = { voters: [], members: [member] };
  const choice = { state, term: 1, count: 1, minute: null };
  const computed = selectNextPlan({ ...choice, filed: [] });
  const slow: ConfiguredPlan = {
    id: 'slow',
    cycleS: computed.cycleS + 10,
    hours: { from: '03:00', to: '04:00' },
    intersections: computed.intersections.map(({ splits: [first, ...rest], ...one }) => ({
      ...one,
      splits: first ? [{ ...first, splitS: first.splitS + 10 }, ...rest] : rest,
    })),
  };
  const runner = new MachineRunner(coordinationMachine, {
    id: 'n1',
    timing: lan(),
    file: { plans: [slow] },
  });
  let current: State = state;
  let index = 0;
  const commit = (command: Command): string[] => {
    index += 1;
    if (command.kind === 'plan.adopt') current = { ...current, plan: command.plan };
    if (command.kind === 'timetable.set') {
      const { timetable: _, ...rest } = current;
      current = { ...rest, ...(command.timetable && { timetable: command.timetable }) };
    }
    return follow(
      runner.send({ type: 'replica.committed', index, term: 1, command, state: current }),
    );
  };
  /**
   * Responds to time-of-day requests with noon on a Monday, commits all proposals, and returns the
   * ids of the adopted plans.
   */
  const follow = (emitted: ReturnType<typeof runner.send>): string[] => {
    const hasClockRequest = only(emitted, 'clock.ask').length > 0;
    const adoptedAfterReply = hasClockRequest
      ? follow(runner.send({ type: 'clock.told', minute: 720, today: ['mon'], yesterday: ['sun'] }))
      : [];
    const adopted = only(emitted, 'replica.request').flatMap(({ command }) =>
      command.kind === 'plan.adopt' ? [command.plan.id, ...commit(command)] : [],
    );
    return [...adoptedAfterReply, ...adopted];
  };
  runner.send({ type: 'replica.restored', index: 0, term: 0, state });
  follow(runner.send({ type: 'election.elected', leader: 'n1', term: 1 }));
  commit({ kind: 'term.open', leader: 'n1' });
  const minutes = (count: number) =>
    Array.from({ length: count * 60 }, () => follow(runner.pass(1000))).flat();
  minutes(3);
  expect(current.plan?.id).not.toContain('slow');
  const tables = [{ number: 1, switches: [{ minute: 0, plan: 'slow' }] }];
  commit({ kind: 'timetable.set', timetable: { week: [1, 1, 1, 1, 1, 1, 1], tables } });
  minutes(3);
  expect(current.plan?.id).toContain('slow');
  commit({ kind: 'timetable.set' });
  minutes(3);
  expect(current.plan?.id).not.toContain('slow');
});
