/**
 * Checks that the services in container/compose.yaml have valid command lines, and that the stop
 * grace period lets the lamp driver end every green safely.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { computeMaxShutdownMs } from '../../cabinet/rules/timing-rules.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT } from '../source-text.ts';

const compose = readFileSync(join(ROOT, 'container/compose.yaml'), 'utf8');
const services = ['lamps', 'node'].map((name) => {
  const [, text = ''] = new RegExp(`^  ${name}:\\n((?:    .*\\n)+)`, 'm').exec(compose) ?? [];
  const [, command = ''] = /command: >-\n((?: {6}.*\n)+)/.exec(text) ?? [];
  const [, graceS] = /stop_grace_period: (\d+)s/.exec(text) ?? [];
  return { name, args: command.trim().split(/\s+/), graceMs: Number(graceS) * 1000 };
});

test.each(services)('the $name service has a valid command line', ({ name, args }) => {
  expect(args[0]).toBe(name);
  const known = commands.find((one) => one.name() === name)?.options.map(({ long }) => long);
  const options = args.filter((arg) => arg.startsWith('--'));
  expect(options.length).toBeGreaterThan(2);
  for (const option of options) expect(known).toContain(option);
});

test('the stop grace period lets the lamp driver end its greens before it is killed', () => {
  const { intersections } = readDistrict(join(ROOT, 'districts/arterial.json'));
  const [lamps] = services;
  expect(lamps?.graceMs).toBeGreaterThan(2 * Math.max(...intersections.map(computeMaxShutdownMs)));
});
