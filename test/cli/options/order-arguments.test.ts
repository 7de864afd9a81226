/**
 * Tests how `greenwave order` parses its arguments, and its error messages for invalid arguments.
 */
import { expect, test } from 'vitest';
import { parseOrderArguments } from '../../../cli/options/order-arguments.ts';

const read = (line: string) => {
  const args = line.split(' ').filter((arg) => arg !== '');
  const [all, next] = ['--all', '--next'].map((flag) => args.includes(flag));
  const rest = args.filter((arg) => !arg.startsWith('--'));
  return parseOrderArguments(rest, { ...(all && { all }), ...(next && { next }) });
};

test.each([
  ['', { file: undefined }],
  ['town.json', { file: 'town.json' }],
  ['a3 flash', { intersection: 'a3', request: { order: 'flash' }, file: undefined }],
  ['a3 flash town.json', { intersection: 'a3', request: { order: 'flash' }, file: 'town.json' }],
  ['--all dark town.json', { request: { order: 'dark' }, file: 'town.json' }],
  ['a3 stage s2', { intersection: 'a3', request: { order: 'stage', of: 's2' }, file: undefined }],
  [
    'a3 stage --next town.json',
    { intersection: 'a3', request: { order: 'stage' }, file: 'town.json' },
  ],
  [
    'a3 sensor e1 empty town.json',
    { intersection: 'a3', request: { order: 'sensor', of: 'e1', on: false }, file: 'town.json' },
  ],
  [
    'a3 input call:N normal',
    { intersection: 'a3', request: { order: 'input', of: 'call:N' }, file: undefined },
  ],
])('greenwave order %s is parsed', (line, expected) => {
  expect(read(line)).toEqual(expected);
});

test.each([
  ['a3', 'missing order; expected one of flash, dark, fixed, normal, stage, sensor, input, output'],
  ['a3 town.json', 'missing order'],
  ['a3 flsh', 'unknown order flsh; expected one of flash'],
  ['a3 stage town.json', 'stage expects STAGE, then an optional district file, or --next'],
  ['a3 flash --next', '--next can only be used with stage'],
  [
    '--all stage s1',
    'stage applies to a single intersection; specify the intersection and remove --all',
  ],
  ['a3 sensor e1', 'sensor expects SENSOR, then occupied, empty or normal'],
  ['a3 sensor e1 on', 'invalid value "on"; expected one of occupied, empty, normal'],
  ['a3 flash town.json more', 'flash expects an optional district file'],
])('greenwave order %s is rejected', (line, reason) => {
  expect(() => read(line)).toThrow(reason);
});
