/** Checks that every export, command, option and npm script of earlier releases still exists. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import * as cluster from '../../library/cluster.ts';
import * as library from '../../library/greenwave.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT } from '../source-text.ts';
import { RELEASES, releasedFile } from './releases.ts';

const exportedNames = (source: string): string[] =>
  [...source.matchAll(/^export (?:type )?\{([^}]+)\}|^export (?:type|const) (\w+)/gm)]
    .flatMap(([, list, name = '']) => list?.split(',') ?? [name])
    .map((name) => name.trim().replace(/^\w+ as /, ''))
    .filter((name) => name !== '');

const readSource = (path: string) => readFileSync(join(ROOT, path), 'utf8');

describe.each(RELEASES)('release $release', ({ release }) => {
  const read = (name: string) => readFileSync(releasedFile(release, name), 'utf8');

  test('its exported values still exist', () => {
    const names: string[] = JSON.parse(read('exports.json'));
    expect(names.length).toBeGreaterThan(40);
    expect(names.filter((name) => !(name in library))).toEqual([]);
  });

  test('its exported types still exist', () => {
    const names = exportedNames(read('greenwave.d.ts'));
    const current = ['library/greenwave.ts', 'library/deprecated.ts']
      .map(readSource)
      .flatMap(exportedNames);
    expect(names.length).toBeGreaterThan(100);
    expect(names.filter((name) => !current.includes(name))).toEqual([]);
  });

  test('its commands still accept their options', () => {
    const released: { name: string; options: string[] }[] = JSON.parse(read('commands.json'));
    expect(released.length).toBeGreaterThan(20);
    const missing = released.flatMap(({ name, options }) => {
      const command = commands.find((one) => one.name() === name);
      if (!command) return [name];
      const accepted = command.options.map(({ long }) => long);
      return options
        .filter((flags) => !accepted.includes(/--[\w-]+/.exec(flags)?.[0]))
        .map((flags) => `${name} ${flags}`);
    });
    expect(missing).toEqual([]);
  });

  test('its npm scripts still exist', () => {
    const { scripts } = JSON.parse(readSource('package.json'));
    const names = read('scripts.txt').trim().split(/\s+/);
    expect(names.length).toBeGreaterThan(20);
    expect(names.filter((name) => !(name in scripts))).toEqual([]);
  });
});

test.each(['ca671f8', '6a6060a', '030498f', '7eb4491'])(
  'the exports of greenwave/cluster in %s still exist',
  (release) => {
    const names = JSON.parse(readFileSync(releasedFile(release, 'cluster-exports.json'), 'utf8'));
    expect(Object.keys(cluster)).toEqual(expect.arrayContaining(names));
  },
);
