/** Tests the rule: what an operator has set is replaced only by a command that has seen it. */

import { describe, expect, test } from 'vitest';
import {
  isDisputed,
  isUndecided,
  mergesOf,
} from '../../../../machines/district/commands/merge-records.ts';
import { withSuspended } from '../../../../machines/district/commands/overrides.ts';
import { operatorPlanOf } from '../../../../machines/district/commands/plan-ids.ts';
import { listFollowed } from '../../../../machines/district/merge/carried.ts';
import { decideResponse } from '../../../../machines/district/merge/merge-response.ts';
import { findTransferObstacle } from '../../../../machines/district/merge/transfer/incoming-transfer.ts';
import { buildEntry } from '../../../../machines/district/merge/transfer/part-entry.ts';
import {
  buildParts,
  buildReceipt,
  hasReceipt,
  versionOf,
} from '../../../../machines/district/merge/transfer/state-transfer.ts';
import { keyOf } from '../../../../machines/district/orders/countdowns.ts';
import { validateCommand } from '../../../../machines/district/replicated-state/apply-command.ts';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { coversDistrict } from '../../../../machines/signals/coordination/plan-selection.ts';
import { HISTORY_MAX } from '../../../../protocol/cluster/audit.ts';
import { requestIdOf } from '../../../../protocol/cluster/log-commands.ts';
import type { StateTransferVersion } from '../../../../protocol/cluster/merge-messages.ts';
import { isRetired, VACANT } from '../../../../protocol/cluster/roster.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { buildAcknowledgementRecord } from '../../../../protocol/district/log/preempt-clear.ts';
import {
  buildRetireCommand,
  descriptionOf,
  intersectionsOf,
} from '../../../../protocol/district/log/roster.ts';
import { shiftMaximumGreens } from '../../../../simulation/scenarios/maintenance.ts';
import { receivedFrom } from '../../machine-runner.ts';
import {
  admit,
  change,
  district,
  found,
  merge,
  recover,
  run,
  toSource,
  x1,
  x2,
  x3,
} from './clusters.ts';

type Give = Extract<Command, { kind: 'order.give' }>;

const give = (order: 'dark' | 'flash' | 'stage', fields = {}): Give => ({
  kind: 'order.give',
  intersection: 'x1',
  order,
  allowsAbsent: true,
  ...fields,
});
const [dark, flash, stage] = [give('dark'), give('flash'), give('stage', { of: 'ns' })];
const timing = { untilMs: 9_000, forMs: 5_000 };
const [timedDark, suspendingDark] = [
  give('dark', timing),
  give('dark', { ...timing, suspends: true }),
];
const end = { kind: 'order.end', intersection: 'x1' } as const;
const expiry: Command = { ...end, untilMs: 9_000 };
const town = found('town', x1, x2, x3);
const wrong = shiftMaximumGreens(x1, 1);

const ordersOf = ({ orders = [] }: State) =>
  orders.flatMap(withSuspended).map(({ order }) => order);
const conflictsOf = (state: State) => state.registers?.conflicts.map(({ text }) => text);

test.each<[string, Command[], Command[], Command[], string[], number]>([
  ['a new order is taken over', [], [], [dark], ['dark'], 0],
  ['an order that was ended stays ended', [dark], [end], [], [], 0],
  ['an order that was replaced stays replaced', [dark], [], [stage], ['stage'], 0],
  ['an order that was given again outlasts a concurrent end', [dark], [end], [dark], ['dark'], 1],
  ['two concurrent ends agree', [dark], [end], [end], [], 0],
  ['two concurrent dark orders agree', [], [dark], [dark], ['dark'], 0],
  ['flash prevails over manual control', [], [flash], [stage], ['flash'], 1],
  ['dark prevails over flash', [], [flash], [dark], ['dark'], 1],
  [
    'flash follows when a concurrent dark order expires',
    [],
    [flash],
    [timedDark],
    ['dark', 'flash'],
    1,
  ],
  ['an order that expired on one side stays expired', [timedDark], [expiry], [], [], 0],
  ['an expiry ends no other order', [timedDark], [expiry], [flash], ['flash'], 0],
  ['a suspended order stays suspended', [flash], [suspendingDark], [], ['dark', 'flash'], 0],
  [
    'a suspended order has resumed on both sides',
    [flash, suspendingDark],
    [expiry],
    [],
    ['flash'],
    0,
  ],
  ['an end also ends the suspended order', [flash, suspendingDark], [end], [], [], 0],
])('%s, whichever cluster remains', (_, common, ours, theirs, expected, conflicts) => {
  const base = run(town, ...common);
  const [a, b] = [run(base, ...ours), run(recover(base, 'recovered'), ...theirs)];
  for (const merged of [merge(a, b), merge(b, a)]) {
    expect([ordersOf(merged), conflictsOf(merged)?.length]).toEqual([expected, conflicts]);
  }
});

