/** Tests how each command changes the replicated state, and when it is rejected. */
import { describe, expect, test } from 'vitest';
import {
  apply,
  applyEventToState,
  initialState,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import {
  type Command,
  PREEMPTIONS_MAX,
  type State,
} from '../../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../../protocol/district/log/roster.ts';
import { collectGarbage } from '../../../collect-garbage.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import {
  admitting,
  changing,
  opening,
  voter,
  voters,
} from '../../cluster/consensus/replica-fixtures.ts';
import { found, x1 } from '../merge/clusters.ts';

const admit = (index: number, rest: Partial<ReturnType<typeof crossroad>> = {}): Command => ({
  kind: 'district.admit',
  node: `n${index}`,
  store: `sn${index}`,
  intersection: { ...crossroad(index), ...rest },
  links: [],
});
const dismiss = (node: string): Command => ({ kind: 'district.dismiss', node });
const stateWith = (...commands: Command[]): State => commands.reduce(apply, initialState(voters));
const plan = (...indices: number[]): Command => ({
  kind: 'plan.adopt',
  plan: {
    id: 'p',
    cycleS: 10,
    intersections: indices.map((index) => ({
      id: `x${index}`,
      offsetS: 0,
      splits: [
        { stage: 'ns', splitS: 5 },
        { stage: 'ew', splitS: 5 },
      ],
    })),
  },
});

describe('the replicated state', () => {
  test('is not changed by the opening of a term', () => {
    expect(stateWith(opening('a'))).toEqual(initialState(voters));
  });

  test('does not keep its earlier versions in memory', async () => {
    let state = found('cluster', x1);
    const versions = Array.from({ length: 100 }, (_, k) => {
      const kind = k % 2 === 0 ? 'order.give' : 'order.end';
      state = apply(state, { kind, intersection: x1.id, order: 'fixed', requestId: `${k}` });
      return new WeakRef(state);
    });
    await collectGarbage();
    expect(versions.flatMap((version) => version.deref() ?? [])).toEqual([state]);
  });

  test('keeps its members sorted, regardless of the order of admission', () => {
    expect(stateWith(admit(2), admit(1))).toEqual(stateWith(admit(1), admit(2)));
  });

  test('replaces a member that is admitted again with a new store', () => {
    const { members } = stateWith(admitting('c'), admitting('c', 'anew'));
    expect(members).toMatchObject([{ node: 'c', store: 'anew' }]);
  });

  test('drops an intersection and its part of the plan when its last node is dismissed', () => {
    const state = stateWith(admit(1), admit(2), plan(1, 2), dismiss('n2'));
    expect(intersectionsOf(state).map(({ id }) => id)).toEqual(['x1']);
    expect(state.plan?.intersections.map(({ id }) => id)).toEqual(['x1']);
  });

  test('an invalid command does not change the replicated state', () => {
    const state = stateWith(admit(1));
    for (const command of [dismiss('x'), changing([voter('b')]), plan(9)]) {
      expect(validateCommand(state, command)).not.toEqual([]);
      expect(apply(state, command)).toBe(state);
    }
  });
});

describe('a command is rejected', () => {
  test.each<[string, State, Command, RegExp]>([
    ['if it dismisses a node that is not a member', stateWith(), dismiss('x'), /x is not a member/],
    [
      'if it admits a node with an intersection that another node serves',
      stateWith(),
      {
        ...admit(1),
        node: 'n2',
      } as Command,
      /x1 is not served by n2/,
    ],
    [
      'if it describes a registered intersection differently',
      stateWith(admit(1)),
      admit(1, {
        position: [9, 9],
      }),
      /the description of x1 differs from the district's: position/,
    ],
    [
      'if it moves a node to another intersection',
      stateWith(admit(1)),
      {
        ...admit(2, { node: 'n1' }),
        node: 'n1',
      } as Command,
      /n1 serves x1 in this district, not x2/,
    ],
    [
      'if it contains a stage with conflicting signal groups',
      stateWith(),
      admit(1, {
        stages: [{ id: 'all', green: ['NS', 'EW'] }],
      }),
      /NS.*EW|EW.*NS/,
    ],
    ['if it adopts a plan for an unknown intersection', stateWith(), plan(1), /x1/],
  ])('%s', (_, state, command, problem) => {
    expect(validateCommand(state, command).join('; ')).toMatch(problem);
  });
});

