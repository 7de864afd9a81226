/** Checks that tools/README.md justifies every dependency and lists no other packages. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const read = (name: string) =>
  readFileSync(fileURLToPath(new URL(`../${name}`, import.meta.url)), 'utf8');

test('tools/README.md lists exactly the dependencies of package.json, each with a reason', () => {
  const { dependencies, devDependencies } = JSON.parse(read('package.json')) as Record<
    'dependencies' | 'devDependencies',
    Record<string, string>
  >;
  const [, table = ''] = read('tools/README.md').split('## Dependencies');
  const rows = [...table.matchAll(/^\| ([^|]+) \| ([^|]+) \|$/gm)].slice(1);
  const documented = rows
    .filter(([, , reason = '']) => reason.trim().length > 5)
    .flatMap(([, names = '']) => names.split(',').map((name) => name.trim()));
  const known = [...Object.keys(dependencies), ...Object.keys(devDependencies)];
  // An `@types` package needs no separate justification.
  const expected = known.filter((name) => !name.startsWith('@types/'));
  expect([...documented].sort()).toEqual([...expected].sort());
});
