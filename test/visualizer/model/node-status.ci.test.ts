/** Tests that the model says of a node's process only what the journal currently supports. */
import { expect, test } from 'vitest';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { listAlarmRows } from '../../../visualizer/model/alarm-rows.ts';
import {
  countNodes,
  type DistrictView,
  leaderOf,
  roleOf,
} from '../../../visualizer/model/district-view.ts';
import { History } from '../../../visualizer/model/history.ts';
import { simulateJournal } from '../simulated-journal.ts';

const { name, intersections, links } = createDistrict(3);
const record = (lines: JournalLine[], timing = lan()) =>
  new History({
    name,
    streets: { intersections, links },
    timing,
    lines: lines.toSorted((a, b) => a.t - b.t),
  });
const listRoles = ({ nodes }: DistrictView) => [...nodes.values()].map(roleOf);
const beat = (node: string, fromMs: number, untilMs: number, everyMs = 320): JournalLine[] =>
  Array.from({ length: Math.ceil((untilMs - fromMs) / everyMs) }, (_, k) => ({
    t: fromMs + k * everyMs,
    node,
    kind: 'said',
    type: 'detector.beat',
    peer: 'all',
    id: `1.${k}`,
    bytes: 100,
  }));
const fact = (t: number, event: Fact, node = 'n2'): JournalLine => ({
  t,
  node,
  kind: 'fact',
  event,
});
const seen = (t: number, node: string, standing: 'there' | 'gone'): JournalLine => ({
  t,
  node,
  kind: 'seen',
  by: 'watch',
  standing,
});

test('a leader that hangs is not counted, called running or shown with rates until its next line', () => {
  const history = record([
    fact(1, { type: 'election.elected', leader: 'n1', term: 1 }, 'n1'),
    ...beat('n1', 1, 5_000),
    ...beat('n1', 15_000, 16_000),
    ...beat('n2', 1, 16_000),
    { t: 8_000, node: 'n2', kind: 'alarm', standing: 'raised', alarm: 'nodeLost', about: 'n1' },
    seen(9_999, 'n1', 'there'),
  ]);
  expect(leaderOf(history.at(7_000))?.sent.perSecond).toBeGreaterThan(0);
  const hung = history.at(10_000);
  expect(listRoles(hung)).toEqual(['silent', 'leaderless', 'unknown']);
  expect(countNodes(hung)).toEqual({ upCount: 1, count: 3 });
  expect(hung.nodes.get('n1')?.sent.perSecond).toBeUndefined();
  expect(listAlarmRows(hung).map(({ reasons }) => reasons)).toEqual([[]]);
  expect(leaderOf(history.at(15_000))?.node).toBe('n1');
  expect(listRoles(new History(history.toSnapshot()).at(10_000))).toEqual(listRoles(hung));
});

test.each<[string, History]>([
  ['a node on another host', record([seen(1, 'n1', 'there'), ...beat('n2', 1, 20_000)])],
  ['a journal that has ended', record([...beat('n1', 1, 1_000), ...beat('n2', 1, 1_000)])],
  [
    'a gap in all lines',
    record([...beat('n1', 1, 1_000), ...beat('n2', 1, 1_000), ...beat('n2', 19_000, 20_000)]),
  ],
  [
    'slow heartbeats',
    record([...beat('n1', 1, 20_000, 5_000), ...beat('n2', 1, 20_000)], {
      ...lan(),
      beatMs: 5_000,
      heartbeatTimeoutMs: 20_000,
    }),
  ],
])('%s is no silence', (_, history) => {
  expect(countNodes(history.at(60_000)).upCount).toBe(2);
});

test.each([1, 2])('no node of a healthy cluster of %i is ever silent', async (count) => {
  const { opening, lines } = await simulateJournal(count, 9_000);
  const history = new History({ ...opening, lines });
  for (let t = 1_000; t <= 9_000; t += 250) expect(countNodes(history.at(t)).upCount).toBe(count);
});

const goodbye = fact(2, { type: 'membership.left', peer: 'n1', how: 'goodbye', reason: 'left' });
const state = (t: number, value: string): JournalLine => ({
  t,
  node: 'n1',
  kind: 'state',
  machine: 'node',
  value,
});

test.each<[string, JournalLine[], string]>([
  ['a crash', [], 'down'],
  ['a shutdown in its own journal', [state(2, 'stopped')], 'stopped'],
  ['a shutdown that a peer reports', [goodbye], 'stopped'],
  ['a stop that follows a failure', [state(2, 'failSafe'), state(3, 'stopped')], 'down'],
  [
    'a shutdown, a restart and a crash',
    [goodbye, seen(3, 'n1', 'gone'), seen(4, 'n1', 'there')],
    'down',
  ],
])('the role of a node after %s says whether it has failed', (_, lines, role) => {
  const history = record([seen(1, 'n1', 'there'), ...lines, seen(9, 'n1', 'gone')]);
  expect(listRoles(history.at(9))[0]).toBe(role);
});

test('a retired node is not counted until it is admitted again', () => {
  const commit = (index: number, command: Command) =>
    fact(index, { type: 'replica.committed', index, term: 1, command });
  const history = record([
    commit(1, {
      kind: 'district.dismiss',
      node: 'n1',
      retire: { nodes: ['n1'], intersections: [] },
    }),
    seen(2, 'n1', 'gone'),
    commit(3, { kind: 'district.admit', node: 'n1', store: 'new', links: [] }),
  ]);
  expect([listRoles(history.at(2))[0], countNodes(history.at(2)).count]).toEqual(['retired', 2]);
  expect(countNodes(history.at(3)).count).toBe(3);
});
