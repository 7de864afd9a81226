/** Two operators who start from the same value do not overwrite each other. */
import { expect, test } from 'vitest';
import { deriveFrom } from '../../../machines/district/proposals/derived-commands.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import { applyPlanChanges } from '../../../machines/signals/coordination/plan-changes.ts';
import { assert } from '../../../protocol/assert.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { startDistrict } from './order-district.ts';

/** Builds the command of the operator with the given number. */
type Build = (state: State, operator: number, timing: Timing) => Command;

const changeOffset = (state: State, operator: number) => {
  const intersections = intersectionsOf(state);
  assert(state.plan !== undefined, 'a plan is active');
  const offsets = [{ intersection: intersections[operator]?.id ?? '', offsetS: 3.5 }];
  const plan = applyPlanChanges(state.plan, { offsets, splits: [] }, intersections);
  return { kind: 'plan.adopt', plan } as const;
};

const deriveOffset: Build = (state, operator) => ({
  ...changeOffset(state, operator),
  ...deriveFrom(state.plan),
});

const deriveTimetable: Build = (state, operator) => ({
  kind: 'timetable.set',
  timetable: { week: Array(7).fill(1), tables: [{ number: 1, switches: [{ minute: operator }] }] },
  ...deriveFrom(state.timetable),
});

const deriveDescription: Build = ({ members: [member] }, operator) => {
  assert(member?.intersection !== undefined, 'a member serves an intersection');
  const { node, store, intersection } = member;
  return {
    kind: 'district.admit',
    node,
    store,
    intersection: { ...intersection, position: [operator, 77] },
    links: [],
    change: { id: `change-${operator}`, from: digestOf(intersection) },
  };
};

const deriveContract: Build = (_, operator, from) => ({
  kind: 'contract.prepare',
  from,
  to: { ...from, retryMs: from.retryMs + 10 * (operator + 1) },
});

/** Both commands reach the leader before either is committed. */
const submitTogether = async (build: Build) => {
  const { city, leader, state, pass } = await startDistrict(3);
  const outcomes: string[] = [];
  for (const operator of [0, 1]) {
    city.node(leader()).submit(build(state(), operator, city.district.timing), (result) => {
      outcomes[operator] = result.outcome === 'refused' ? result.problems.join() : result.outcome;
    });
  }
  await pass(1_000);
  return { outcomes, state: state() };
};

test.each<[string, Build, RegExp]>([
  ['plan', deriveOffset, /the plan was changed meanwhile/],
  ['timetable', deriveTimetable, /the timetable was changed meanwhile/],
  ['description', deriveDescription, /was changed meanwhile/],
  ['contract', deriveContract, /another configuration change is in progress/],
])('the second of two simultaneous changes of the %s is refused', async (_, build, reason) => {
  const { outcomes } = await submitTogether(build);
  expect(outcomes).toEqual(['committed', expect.stringMatching(reason)]);
});

test.each<[string, Build]>([
  ['make the same change', (state, _, timing) => deriveOffset(state, 0, timing)],
  ['use an earlier release', changeOffset],
])('operators who %s are not refused', async (_, build) => {
  expect((await submitTogether(build)).outcomes).toEqual(['committed', 'committed']);
});

test('an entry with an outdated base is applied, as on the members of earlier releases', async () => {
  const { state } = await submitTogether(deriveOffset);
  const command = { ...changeOffset(state, 1), ...deriveFrom(undefined) };
  expect(apply(state, command).plan).toEqual(command.plan);
});
