/** The containers of the package get commands that exist, and time to end every green. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stopMsMaxOf } from '../../cabinet/conflict-table.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT } from '../source-text.ts';

const compose = readFileSync(join(ROOT, 'container/compose.yaml'), 'utf8');
const services = ['lamps', 'node'].map((name) => {
  const [, text = ''] = new RegExp(`^  ${name}:\\n((?:    .*\\n)+)`, 'm').exec(compose) ?? [];
  const [, command = ''] = /command: >-\n((?: {6}.*\n)+)/.exec(text) ?? [];
  const [, graceS] = /stop_grace_period: (\d+)s/.exec(text) ?? [];
  return { name, words: command.trim().split(/\s+/), graceMs: Number(graceS) * 1000 };
});

test.each(services)('$name has a command line that the program takes', ({ name, words }) => {
  expect(words[0]).toBe(name);
  const known = commands.find((one) => one.name() === name)?.options.map(({ long }) => long);
  const options = words.filter((word) => word.startsWith('--'));
  expect(options.length).toBeGreaterThan(2);
  for (const option of options) expect(known).toContain(option);
});

test('a lamp driver is not killed before its greens have ended', () => {
  const { intersections } = readDistrict(join(ROOT, 'districts/arterial.json'));
  const [lamps] = services;
  expect(lamps?.graceMs).toBeGreaterThan(2 * Math.max(...intersections.map(stopMsMaxOf)));
});
