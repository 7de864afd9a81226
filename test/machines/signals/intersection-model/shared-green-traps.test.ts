/** A far-side turn on the circular green of its approach is not trapped by an oncoming near-side turn. */
import { expect, test } from 'vitest';
import { createGreenTimes } from '../../../../machines/signals/intersection-model/green-times.ts';
import { transition } from '../../../../machines/signals/intersection-model/transition.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { fromStages, vehicles } from '../signal-control/dual-ring.ts';

const move = (link: number, from: string, to: string, direction: 's' | 'l' | 'r') => ({
  link,
  from: `${from}_${direction === 'l' ? 1 : 0}`,
  to: `${to}_0`,
  direction,
});

/** The right turn from the north has an arrow beside the left turn from the west. */
const listEnding = (southTurn: 'l' | 'r', keepsAcceptedTraps: boolean) => {
  const exit = southTurn === 'l' ? 'toW' : 'toE';
  const intersection = fromStages(
    [
      vehicles('S', { movements: [move(0, 'S', 'toN', 's'), move(1, 'S', exit, southTurn)] }),
      vehicles('N', { movements: [move(2, 'N', 'toS', 's')] }),
      vehicles('N-r', { movements: [move(3, 'N', 'toW', 'r')] }),
      vehicles('W-l', { movements: [move(4, 'W', 'toN', 'l'), move(5, 'W', 'toS', 'r')] }),
    ],
    { stages: ['S+N+(N-r)', 'W-l+N-r'] },
    {
      yields: [
        ['N-r', 'S'],
        ['N-r', 'N'],
      ],
      opposing: [],
    },
  );
  const [from, to] = intersection.stages as [Stage, Stage];
  const before = createGreenTimes(intersection, from, -60_000);
  return [...transition(intersection, before, to, { atMs: 0, keepsAcceptedTraps }).ending].sort();
};

test('the oncoming right turn gets its amber with the left turn that waits for it', () => {
  expect(listEnding('l', false)).toEqual(['N', 'N-r', 'S']);
});

test('the right turn goes on if nobody turns left into its street', () => {
  expect(listEnding('r', false)).toEqual(['N', 'S']);
});

test('the configured sequence keeps no trap that the file has not accepted', () => {
  expect(listEnding('l', true)).toEqual(['N', 'N-r', 'S']);
});

test('oncoming traffic starts only after the amber of a turn whose end is already scheduled', () => {
  const intersection = fromStages(
    [
      vehicles('S', { amberS: 4, movements: [move(0, 'S', 'N', 's'), move(1, 'S', 'W', 'l')] }),
      vehicles('N', { movements: [move(2, 'N', 'S', 's')] }),
    ],
    { stages: ['S+N'] },
  );
  const ending = { lamp: 'green', fromMs: -60_000, untilMs: 10_000, sinceMs: -60_000 } as const;
  const wanted = { id: 'north', green: ['N'] };
  const { times } = transition(intersection, { S: [ending], N: [] }, wanted, { atMs: 0 });
  expect(times['N']).toMatchObject([{ fromMs: 14_000 }]);
});
