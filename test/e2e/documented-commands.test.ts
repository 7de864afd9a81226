/**
 * Checks that the commands for a running district in README.md and docs/operate/traffic-control.md
 * work as documented. The commands in docs/reference/commands.md and docs/operate/intersections.md
 * are tested separately.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.ts';
import { ROOT } from '../source-text.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const sandbox = new Sandbox();
let up: Process;
let district: string;

/** Returns the `npx greenwave` commands in a document, without the program name and comments. */
const commandsOf = (page: string): string[] =>
  blocksOf(page, 'sh').flatMap((block) =>
    [...block.matchAll(/^npx greenwave (.*?)(?: *#.*)?$/gm)].map(
      ([, commandLine = '']) => commandLine,
    ),
  );
const nameOf = (commandLine: string): string => commandLine.split(' ')[0] ?? '';
/**
 * The documented commands without duplicates. They are sorted so that `priority` runs before
 * `preempt`, because a priority call has no effect during a preemption.
 */
const commands = [
  ...new Set(['README.md', 'docs/operate/traffic-control.md'].flatMap(commandsOf)),
].sort((one, other) => nameOf(other).localeCompare(nameOf(one)));
const simulations = commands.filter((commandLine) => commandLine.startsWith('simulate'));

beforeAll(async () => {
  const shipped = JSON.parse(readFileSync(join(ROOT, 'districts/arterial.json'), 'utf8'));
  // Use a discovery port that is unique within this test run.
  const discovery = { port: discoveryPort(10) };
  district = sandbox.file('arterial.json', { ...shipped, discovery });
  up = sandbox.start('up', district, '--no-ui', '--no-traffic', '--json');
  const isPlan = (command: { kind: string }) => command.kind === 'plan.adopt';
  const plan = () => up.findFact('replica.committed', ({ command }) => isPlan(command));
  await up.until('a plan', plan, 120_000);
}, 130_000);
afterAll(() => sandbox.clear(), 60_000);

test('the documents contain each expected command', () => {
  const names = new Set(commands.map(nameOf));
  expect([...names].sort()).toEqual(['preempt', 'priority', 'simulate', 'status']);
});

test.each(commands.filter((commandLine) => !simulations.includes(commandLine)))(
  'greenwave %s succeeds on a running district',
  async (commandLine) => {
    const process = sandbox.start(...commandLine.split(' '), district);
    expect(await process.ended(150_000), process.stderr).toBe(0);
  },
  180_000,
);

test.each(simulations)(
  'greenwave %s finds no violations',
  async (commandLine) => {
    const process = sandbox.start(...commandLine.split(' '));
    expect(await process.ended(150_000), process.stderr).toBe(0);
    expect(process.stdout).toContain('no violations');
  },
  180_000,
);