describe('voters', () => {
  const state = stateWith(...['a', 'b', 'c', 'd'].map((node) => admitting(node)));
  const problems = (...next: ReturnType<typeof voter>[]) => validateCommand(state, changing(next));
  const [a, b, c, d] = ['a', 'b', 'c', 'd'].map((node) => voter(node)) as [
    ReturnType<typeof voter>,
    ReturnType<typeof voter>,
    ReturnType<typeof voter>,
    ReturnType<typeof voter>,
  ];

  test('are added or removed one at a time (thesis 4.1)', () => {
    expect(problems(a, b, c, d)).toEqual([]);
    expect(problems(a, b)).toEqual([]);
    const exactly = ['exactly one voter must be added or removed'];
    expect(problems(a)).toEqual(exactly);
    expect(problems(a, b, d)).toEqual(exactly);
    expect(problems(a, b, c)).toEqual(exactly);
  });

  test('must be members with a matching node id and store id', () => {
    expect(problems(a, b, c, voter('x'))).toEqual(['x with store sx is not a member']);
    expect(problems(a, b, c, voter('d', 'anew'))).toEqual(['d with store anew is not a member']);
  });

  test('must be unique, because each counts once towards a majority', () => {
    expect(problems(a, a, b, c, d)).toEqual(['a voter is listed twice']);
    expect(problems(a, a, b)).toContain('a voter is listed twice');
  });

  test('may include one node twice until its lost store is removed', () => {
    const readmitted = apply(state, admitting('c', 'anew'));
    expect(validateCommand(readmitted, changing([a, b, c, voter('c', 'anew')]))).toEqual([]);
  });

  test('are kept sorted', () => {
    expect(apply(state, changing([d, c, b, a])).voters).toEqual([a, b, c, d]);
  });
});

describe('preemptions', () => {
  const call = (id: string, rest: object = {}): Command => ({
    kind: 'preempt.call',
    id,
    intersection: 'x1',
    group: 'NS',
    forS: 60,
    ...rest,
  });
  const clear = (id: string): Command => ({ kind: 'preempt.clear', id });
  const idsOf = (state: State) => state.preemptions?.map(({ id }) => id);

  test('are listed in call order, and a repeated call moves to the end', () => {
    const state = stateWith(admit(1), call('b'), call('a'), call('b'));
    expect(idsOf(state)).toEqual(['a', 'b']);
  });

  test('leave the state unchanged once they are cleared', () => {
    expect(stateWith(admit(1), call('a'), clear('a'))).toEqual(stateWith(admit(1)));
  });

  test('are limited in number: the oldest one is dropped', () => {
    const calls = Array.from({ length: PREEMPTIONS_MAX + 1 }, (_, k) => call(`c${k}`));
    const ids = idsOf(stateWith(admit(1), ...calls));
    expect(ids).toHaveLength(PREEMPTIONS_MAX);
    expect(ids?.[0]).toBe('c1');
  });

  test('are removed together with their intersection', () => {
    const away = call('a', { intersection: 'x2' });
    expect(idsOf(stateWith(admit(1), admit(2), call('b'), away, dismiss('n2')))).toEqual(['b']);
  });

  test('are not changed by a priority call', () => {
    const state = stateWith(admit(1), call('a'));
    const priority = { id: 't', intersection: 'x1', group: 'EW', forS: 30 };
    expect(apply(state, { kind: 'priority.call', ...priority })).toBe(state);
  });

  test.each<[Command, RegExp]>([
    [call('a', { group: 'up' }), /^unknown signal group up at x1; valid groups: NS, EW$/],
    [call('a', { intersection: 'x9' }), /^no intersection x9 in this district; it has x1$/],
    [
      { kind: 'priority.call', id: 't', intersection: 'x1', group: 'up', forS: 9 },
      /^unknown signal group up at x1; valid groups: NS, EW$/,
    ],
    [clear('a'), /^no active preemption with id a$/],
  ])('%j is rejected', (command, reason) => {
    const state = stateWith(admit(1));
    const problems = validateCommand(state, command);
    expect(problems).toHaveLength(1);
    expect(problems[0]).toMatch(reason);
    expect(apply(state, command)).toBe(state);
  });
});

describe('the state after an event', () => {
  const entry = { type: 'replica.committed' as const, index: 1, term: 1, command: admit(1) };

  test('is the state that the replica includes in the event', () => {
    const state = stateWith(admit(1));
    expect(applyEventToState(stateWith(), { ...entry, state })).toBe(state);
  });
  test('is computed from the command if the event includes no state', () => {
    expect(applyEventToState(stateWith(), entry)).toEqual(stateWith(admit(1)));
  });
  test('is the restored state if the event is a snapshot', () => {
    const state = stateWith(admit(2));
    expect(
      applyEventToState(stateWith(), { type: 'replica.restored', index: 1, term: 1, state }),
    ).toBe(state);
  });
});
