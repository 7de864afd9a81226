/** Tests that the replicated state accepts only leases that keep the intergreen matrix. */
import { expect, test } from 'vitest';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import type { Grant } from '../../../../protocol/district/log/right-of-way.ts';
import {
  BOUND_MS,
  crossing,
  interval,
  NODES,
  replicatedState,
  timescale,
  timing,
} from '../../signals/shared-intersection/four-node-intersection.ts';

/** Amber and red clearance take 4 s, so N needs a gap of 5 s before E, and none before W. */
const intersection = { ...crossing, intergreensS: { N: { E: 9, W: 3 } } };
const withMatrix = (state: State): State => ({
  ...state,
  members: state.members.map((member) => ({ ...member, intersection })),
});
const held = replicatedState({ intervals: [interval(0, 10_000)] });
const CLEAR_MS = 10_000 + 2 * BOUND_MS;

const lease = (group: string, fromMs: number, untilMs = fromMs + 9_000): Grant => ({
  group,
  permissive: false,
  fromMs,
  untilMs,
});
const grant = (grants: Grant[], { nowMs = 1_000, term = 1 } = {}): Command => ({
  kind: 'right.grant',
  intersection: 'x1',
  term,
  nowMs,
  present: NODES.map((node) => ({ node, sinceMs: nowMs })),
  last: { stage: 'ew', fromMs: 0, greenUntilMs: 0, plannedMs: 0 },
  grants,
});
const accepts = (state: State, command: Command) => validateCommand(state, command).length === 0;

test.each([
  ['a longer entry adds its excess', withMatrix(held), 'E', CLEAR_MS + 5_000],
  ['a shorter entry never lets leases overlap', withMatrix(held), 'W', CLEAR_MS],
  ['a file without a matrix needs only the clock bounds', held, 'E', CLEAR_MS],
])('%s', (_, state, group, firstMs) => {
  expect(accepts(state, grant([lease(group, firstMs - 1)]))).toBe(false);
  expect(accepts(state, grant([lease(group, firstMs)]))).toBe(true);
});

test('the gap applies within one command, and to an extension towards a later lease', () => {
  const both = (fromMs: number) => grant([lease('N', 1_000, 10_000), lease('E', fromMs)]);
  const empty = withMatrix(replicatedState());
  expect(accepts(empty, both(CLEAR_MS + 4_999))).toBe(false);
  const state = apply(empty, both(CLEAR_MS + 6_000));
  expect(accepts(state, grant([lease('N', 1_000, 11_000)]))).toBe(true);
  expect(accepts(state, grant([lease('N', 1_000, 11_001)]))).toBe(false);
});

test('an expired lease still counts after another grant', () => {
  const state = apply(withMatrix(held), grant([lease('W', 12_000)], { nowMs: 12_000 }));
  expect(accepts(state, grant([lease('E', 13_000)], { nowMs: 13_000 }))).toBe(false);
});

test('the gap applies to the lease of an earlier leader', () => {
  const timescales = [timescale(1), timescale(2, 1_000, [{ term: 1, boundMs: 0 }])];
  const state = withMatrix({ ...held, timescales });
  expect(accepts(state, grant([lease('E', CLEAR_MS + 5_000)], { term: 2 }))).toBe(false);
  expect(accepts(state, grant([lease('E', CLEAR_MS + 5_100)], { term: 2 }))).toBe(true);
});

test('the gap must end within the horizon, because another cluster may take over then', () => {
  const until = (untilMs: number) => grant([lease('N', 1_000, untilMs)]);
  const latestMs = 1_000 + timing.rightHorizonMs - 5_000;
  expect(accepts(withMatrix(replicatedState()), until(latestMs))).toBe(true);
  expect(accepts(withMatrix(replicatedState()), until(latestMs + 1))).toBe(false);
});
