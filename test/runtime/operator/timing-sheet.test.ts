/** The timing sheet shows each signal's plans and settings by phase. */
import { expect, test } from 'vitest';
import { formatTimingSheet, formatTimingSheetCsv } from '../../../cli/output/sheet-text.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { buildTimingSheet } from '../../../runtime/district/timing-sheet/timing-sheet.ts';
import { buildControllerSheet } from '../../../studies/retime-synchro/output/sheets.ts';
import { x1 } from '../../machines/district/merge/clusters.ts';
import { createPlan } from '../../machines/district/plan-fixtures.ts';
import { lock, retime, street } from '../../studies/retime-synchro/street-fixture.ts';

const signal: NumberedIntersection = { ...x1, control: 'coordinated' };
const town = {
  name: 'town',
  intersections: [signal],
  plans: [createPlan('AM', 20), createPlan('PM', 24)],
};

test('an imported signal has the splits and times of its controller sheet', () => {
  const { district } = importUtdf(street(1), { name: 'street' });
  const sheet = buildTimingSheet({ ...district, plans: district.plans ?? [] });
  const controller = buildControllerSheet(retime(lock(street(1)), { minS: 120 }));
  const rowOf = (name: string) => controller.find(([heading]) => heading === name) ?? [];
  const lines = formatTimingSheetCsv(sheet).split('\n');
  for (const name of ['Phase', 'Minimum green (s)', 'Yellow (s)', 'All-red (s)'])
    expect(lines).toContain(rowOf(name).join(','));
  expect(sheet.signals[0]?.plans[0]?.splits.map(({ splitS }) => splitS)).toEqual(
    rowOf('Split before (s)').slice(1),
  );
});

test.each([
  ['a named plan', createPlan('PM.t2.4', 24), ['AM 20', 'PM 24 running']],
  ['a named plan with other values', createPlan('PM', 25), ['PM 25 running', 'AM 20', 'PM 24']],
  ['a computed plan', createPlan('measured.t1.1', 21), ['measured 21 running', 'AM 20', 'PM 24']],
])('the running values are those marked, under %s', (_, running, rows) => {
  const { plans = [] } = buildTimingSheet({ ...town, running }).signals[0] ?? {};
  expect(
    plans.map((one) => `${one.plan} ${one.splits[0]?.splitS}${one.isRunning ? ' running' : ''}`),
  ).toEqual(rows);
});

test('a signal that ignores plans runs none of them', () => {
  const intersections = [{ ...signal, control: 'actuated' as const }];
  const sheet = buildTimingSheet({ ...town, intersections, running: createPlan('AM.t1.1', 20) });
  expect(sheet.signals[0]?.plans.filter(({ isRunning }) => isRunning)).toEqual([]);
});

test('signal groups of one phase with different ambers have a column each', () => {
  const groups = signal.groups
    .slice(0, 1)
    .flatMap((one) => [one, { ...one, id: 'bus', amberS: 5 }]);
  const stages = [{ id: 'ns', green: groups.map(({ id }) => id) }];
  const { signals } = buildTimingSheet({ ...town, intersections: [{ ...signal, groups, stages }] });
  expect(signals[0]?.phases).toMatchObject([
    { phase: 'ns', yellowS: 3 },
    { phase: 'ns', groups: ['bus'], yellowS: 5 },
  ]);
});

test('the sheet has the schedule, and a plan’s name stays text', () => {
  const plans = [{ ...createPlan('=A1\u001b[2J', 20), hours: { from: '07:00', to: '09:00' } }];
  const sheet = buildTimingSheet({ ...town, plans, holidays: ['12-25'] });
  expect(formatTimingSheet(sheet)).toMatch(/daily +07:00 to 09:00 +=A1 \[2J.*Holidays: 12-25/s);
  expect(formatTimingSheetCsv(sheet)).not.toMatch(/(^|,)"?=/m);
});
