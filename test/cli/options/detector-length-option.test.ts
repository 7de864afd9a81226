/** Tests the parser of `greenwave ntcip --detector-length`. */
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { detectorLengthOption } from '../../../cli/options/detector-length-option.ts';

const parse = (...values: string[]): unknown =>
  new Command()
    .exitOverride()
    .configureOutput({ writeErr: () => {} })
    .addOption(detectorLengthOption())
    .parse(
      values.map((value) => `--detector-length=${value}`),
      { from: 'user' },
    )
    .getOptionValue('detectorLength');

test('takes metres and feet, in a list or in repeated options', () => {
  expect(parse('3=6 FT, 50ft', '12=2,7 = 2.5m')).toEqual(
    new Map<string | number, number>([
      ['stopLine', 15.24],
      [3, 1.83],
      [12, 2],
      [7, 2.5],
    ]),
  );
});

test.each([
  ['15,2', 'Write decimals with a point'],
  ['3=2,03=4', 'Detector 3 has two lengths'],
  ...['0', '-2', '201', '5yd', '3=', '=2', 'a=2'].map((text) => [
    text,
    `"${text}" must be a length`,
  ]),
])('rejects %s', (text, message) => {
  expect(() => parse(text)).toThrow(message);
});
