/** Tests the rows of the table of signals. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { applyLine } from '../../../visualizer/model/apply-line.ts';
import { createEmptyView } from '../../../visualizer/model/district-view.ts';
import { buildSignalTable, needsAttention } from '../../../visualizer/model/signal-rows.ts';
import { crossroad } from '../../e2e/crossroads.ts';

const seen = (node: string): JournalLine => ({
  t: 1,
  node,
  kind: 'seen',
  by: 'watch',
  standing: 'there',
  mode: 'coordinated',
});
const lost = (node: string, about: string): JournalLine => ({
  t: 2,
  node,
  kind: 'alarm',
  standing: 'raised',
  alarm: 'nodeLost',
  about,
});

const buildTable = (...lines: JournalLine[]) => {
  const district = createEmptyView('town', { intersections: [10, 2, 1].map(crossroad), links: [] });
  for (const line of [seen('n1'), seen('n2'), seen('n10'), ...lines]) applyLine(district, line);
  return buildSignalTable(district, district.t);
};

test('a signal whose node has gone shows no mode, and needs attention', () => {
  const { rows } = buildTable({ t: 2, node: 'n2', kind: 'seen', by: 'watch', standing: 'gone' });
  expect(rows.map((row) => [row.label, row.control?.mode, needsAttention(row)])).toEqual([
    ['x1', 'coordinated', false],
    ['x2', undefined, true],
    ['x10', 'coordinated', false],
  ]);
});

test('an order has a warning only while its node is silent or its lamp driver is lost', () => {
  const district = createEmptyView('town', { intersections: [crossroad(1)], links: [] });
  district.orders = [{ intersection: 'x1', order: 'flash' }];
  const alarm = { t: 2, node: 'n1', kind: 'alarm', alarm: 'lampsLost', about: 'x1' } as const;
  const lines: JournalLine[] = [
    seen('n1'),
    { ...alarm, standing: 'raised' },
    { ...alarm, standing: 'ended' },
    { t: 3, node: 'n1', kind: 'seen', by: 'watch', standing: 'gone' },
  ];
  const warnings = lines.map((line) => {
    applyLine(district, line);
    return buildSignalTable(district, district.t).rows[0]?.orderWarning;
  });
  expect(warnings).toEqual([
    undefined,
    expect.stringContaining('the lamp driver is lost'),
    undefined,
    expect.stringContaining('Not confirmed'),
  ]);
});

test('each signal of one outage offers to acknowledge only its own node', () => {
  const { rows, otherAlarms } = buildTable(lost('n1', 'n2'), lost('n1', 'n10'));
  expect(rows.map(({ alarms }) => alarms.map((one) => one.unacknowledged))).toEqual([
    [],
    [['n2']],
    [['n10']],
  ]);
  expect(otherAlarms).toEqual([]);
});

test('an alarm that concerns no signal is listed apart', () => {
  expect(buildTable(lost('n1', 'stranger')).otherAlarms).toMatchObject([
    { unacknowledged: ['stranger'] },
  ]);
});
