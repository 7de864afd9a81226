/** Checks that every option that takes a duration accepts units. */
import type { Command, Option } from 'commander';
import { expect, test } from 'vitest';
import { parseDuration } from '../../../protocol/time-span.ts';
import { commands } from '../all-commands.ts';

const listOptions = (command: Command): { name: string; option: Option }[] => [
  ...command.options.map((option) => ({ name: `${command.name()} ${option.flags}`, option })),
  ...command.commands.flatMap(listOptions),
];
const options = commands.flatMap(listOptions);

const parse = (option: Option, text: string): unknown =>
  option.parseArg?.(text, option.defaultValue);

/** For each kind of option, a bare value and its equivalents. The first match applies. */
const FORMS: [RegExp, string, ...string[]][] = [
  [/<ms>/, '120', '0.12s', '0.002m'],
  [/<minutes>|--minutes/, '15', '15m', '900s', '0.25h'],
  [/<hours>|--hours/, '2', '2h', '120m'],
  [/--yellow-red-latency/, '1.5', '1.5s', '1500ms'],
  [/<(s|seconds)>/, '30', '30s', '0.5m', '30000ms'],
  [/--cycle <range>|--span/, '60..120', '1m..2m'],
  [/plan --(offset|split)/, 'x:a=120', 'x:a=2m'],
  [/modifier/, 'loops,latency=0.5', 'loops,latency=500ms'],
];

// `import` parses its times in its action.
const cases = options.flatMap(({ name, option }) => {
  const [, bare, ...others] = FORMS.find(([pattern]) => pattern.test(name)) ?? [];
  return bare === undefined || name.startsWith('import ') ? [] : [{ name, option, bare, others }];
});

test('the duration options are found', () => {
  expect(cases.length).toBeGreaterThan(40);
});

test.each(cases)(
  '$name accepts units, and a bare number keeps its unit',
  ({ option, bare, others }) => {
    const value = parse(option, bare);
    if (typeof value !== 'object') expect(`${value}`).toBe(bare);
    for (const text of others) expect(parse(option, text)).toEqual(value);
    expect(() => parse(option, `${bare}w`)).toThrow();
  },
);

test('a conversion has no rounding error', () => {
  expect(parseDuration('1.1h', 's')).toBe(3960);
});

test.each(['', ' ', 'm', '2M', '-2m', '1h30', '1.2.3s', '2constructor'])(
  '"%s" is not a duration',
  (text) => {
    expect(parseDuration(text, 's')).toBeNaN();
  },
);
