/** What the history records, what it keeps through merges and upgrades, and what it can undo. */
import { describe, expect, test } from 'vitest';
import { HISTORY_LIMITS } from '../../../machines/district/history/retention.ts';
import { buildParts } from '../../../machines/district/merge/transfer/state-transfer.ts';
import { serialiseState } from '../../../machines/district/state-machine.ts';
import { HISTORY_MAX } from '../../../protocol/cluster/audit.ts';
import { COMMAND_BYTES_MAX } from '../../../protocol/cluster/command-format.ts';
import { digestOf } from '../../../protocol/digest.ts';
import {
  agreedPlansOf,
  digestPlans,
  toSettings,
} from '../../../protocol/district/log/agreed-plans.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import { listHistory } from '../../../protocol/district/log/history.ts';
import {
  type Command,
  type State,
  stateSchema,
} from '../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { formatChangeRows } from '../../../runtime/district/history/change-rows.ts';
import { listHistoryItems } from '../../../runtime/district/history/history-items.ts';
import { deriveUndo } from '../../../runtime/district/history/undo.ts';
import { admit, found, merge, recover, run, toSource, x1, x2, x3 } from './merge/clusters.ts';
import { createPlan, editSplit, listAgreedSplits, listSplits } from './plan-fixtures.ts';

let clockMs = 0;
const by = (user: string, command: Command, reason?: string) =>
  ({ ...command, by: { user, atMs: ++clockMs, ...(reason && { reason }) } }) as Command;

const [AM, PM] = [createPlan('AM', 20), createPlan('PM', 24)];
const file = { plans: [AM, PM] };
const load = (plans = file): Command => ({
  kind: 'plans.load',
  digest: digestPlans(plans),
  part: 0,
  isLast: true,
  settings: [...toSettings(plans)],
});
const adopt = (plan: Plan) => ({ kind: 'plan.adopt', plan }) as const;
const select = (plan: Plan, k = 1): Command => ({
  ...adopt({ ...plan, id: `${plan.id}.t1.${k}` }),
  atMs: ++clockMs,
});
const setTimetable = (plan: string): Command => ({
  kind: 'timetable.set',
  timetable: {
    week: [1, 1, 1, 1, 1, 1, 1],
    tables: [{ number: 1, switches: [{ minute: 420, plan }] }],
  },
});
const order = (intersection: string): Command => ({
  kind: 'order.give',
  intersection,
  order: 'flash',
});
const lengthenAmber: Command = {
  kind: 'district.admit',
  node: 'n1',
  store: 'a',
  links: [],
  intersection: {
    ...x1,
    groups: x1.groups.map((one, k) => (k === 0 ? { ...one, amberS: 3.7 } : one)),
  },
  change: { id: 'c', from: digestOf(x1) },
};

const base = run(found('a', x1, x2, x3), load(), select(AM));
const showLast = (state: State) =>
  listHistoryItems(state, { last: 1 }).map(({ author, intersections, changes, reason }) => [
    author,
    intersections.join(' '),
    formatChangeRows(changes).join('\n'),
    reason,
  ])[0];
const repeat = (count: number, create: (k: number) => Command) =>
  Array.from({ length: count }, (_, k) => create(k));
const flood = (state: State) =>
  run(
    state,
    ...repeat(HISTORY_MAX + 1, () => by('bob', order('x2'))),
    ...repeat(HISTORY_LIMITS.automatic.count + 1, (k) => select(k % 2 ? AM : PM, k + 2)),
  );
const listNumbers = (state: State, user: string) =>
  listHistoryItems(state).flatMap((one) => (one.by.user === user ? one.number : []));

test.each<[string, Command, string, string]>([
  ['a split', editSplit('AM', 'x1', 22), 'x1', 'x1, plan AM: stage ns: 20 → 22; stage ew: 20 → 18'],
  ['an amber', lengthenAmber, 'x1', 'x1: NS.amberS: 3 → 3.7'],
  ['an order', order('x2'), 'x2', 'x2: orders: none → flash'],
  ['a timetable', setTimetable('PM'), '', 'schedule daily 07:00: none → PM'],
  [
    'a plan run by hand',
    adopt(createPlan('fair', 25, ['x3'])),
    'x3',
    'running plan: AM → fair (manual)\nx3: stage ns: 20 → 25; stage ew: 20 → 15',
  ],
])(
  'the entry of %s has its author, intersections, values and reason',
  (_, command, ids, values) => {
    expect(showLast(run(base, by('ann', command, 'complaint')))).toEqual([
      'ann',
      ids,
      values,
      'complaint',
    ]);
  },
);

