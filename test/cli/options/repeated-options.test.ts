/** An option that takes one value keeps its last and warns. One that collects values does not warn. */
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { DocumentedCommand } from '../../../cli/options/documented-command.ts';
import { warnOfRepeatedOptions } from '../../../cli/options/repeated-options.ts';
import { commands } from '../all-commands.ts';

/** Other test files share the commands, so this parses with a copy. */
const parse = (name: string, args: string) => {
  const options = commands.find((one) => one.name() === name)?.options ?? [];
  const command = new DocumentedCommand(name).addOptions(options);
  const program = new Command().addCommand(command.exitOverride());
  const warnings: string[] = [];
  warnOfRepeatedOptions(program, (message) => warnings.push(message));
  program.parse([name, ...args.split(' ')], { from: 'user' });
  return { flags: warnings.map((text) => text.split(' ')[0]), values: command.opts() };
};

test.each([
  ['retime', '-o a --output b -o c', '--output', { output: 'c' }],
  ['retime', '--min-green 5 --min-green 5', '--min-green', { minGreen: 5 }],
  ['retime', '--cycle 60..90 --cycle=100', '--cycle', { cycle: { minS: 100, maxS: 100 } }],
  ['drive', '--seeds 1..2 --seeds 3..4', '--seeds', { seeds: [3, 4] }],
])('%s %s keeps the last value, and warns once', (name, args, flag, values) => {
  expect(parse(name, args)).toMatchObject({ flags: [flag], values });
});

test.each([
  ['retime', '--counts a --counts b --counts a', { counts: ['a', 'b', 'a'] }],
  ['retime', '--signals 1,2 --signals 3 --street A', { signals: ['1', '2', '3'] }],
  ['retime', '--json --json --cycle 90', { json: true }],
  ['scenario', '--days tue --days wed,thu', { days: ['tue', 'wed', 'thu'] }],
])('%s %s keeps every value, and does not warn', (name, args, values) => {
  expect(parse(name, args)).toMatchObject({ flags: [], values });
});
