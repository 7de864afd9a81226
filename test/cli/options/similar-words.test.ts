/** Tests which similar options are suggested for an unknown option. */
import { expect, test } from 'vitest';
import { upCommand } from '../../../cli/commands/up.ts';
import { findSimilarOptions } from '../../../cli/options/similar-words.ts';

const options = upCommand
  .createHelp()
  .visibleOptions(upCommand)
  .flatMap(({ long }) => long ?? []);

test.each([
  ['--port', ['--page-port']],
  ['--page', ['--page-port']],
  ['--ui', ['--no-ui']],
  ['--keyfile', ['--key-file']],
  ['--demnad', ['--demand']],
  ['--sed', ['--seed']],
  ['--folder', []],
  ['--keep', []],
])('the suggestions for %s in `greenwave up` are %j', (typed, meant) => {
  expect(findSimilarOptions(typed, options).sort()).toEqual([...meant].sort());
});