test('an order stays ended after a full history and after a detour through a new board', () => {
  const late = run(town, dark);
  const fixed = { kind: 'order.give', intersection: 'x2', order: 'fixed', by: {} } as const;
  const aged = run(late, end, ...Array.from({ length: HISTORY_MAX }, () => ({ ...fixed })));
  expect(ordersOf(merge(aged, merge(found('board', x2), late)))).toEqual(['fixed']);
});

test('of concurrent commands that stop no signals, the one with the highest id applies', () => {
  const base = run(town, dark);
  const ended = run(recover(base, 'recovered'), { ...end, requestId: 'm' });
  const results = ['a', 'z'].map((requestId) => merge(run(base, { ...stage, requestId }), ended));
  expect(results.map(ordersOf)).toEqual([[], ['stage']]);
});

test('a timed order arrives with what remains of its duration', () => {
  const theirs = run(recover(town, 'recovered'), timedDark);
  const [order] = theirs.orders ?? [];
  const countdownsWith = (leftMs: number) => ({
    countdowns: order ? { [keyOf(order)]: leftMs } : {},
  });
  expect(merge(town, theirs, countdownsWith(1_200)).orders).toMatchObject([{ forMs: 1_200 }]);
  expect(merge(town, theirs, countdownsWith(0)).orders).toBeUndefined();
});

test.each([end, buildAcknowledgementRecord('merge', {})])(
  '$kind ends the alarm about a conflict',
  (command) => {
    const merged = merge(run(town, dark), run(recover(town, 'recovered'), flash));
    expect(conflictsOf(merged)).toEqual([expect.stringMatching(/dark prevails over .*flash/)]);
    expect(conflictsOf(run(merged, command))).toEqual([]);
  },
);

describe('a file', () => {
  const board = run(found('board', wrong), { ...flash, intersection: 'x4' });

  test('never replaces an operator’s description, and never prevails over another file', () => {
    const changed = run(town, change(town, x1, 2));
    for (const merged of [merge(changed, board), merge(board, changed)]) {
      expect([descriptionOf(merged, 'x1'), isDisputed(merged, 'x1')]).toEqual([
        descriptionOf(changed, 'x1'),
        false,
      ]);
    }
    for (const merged of [merge(town, board), merge(board, town)]) {
      expect(['x1', 'x2', 'x3'].filter((id) => isUndecided(merged, id))).toEqual(['x1']);
    }
  });

  test('that lost against a change does not stop the intersection again when it arrives late', () => {
    const merged = merge(town, board);
    const decided = run(merged, change(merged, x1, 0));
    expect([isDisputed(merge(decided, board), 'x1'), conflictsOf(decided)]).toEqual([false, []]);
  });

  test('of a board that waits for its district is not offered', () => {
    expect(isDisputed(merge(town, board, { lacksFiles: true }), 'x1')).toBe(false);
    const unsigned = run(board, change(board, x1, 3));
    const merged = merge(town, unsigned, { lacksFiles: true, isSigned: () => false });
    expect(isDisputed(merged, 'x1')).toBe(false);
  });

  test('is still offered by the other members after the state transfer of a waiting board', () => {
    const whole = versionOf(toSource(board));
    const partial = versionOf({ ...toSource(board), lacksFiles: true });
    const listCovered = (...versions: StateTransferVersion[]) => {
      const receipts = versions.map((one) => [buildReceipt('bench', one)]);
      const state = run(
        town,
        ...receipts.map((one): Command => ({ kind: 'merge.record', receipts: one })),
      );
      return [whole, partial].map((one) => hasReceipt(mergesOf(state), 'bench', one));
    };
    expect(listCovered(partial)).toEqual([false, true]);
    expect(listCovered(whole, partial)).toEqual([true, true]);
  });

  test('that claims the node of another intersection keeps the clusters apart', () => {
    const [part] = buildParts(toSource(found('board', { ...x1, id: 'x9' })), { countdowns: {} });
    expect(validateCommand(town, { kind: 'merge.record', ...part })).toEqual([
      'x9: n1 already serves x1',
    ]);
  });

  test('does not bring a retired intersection back, unless it joins after the retirement', () => {
    const retired = run(town, buildRetireCommand(town, { nodes: [], intersections: ['x1'] }));
    const late = recover(town, 'recovered');
    for (const merged of [merge(retired, late), merge(late, retired)]) {
      expect(intersectionsOf(merged)).toEqual([x2, x3]);
      expect(isRetired(merged, { node: 'n1', store: 'town' })).toBe(true);
    }
    const rejoined = merge(late, run(retired, admit(wrong, 'new')));
    expect([descriptionOf(rejoined, 'x1'), isDisputed(rejoined, 'x1')]).toEqual([wrong, false]);
  });
});

