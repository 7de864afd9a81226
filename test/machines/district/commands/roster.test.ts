/** Tests the rules for retirements and for changes of an intersection's nodes. */
import { expect, test } from 'vitest';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { NODE_FEATURES } from '../../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { buildRetireCommand } from '../../../../protocol/district/log/roster.ts';
import { resolveRetirement } from '../../../../runtime/district/operator/retirement.ts';
import { crossroad } from '../../../e2e/crossroads.ts';

const x1 = crossroad(1);
const admit = (intersection: Intersection, store = 'first') => ({
  kind: 'district.admit' as const,
  node: intersection.node ?? 'n1',
  store,
  intersection,
  links: [],
  features: [...NODE_FEATURES],
});
const empty: State = { voters: [], members: [] };
const base = [1, 2, 3].map((k) => admit(crossroad(k))).reduce(apply, empty);
const retire = (...ids: string[]) => buildRetireCommand(base, resolveRetirement(base, ids));
const change = (to: Intersection, from = x1) => ({
  ...admit(to),
  change: { id: 'c', from: digestOf(from) },
});
const moved = { ...x1, node: 'n9' };

test.each<[string, Command[], Command, RegExp]>([
  ['refuses a retired store', [retire('x1')], admit(x1), /n1 was retired/],
  ['admits an empty store under a retired id', [retire('n1')], admit(x1, 'new'), /^$/],
  [
    'keeps the description of a retired node',
    [retire('n1')],
    admit({ ...x1, conflicts: [] }, 'new'),
    /differs/,
  ],
  ['admits the node that a change names', [change(moved)], admit(moved), /^$/],
  ['refuses the node that a change removed', [change(moved)], admit(x1, 'new'), /served by n9/],
  ['admits a node that is changed back', [change(moved), change(x1, moved)], admit(x1), /^$/],
  ['gives no node two intersections', [], change({ ...x1, node: 'n2' }), /n2 already serves x2/],
  ['keeps its last node', [retire('n1', 'x2')], retire('x3'), /no node left/],
])('the roster %s', (_, earlier, command, problem) => {
  expect(validateCommand(earlier.reduce(apply, base), command).join()).toMatch(problem);
});

test('a changeover outlasts the leases of a removed node', () => {
  const { node: _, ...plain } = x1;
  const shared = { ...plain, nodes: { NS: 'n1', EW: 'n2' } };
  const clock = { term: 1, startMs: 0, horizonMs: 45_000, clockBoundMs: 50, driftPpm: 100 };
  const commands: Command[] = [
    admit(shared),
    { kind: 'timescale.open', ...clock },
    { kind: 'order.give', intersection: 'x1', order: 'flash' },
    change(x1, shared),
  ];
  const [changeover] = commands.reduce(apply, empty).changeovers ?? [];
  expect(changeover?.waiting).toEqual(['n1']);
  expect(changeover?.redMs).toBeGreaterThan(45_000 + 1_500);
});

test('an id must name exactly one node or intersection', () => {
  const state = apply(base, admit({ ...crossroad(4), node: 'x4' }));
  expect(() => resolveRetirement(state, ['x5'])).toThrow('x1, x2, x3, x4 and the nodes');
  expect(() => resolveRetirement(state, ['x4'])).toThrow('--kind');
  expect(resolveRetirement(state, ['x4'], 'node')).toEqual({ nodes: ['x4'], intersections: [] });
});
