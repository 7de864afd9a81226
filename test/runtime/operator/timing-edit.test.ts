/** An edit that is made on a timing sheet, while others may change the district. */
import { expect, test } from 'vitest';
import { digestOf } from '../../../protocol/digest.ts';
import { digestPlans, toSettings } from '../../../protocol/district/log/agreed-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import {
  listEditableTimings,
  previewTimingEdit,
  proposeTimingEdit,
} from '../../../runtime/district/timing-sheet/timing-edit.ts';
import { found, run, x1, x2, x3 } from '../../machines/district/merge/clusters.ts';
import { createPlan, editSplit, listSplits } from '../../machines/district/plan-fixtures.ts';

const file = { plans: [createPlan('AM', 20), createPlan('PM', 24)] };
const select = (name: string, nsS: number): Command => ({
  kind: 'plan.adopt',
  plan: createPlan(`${name}.t1.1`, nsS),
});
const settings = [...toSettings(file)];
const load = {
  kind: 'plans.load',
  digest: digestPlans(file),
  part: 0,
  isLast: true,
  settings,
} as const;
const base = run(found('a', x1, x2, x3), load, select('AM', 20));
const toSource = (state: State) => ({ state, district: { intersections: [], ...file } });

/** Gives the stage `ns` of x1 22 s, in the plan that runs in `state`. */
const beginEdit = (state: State) => {
  const running = listEditableTimings(toSource(state), 'x1').find(({ isRunning }) => isRunning);
  const { plan, basedOn = '' } = running ?? {};
  return { intersection: 'x1', plan, basedOn, offsetS: 5, splits: [{ phase: 'ns', splitS: 22 }] };
};

test('a preview has the values that follow from an edit, and both plans', () => {
  const { agreed, edited, differences } = previewTimingEdit(toSource(base), beginEdit(base));
  expect(differences.map(({ field, from, to }) => [field, from, to])).toEqual([
    ['offset', 0, 5],
    ['stage ns', 20, 22],
    ['stage ew', 20, 18],
  ]);
  expect([agreed, edited?.plan].map(listSplits)).toEqual([
    [20, 20, 20],
    [22, 20, 20],
  ]);
});

test('a split below the minimum green is a problem, and the agreed plan can still be drawn', () => {
  const edit = { ...beginEdit(base), splits: [{ phase: 'ns', splitS: 1 }] };
  const preview = previewTimingEdit(toSource(base), edit);
  expect(preview).toMatchObject({ agreed: { id: 'AM' }, problem: expect.stringMatching(/x1 ns/) });
  expect(preview.edited).toBeUndefined();
});

const lengthenAmber: Command = {
  kind: 'district.admit',
  node: 'n1',
  store: 'a',
  links: [],
  intersection: { ...x1, groups: x1.groups.map((one) => ({ ...one, amberS: 3.7 })) },
  change: { id: 'c', from: digestOf(x1) },
};

test.each<[string, Command]>([
  ['its splits', editSplit('AM', 'x1', 21)],
  ['its amber', lengthenAmber],
])('an edit is refused once somebody has changed %s', (_, command) => {
  expect(() => proposeTimingEdit(toSource(run(base, command)), beginEdit(base))).toThrow(
    'the timing of x1 has changed since this edit began',
  );
});

test.each<[string, Command]>([
  ['another signal', editSplit('AM', 'x2', 21)],
  ['another plan', editSplit('PM', 'x1', 21)],
  ['the plan that runs', select('PM', 24)],
])('an edit stays in its plan after a change of %s', (_, command) => {
  const { changes, copy } = proposeTimingEdit(toSource(run(base, command)), beginEdit(base));
  expect(changes).toMatchObject([{ after: { plan: 'AM', intersection: 'x1' } }]);
  expect(copy).toBeUndefined();
});

test('an edit of a computed plan makes a copy, and never goes into a named plan that has taken over', () => {
  const computed = run(base, select('existing', 20));
  const edit = beginEdit(computed);
  expect(proposeTimingEdit(toSource(computed), edit).copy?.id).toBe('existing+1');
  expect(() => proposeTimingEdit(toSource(base), edit)).toThrow('has changed');
});
