/** How `greenwave order` reads its words, and what it says of those that make no sense. */
import { expect, test } from 'vitest';
import { readOrderWords } from '../../../cli/options/order-words.ts';
import { shippedDistrict } from '../../../runtime/files/district-file.ts';

const read = (line: string) => {
  const words = line.split(' ').filter((word) => word !== '');
  const [all, next] = ['--all', '--next'].map((flag) => words.includes(flag));
  const rest = words.filter((word) => !word.startsWith('--'));
  return readOrderWords(rest, { ...(all && { all }), ...(next && { next }) });
};

test.each([
  ['', { file: shippedDistrict }],
  ['town.json', { file: 'town.json' }],
  ['a3 flash', { intersection: 'a3', wish: { order: 'flash' }, file: shippedDistrict }],
  ['a3 flash town.json', { intersection: 'a3', wish: { order: 'flash' }, file: 'town.json' }],
  ['--all dark town.json', { wish: { order: 'dark' }, file: 'town.json' }],
  [
    'a3 stage s2',
    { intersection: 'a3', wish: { order: 'stage', of: 's2' }, file: shippedDistrict },
  ],
  [
    'a3 stage --next town.json',
    { intersection: 'a3', wish: { order: 'stage' }, file: 'town.json' },
  ],
  [
    'a3 sensor e1 empty town.json',
    { intersection: 'a3', wish: { order: 'sensor', of: 'e1', on: false }, file: 'town.json' },
  ],
  [
    'a3 input call:N normal',
    { intersection: 'a3', wish: { order: 'input', of: 'call:N' }, file: shippedDistrict },
  ],
])('greenwave order %s', (line, expected) => {
  expect(read(line)).toEqual(expected);
});

test.each([
  ['a3', 'say what it is to do: one of flash, dark, fixed, normal, stage, sensor, input, output'],
  ['a3 town.json', 'say what it is to do'],
  ['a3 flsh', 'there is no order flsh: one of flash'],
  ['a3 stage town.json', 'after stage come STAGE, then the district file if need be, or --next'],
  ['a3 flash --next', '--next goes with stage alone'],
  ['--all stage s1', 'stage is for one intersection: name it, and leave out --all'],
  ['a3 sensor e1', 'after sensor come SENSOR, then occupied, empty or normal'],
  ['a3 sensor e1 on', '"on" is none of occupied, empty, normal'],
  ['a3 flash town.json more', 'after flash come the district file if need be'],
])('greenwave order %s is refused', (line, reason) => {
  expect(() => read(line)).toThrow(reason);
});
