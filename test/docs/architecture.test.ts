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

test('the layer table lists the layers of the enforced import rules', () => {
  const folders = [...page.matchAll(/^\| `([a-z-]+)\/` \|/gm)].map(([, folder]) => folder);
  expect(folders.sort()).toEqual(Object.keys(LAYERS).sort());
});

test('every arrow of the layer diagram is an import that the rules allow', () => {
  const [, diagram = ''] = /flowchart TB\n([^`]*)/.exec(page) ?? [];
  const arrows = diagram.split('\n').flatMap((line) => {
    const steps = line.split('-->').map((step) => step.trim().split(' & '));
    return steps.slice(1).flatMap((targets, k) => targets.map((to) => ({ sources: steps[k], to })));
  });
  expect(arrows.length).toBeGreaterThan(10);
  for (const { sources = [], to } of arrows) {
    for (const from of sources) {
      const { imports = [], ports = [] } = LAYERS[from] ?? {};
      expect([...imports, ...ports.map((port) => port.split('/')[0])], from).toContain(to);
    }
  }
});

test('every file and directory that they mention exists', () => {
  const paths = codeIn([page, read('CONTRIBUTING.md'), ...guides].join('\n')).filter((code) =>
    /^[\w-]+\/[\w./-]*$/.test(code),
  );
  expect(paths.length).toBeGreaterThan(40);
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});
