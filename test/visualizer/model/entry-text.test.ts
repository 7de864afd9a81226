/** Tests how a log entry is described. */
import { expect, test } from 'vitest';
import { formatJournalLine } from '../../../cli/output/journal-text.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { buildAcknowledgementRecord } from '../../../protocol/district/log/preempt-clear.ts';
import { applyLine } from '../../../visualizer/model/apply-line.ts';
import { createEmptyView } from '../../../visualizer/model/district-view.ts';
import { formatEntry } from '../../../visualizer/model/entry-text.ts';

const admit = (node: string, fields = {}): Command => ({
  kind: 'district.admit',
  node,
  store: 's',
  links: [],
  ...fields,
});

test('a further admission says how it differs from the node’s last one', () => {
  const commands: Command[] = [
    ...[admit('n1'), admit('n2'), admit('n1'), admit('n1', { store: 't', features: ['roster'] })],
    { kind: 'district.dismiss', node: 'n1' },
    admit('n1'),
    admit('n1', { features: ['leaving'] }),
    admit('n1'),
  ];
  const log = commands.map((command, k) => ({ index: k + 1, term: 1, command, atMs: 0 }));
  expect(log.map((entry) => formatEntry(entry, log))).toEqual([
    'admits n1',
    'admits n2',
    'repeats the admission of n1 in entry 1, unchanged',
    'admits n1 again, with another store and other features',
    'removes n1',
    'admits n1',
    'n1 asks to be retired',
    'updates the registration of n1',
  ]);
});

const by = { user: 'ann', reason: 'road works' };
const plan = (id: string) => ({ id, cycleS: 60, intersections: [] });

test.each<[Command, string]>([
  [buildAcknowledgementRecord('n4', { user: 'ann' }), 'ann: alarms of n4 acknowledged'],
  [
    { kind: 'order.give', intersection: 'a4', order: 'flash', by },
    'ann: a4: override set: flash (reason: road works)',
  ],
  [{ kind: 'plan.adopt', plan: plan('AM'), by }, 'ann: runs plan AM by hand (reason: road works)'],
  [{ kind: 'plan.adopt', plan: plan('AM.t2.4') }, 'leader: selects plan AM'],
])('the commits, the events and the terminal describe %j by its meaning', (command, text) => {
  const event = { type: 'replica.committed', index: 1, term: 1, command } as const;
  const line = { t: 0, node: 'n1', kind: 'fact', event } as const;
  const district = createEmptyView('town', { intersections: [], links: [] });
  applyLine(district, line);
  expect(district.log.map((entry) => formatEntry(entry, district.log))).toEqual([text]);
  expect(district.notes.map((note) => note.text)).toEqual([text]);
  expect(formatJournalLine(line)).toBe(`#1 ${text}`);
});