describe('an operator’s plan', () => {
  const adopt = (state: State, id: string) =>
    run(state, { kind: 'plan.adopt', plan: buildPlan(state, id) });

  test('outlasts automatic plans of the other cluster, and intersections that it brings', () => {
    const ours = adopt(found('town', x1, x2), 'fair');
    const theirs = adopt(found('board', x3), 'auto.t1.1');
    for (const merged of [merge(ours, theirs), merge(theirs, ours)]) {
      expect([operatorPlanOf(merged)?.id, coversDistrict(merged.plan, merged)]).toEqual([
        'fair',
        true,
      ]);
    }
  });

  test('that a leader has dropped does not return with a late node', () => {
    const late = adopt(town, 'fair');
    expect(merge(adopt(late, 'auto.t1.1'), late).plan?.id).toBe('auto.t1.1');
  });
});

test('a timetable, a timing and a preemption are taken over, and a cleared preemption is not', () => {
  const to = { ...district.timing, retryMs: 500 };
  const call = {
    kind: 'preempt.call',
    id: 'p',
    intersection: 'x1',
    group: 'NS',
    forS: 60,
  } as const;
  const timetable = { week: [0, 0, 0, 0, 0, 0, 0], tables: [] };
  const theirs = run(
    recover(town, 'recovered'),
    call,
    { kind: 'timetable.set', timetable },
    { kind: 'contract.prepare', from: district.timing, to },
  );
  const merged = merge(town, theirs);
  expect(merged).toMatchObject({
    timetable,
    contract: { next: { timing: to } },
    preemptions: [{ id: 'p' }],
  });
  expect(
    merge(run(merged, { kind: 'preempt.clear', id: 'p' }), theirs).preemptions,
  ).toBeUndefined();
});

describe('with keys', () => {
  const keys = { isSigned: (command: Command) => requestIdOf(command) === 'signed' };
  const bench = run(found('bench', x3), give('dark', { alsoAt: ['x2', 'x3'] }));
  const darkAt = ({ orders = [] }: State) => orders.map(({ intersection }) => intersection);
  const follows = listFollowed(toSource(bench), { id: 'n3', intersection: 'x3' });
  const kept = run(merge(town, bench, keys), {
    kind: 'merge.record',
    keeper: { node: 'n3', follows },
  });

  test('an unsigned order stops only the cabinet that followed it, whichever cluster remains', () => {
    for (const merged of [kept, merge(bench, town, keys)]) {
      expect(darkAt(merged)).toEqual(['x3']);
      expect(conflictsOf(merged)).toContain('held back without a valid signature: x1: dark');
    }
  });

  test('a kept order ends by the next command, and does not return', () => {
    const ended = run(kept, { ...end, intersection: 'x3' });
    expect(darkAt(merge(ended, bench, keys))).toEqual([]);
  });

  test('an unsigned order raises the alarm even if the same one is in force', () => {
    const merged = merge(run(town, dark), run(found('bench', x1), dark), keys);
    expect(conflictsOf(merged)).toEqual(['held back without a valid signature: x1: dark']);
  });

  test('an unsigned end does not end an order, and a signed one does', () => {
    const ours = run(town, dark);
    const results = ['unsigned', 'signed'].map((requestId) =>
      merge(ours, run(recover(ours, 'recovered'), { ...end, requestId }), keys),
    );
    expect(results.map(ordersOf)).toEqual([['dark'], []]);
    expect(results.map((state) => conflictsOf(state)?.length)).toEqual([1, 0]);
  });

  test('a cluster trusts its own unsigned commands, also when another one brings them back', () => {
    const ours = run(town, dark);
    const merged = merge(ours, recover(ours, 'recovered'), keys);
    expect([ordersOf(merged), conflictsOf(merged)]).toEqual([['dark'], []]);
  });

  test('an unsigned description counts only as a file', () => {
    const board = found('board', x1);
    expect(isUndecided(merge(town, run(board, change(board, x1, 2)), keys), 'x1')).toBe(true);
  });

  test('an unsigned retirement removes nothing', () => {
    const theirs = recover(town, 'recovered');
    const retire = buildRetireCommand(theirs, { nodes: [], intersections: ['x1'] });
    expect(merge(town, run(theirs, retire), keys).members).toEqual(town.members);
  });
});

