/** In SUMO, Greenwave's clearances last as many steps as those of SUMO's own controllers. */
import { expect, test } from 'vitest';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { StepLamps } from '../../../../studies/drive/simulator/step-lamps.ts';
import { crossroads } from '../../../machines/signals/signal-control/two-stage-intersection.ts';

const COLOURS = { G: 'green', y: 'amber', r: 'red' } as const;

/** Takes and returns the lamps of `a` and `b` in each second, such as "Gr yr". */
const show = (amberS: number, redClearanceS: number, sampled: string): string => {
  const groups = crossroads.groups.map((group) => ({ ...group, amberS, redClearanceS }));
  const lamps = new StepLamps({ ...crossroads, groups });
  const colours = new Map(Object.entries(COLOURS));
  const letters = new Map<string, string>(
    colours.entries().map(([letter, lamp]) => [lamp, letter]),
  );
  const toLamps = ([a = '', b = '']: string): Lamps => ({
    a: colours.get(a) ?? 'dark',
    b: colours.get(b) ?? 'dark',
  });
  return sampled
    .split(' ')
    .map((step, k) => Object.values(lamps.show(toLamps(step), 1000 * k)))
    .map((shown) => shown.map((lamp) => letters.get(lamp)).join(''))
    .join(' ');
};

test.each([
  ['whole seconds stay', 3, 2, 'Gr yr yr yr rr rr rG rG', 'Gr yr yr yr rr rr rG rG'],
  ['an amber is rounded up', 3.5, 1.5, 'Gr yr yr yr rr rr rG rG', 'Gr yr yr yr yr rr rG rG'],
  ['an intergreen is rounded up', 3.5, 2, 'Gr yr yr yr rr rr rG rG', 'Gr yr yr yr yr rr rr rG'],
  ['rounded times stay', 3.5, 2, 'Gr yr yr yr yr rr rr rG', 'Gr yr yr yr yr rr rr rG'],
  ['no change waits for two steps', 3, 2, 'Gr yr rr rr rG rG', 'Gr yr yr rr rr rG'],
])('%s', (_, amberS, redClearanceS, sampled, shown) => {
  expect(show(amberS, redClearanceS, sampled)).toBe(shown);
});
