/** Tests which commands are refused because a member could not apply them. */
import { expect, test } from 'vitest';
import {
  findUnreadableDescriptions,
  findUnreadableEntries,
  findUnsupported,
  NODE_FEATURES,
} from '../../../protocol/cluster/features.ts';
import type { Command, Member, State } from '../../../protocol/cluster/log-commands.ts';
import { crossroads } from '../../machines/signals/signal-control/two-stage-intersection.ts';

const member = (k: number, features?: readonly string[]): Member => ({
  node: `n${k}`,
  store: 's',
  intersection: { ...crossroads, id: `x${k}`, node: `n${k}` },
  links: [],
  ...(features && { features: [...features] }),
});
const stateWith = (features?: readonly string[]): State => ({
  voters: [],
  members: [member(1, NODE_FEATURES), member(2, features)],
});
const flash = { kind: 'order.give', intersection: 'x1', order: 'flash' } as const;
const preempt = { kind: 'preempt.call', id: 'c', intersection: 'x2', group: 'a', forS: 9 } as const;
const plan = (splitS: number): Command => {
  const splits = crossroads.stages.map(({ id }) => ({ stage: id, splitS }));
  const intersections = [{ id: 'x1', offsetS: 0, splits }];
  return { kind: 'plan.adopt', plan: { id: 'p', cycleS: splitS * splits.length, intersections } };
};

test.each<[string, Command, boolean]>([
  ['an order at another intersection', flash, true],
  ['a timetable', { kind: 'timetable.set' }, true],
  ['the end of several orders', { ...flash, kind: 'order.end', alsoAt: ['x2'] }, true],
  ['a plan with a split below its stage’s minimum', plan(1), true],
  ['an ordinary plan', plan(30), false],
  ['the end of one order', { ...flash, kind: 'order.end' }, false],
  ['a preemption', preempt, false],
])(
  'with a member that announces nothing, %s is refused by name or not at all',
  (_, command, isRefused) => {
    expect(findUnsupported(stateWith(), command)).toEqual(
      isRefused ? [expect.stringContaining('on n2:')] : [],
    );
    expect(findUnsupported(stateWith(NODE_FEATURES), command)).toEqual([]);
  },
);

test('a cabinet’s limits apply only to commands that name its intersection', () => {
  const state = stateWith(
    NODE_FEATURES.filter((one) => one !== 'lampOverrides' && one !== 'calls'),
  );
  expect(findUnsupported(state, flash)).toEqual([]);
  for (const command of [{ ...flash, alsoAt: ['x2'] }, preempt]) {
    expect(findUnsupported(state, command)).toEqual([expect.stringContaining('at x2 (n2)')]);
  }
});

test('an old node is not admitted to a log with new orders, but is to one that its release wrote', () => {
  const admit = (command: Command) =>
    findUnreadableEntries(stateWith(), member(3), [{ term: 1, command }]);
  expect(admit({ ...flash, requestId: 'r' })).toHaveLength(1);
  expect(admit({ ...preempt, requestId: 'r' })).toEqual([]);
  expect(admit(flash)).toEqual([]);
});

test.each([
  { pedestrianPriority: true },
  { keepsStageOrder: true },
  { dilemmaExtensionS: 0 },
  { limitsRequests: true },
  { groups: crossroads.groups.map((group) => ({ ...group, assumedMaxGreenS: 50 })) },
])('a setting of adaptive control cannot join a member that would reject it (%#)', (fields) => {
  const intersection = { ...crossroads, id: 'x3', node: 'n3', ...fields };
  const joining = { ...member(3, NODE_FEATURES), intersection };
  const earlier = NODE_FEATURES.filter((feature) => feature !== 'adaptiveSettings');
  expect(findUnreadableDescriptions(stateWith(earlier), joining)).toEqual([
    expect.stringContaining('on n2:'),
  ]);
  expect(findUnreadableDescriptions(stateWith(NODE_FEATURES), joining)).toEqual([]);
});

test('main-street priority cannot join a member of a release without it', () => {
  const intersection = { ...crossroads, id: 'x3', node: 'n3', mainStreetPriority: true };
  const joining = { ...member(3, NODE_FEATURES), intersection };
  const earlier = NODE_FEATURES.filter((feature) => feature !== 'mainStreetPriority');
  expect(findUnreadableDescriptions(stateWith(earlier), joining)).toEqual([
    expect.stringContaining('main-street priority need a newer release on n2:'),
  ]);
  expect(findUnreadableDescriptions(stateWith(NODE_FEATURES), joining)).toEqual([]);
});

test('a group that is skipped without a call cannot join a member of a release without that', () => {
  const groups = crossroads.groups.map((group) => ({ ...group, skipWithoutCall: true }));
  const intersection = { ...crossroads, id: 'x3', node: 'n3', groups };
  const joining = { ...member(3, NODE_FEATURES), intersection };
  const earlier = NODE_FEATURES.filter((feature) => feature !== 'skipWithoutCall');
  expect(findUnreadableDescriptions(stateWith(earlier), joining)).toEqual([
    expect.stringContaining('skipped without a call need a newer release on n2:'),
  ]);
  expect(findUnreadableDescriptions(stateWith(NODE_FEATURES), joining)).toEqual([]);
});
