/** Checks that the exports, commands, options and npm scripts of the previous release still exist. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as cluster from '../../library/cluster.ts';
import * as library from '../../library/greenwave.ts';
import { PREVIOUS_RELEASE } from '../../tools/releases/previous-release.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT } from '../source-text.ts';
import { releasedFile } from './releases.ts';

const readReleased = (name: string) =>
  readFileSync(releasedFile(PREVIOUS_RELEASE.commit, name), 'utf8');
const readSource = (path: string) => readFileSync(join(ROOT, path), 'utf8');

const listExportedNames = (source: string): string[] =>
  [...source.matchAll(/^export (?:type )?\{([^}]+)\}|^export (?:type|const) (\w+)/gm)]
    .flatMap(([, list, name = '']) => list?.split(',') ?? [name])
    .map((name) => name.trim().replace(/^(type )?(\w+ as )?/, ''));

/** The exports whose removal has an step in `docs/operate/upgrade.md`. */
const REMOVED = ['modeMachine'];

test.each([
  ['exports.json', Object.keys(library)],
  ['cluster-exports.json', Object.keys(cluster)],
  ['types.json', listExportedNames(readSource('library/greenwave.ts'))],
])('every name of %s is still exported', (file, current) => {
  const names: string[] = JSON.parse(readReleased(file));
  expect(names).not.toEqual([]);
  expect(names.filter((name) => ![...current, ...REMOVED].includes(name))).toEqual([]);
});

/** Keeps the long name and the kind of value: `-o, --output <file>` becomes `--output <>`. */
const normaliseFlags = (flags: string) => flags.replace(/^-\w, |(?<=[<[]).*(?=[>\]])/g, '');

test('every command still accepts its options', () => {
  const released: { name: string; options: string[] }[] = JSON.parse(readReleased('commands.json'));
  expect(released.length).toBeGreaterThan(40);
  const missing = released.flatMap(({ name, options }) => {
    const command = commands.find((one) => one.name() === name);
    if (!command) return [name];
    const accepted = command.options.map(({ flags }) => normaliseFlags(flags));
    return options
      .filter((flags) => !accepted.includes(normaliseFlags(flags)))
      .map((flags) => `${name} ${flags}`);
  });
  expect(missing).toEqual([]);
});

test('every npm script of the manual still exists', () => {
  const { scripts } = JSON.parse(readSource('package.json'));
  const names = readReleased('scripts.txt').trim().split(/\s+/);
  expect(names.filter((name) => !(name in scripts))).toEqual([]);
});