test('the leader’s decisions have entries, with the values that no named plan has', () => {
  const switched = run(base, select(PM, 2));
  expect(showLast(switched)).toEqual(['leader', 'x1 x2 x3', 'running plan: AM → PM', null]);
  expect(listHistoryItems(switched).at(-1)?.by.atMs).toBe(clockMs);
  expect(listHistory(run(switched, select(PM, 3)))).toEqual(listHistory(switched));
  expect(showLast(run(base, select(createPlan('measured', 21, ['x1']), 2)))?.[2]).toBe(
    'running plan: AM → measured\nx1: stage ns: 20 → 21; stage ew: 20 → 19',
  );
});

test('the leader’s first selection lists no values, because it replaces none', () => {
  const first = run(found('a', x1, x2, x3), select(AM));
  expect(listHistoryItems(first)).toMatchObject([{ text: 'selects plan AM', changes: [] }]);
});

test('a selection by intersection omits the entries and values of the others', () => {
  const state = run(base, by('ann', order('x2')), by('ann', adopt(createPlan('fair', 25))));
  const items = listHistoryItems(state, { intersection: 'x1' });
  expect(items.map(({ kind }) => kind)).toEqual(['plans.load', 'plan.adopt', 'plan.adopt']);
  expect(new Set(items.at(-1)?.changes.flatMap((one) => one.intersections))).toEqual(
    new Set(['x1']),
  );
});

describe('retention', () => {
  const changed = run(
    base,
    ...[editSplit('AM', 'x1', 22), lengthenAmber, setTimetable('PM'), adopt(PM)].map((one) =>
      by('ann', one),
    ),
  );
  const aged = flood(changed);

  test('orders and the leader’s decisions displace no change of timing, and no number changes', () => {
    expect(listNumbers(aged, 'ann')).toEqual([3, 4, 5, 6]);
    expect(listNumbers(aged, 'bob')).toHaveLength(HISTORY_MAX);
    expect(listHistory(aged).filter((one) => one.isAutomatic)).toHaveLength(
      HISTORY_LIMITS.automatic.count,
    );
  });

  test('a snapshot has all entries, in lists that the previous release accepts', () => {
    const restored = JSON.parse(serialiseState(aged, {}));
    expect(schemaCheck(stateSchema).isValid(restored)).toBe(true);
    expect(restored.history).toHaveLength(HISTORY_MAX);
    expect(listHistory(restored)).toEqual(listHistory(aged));
    expect(listHistory(JSON.parse(serialiseState(aged, { omitsHistory: true })))).toEqual([]);
  });

  test('a merge keeps the changes of both clusters once, and the numbers of the one that stays', () => {
    const theirs = flood(run(recover(changed, 'b'), by('eve', editSplit('PM', 'x2', 26))));
    const merged = merge(aged, theirs);
    expect(listNumbers(merged, 'ann')).toEqual([3, 4, 5, 6]);
    expect(listNumbers(merged, 'eve')).toHaveLength(1);
    expect(listNumbers(merge(merged, theirs), 'eve')).toEqual(listNumbers(merged, 'eve'));
    const numbers = listHistory(merged).map(({ number }) => number);
    expect(new Set(numbers).size).toBe(numbers.length);
  });

  test('an entry that is larger than a command arrives whole', () => {
    const ids = Array.from({ length: 1200 }, (_, k) => `y${k}`);
    const edit = (nsS: number) =>
      by('eve', {
        kind: 'plans.edit',
        settings: [...toSettings({ plans: [createPlan('big', nsS, ids)] })],
      });
    const { history = [] } = run(recover(base, 'b'), edit(20), edit(22));
    const theirs = { ...base, history };
    const entry = listHistory(theirs).at(-1);
    expect(JSON.stringify(entry).length).toBeGreaterThan(COMMAND_BYTES_MAX);
    const parts = buildParts(toSource(theirs), { countdowns: {} });
    expect(Math.max(...parts.map((one) => JSON.stringify(one.history).length))).toBeLessThan(
      COMMAND_BYTES_MAX / 3,
    );
    expect(listHistory(merge(base, theirs))).toContainEqual({
      ...entry,
      number: expect.any(Number),
    });
  });

  test('until the last member is upgraded, entries are those of 0.11.0, and afterwards they are kept', () => {
    const features = NODE_FEATURES.filter((name) => name !== 'planSet');
    const old = run(found('a'), { ...admit(x1, 'a'), features } as Command, admit(x2, 'a'));
    const mixed = run(
      old,
      select(createPlan('AM', 20, ['x1'])),
      by('ann', lengthenAmber, 'complaint'),
    );
    expect(mixed.history).toEqual([
      {
        kind: 'district.admit',
        text: 'changes the description of x1',
        by: { user: 'ann', atMs: clockMs },
      },
    ]);
    expect(mixed.historyCount).toBeUndefined();
    const upgraded = run(mixed, admit(lengthenAmber.intersection ?? x1, 'a'));
    expect(listNumbers(flood(upgraded), 'ann')).toEqual([1]);
  });
});

