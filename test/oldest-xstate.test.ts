/**
 * `greenwave/cluster` runs on a project's XState, so a node's code may use nothing that the oldest
 * supported version lacks. `test/programs/oldest-xstate.ci.test.ts` runs it on that version.
 */
import { expect, test } from 'vitest';
import * as oldest from 'xstate-oldest';
import { readFolder } from './source-text.ts';

const sources = ['machines', 'actors', 'runtime'].flatMap(readFolder);

test('a node imports only what XState 5.19.0 exports', () => {
  const imports = sources.flatMap(({ path, code }) =>
    [...code.matchAll(/import \{([^}]*)\} from 'xstate'/g)]
      .flatMap(([, names = '']) => names.split(','))
      .map((name) => ({ path, name: name.trim().split(' ')[0] ?? '' })),
  );
  expect(imports.map(({ name }) => name)).toContain('setup');
  expect(imports.filter(({ name }) => !(name in oldest || /^(type)?$/.test(name)))).toEqual([]);
});

test.each([
  ['an entry point other than `xstate`', /from 'xstate\//],
  [
    'a helper of `setup`',
    /\.(createAction|createStateConfig|extend)\(|[sS]etup\.(?!createMachine)\w+\(/,
  ],
  ['a wildcard in `assertEvent`', /assertEvent\([^)]*\*'/],
  ['a route or `maxIterations`', /\broute: \{\}|xstate\.route|\bmaxIterations\b/],
  ['`actor.select` or `system.getAll`', /[aA]ctor\.select\(|system\.getAll\(/],
])('no code of a node uses %s', (_, pattern) => {
  const users = sources.filter(({ code }) => code.includes("'xstate") && pattern.test(code));
  expect(users.map(({ path }) => path)).toEqual([]);
});
