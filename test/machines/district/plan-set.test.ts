/** Tests how the log holds the named plans and the schedule: loads, edits, reports and merges. */
import { describe, expect, test } from 'vitest';
import { listOtherPlanFiles } from '../../../machines/district/commands/plan-set.ts';
import { refuseProposal } from '../../../machines/district/proposals/leader-rules.ts';
import { validateCommand } from '../../../machines/district/replicated-state/apply-command.ts';
import {
  agreedPlansOf,
  agreedSettingsOf,
  diffSettings,
  digestPlans,
  digestSetting,
  fromSettings,
  type PlanFields,
  toEdits,
  toSettings,
} from '../../../protocol/district/log/agreed-plans.ts';
import { findLimitViolation } from '../../../protocol/district/log/command-traits.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { proposeChange } from '../../../runtime/district/operator/intersection-change.ts';
import { found, merge, recover, run, x1, x2, x3 } from './merge/clusters.ts';
import {
  createPlan,
  editSplit,
  findShortestSplitS,
  listAgreedSplits,
  listSplits,
} from './plan-fixtures.ts';

const timetable = { week: [1, 1, 1, 1, 1, 0, 0], tables: [{ number: 1, switches: [] }] };
const createFile = (nsS: number) => ({
  plans: [createPlan('AM', nsS), createPlan('PM', 18)],
  holidays: ['12-25'],
});
const file = createFile(20);
const load = (plans: PlanFields, before: PlanFields = {}) =>
  ({
    kind: 'plans.load',
    digest: digestPlans(plans),
    part: 0,
    isLast: true,
    settings: diffSettings(toSettings(before), toSettings(plans)).map(({ after }) => after),
  }) satisfies Command;
const report = (node: string, plans: PlanFields, absent: string[] = []): Command => ({
  kind: 'plans.report',
  node,
  digest: digestPlans(plans),
  absent,
});
const distribute = (state: State, plans: PlanFields) =>
  run(
    state,
    ...['n1', 'n2', 'n3'].map((node) => report(node, plans)),
    load(plans, { plans: [createPlan('PM', 18)] }),
  );
const applyFile = (state: State, plans: PlanFields): Command => ({
  kind: 'plans.edit',
  settings: toEdits(diffSettings(agreedSettingsOf(state), toSettings(plans))),
});
const refuse = (state: State, command: Command) =>
  refuseProposal(command, state, {
    id: 'n1',
    store: 's',
    term: 1,
    log: { offset: 0, offsetTerm: 0, entries: [] },
  })?.problems;

const unloaded = found('a', x1, x2, x3);
const loaded = run(unloaded, load(file));

test('settings hold everything that a file says about its plans', () => {
  const own = createPlan('own', 20);
  const intersections = own.intersections.map((one) => ({ ...one, cycleS: 40, free: true }));
  const hours = { from: '07:00', to: '09:00', days: ['holiday'] };
  const plans = [{ ...own, cycleS: 80, intersections, hours }, ...file.plans];
  const whole = { ...file, plans, timetable };
  expect(fromSettings(toSettings(whole))).toEqual(whole);
});

test('a plan that a file repeats is one plan, unless its timings differ', () => {
  const plans = [20, 20, 24].map((nsS, k) => ({
    ...createPlan('peak', nsS),
    hours: { from: `0${k}:00`, to: `0${k}:30` },
  }));
  const agreed = fromSettings(toSettings({ plans }));
  expect(agreed.plans).toEqual([plans[0], plans[1], { ...plans[2], id: 'peak#2' }]);
  expect(digestPlans(agreed)).toBe(digestPlans({ plans }));
});