describe('undo', () => {
  const undo = (state: State, number = state.historyCount ?? 0, wallMs = clockMs) => {
    const result = deriveUndo(state, number, wallMs);
    if ('code' in result) throw new Error(`${result.code}: ${result.problem}`);
    return run(state, ...result.commands.map((one) => by('ann', one)));
  };
  const edited = run(base, by('ann', editSplit('AM', 'x1', 22)));

  test('restores one signal’s split, also in the running plan, and leaves later edits of others', () => {
    const undone = undo(run(edited, by('bob', editSplit('AM', 'x2', 25))), 3);
    expect(listAgreedSplits(undone, 'AM')).toEqual([20, 25, 20]);
    expect(listSplits(undone.plan)).toEqual([20, 25, 20]);
    expect(deriveUndo(undone, 3, 0)).toEqual({ commands: [], changes: [] });
    expect(listAgreedSplits(undo(undone), 'AM')).toEqual([22, 25, 20]);
  });

  test('refuses a value that has changed since, until that change is undone', () => {
    const again = run(edited, by('bob', editSplit('AM', 'x1', 25)));
    expect(() => undo(again, 3)).toThrow('changedSince: entry 4 has changed plan AM at x1');
    expect(listAgreedSplits(undo(undo(again, 4), 3), 'AM')).toEqual([20, 20, 20]);
  });

  test('restores the earlier timetable, or else the agreed schedule', () => {
    const twice = run(base, by('ann', setTimetable('PM')), by('ann', setTimetable('AM')));
    expect(undo(twice).timetable?.tables[0]?.switches).toEqual([{ minute: 420, plan: 'PM' }]);
    expect(agreedPlansOf(undo(undo(twice), 3))).toEqual(file);
  });

  test('restores an edit of a plan that runs by hand and that the district does not keep', () => {
    const state = run(
      base,
      by('ann', adopt(createPlan('fair', 25))),
      by('ann', editSplit('fair', 'x1', 22)),
    );
    expect(listSplits(undo(state).plan)).toEqual([25, 25, 25]);
  });

  test('of a manual plan returns to the earlier one for the rest of its time, or to the schedule', () => {
    const first = run(base, by('ann', { ...adopt(PM), forS: 60 }));
    expect(undo(first).plan?.id).toBe('PM.t0.0');
    const second = run(first, by('bob', adopt(createPlan('fair', 25))));
    expect(() => undo(second, 3)).toThrow('changedSince: entry 4');
    expect(undo(second, 4, clockMs + 20_000)).toMatchObject({ plan: PM, planExpiry: { forS: 40 } });
    expect(undo(second, 4, clockMs + 60_000).plan?.id).toBe('fair.t0.0');
  });

  test.each<[string, Command, RegExp]>([
    ['a safety time', by('ann', lengthenAmber), /notUndoable.*greenwave change/],
    ['an order', by('ann', order('x1')), /notUndoable/],
    ['the leader’s decision', select(PM, 2), /notUndoable.*leader/],
  ])('is refused for %s', (_, command, problem) => {
    expect(() => undo(run(base, command))).toThrow(problem);
  });

  test('is refused for an unknown number', () => {
    expect(() => undo(base, 99)).toThrow('unknownEntry');
  });
});