describe('an outdated member', () => {
  const outdated = { ...admit(x3, 'town'), features: ['roster'] };
  const almostCurrent = { ...outdated, features: ['roster', 'registers'] };
  const mixed = run(town, outdated, flash, suspendingDark);
  const begin = { kind: 'registers.begin', origin: { cluster: 'upgraded', term: 1 } } as const;

  test('suspends the registers, which then begin again with what is in force', () => {
    expect(run(mixed, begin).registers).toBeUndefined();
    const upgraded = run(mixed, admit(x3, 'town'), begin);
    expect(merge(found('board', x2), upgraded).orders).toEqual(mixed.orders);
    expect(merge(run(upgraded, end), recover(upgraded, 'recovered')).orders).toBeUndefined();
  });

  test('that joins for a while lets no earlier order, plan or description come back', () => {
    const plan = buildPlan(town, 'fair');
    const before = run(town, dark, change(town, x1, 1), { kind: 'plan.adopt', plan });
    const copy = recover(before, 'recovered');
    const automatic: Command = { kind: 'plan.adopt', plan: { ...plan, id: 'auto.t1.1' } };
    const during = run(before, outdated, end, change(before, x1, 2), automatic, admit(x3, 'town'));
    const after = run(during, { ...begin, seen: during.suspendedRegisters ?? [] });
    for (const merged of [merge(after, copy), merge(copy, after)]) {
      expect([merged.orders, operatorPlanOf(merged), conflictsOf(merged)]).toEqual([
        undefined,
        undefined,
        [],
      ]);
      expect(descriptionOf(merged, 'x1')).toEqual(descriptionOf(during, 'x1'));
    }
  });

  test('makes its leader refuse a node of another cluster, and name the member', () => {
    const own = toSource(run(town, almostCurrent), 'own');
    const version = versionOf(toSource(found('board', x1), 'g'));
    const message = { district: 'd', wanted: 'own', reply: { host: 'h', port: 1 }, weight: 2 };
    const request = { ...receivedFrom('n1', { type: 'merge.ask', ...message, version }), at: 0 };
    const committed = { merges: mergesOf({}), held: [], index: 0, term: 0 };
    expect(decideResponse(request, own, committed)).toEqual({
      reply: 'refuse',
      reason: expect.stringMatching(/^n3 of the other cluster .* upgrade it .* or retire it$/),
    });
  });

  test('enters another roster as a placeholder', () => {
    const [part] = buildParts(toSource(run(town, almostCurrent), 'old'), { countdowns: {} });
    const roster = part?.roster.map((member) => ({ ...member, store: 'kept' })) ?? [];
    const entry = part && buildEntry(found('board', x1), { ...part, roster, group: 'old' });
    expect(entry?.roster).toMatchObject([
      { node: 'n2', store: 'kept' },
      { node: 'n3', store: VACANT },
    ]);
  });

  test.each<[string, State, State, boolean]>([
    ['its commands go to a new board', found('board', x1), mixed, false],
    ['a new board would join its cluster', mixed, found('board', x1), true],
    ['both clusters hold commands', run(found('board', x1), dark), mixed, true],
  ])('blocks a merge or not if %s', (_, ours, theirs, isBlocked) => {
    const parts = buildParts(toSource(theirs, 'old'), { countdowns: {} });
    const obstacles = parts.map((part) =>
      findTransferObstacle(ours, { ...part, group: 'old', isInherited: !theirs.registers }),
    );
    expect(obstacles.some(Boolean)).toBe(isBlocked);
  });
});
