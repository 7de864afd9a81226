/** The next green waits only for vehicles inside the intersection that conflict with it. */
import { expect, test } from 'vitest';
import { controllerStateOf } from '../../../../machines/signals/signal-control/phases-context.ts';
import { delayForClearance } from '../../../../machines/signals/signal-control/stages/clearance-hold.ts';
import {
  changeStage,
  startStage,
} from '../../../../machines/signals/signal-control/stages/stage-change.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { fromStages, vehicles } from './dual-ring.ts';
import { startController } from './two-stage-intersection.ts';

const intersection = fromStages(
  ['far', 'near', 'side', 'apart', 'turn', 'slip', 'right', 'left', 'merge'].map((id) =>
    vehicles(id),
  ),
  {
    stages: [
      'far+near+apart+(turn)+(slip)+(right)+(merge)',
      'far+side+(slip)+(right)+(merge)+(left)',
    ],
  },
  {
    conflicts: [['near', 'side']],
    yields: [
      ['left', 'right'],
      ['merge', 'side'],
    ],
  },
);

const isHeldFor = (insideGroups: string[] | undefined): boolean => {
  const [from, to] = intersection.stages as [Stage, Stage];
  const { next } = changeStage(intersection, startStage(intersection, from, 0), to, {
    atMs: 20_000,
  });
  const at = next.fromMs - 500;
  const state = controllerStateOf(startController(intersection).snapshot.context, at);
  if (!state) throw new Error('the controller has no intersection');
  const update = { inside: 1, stepS: 1, at, ...(insideGroups && { insideGroups }) };
  return delayForClearance(state, { ...next, untilMs: next.fromMs + 5000 }, update) !== null;
};

test.each([
  ['a conflicting group', ['near']],
  ['one of two groups, of which one conflicts', ['far', 'near']],
  ['a permissive turn that has ended', ['turn']],
  ['a permissive green that continues and yields to a starting group', ['merge']],
  ['a group that the file does not have', ['tram']],
  ['an unknown group', undefined],
])('the next green waits for a vehicle of %s', (_, groups) => {
  expect(isHeldFor(groups)).toBe(true);
});

test.each([
  ['a protected green that continues', ['far']],
  ['a permissive green that continues and yields to no starting group', ['slip']],
  ['a permissive green that continues, and to which a starting group yields', ['right']],
  ['a green that has ended and conflicts with no starting group', ['apart']],
])('the next green does not wait for a vehicle of %s', (_, groups) => {
  expect(isHeldFor(groups)).toBe(false);
});

test('a green that starts before the rest of its stage waits too, and uses up the hold', () => {
  const staggered = fromStages(
    ['turn', 'right', 'side'].map((id) => vehicles(id)),
    { stages: ['(turn)', 'right+side'] },
    { intergreensS: { turn: { right: 4, side: 8 } } },
  );
  const [from, to] = staggered.stages as [Stage, Stage];
  const { next } = changeStage(staggered, startStage(staggered, from, 0), to, { atMs: 20_000 });
  const at = 23_500;
  const state = controllerStateOf(startController(staggered).snapshot.context, at);
  const update = { inside: 1, insideGroups: ['turn'], stepS: 1, at };
  const held = state && delayForClearance(state, { ...next, untilMs: 40_000 }, update);
  expect(held?.times['right']?.at(-1)?.fromMs).toBe(24_700);
  expect(held).toMatchObject({ fromMs: 28_000, postponedMs: 700 });
});
