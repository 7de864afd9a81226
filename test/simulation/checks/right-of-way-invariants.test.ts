/**
 * Tests that every invariant of shared intersections detects a deliberate violation and accepts
 * correct behaviour.
 */
import { expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { ObservedNode } from '../../../simulation/checks/cluster-record.ts';
import { Invariants } from '../../../simulation/checks/invariants.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';

const DARK_MS = 4_250;

/**
 * Creates the invariant checker with a manually advanced clock and two nodes, n1n and n1e. The
 * clock of n1n defines cluster time.
 */
const setUp = (rules: Partial<Intersection> = {}) => {
  let nowMs = 0;
  const intersections = createSharedDistrict([4]).intersections.map((one) => ({
    ...one,
    ...rules,
  }));
  const watched = new Invariants(intersections, () => nowMs);
  const node = (id: string): ObservedNode => ({
    id,
    store: id,
    incarnation: 1,
    replica: () => undefined,
    leader: () => null,
    now: () => nowMs,
    disk: { read: () => undefined, lastIndex: () => 0 },
  });
  const nodes = [node('n1n'), node('n1e')];
  const emit = (id: string, event: Emitted) => {
    const who = nodes.find((one) => one.id === id);
    if (who) watched.heard(who, event);
  };
  for (const { id } of nodes) {
    emit(id, { type: 'genesis.formed', group: 'g' });
    emit(id, { type: 'holder.changed', mode: 'following' });
  }
  emit('n1n', { type: 'timekeeper.kept', term: 1, offsetMs: 1_000, related: [] });
  for (const { id } of nodes) {
    const known = { offsetMs: 1_000, boundMs: 1, isOwn: false };
    emit(id, { type: 'timekeeper.synced', term: 1, ...known });
  }
  let index = 0;
  const commit = (command: Command) => {
    index += 1;
    for (const { id } of nodes) emit(id, { type: 'replica.committed', index, term: 1, command });
  };
  /**
   * Makes both nodes commit a log entry that grants a signal group the right of way for the given
   * interval of virtual time.
   */
  const grant = (group: string, fromMs: number, untilMs: number) => {
    const right = { group, permissive: false, fromMs: fromMs + 1_000, untilMs: untilMs + 1_000 };
    const last = { stage: 'ns', fromMs, greenUntilMs: untilMs, plannedMs: untilMs };
    commit({
      kind: 'right.grant',
      intersection: 'x1',
      term: 1,
      nowMs: 0,
      present: [],
      last,
      grants: [right],
    });
  };
  const show = (atMs: number, lamps: Partial<Record<string, Lamp>>) => {
    nowMs = atMs;
    const red = { N: 'red', E: 'red', S: 'red', W: 'red', walk: 'red' } as const;
    watched.streets.lamps('x1', { ...red, ...lamps } as Record<string, Lamp>, 'n1e');
  };
  const found = () => watched.violations.map(({ invariant }) => invariant);
  return { watched, commit, grant, show, emit, found };
};

test('consecutive greens within their rights of way violate no invariant', () => {
  const { watched, grant, show, found } = setUp();
  grant('N', 1_000, 20_000);
  grant('E', 20_400, 40_000);
  show(1_000, { N: 'green' });
  show(20_000 - DARK_MS, { N: 'amber' });
  show(23_000 - DARK_MS, {});
  show(20_400, { E: 'green' });
  show(40_000 - DARK_MS, { E: 'amber' });
  expect(found()).toEqual([]);
  expect(watched.streets.counts).toEqual({ grants: 2, releases: 0, greens: 2 });
});

test('the invariant checker immediately detects conflicting lamps at two cabinets', () => {
  const { grant, show, found } = setUp();
  grant('N', 1_000, 20_000);
  grant('E', 1_000, 20_000);
  show(1_000, { N: 'green' });
  show(1_000.001, { N: 'green', E: 'green' });
  expect(found()).toEqual(['never two greens']);
});

test('the invariant checker detects a green that starts during the clearance of a conflicting group, with no tolerance', () => {
  const { grant, show, found } = setUp();
  grant('N', 1_000, 20_000);
  grant('E', 19_000, 40_000);
  show(1_000, { N: 'green' });
  show(20_000 - DARK_MS, { N: 'amber' });
  show(23_000 - DARK_MS, {});
  show(19_900, { E: 'green' });
  expect(found()).toEqual(['never two greens']);
});

test.each([
  [23_749, ['never two greens']],
  [23_750, []],
])(
  'an intergreen of 8 s from 15,750 ms is checked at a green that starts at %i ms',
  (atMs, expected) => {
    const { grant, show, found } = setUp({ intergreensS: { N: { E: 8 } } });
    grant('N', 1_000, 20_000);
    grant('E', 20_400, 40_000);
    show(1_000, { N: 'green' });
    show(20_000 - DARK_MS, { N: 'amber' });
    show(23_000 - DARK_MS, {});
    show(atMs, { E: 'green' });
    expect(found()).toEqual(expected);
  },
);

test('the invariant checker detects a green before, after or without a right-of-way lease', () => {
  for (const [fromMs, endMs] of [
    [700, 15_000],
    [2_000, 16_500],
  ] as const) {
    const { grant, show, found } = setUp();
    grant('N', 1_000, 20_000);
    show(fromMs, { N: 'green' });
    show(endMs, { N: 'amber' });
    expect(found()).toContain('greens have a right');
  }
  const { show, found } = setUp();
  show(1_000, { W: 'green' });
  expect(found()).toEqual(['greens have a right']);
});

test('the invariant checker detects a green that ends earlier than its right-of-way lease specifies', () => {
  const { grant, show, found } = setUp();
  grant('E', 1_000, 40_000);
  show(1_000, { E: 'green' });
  show(20_000, { E: 'amber' });
  expect(found()).toEqual(['greens are kept']);
});

test.each([
  [119_000, []],
  [121_000, ['greens are kept']],
])('a green that ends early %i ms after a preemption call violates %j', (endMs, violated) => {
  const { commit, grant, show, found } = setUp();
  commit({ kind: 'preempt.call', id: 'c', intersection: 'x1', group: 'N', forS: 10 });
  grant('E', 100_000, 140_000);
  show(100_000, { E: 'green' });
  show(endMs, { E: 'amber' });
  expect(found()).toEqual(violated);
});

test.each([
  ['has lost clock synchronisation', { type: 'timekeeper.voided', reason: 'it jumped' }],
  ['must register again', { type: 'holder.changed', mode: 'entering' }],
] as const)('greens are kept: a holder that %s may end its green early', (_, event) => {
  const { grant, show, emit, found } = setUp();
  grant('E', 1_000, 40_000);
  show(1_000, { E: 'green' });
  emit('n1e', event);
  show(20_000, { E: 'amber' });
  expect(found()).toEqual([]);
});
