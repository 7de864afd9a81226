/** Checks that every command and option used in the documentation exists. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { commandReference } from '../../tools/docs/command-pages.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT } from '../source-text.ts';
import { manualPages, sourceGuides } from './pages.ts';

const pages = ['README.md', 'CONTRIBUTING.md', ...manualPages, ...sourceGuides];
const readScripts = (folder: string): Readonly<Record<string, string>> =>
  JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8')).scripts;
const scripts = readScripts('.');
/** The page on lamps runs its scripts in the example project. */
const scriptsOf = (page: string) =>
  page === 'docs/connect/lamps.md' ? readScripts('examples/project') : scripts;

/** Returns the inline code and code blocks of a Markdown file, split into individual commands. */
const codeIn = (page: string): string[] => {
  const text = readFileSync(join(ROOT, page), 'utf8');
  const blocks = [...text.matchAll(/^```\w*\n([\s\S]*?)^```$/gm)].map(([, block = '']) => block);
  const inline = [...text.replace(/^```[\s\S]*?^```$/gm, '').matchAll(/`([^`]+)`/g)];
  return [...blocks, ...inline.map(([, code = '']) => code)]
    .flatMap((code) => code.replaceAll('\\\n', ' ').split(/\n|&&|\|/))
    .map((line) => line.trim());
};

const optionsOf = (command: Command): Set<string> =>
  new Set([
    '--help',
    ...command.options.flatMap(({ long, short }) => [long ?? '', short ?? '']),
    ...command.commands.flatMap((inner) => [...optionsOf(inner)]),
  ]);

const isCliScript = (script: string): boolean =>
  /^node (cli|dist\/bin)\/greenwave\./.test(scripts[script] ?? '');

const invocations = pages.flatMap((page) =>
  codeIn(page).flatMap((code) => {
    const [, name, rest = ''] =
      /^(?:\$ )?(?:npx )?greenwave ([a-z][a-z-]*)( .*)?$/.exec(code) ??
      /^npm run ([a-z][a-z-]*)(?: --( .*))?$/.exec(code) ??
      [];
    const isCommand = name !== undefined && (!code.startsWith('npm') || isCliScript(name));
    return isCommand ? [{ page, code, name, rest }] : [];
  }),
);

test('every command is listed in docs/reference/commands.md', () => {
  const manual = readFileSync(join(ROOT, 'docs/reference/commands.md'), 'utf8');
  const names = commands.map((command) => command.name());
  expect(names.filter((name) => !manual.includes(`greenwave ${name}`))).toEqual([]);
});

test('the reference names every option under its command, and describes common ones once', () => {
  const reference = commandReference();
  const [common = '', ...sections] = reference.split('\n### greenwave ');
  const sectionOf = (name: string) => sections.find((text) => text.startsWith(`${name}\n`)) ?? '';
  for (const command of commands) {
    const section = sectionOf(command.name());
    const named = /^\[Common options\].*/m.exec(section)?.[0] ?? '';
    const [shared = '', source = ''] = /^Options as for \[([\w-]+)\].*/m.exec(section) ?? [];
    for (const { flags, long } of command.options) {
      const own = shared.includes(`\`${long}\``) ? sectionOf(source) : section;
      expect(named.includes(`\`${long}\``) ? common : own).toContain(`| \`${flags}\` |`);
    }
  }
  expect(reference.match(/^\| `--nats-ca /gm)).toHaveLength(1);
});

test('every command and option used in the documentation exists', () => {
  expect(invocations.length).toBeGreaterThan(50);
  const wrong = invocations.filter(({ name, rest }) => {
    const command = commands.find((one) => one.name() === name || one.aliases().includes(name));
    if (!command) return true;
    const known = optionsOf(command);
    const given = [...rest.matchAll(/(?<= )--[a-z][a-z-]*/g)].map(([option]) => option);
    return given.some((option) => !known.has(option));
  });
  expect(wrong.map(({ page, code }) => `${page}: ${code}`)).toEqual([]);
});

test('every npm script mentioned in the documentation exists', () => {
  const named = pages.flatMap((page) =>
    codeIn(page).flatMap((code) => {
      const name = /^npm run ([\w:-]+)/.exec(code)?.[1];
      return name === undefined ? [] : [{ page, name }];
    }),
  );
  expect(named.length).toBeGreaterThan(20);
  expect(named.filter(({ page, name }) => scriptsOf(page)[name] === undefined)).toEqual([]);
});