describe('a load', () => {
  test('takes effect only with its last part, and then no file counts', () => {
    const { settings, ...fields } = load(file);
    const first = run(unloaded, { ...fields, isLast: false, settings: settings.slice(0, 3) });
    expect(listAgreedSplits(first, 'AM', createFile(25))).toEqual([25, 25, 25]);
    const last = { ...fields, part: 1, settings: settings.slice(3) };
    expect(agreedPlansOf(run(first, last), createFile(25))).toEqual(file);
    expect(validateCommand(unloaded, last)).toEqual(['part 1 of the plans is out of order']);
  });

  test('needs the report of every running node', () => {
    const next = createFile(25);
    const partly = run(loaded, report('n1', next), report('n2', next), load(next));
    expect(listAgreedSplits(partly, 'AM')).toEqual([20, 20, 20]);
    expect(listOtherPlanFiles(partly)).toEqual(['n1', 'n2']);
    const without = run(loaded, report('n1', next), report('n2', next, ['n3']), load(next));
    expect(listAgreedSplits(without, 'AM')).toEqual([25, 25, 25]);
    expect(listOtherPlanFiles(without)).toEqual(['n3']);
  });

  test('keeps an edited value until the files have had it too', () => {
    const edited = distribute(run(loaded, editSplit('AM', 'x2', 22)), createFile(25));
    expect(listAgreedSplits(edited, 'AM')).toEqual([25, 22, 25]);
    const later = [22, 24].map(createFile).reduce(distribute, edited);
    expect(listAgreedSplits(later, 'AM')).toEqual([24, 24, 24]);
  });

  test('replaces an edited timing whose plan gets another cycle, and no other', () => {
    const [am, pm] = [createPlan('AM', 20), createPlan('PM', 18)];
    const intersections = am.intersections.map((one) => ({
      ...one,
      splits: one.splits.map(({ stage }) => ({ stage, splitS: 25 })),
    }));
    const longer = { ...am, cycleS: 50, intersections };
    const edited = run(loaded, editSplit('AM', 'x2', 22), editSplit('PM', 'x2', 22));
    const next = distribute(edited, { plans: [longer, pm] });
    expect(agreedPlansOf(next).plans[0]).toEqual(longer);
    expect(listAgreedSplits(next, 'PM')).toEqual([18, 22, 18]);
  });

  test('replaces an edited timing that no longer fits its signal', () => {
    const edited = run(loaded, editSplit('AM', 'x2', 22));
    const groups = x2.groups.map((one) => ({ ...one, amberS: one.amberS + 1 }));
    const members = edited.members.map((one) =>
      one.intersection?.id === 'x2' ? { ...one, intersection: { ...x2, groups } } : one,
    );
    const tight = run(edited, editSplit('AM', 'x2', findShortestSplitS(x2, 'ns')));
    const next = distribute({ ...tight, members }, createFile(21));
    expect(listAgreedSplits(next, 'AM')).toEqual([21, 21, 21]);
  });

  test('is refused while a member is not upgraded', () => {
    const members = unloaded.members.map((one) => ({
      ...one,
      features: one.features?.filter((name) => name !== 'planSet' || one.node !== 'n2') ?? [],
    }));
    expect(refuse({ ...unloaded, members }, load(file))).toEqual([
      'replicated plans and schedules need a newer release on n2: upgrade first',
    ]);
  });
});

describe('an edit', () => {
  test.each([
    ['AM.t1.1', [20, 22, 20]],
    ['AM', [20, 22, 20]],
    ['PM.t1.1', [20, 20, 20]],
  ])('of AM leaves the running plan %s with its id and the splits %j', (id, splits) => {
    const running = run(loaded, { kind: 'plan.adopt', plan: createPlan(id, 20) });
    const { plan } = run(running, editSplit('AM', 'x2', 22));
    expect([plan?.id, listSplits(plan)]).toEqual([id, splits]);
  });

  test('is refused only for a change of the same setting', () => {
    const basedOn = digestSetting(editSplit('AM', 'x1', 20).settings[0]);
    const state = run(loaded, editSplit('AM', 'x1', 22, basedOn));
    expect(refuse(state, editSplit('AM', 'x2', 23, basedOn))).toBeUndefined();
    expect(refuse(state, editSplit('AM', 'x1', 22, basedOn))).toBeUndefined();
    expect(refuse(state, editSplit('AM', 'x1', 23, basedOn))).toEqual([
      'another command has changed plan AM at x1; run the command again',
    ]);
  });

  test('is refused for a split below the minimum, an unknown plan or a scheduled plan’s removal', () => {
    expect(refuse(loaded, editSplit('AM', 'x2', 2))?.[0]).toMatch(/^plan AM at x2: splits: /);
    expect(refuse(loaded, editSplit('noon', 'x2', 20))).toEqual([
      'unknown plan noon; the district has AM, PM',
    ]);
    const tables = [{ number: 1, switches: [{ minute: 0, plan: 'PM' }] }];
    const timed = run(loaded, { kind: 'timetable.set', timetable: { ...timetable, tables } });
    expect(
      refuse(timed, { kind: 'plans.edit', settings: [{ kind: 'cycle', plan: 'PM' }] }),
    ).toEqual(['unknown plan PM; the district has AM']);
  });

  test('needs the permission at its own signal only', () => {
    const limits = { commands: ['plan'], intersections: ['x2'] } as const;
    expect(findLimitViolation(limits, editSplit('AM', 'x2', 22))).toBeUndefined();
    for (const command of [
      editSplit('AM', 'x1', 22),
      applyFile(loaded, { ...file, holidays: [] }),
      load(file),
    ])
      expect(findLimitViolation(limits, command)).toMatch(/may not/);
  });

  test('of the schedule replaces an operator’s timetable', () => {
    const state = run(loaded, { kind: 'timetable.set', timetable });
    expect(agreedPlansOf(run(state, applyFile(state, file)))).toEqual(file);
  });
});

