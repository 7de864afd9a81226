/**
 * Checks that every reference to the manual leads somewhere: links between pages, both in a Git
 * clone and in the npm package, and paths in comments, messages, systemd units and alert rules.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LAYERS } from '../layers.ts';
import { ROOT } from '../source-text.ts';
import { listFiles, manualPages, readAnchors, readLinks, sourceGuides } from './pages.ts';

/**
 * Paths included in the npm package. Source files are not included, so the documentation must refer
 * to them in code spans instead of links.
 */
const PACKED =
  /^(README|CHANGELOG|CONTRIBUTING|LICENSE)|^(docs|districts|examples|systemd|protocol\/schema)(\/|$)/;

const INDEX = 'docs/README.md';
const TEXT_FILE = /\.(tsx?|m?js|py|md|jsonc?|ya?ml|service|html|sh)$|file$/;
/** Matches `docs/…`, unless it is an import, or continues a URL or a path such as `tools/docs/`. */
const MANUAL_PATH =
  /(?<![\w-]|(?<!greenwave|\.\.)\/)docs\/(?![\w-]+\.ts')[\w/-]*(?:\.\w+)?(?:#[\w-]+)?/g;

const rootFiles = readdirSync(ROOT).filter((name) => TEXT_FILE.test(name));
const pages = [...rootFiles.filter((name) => name.endsWith('.md')), ...manualPages];

const exists = (target: string): boolean => {
  const [path = '', anchor] = target.split('#');
  if (!existsSync(join(ROOT, path))) return false;
  return anchor === undefined || !path.endsWith('.md') || readAnchors(path).includes(anchor);
};

test.each(pages)('every relative link in %s resolves', (page) => {
  expect(readLinks(page).filter((target) => !PACKED.test(target) || !exists(target))).toEqual([]);
});

test.each(sourceGuides)('every relative link in the guide %s resolves', (guide) => {
  expect(readLinks(guide).filter((target) => !exists(target))).toEqual([]);
});

test('the guide to the machines links to files that exist, and names what they contain', () => {
  const guide = 'machines/README.md';
  expect(readLinks(guide).filter((target) => !exists(target))).toEqual([]);
  const source = [...listFiles('machines'), ...listFiles('protocol')]
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(join(ROOT, file), 'utf8'))
    .join('');
  const names = readFileSync(join(ROOT, guide), 'utf8').match(/(?<=`)[\w.]+(?=`[^\]])/g) ?? [];
  const isKnown = (name: string) =>
    source.includes(name) || name.split('.').every((state) => source.includes(` ${state}: {`));
  expect(names.length).toBeGreaterThan(30);
  expect(names.filter((name) => !isKnown(name))).toEqual([]);
});

test('the index links to every page', () => {
  const linked = [INDEX, ...readLinks(INDEX).map((target) => target.split('#')[0])];
  expect(manualPages.length).toBeGreaterThan(30);
  expect(manualPages.filter((page) => !linked.includes(page))).toEqual([]);
});

test('every path and anchor of the manual in sources, units and alert rules exists', () => {
  const folders = [...Object.keys(LAYERS), 'container', 'districts', 'docs', 'examples', 'systemd'];
  const references = [...rootFiles, ...folders.flatMap(listFiles)]
    .filter((file) => TEXT_FILE.test(file) && !file.includes('/node_modules/'))
    .flatMap((file) => {
      const targets = readFileSync(join(ROOT, file), 'utf8').match(MANUAL_PATH) ?? [];
      return targets.map((target) => ({ file, target }));
    });
  for (const start of ['cli/', 'tools/', 'systemd/', 'docs/metrics/alerts.yml']) {
    expect(
      references.some(({ file }) => file.startsWith(start)),
      start,
    ).toBe(true);
  }
  expect(references.filter(({ target }) => !exists(target))).toEqual([]);
});
