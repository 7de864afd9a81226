/** Tests that the merge is commutative, associative and idempotent, on states that histories reach. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { listFileValues } from '../../../../machines/district/commands/file-values.ts';
import { isUndecided, mergesOf } from '../../../../machines/district/commands/merge-records.ts';
import { withSuspended } from '../../../../machines/district/commands/overrides.ts';
import {
  markPlanReleased,
  operatorPlanOf,
} from '../../../../machines/district/commands/plan-ids.ts';
import { mergeValues, toValues } from '../../../../machines/district/registers/register-values.ts';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { buildRetireCommand, intersectionsOf } from '../../../../protocol/district/log/roster.ts';
import { shiftMaximumGreens } from '../../../../simulation/scenarios/maintenance.ts';
import { admit, change, found, merge, recover, run, x1, x2, x3 } from './clusters.ts';

const give = { kind: 'order.give', intersection: 'x1', allowsAbsent: true } as const;
const expire = ({ orders = [] }: State): Command => ({
  kind: 'order.end',
  intersection: 'x1',
  untilMs: orders.find(({ intersection }) => intersection === 'x1')?.untilMs ?? 0,
});

const COMMANDS: ((state: State, k: number) => Command)[] = [
  () => ({ ...give, order: 'dark', alsoAt: ['x2'] }),
  () => ({ ...give, order: 'flash' }),
  () => ({ ...give, order: 'stage', of: 'ns' }),
  (_, k) => ({ ...give, order: 'dark', untilMs: k, forMs: 1, suspends: true }),
  (_, k) => ({ ...give, order: 'flash', untilMs: k, forMs: 1 }),
  expire,
  () => ({ kind: 'order.end', intersection: 'x1' }),
  (state, k) => change(state, x1, k),
  (state, k) => change(state, x2, k),
  (state, k) => ({ kind: 'plan.adopt', plan: buildPlan(state, `p${k}`) }),
  (state) => ({ kind: 'plan.adopt', plan: markPlanReleased(state.plan ?? buildPlan(state, 'p')) }),
  (state) => buildRetireCommand(state, { nodes: [], intersections: ['x2'] }),
  (_, k) => admit(shiftMaximumGreens(x2, k % 2), `board${k}`),
  (state, k) => ({
    kind: 'term.open',
    leader: 'n1',
    origin: { cluster: state.registers?.cluster ?? '', term: (state.registers?.term ?? 0) + k },
  }),
];

const place = fc.nat(2);
const history = fc.array(
  fc.oneof(
    { weight: 3, arbitrary: fc.record({ at: place, command: fc.nat(COMMANDS.length - 1) }) },
    { weight: 1, arbitrary: fc.record({ at: place, from: place }) },
  ),
  { maxLength: 24, size: 'max' },
);

type Steps = typeof history extends fc.Arbitrary<infer T> ? T : never;
type Clusters = [State, State, State];

/** A town, a cluster that was recovered from it, and a board with another file. */
const play = (steps: Steps): Clusters => {
  const town = run(found('town', x1, x2, x3), { ...give, order: 'dark' });
  const states: Clusters = [
    town,
    recover(town, 'recovered'),
    found('board', shiftMaximumGreens(x1, 0.5)),
  ];
  steps.forEach((step, k) => {
    const state = states[step.at] as State;
    states[step.at] =
      'from' in step
        ? merge(state, states[step.from] as State)
        : run(state, COMMANDS[step.command]!(state, k + 1));
  });
  return states;
};

const check = (holds: (states: Clusters) => void) =>
  fc.assert(
    fc.property(history, (steps) => holds(play(steps))),
    { seed: 58, numRuns: 60 },
  );

const valuesOf = (state: State) => [
  ...toValues(state.registers?.records),
  ...listFileValues(state),
];

/** What the street and the operator see. Which of several disputed descriptions is listed first is left out. */
const readBeliefs = (state: State) => ({
  values: mergeValues(toValues(state.registers?.records), []),
  orders: (state.orders ?? [])
    .map((top) =>
      withSuspended(top).map(({ intersection, order, untilMs }) => [intersection, order, untilMs]),
    )
    .sort(),
  descriptions: [
    ...intersectionsOf(state),
    ...mergesOf(state).disputes.map((one) => one.description),
  ]
    .map(digestOf)
    .sort(),
  undecided: ['x1', 'x2'].filter((id) => isUndecided(state, id)),
  plan: operatorPlanOf(state)?.id,
});

test('merging values is commutative, associative and idempotent', () =>
  check((states) => {
    const [a = [], b = [], c = []] = states.map(valuesOf);
    expect(mergeValues(a, b)).toEqual(mergeValues(b, a));
    expect(mergeValues(mergeValues(a, b), c)).toEqual(mergeValues(a, mergeValues(b, c)));
    expect(mergeValues(mergeValues(a, b), b)).toEqual(mergeValues(a, b));
  }));

test('what a district believes depends neither on the direction nor on the order of merges', () =>
  check(([a, b, c]) => {
    expect(readBeliefs(merge(a, b))).toEqual(readBeliefs(merge(b, a)));
    expect(readBeliefs(merge(merge(a, b), c))).toEqual(readBeliefs(merge(a, merge(b, c))));
  }));

test('a state transfer that is repeated changes no belief and raises no new alarm', () =>
  check(([a, b]) => {
    const once = merge(a, b);
    const twice = merge(once, b);
    expect(readBeliefs(twice)).toEqual(readBeliefs(once));
    expect(twice.registers?.conflicts).toEqual(once.registers?.conflicts);
  }));
