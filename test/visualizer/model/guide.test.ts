/** Tests what the page says about a fire engine's calls, and which restarts it offers. */
import { expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { applyLine } from '../../../visualizer/model/apply-line.ts';
import { createEmptyView, extractStreets } from '../../../visualizer/model/district-view.ts';
import { listRestarts } from '../../../visualizer/model/guide/guided-actions.ts';
import { OutcomeTracker } from '../../../visualizer/model/guide/outcome-tracker.ts';
import { describePreemption } from '../../../visualizer/model/guide/preemption-outcome.ts';
import { History } from '../../../visualizer/model/history.ts';
import { createDemoDistrict } from '../../../visualizer/sources/districts.ts';

const createView = () => createEmptyView('', extractStreets(createDemoDistrict('arterial')));
const stop = { intersection: 'a1', group: 'W-s' };
const id = 'a1/W-s';

const commit =
  (index: number, command: Command) =>
  (atS: number, node: string): JournalLine => ({
    t: atS * 1000,
    node,
    kind: 'fact',
    event: { type: 'replica.committed', index, term: 1, command },
  });
const call = commit(5, { kind: 'preempt.call', id, ...stop, forS: 30 });
const clear = commit(6, { kind: 'preempt.clear', id });
const lamp = (atS: number, state: Lamp): JournalLine => ({
  t: atS * 1000,
  node: 'n1',
  kind: 'lamps',
  intersection: 'a1',
  lamps: { 'W-s': state },
});
const ENDED = '. The preemption has ended';

// n1 controls a1, and n4 is the first to commit the call, which lasts from 1 s to 31 s.
test.each([
  ['is cut off', [], 20, 'has not received the call'],
  [
    'catches up too late',
    [call(85, 'n1'), lamp(90, 'green')],
    120,
    `did not receive the call in time${ENDED}`,
  ],
  [
    'catches up after a green of the plan',
    [lamp(2, 'green'), lamp(9, 'amber'), call(12, 'n1')],
    14,
    'is changing',
  ],
  ['serves the call', [call(1, 'n1'), lamp(5, 'green')], 20, 'turned green after 4.0 s'],
  [
    'has served the call',
    [call(1, 'n1'), lamp(5, 'green'), lamp(31, 'amber')],
    40,
    `turned green after 4.0 s${ENDED}`,
  ],
  [
    'is interrupted',
    [call(1, 'n1'), lamp(5, 'green'), lamp(11, 'amber')],
    15,
    'turned green after 4.0 s but lost its green after 10.0 s',
  ],
  [
    'resumes',
    [lamp(0.5, 'green'), call(1, 'n1'), lamp(11, 'amber'), lamp(21, 'green')],
    25,
    'lost its green after 10.0 s and regained it after 20.0 s',
  ],
  [
    'has its call cancelled',
    [call(1, 'n1'), lamp(5, 'green'), clear(10, 'n1'), lamp(11, 'amber')],
    15,
    `turned green after 4.0 s${ENDED}`,
  ],
  [
    'misses the cancellation',
    [call(1, 'n1'), lamp(5, 'green'), clear(10, 'n4')],
    15,
    'turned green after 4.0 s',
  ],
])('the outcome of a call at an intersection that %s', (_, later, nowS, expected) => {
  const lines = [call(1, 'n4'), ...later].toSorted((a, b) => a.t - b.t);
  const evidence = { before: createView(), lines, nowMs: nowS * 1000, episodes: [] };
  expect(describePreemption([stop], evidence).replaceAll('\u00a0', ' ')).toBe(
    `A fire engine called for green: a1 ${expected}.`,
  );
});

test('a preemption that lasts several minutes is followed to its end', () => {
  const { streets } = createView();
  const history = new History({ name: '', streets, lines: [lamp(0, 'red')] });
  const tracker = new OutcomeTracker({ kind: 'preempt', route: [stop], forS: 300 }, history);
  const longCall = commit(5, { kind: 'preempt.call', id, ...stop, forS: 300 });
  history.append([longCall(1, 'n1'), lamp(5, 'green'), lamp(301, 'amber')]);
  expect(tracker.describe(300_000)).not.toContain(ENDED);
  expect(tracker.describe(302_000)).toContain(ENDED);
});

test('every voter that is down is offered for a restart, before other nodes', () => {
  const district = createView();
  district.voters = ['n2', 'n3', 'n4', 'n5', 'n6'].map((node) => ({ node, store: '' }));
  const kill = (...nodes: string[]) => {
    for (const node of nodes)
      applyLine(district, { t: 1, node, kind: 'process', standing: 'ended' });
    return listRestarts(district);
  };
  expect(kill('n1', 'n6')).toEqual(['n6', 'n1']);
  expect(kill('n3', 'n4', 'n5')).toEqual(['n3', 'n4', 'n5', 'n6']);
});
