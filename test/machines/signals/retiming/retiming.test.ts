/** When the leader searches, how it judges an adjustment, and what the log makes of one. */
import { describe, expect, test } from 'vitest';
import { formatTimingSheetCsv } from '../../../../cli/output/sheet-text.ts';
import { createScope, runningPlanOf } from '../../../../machines/district/commands/adjustments.ts';
import { validateCommand } from '../../../../machines/district/replicated-state/apply-command.ts';
import { retimingMachine } from '../../../../machines/signals/retiming/retiming.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import { digestPlans, toSettings } from '../../../../protocol/district/log/agreed-plans.ts';
import {
  findFeaturesInUse,
  findUnableMembers,
} from '../../../../protocol/district/log/features.ts';
import {
  type Command,
  type State,
  stateSchema,
} from '../../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { schemaCheck } from '../../../../protocol/schema-check.ts';
import { formatChangeRows } from '../../../../runtime/district/history/change-rows.ts';
import { listHistoryItems } from '../../../../runtime/district/history/history-items.ts';
import {
  buildTimingSheet,
  readSheetSource,
} from '../../../../runtime/district/timing-sheet/timing-sheet.ts';
import { createDistrict } from '../../../../simulation/district/generated-district.ts';
import { change, found, merge, recover, run, x1, x2, x3 } from '../../district/merge/clusters.ts';
import { createPlan, editSplit } from '../../district/plan-fixtures.ts';
import { MachineRunner, only, receivedFrom } from '../../machine-runner.ts';

const MINUTE_MS = 60_000;
const [AM, PM] = [createPlan('AM', 20), createPlan('PM', 24)];
const file = { plans: [AM, PM] };
const select = (plan: Plan, suffix = '.t1.1'): Command => ({
  kind: 'plan.adopt',
  plan: { ...plan, id: plan.id + suffix },
});
const base = run(
  found('a', x1, x2, x3),
  {
    kind: 'plans.load',
    digest: digestPlans(file),
    part: 0,
    isLast: true,
    settings: [...toSettings(file)],
  },
  select(AM),
);
const moveX2 = (offsetS: number, state = base) =>
  ({
    kind: 'plan.adjust',
    ...createScope(state.plan ?? AM, ['x1', 'x2']),
    timings: [{ id: 'x2', offsetS }],
    reason: 'delay',
    predicted: { fromS: 12, toS: 9.5 },
    measured: { waitS: 10, perHour: 720 },
  }) satisfies Command;
const adjusted = run(base, moveX2(15));
const offsetOf = (state: State) => runningPlanOf(state)?.intersections[1]?.offsetS;

describe('an adjustment', () => {
  test('runs in place of its plan, which keeps its values, and the timing sheet shows both', () => {
    expect([adjusted.plan, adjusted.planSet]).toEqual([base.plan, base.planSet]);
    expect(schemaCheck(stateSchema).isValid(adjusted)).toBe(true);
    const sheet = buildTimingSheet(readSheetSource(adjusted, createDistrict(3)));
    expect(formatTimingSheetCsv(sheet)).toMatch(/\nAM,40,0,.*\n"AM, adjusted \(running\)",40,15,/);
  });

  test('is in the history with its reason, its predicted gain and its values', () => {
    const [item] = listHistoryItems(adjusted, { last: 1 });
    expect([item?.author, item?.text, ...formatChangeRows(item?.changes ?? [])]).toEqual([
      'leader',
      'adjusts plan AM at x1, x2 to the measured flows: predicted delay 12.0 → 9.5 s',
      'x2: offset: 0 → 15',
    ]);
  });

  test.each<[string, Command[], number]>([
    ['rests under another plan', [select(PM)], 0],
    ['returns with its plan', [select(PM), select(AM, '.t2.1')], 15],
    ['rests while an operator runs its plan by hand', [select(AM, '')], 0],
    ['ends with an edit of a linked signal', [editSplit('AM', 'x1', 22)], 0],
    [
      'does not return if the edit is undone',
      [editSplit('AM', 'x1', 22), editSplit('AM', 'x1', 20)],
      0,
    ],
    ['ends with a new description', [change(base, x1, 1)], 0],
    ['survives an edit of another signal', [editSplit('AM', 'x3', 22)], 15],
    ['survives an edit of another plan', [editSplit('PM', 'x2', 22)], 15],
  ])('%s', (_, commands, offsetS) => {
    expect(offsetOf(run(adjusted, ...commands))).toBe(offsetS);
  });

  test('survives a recovery and a merge into its cluster, and does not travel to another', () => {
    const other = run(found('b', x1, x2, x3), select(AM));
    const states = [recover(adjusted, 'c'), merge(adjusted, other), merge(other, adjusted)];
    expect(states.map(offsetOf)).toEqual([15, 15, 0]);
  });

  test('is invalid after an edit, at an operator’s timing, and with too short a split', () => {
    const edited = run(base, editSplit('AM', 'x2', 22));
    expect(validateCommand(edited, moveX2(15))).toEqual(['the plan was changed meanwhile']);
    expect(validateCommand(edited, moveX2(15, edited))).toEqual(['x2 may not move']);
    const timings = createPlan('AM', 2, ['x2']).intersections;
    expect(validateCommand(base, { ...moveX2(0), timings })).not.toEqual([]);
  });

  test('needs every member upgraded, and then keeps an older node out', () => {
    const features = base.members[0]?.features?.filter((one) => one !== 'planSet') ?? [];
    const old = { node: 'n4', store: 's', links: [], features };
    const mixed = { ...base, members: [...base.members, old] };
    expect(findUnableMembers(mixed, moveX2(15)).join()).toContain('newer release on n4');
    const { planSet: _, ...unplanned } = adjusted;
    expect(findFeaturesInUse(old, unplanned, []).join()).toContain('adjustments by the leader');
  });
});

