/**
 * Simulates one year of a weekly timetable with holidays, exceptions and both clock changes. The
 * leader's plan must match a reference calendar that shares no code with the product.
 */
import { expect, test } from 'vitest';
import { createLocalTimeConverter, getDayNames } from '../../actors/district/time/local-time.ts';
import { coordinationMachine } from '../../machines/signals/coordination/coordination.ts';
import { selectNextPlan } from '../../machines/signals/coordination/plan-selection.ts';
import { lan } from '../../protocol/cluster/timing.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { State } from '../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan } from '../../protocol/district/plan.ts';
import { MachineRunner, only } from '../machines/machine-runner.ts';
import { crossroads } from '../machines/signals/signal-control/two-stage-intersection.ts';
import { sized } from '../size.ts';

const MINUTE_MS = 60_000;
const HOLIDAYS = ['01-01', '05-01', '2026-04-03', '12-25'];

const state: State = {
  voters: [],
  members: [
    {
      node: 'n1',
      store: 's1',
      links: [],
      intersection: { ...crossroads, id: 'x1', node: 'n1' },
    },
  ],
};
const computed = selectNextPlan({
  filed: [],
  state,
  term: 1,
  count: 1,
  minute: null,
});
const names = ['rest', 'morning', 'friday', 'party', 'quiet', 'market'];
const plan = (id: string, hours?: NonNullable<ConfiguredPlan['hours']>): ConfiguredPlan => ({
  id,
  cycleS: computed.cycleS + names.indexOf(id),
  intersections: computed.intersections.map(({ splits: [first, ...rest], ...one }) => ({
    ...one,
    splits: first ? [{ ...first, splitS: first.splitS + names.indexOf(id) }, ...rest] : rest,
  })),
  ...(hours && { hours }),
});
const configured = [
  plan('rest'),
  plan('morning', { from: '06:30', to: '09:00', days: ['mon', 'tue', 'wed', 'thu', 'fri'] }),
  plan('friday', { from: '14:00', to: '18:00', days: ['fri'] }),
  plan('party', { from: '22:00', to: '02:30', days: ['fri', 'sat'] }),
  plan('quiet', { from: '08:00', to: '20:00', days: ['holiday'] }),
  plan('market', { from: '05:00', to: '15:00', days: ['2026-12-24', '10-03'] }),
];

/**
 * Reference calendar: derives the expected plan from the formatted local time, such as `2026-03-29
 * 03:00:00`.
 */
const expectedPlanAt = (() => {
  const zone = 'Europe/Berlin';
  const wall = new Intl.DateTimeFormat('sv-SE', {
    timeZone: zone,
    dateStyle: 'short',
    timeStyle: 'medium',
  });
  const weekday = new Intl.DateTimeFormat('de-DE', { timeZone: 'UTC', weekday: 'long' });
  const kinds = new Map<string, string>();
  const kindOf = (date: string): string => {
    const known = kinds.get(date);
    if (known !== undefined) return known;
    const isHoliday = /-(01-01|05-01|12-25)$/.test(date) || date === '2026-04-03';
    const kind = isHoliday ? 'Feiertag' : weekday.format(new Date(`${date}T12:00:00Z`));
    kinds.set(date, kind);
    return kind;
  };
  const dayBefore = (date: string) =>
    new Date(Date.parse(`${date}T12:00:00Z`) - 86_400_000).toISOString().slice(0, 10);
  return (ms: number): string => {
    const [date = '', time = ''] = wall.format(ms).split(' ');
    const [today, yesterday] = [kindOf(date), kindOf(dayBefore(date))];
    const isMarket = date === '2026-12-24' || date.endsWith('-10-03');
    if (isMarket && time >= '05:00' && time < '15:00') return 'market';
    if (today === 'Feiertag' && time >= '08:00' && time < '20:00') return 'quiet';
    const isParty = (day: string) => day === 'Freitag' || day === 'Samstag';
    if ((isParty(today) && time >= '22:00') || (isParty(yesterday) && time < '02:30'))
      return 'party';
    const isWeekend = ['Samstag', 'Sonntag', 'Feiertag'].includes(today);
    if (!isWeekend && time >= '06:30' && time < '09:00') return 'morning';
    if (today === 'Freitag' && time >= '14:00' && time < '18:00') return 'friday';
    return 'rest';
  };
})();

// Every boundary of the timetable is a multiple of half an hour.
const STEP_MS = sized(30, 1) * MINUTE_MS;

test('the correct plan is active throughout a year', () => {
  const runner = new MachineRunner(coordinationMachine, {
    id: 'n1',
    timing: lan(),
    file: { plans: configured, holidays: HOLIDAYS },
  });
  const localTime = createLocalTimeConverter('Europe/Berlin');
  let nowMs = Date.parse('2025-12-31T23:00:00Z');
  const endMs = Date.parse('2026-12-31T23:00:00Z');
  let index = 1;
  let activePlan = '';
  const commitRequests = (emitted: readonly Emitted[]): void => {
    for (const { command, ticket, owner } of only(emitted, 'replica.request')) {
      const answer = { owner, ticket, problems: [], transient: false };
      commitRequests(runner.send({ type: 'replica.answered', ...answer }));
      if (command.kind === 'plan.adopt') activePlan = command.plan.id.replace(/\..*/, '');
      index += 1;
      commitRequests(runner.send({ type: 'replica.committed', index, term: 2, command }));
    }
  };
  const sendLocalTime = () => {
    const { minute, date } = localTime(nowMs);
    commitRequests(runner.send({ type: 'clock.told', minute, ...getDayNames(date) }));
  };
  runner.send({ type: 'replica.restored', index, term: 1, state });
  commitRequests(runner.send({ type: 'election.elected', leader: 'n1', term: 2 }));
  sendLocalTime();
  index += 1;
  const opening = { kind: 'term.open', leader: 'n1' } as const;
  commitRequests(runner.send({ type: 'replica.committed', index, term: 2, command: opening }));
  const wrong: string[] = [];
  const seen = new Set<string>();
  for (; nowMs < endMs; nowMs += STEP_MS) {
    sendLocalTime();
    const expected = expectedPlanAt(nowMs);
    seen.add(expected);
    if (activePlan !== expected && wrong.length < 10) {
      wrong.push(`${new Date(nowMs).toISOString()}: ${activePlan} instead of ${expected}`);
    }
  }
  expect(wrong).toEqual([]);
  expect([...seen].sort()).toEqual([...names].sort());
});
