/**
 * Checks that the commands, arguments, options and npm scripts of release 0.1 are still accepted.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { commands } from '../cli/all-commands.ts';
import { ROOT } from '../source-text.ts';

interface Argument {
  readonly name: string;
  readonly required: boolean;
  readonly variadic: boolean;
}
interface Released {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly arguments: readonly Argument[];
  readonly options: readonly string[];
  readonly commands: readonly Released[];
}

const released = JSON.parse(readFileSync(new URL('commands.json', import.meta.url), 'utf8')) as {
  readonly commands: readonly Released[];
  readonly scripts: readonly string[];
};

/**
 * Parses an option's flags into its names and whether its value is required, optional or absent.
 */
const parseFlags = (flags: string) => ({
  names: flags.match(/(?<!\w)--?[\w-]+/g) ?? [],
  value: /<.+>/.test(flags) ? 'required' : /\[.+\]/.test(flags) ? 'optional' : 'none',
});

const findIncompatibilities = (current: Command, { name, ...old }: Released): string[] => {
  const forms = current.options.map(({ flags }) => parseFlags(flags));
  const options = old.options.filter((flags) => {
    const { names, value } = parseFlags(flags);
    return !forms.some(
      (form) =>
        names.every((one) => (form.names as readonly string[]).includes(one)) &&
        (form.value === value || form.value === 'optional'),
    );
  });
  const given = current.registeredArguments;
  const acceptsArguments = old.arguments.every(
    ({ required, variadic }, k) =>
      given[k] !== undefined && (!given[k].required || required) && given[k].variadic === variadic,
  );
  const inner = old.commands.flatMap((one) => {
    const found = current.commands.find((command) => command.name() === one.name);
    return found ? findIncompatibilities(found, one) : [`${name} ${one.name}`];
  });
  const aliases = old.aliases.filter((alias) => !current.aliases().includes(alias));
  const problems = [
    ...options,
    ...aliases,
    ...(acceptsArguments ? [] : ['incompatible arguments']),
  ];
  return [...problems.map((problem) => `${name}: ${problem}`), ...inner];
};

test.each(released.commands)(
  'greenwave $name accepts the arguments and options of release 0.1',
  (old) => {
    const current = commands.find((command) => command.name() === old.name);
    expect(current).toBeDefined();
    expect(findIncompatibilities(current as Command, old)).toEqual([]);
  },
);

test('every npm script of release 0.1 still exists', () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  expect(released.scripts.length).toBeGreaterThan(30);
  expect(released.scripts.filter((name) => scripts[name] === undefined)).toEqual([]);
});
