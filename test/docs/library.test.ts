/**
 * Checks that every library call in the documentation is part of a program that
 * `test/programs/package.ci.test.ts` compiles and runs against the installed package.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as library from '../../library/greenwave.ts';
import { ROOT } from '../source-text.ts';
import { blocksOf } from './blocks.ts';
import { LIBRARY_PAGES, libraryExamples, libraryText } from './library-examples.ts';
import { manualPages } from './pages.ts';

const projectSources = readdirSync(join(ROOT, 'examples/project'))
  .filter((file) => file.endsWith('.ts'))
  .map((file) => readFileSync(join(ROOT, 'examples/project', file), 'utf8'));
/** `test/programs/package.ci.test.ts` compiles and runs the first block of each. */
const tutorialSources = ['docs/start/first-cluster.md', 'docs/start/first-worker.md'].map(
  (page) => blocksOf(page, 'ts')[0],
);
const testedSources = [
  ...libraryExamples.map(({ source }) => source),
  ...projectSources,
  ...tutorialSources,
  // `test/e2e/scheduler-tutorial.ci.test.ts` runs them.
  ...blocksOf('docs/start/replicated-scheduler.md', 'js'),
  // `test/e2e/replicated-actor.ci.test.ts` runs it.
  blocksOf('docs/reference/replicated-actor.md', 'js')[0],
];

test("every code block that imports 'greenwave' is a tested program", () => {
  const blocks = manualPages
    .flatMap((page) => blocksOf(page, '(?:ts|js)'))
    .filter((block) => /from 'greenwave(\/cluster)?'/.test(block));
  expect(blocks.length).toBeGreaterThan(8);
  expect(blocks.filter((block) => !testedSources.includes(block))).toEqual([]);
});

test("every code block of the library's pages is a tested program", () => {
  expect(LIBRARY_PAGES.flatMap((page) => blocksOf(page, '(?:ts|js)'))).toEqual(
    libraryExamples.map(({ source }) => source),
  );
});

test('every export and method that those pages mention is used in a tested program', () => {
  const prose = libraryText.replace(/^```[\s\S]*?^```$/gm, '');
  const spans = [...prose.matchAll(/`([^`]+)`/g)].map(([, span = '']) => span);
  const exported = spans.filter((span) => Object.hasOwn(library, span));
  const calls = spans.flatMap((span) => span.match(/\.?\w+\(/g) ?? []);
  expect(exported).toContain('runLamps');
  expect(calls).toContain('.survey(');
  const code = testedSources.join('\n').replace(/^import [^;]*;$/gm, '');
  expect([...exported, ...calls].filter((name) => !code.includes(name))).toEqual([]);
});