test('a longer amber is refused only if an edited split would become too short', () => {
  const next = { ...x2, groups: x2.groups.map((one) => ({ ...one, amberS: one.amberS + 1 })) };
  const listUnfit = (nsS: number) =>
    proposeChange(run(loaded, editSplit('PM', 'x2', nsS)), next).unfitEdits;
  const shortestS = findShortestSplitS(x2, 'ns');
  expect(listUnfit(shortestS)).toEqual([expect.stringMatching(/^the plan PM, .* would not fit/)]);
  expect(listUnfit(shortestS + 1)).toBeUndefined();
});

describe('a merge', () => {
  const other = recover(loaded, 'b');
  const mergeBothWays = (a: State, b: State) => [merge(a, b), merge(b, a)];

  test('keeps the edits of both clusters', () => {
    const next = { ...file, holidays: ['01-01'] };
    const ours = run(loaded, editSplit('AM', 'x1', 21), applyFile(loaded, next));
    for (const state of mergeBothWays(ours, run(other, editSplit('AM', 'x2', 22)))) {
      expect(listAgreedSplits(state, 'AM')).toEqual([21, 22, 20]);
      expect(agreedPlansOf(state).holidays).toEqual(['01-01']);
      expect(state.registers?.conflicts).toEqual([]);
    }
  });

  test('selects the same of two concurrent edits in both directions, and reports the conflict', () => {
    const [one, two] = mergeBothWays(
      run(loaded, editSplit('AM', 'x1', 21)),
      run(other, editSplit('AM', 'x1', 22)),
    ).map((state) => [listAgreedSplits(state, 'AM'), state.registers?.conflicts.length]);
    expect(one).toEqual(two);
    expect(one?.[1]).toBe(1);
  });

  test('does not bring back an edit that the files have superseded', () => {
    const edited = run(loaded, editSplit('AM', 'x1', 21));
    const later = [21, 24].map(createFile).reduce(distribute, edited);
    for (const state of mergeBothWays(later, recover(edited, 'b')))
      expect(listAgreedSplits(state, 'AM')).toEqual([24, 24, 24]);
  });

  test('keeps the later load, however many parts it has, and the other cluster’s edit', () => {
    const more = Array.from({ length: 300 }, (_, k) => createPlan(`event${k}`, 20));
    const later = distribute(loaded, { plans: [createPlan('AM', 24), ...more] });
    for (const state of mergeBothWays(later, run(other, editSplit('AM', 'x2', 22)))) {
      expect(listAgreedSplits(state, 'AM')).toEqual([24, 22, 24]);
      expect(agreedPlansOf(state).plans.slice(1)).toEqual(more);
    }
  });

  test('holds back an edit without a valid signature', () => {
    const theirs = run(distribute(other, createFile(24)), editSplit('AM', 'x1', 22));
    const state = merge(loaded, theirs, { isSigned: () => false });
    expect(listAgreedSplits(state, 'AM')).toEqual([20, 24, 24]);
    expect(state.registers?.held).toHaveLength(1);
  });
});
