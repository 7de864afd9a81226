/** Checks that renamed options keep their former names, which the help omits. */
import { expect, test } from 'vitest';
import { DocumentedCommand } from '../../../cli/options/documented-command.ts';
import { commands } from '../all-commands.ts';

test.each([
  ['--detection', '--sense', ['loops']],
  ['--max-intersections', '--most', ['4']],
  ['--no-ui', '--no-page', []],
  ['--partitioned', '--apart', []],
  ['--scenario-root', '--reach', ['folder']],
])('%s has the hidden alias %s', (name, former, values) => {
  const owners = commands.filter(({ options }) => options.some(({ long }) => long === name));
  expect(owners).not.toEqual([]);
  for (const owner of owners) {
    // Other test files share the commands, so parse with a copy.
    const parse = (...flags: string[]) =>
      new DocumentedCommand()
        .addOptions(owner.options.filter(({ long }) => long === name))
        .exitOverride()
        .parse(
          flags.flatMap((flag) => [flag, ...values]),
          { from: 'user' },
        )
        .opts();
    expect(parse(name)).not.toEqual(parse());
    expect(parse(former)).toEqual(parse(name));
    expect(parse(former, name)).toEqual(parse(name, name));
    expect(owner.helpInformation()).not.toContain(former);
  }
});
