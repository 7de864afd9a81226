/** Checks the descriptions of the code against the source tree and the enforced import rules. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LAYERS } from '../layers.ts';
import { ROOT } from '../source-text.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const page = read('docs/design/architecture.md');
const guides = ['formats', 'gateways', 'runtime', 'simulation', 'studies', 'visualizer'].map(
  (folder) => read(`${folder}/README.md`),
);
const codeIn = (text: string): string[] =>
  [...text.matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code);

test('the layer table matches the enforced import rules', () => {
  const rows = [...page.matchAll(/^\| `([a-z-]+)\/` \| .* \|([^|]*)\|$/gm)];
  const shown = rows.map(([, folder = '', imports = '']) => [folder, codeIn(imports).sort()]);
  const allowed = Object.entries(LAYERS).map(([folder, { imports, ports = [] }]) => [
    folder,
    [...imports, ...ports].sort(),
  ]);
  expect(Object.fromEntries(shown)).toEqual(Object.fromEntries(allowed));
});

test('every file and directory that they mention exists', () => {
  const paths = codeIn([page, read('CONTRIBUTING.md'), ...guides].join('\n')).filter((code) =>
    /^[\w-]+\/[\w./-]*$/.test(code),
  );
  expect(paths.length).toBeGreaterThan(40);
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});