/** Starts n1 as a leader whose proposals are committed at once. */
const startLeader = (initial: State) => {
  const runner = new MachineRunner(retimingMachine, { id: 'n1' });
  let state = initial;
  runner.send({ type: 'replica.restored', index: 1, term: 1, state });
  runner.send({ type: 'election.elected', leader: 'n1', term: 2 });
  const commit = (command: Command) => {
    state = run(state, command);
    runner.send({ type: 'replica.committed', index: 2, term: 2, command, state });
  };
  /** Reports x2 once a minute, and returns the searches that were requested. */
  const measure = (minutes: number, { waitS = 10, perHour = 720, from = 'n2' } = {}) => {
    const flows = [{ group: 'a', perHour, used: 0 }];
    const report = { intersection: 'x2', flows, waiting: (waitS * perHour) / 3600 };
    const emitted: Emitted[] = [];
    for (let k = 0; k < minutes; k += 1) {
      runner.send(receivedFrom(from, { type: 'arrivals.tell', ...report }));
      const events = runner.pass(MINUTE_MS);
      for (const { command } of only(events, 'replica.request')) commit(command);
      emitted.push(...events);
    }
    return only(emitted, 'search.start').map(({ job }) => job);
  };
  return { runner, commit, measure, readState: () => state };
};

describe('the leader', () => {
  test('searches once the running timing has been measured for ten minutes', () => {
    const { measure, commit } = startLeader(base);
    expect(measure(9)).toEqual([]);
    commit(select(PM));
    expect(measure(9)).toEqual([]);
    expect(measure(1)).toMatchObject([{ plan: { id: 'PM.t1.1' }, reports: [['x2', {}]] }]);
  });

  test('does not search on the reports of another node, on old ones, or under an operator’s plan', () => {
    expect(startLeader(base).measure(10, { from: 'n3' })).toEqual([]);
    const { measure } = startLeader(base);
    expect([measure(10).length, measure(10, { from: 'n3' }).length]).toEqual([1, 0]);
    expect(startLeader(run(base, select(AM, ''))).measure(10)).toEqual([]);
  });

  test('proposes a result only while it leads', () => {
    const { runner } = startLeader(base);
    const { kind: _, ...result } = moveX2(15);
    const deliver = () => runner.send({ type: 'search.found', adjustments: [result] });
    expect(deliver()).toMatchObject([{ command: moveX2(15) }]);
    runner.send({ type: 'election.elected', leader: 'n2', term: 3 });
    expect(deliver()).toEqual([]);
  });

  test.each([
    [{ waitS: 8 }, 15],
    [{ waitS: 10.9 }, 15],
    [{ waitS: 11.2 }, 0],
    [{ waitS: 13, perHour: 900 }, 15],
    [{ waitS: 11.2, perHour: 500 }, 0],
  ])(
    'judges the adjustment of its predecessor by %j, and then runs offset %i',
    (traffic, offsetS) => {
      const { measure, readState } = startLeader(adjusted);
      measure(14, traffic);
      expect(readState()).toBe(adjusted);
      measure(1, traffic);
      expect(offsetOf(readState())).toBe(offsetS);
      expect(readState().adjustments?.[0]?.trial).toBeUndefined();
    },
  );

  test('undoes only the last adjustment, and waits two hours before it tries another', () => {
    const { measure, commit, readState } = startLeader(adjusted);
    measure(15);
    commit(moveX2(30));
    measure(15, { waitS: 14 });
    expect(offsetOf(readState())).toBe(15);
    expect(listHistoryItems(readState(), { last: 1 })[0]?.text).toBe(
      'undoes the adjustment of plan AM at x1, x2: measured wait 10.0 → 14.0 s',
    );
    expect(measure(130).map(({ skipped }) => skipped.length)).toEqual([...Array(12).fill(2), 0]);
  });
});
