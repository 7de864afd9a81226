/** Tests which lamps and forecasts the panels show when their sources disagree or are missing. */
import { expect, test } from 'vitest';
import { applyLine } from '../../../visualizer/model/apply-line.ts';
import {
  createEmptyView,
  extractStreets,
  listLatched,
} from '../../../visualizer/model/district-view.ts';
import { resolveLamps } from '../../../visualizer/model/inferred-lamps.ts';
import { reconcileForecast } from '../../../visualizer/model/outdated-forecast.ts';
import { createDemoDistrict } from '../../../visualizer/sources/districts.ts';

const forecast = { group: 'W', isGreen: true, greenEnd: { earliestMs: 4000 } };

test.each([
  ['green', forecast],
  ['amber', { group: 'W', isGreen: false }],
  ['red', { group: 'W', isGreen: false }],
] as const)('the forecast of a green holds only while the lamp is green: %s', (lamp, expected) => {
  expect(reconcileForecast(forecast, { W: lamp })).toEqual(expected);
});

test('a latched signal on another host shows its latch display, not its last stage', () => {
  const district = createEmptyView('', extractStreets(createDemoDistrict('arterial')));
  const intersection = district.streets.intersections[0]!;
  const stage = intersection.stages[0]!.id;
  const shown = () => new Set(Object.values(resolveLamps(district, intersection).lamps ?? {}));
  const alarm = { t: 2, node: 'n1', kind: 'alarm', alarm: 'lampsLatched', about: 'a1' } as const;
  applyLine(district, { t: 1, node: 'n1', kind: 'seen', by: 'w', standing: 'there', stage });
  applyLine(district, { ...alarm, standing: 'raised' });
  expect([listLatched(district), shown()]).toEqual([['a1'], new Set(['flashingRed'])]);
  applyLine(district, { ...alarm, standing: 'ended' });
  expect(listLatched(district)).toEqual([]);
  expect(shown()).toContain('green');
});

test('the lamps of a signal without a lamp driver are unknown, whatever its mode', () => {
  const district = createEmptyView('', extractStreets(createDemoDistrict('arterial')));
  applyLine(district, {
    t: 1,
    node: 'n1',
    kind: 'seen',
    by: 'w',
    standing: 'there',
    mode: 'flash',
  });
  const alarm = { t: 2, node: 'n1', kind: 'alarm', alarm: 'lampsLost', about: 'a1' } as const;
  applyLine(district, { ...alarm, standing: 'raised' });
  expect(resolveLamps(district, district.streets.intersections[0]!).lamps).toBeUndefined();
});
