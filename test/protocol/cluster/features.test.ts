/** Tests which nodes and commands the leader refuses because of features. */

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { validateProposal } from '../../../machines/cluster/consensus/replica-leader.ts';
import { createInitialContext } from '../../../machines/cluster/consensus/replica-setup.ts';
import { refuseProposal } from '../../../machines/district/proposals/leader-rules.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import { districtStateMachine } from '../../../machines/district/state-machine.ts';
import { REQUIRED_FEATURES } from '../../../protocol/cluster/required-features.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { traitsOf } from '../../../protocol/district/log/command-traits.ts';
import * as descriptions from '../../../protocol/district/log/description-features.ts';
import { findUnsupported, NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import type { Command, Member, State } from '../../../protocol/district/log/log-commands.ts';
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
const current = stateWith(NODE_FEATURES);
const admit = (joining: Member): Command => ({ kind: 'district.admit', ...joining });
/** Returns the response of a leader that has `state`. */
const propose = (state: State, command: Command) => {
  const stored = { base: { index: 0, term: 0, state }, first: 1, entries: [] };
  const leader = createInitialContext({ id: 'n1', store: 's', timing: lan(), stored });
  const { problems, code } = validateProposal(districtStateMachine, leader, command);
  return { problems, code };
};

test.each(REQUIRED_FEATURES)('a node without %s is refused, with the remedy', (missing) => {
  const features = NODE_FEATURES.filter((feature) => feature !== missing);
  const text = `n3 lacks required features (${missing}): upgrade to Greenwave 0.11.0 or later`;
  expect(propose(current, admit(member(3, features)))).toEqual({
    problems: [expect.stringContaining(text)],
    code: 'nodeOutdated',
  });
});

test('a node needs no optional feature to be admitted', () => {
  expect(propose(current, admit(member(3, REQUIRED_FEATURES))).problems).toEqual([]);
});

test('the admission of an outdated node keeps its effect once it is in a log', () => {
  expect(apply(current, admit(member(3))).members).toHaveLength(3);
});

test('the refusal of a node has a code if the log will tell the node what to do', () => {
  const known = member(2, NODE_FEATURES);
  const redescribe = (fields: object) =>
    admit({ ...known, intersection: { ...crossroads, id: 'x2', node: 'n2', ...fields } });
  const retired = { ...current, retired: [{ node: 'n2', store: 's' }] };
  expect(propose(retired, admit(known)).code).toBe('rosterDiffers');
  expect(propose(current, redescribe({ position: [9, 9] })).code).toBe('rosterDiffers');
  expect(propose(current, redescribe({ id: 'x1' })).code).toBeUndefined();
});

test.each<Command>([{ ...flash, alsoAt: ['x2'] }, { kind: 'timetable.set' }, preempt])(
  'an outdated member does not prevent $kind',
  (command) => expect(findUnsupported(stateWith(), command)).toEqual([]),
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

// No field of this release needs a feature, so `hasRings` stands for one that does.
describe('a description with a field that needs a feature', () => {
  beforeEach(() => {
    const isUsedBy = ({ hasRings }: Intersection) => hasRings !== undefined;
    vi.spyOn(descriptions, 'DESCRIPTION_FEATURES', 'get').mockReturnValue([
      { name: 'later', description: 'later fields', isUsedBy },
    ]);
  });
  afterEach(() => vi.restoreAllMocks());

  const previous = NODE_FEATURES;
  const features = [...previous, 'later'];
  const upgraded = { voters: [], members: [member(1, features), member(2, features)] };
  const withFields = (k: number): Member => ({
    ...member(k, features),
    intersection: { ...crossroads, id: `x${k}`, node: `n${k}`, hasRings: false },
  });
  const mixed = { voters: [], members: [member(1, features), member(2, previous)] };
  const refusal = (node: string) => [expect.stringContaining(`need a newer release on ${node}`)];

  test('is admitted only once every member can decode it', () => {
    expect(propose(mixed, admit(withFields(3))).problems).toEqual(refusal('n2'));
    expect(propose(upgraded, admit(withFields(3))).problems).toEqual([]);
  });

  test('cannot arrive by a merge or a change before that', () => {
    const change = { kind: 'district.admit', ...withFields(1), change: {} } as Command;
    const merge: Command = {
      kind: 'merge.record',
      records: [{ id: 'r', command: change, writes: [] }],
    };
    for (const command of [change, merge]) {
      expect(findUnsupported(mixed, command)).toEqual(refusal('n2'));
      expect(findUnsupported(upgraded, command)).toEqual([]);
    }
  });

  test('keeps out a node of the previous release', () => {
    const state = { voters: [], members: [withFields(1)] };
    expect(propose(state, admit(member(3, previous))).problems).toEqual(refusal('n3'));
    expect(propose(upgraded, admit(member(3, previous))).problems).toEqual([]);
  });
});

// No command of this release declares a feature yet, so `timetable.set` stands for one that does.
describe('a command that declares a feature', () => {
  const feature = { name: 'later', description: 'later timetables', stateField: 'timetable' };
  beforeEach(() => {
    vi.spyOn(traitsOf({ kind: 'timetable.set' }), 'feature', 'get').mockReturnValue(feature);
  });
  afterEach(() => vi.restoreAllMocks());

  const set: Command = { kind: 'timetable.set' };
  const records = [{ id: 'r', command: set, writes: [] }];
  const registers = { cluster: 'c', term: 1, count: 1, records: [], held: [], conflicts: [] };
  const upgraded = [...NODE_FEATURES, feature.name];
  const carriers: [string, Command][] = [
    ['by itself', set],
    ['in a merge', { kind: 'merge.record', records }],
    ['held back in a merge', { kind: 'merge.record', held: records }],
  ];

  test.each(carriers)('is refused %s while a member lacks it', (_, command) => {
    const members = [member(1, upgraded), member(2, NODE_FEATURES)];
    expect(propose({ voters: [], members, registers }, command).problems).toEqual([
      'later timetables need a newer release on n2: upgrade first',
    ]);
    expect(
      propose({ voters: [], members: [member(1, upgraded)], registers }, command).problems,
    ).toEqual([]);
  });

  const join = (features: readonly string[], fields: Partial<State>, commands: Command[]) => {
    const log = {
      offset: 0,
      offsetTerm: 0,
      entries: commands.map((command) => ({ term: 1, command })),
    };
    const leader = { id: 'n1', store: 's', term: 1, log };
    return (
      refuseProposal(admit(member(3, features)), { ...current, ...fields }, leader)?.problems ?? []
    );
  };

  test.each<[string, Partial<State>, Command[]]>([
    ['the log', {}, [set]],
    ['a merge in the log', {}, [{ kind: 'merge.record', records }]],
    ['the state', { timetable: { tables: [], week: [] } }, []],
    ['a register', { registers: { ...registers, records } }, []],
    ['a register that is held back', { registers: { ...registers, held: records } }, []],
  ])('keeps out a node that lacks it while it is in %s', (_, fields, commands) => {
    expect(join(NODE_FEATURES, fields, commands)).toEqual([
      'this district uses later timetables, which need a newer release on n3: upgrade first',
    ]);
    expect(join(upgraded, fields, commands)).toEqual([]);
  });

  test('lets such a node join as long as it is unused', () => {
    expect(join(NODE_FEATURES, { registers }, [flash])).toEqual([]);
  });
});
