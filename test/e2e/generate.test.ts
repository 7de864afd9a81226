/** Tests the built `greenwave generate` on users' modules, and runs the files that it writes. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ROOT } from '../source-text.ts';

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'greenwave-generate-'));
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/greenwave'));
  for (const name of ['xstate', 'vitest'])
    symlinkSync(join(ROOT, 'node_modules', name), join(project, 'node_modules', name));
});
afterEach(() => rmSync(project, { recursive: true }));

const run = (script: string, ...args: string[]) =>
  spawnSync(process.execPath, [join(ROOT, script), ...args], {
    cwd: project,
    encoding: 'utf8',
    timeout: 50_000,
  });

const generate = (source: string, ...options: string[]) => {
  const imports = "import { assign, createActor, createMachine, sendTo } from 'xstate';";
  writeFileSync(join(project, 'm.mjs'), `${imports}\n${source}`);
  const result = run('dist/bin/greenwave.js', 'generate', './m.mjs', '-o', 'out', ...options);
  return { ...result, files: readdirSync(join(project, 'out')).sort() };
};

test('the files pass in Vitest, whatever the export names and the values in the input', () => {
  const { status, files } = generate(`
    setInterval(() => {}, 1000);
    export default createMachine({ on: { "it's": { actions: 'run' } } });
    export const test = createMachine({
      context: ({ input }) => input,
      on: { go: { actions: sendTo(({ context }) => context.peer, ({ event }) => event) } },
    });
    const input = { peer: createActor(createMachine({})), format: String, ids: new Set([1n]) };
    export const alphabets = {
      test: { starts: { 'a; b': input }, events: [{ type: 'go', prices: new Map([['a', new Date(0)]]) }] },
    };`);
  expect([status, files]).toEqual([0, ['m.test.ts', 'test.test.ts']]);
  const vitest = run('node_modules/vitest/vitest.mjs', 'run', '--maxWorkers', '1');
  expect(vitest.status, vitest.stdout + vitest.stderr).toBe(0);
});

test('each machine without a repeatable test gets one line and no file', () => {
  const { status, stderr, files } = generate(`
    let count = 0;
    export const counting = createMachine({ on: { go: { actions: assign({ id: () => count++ }) } } });
    export const dated = createMachine({ context: { today: new Date().toDateString() } });
    export const good = createMachine({});
    export const goodMachine = createMachine({});
    export const room = createMachine({ context: ({ input }) => ({ seats: input.seats }) });
    export const typo = createMachine({});
    export const alphabets = { typo: { events: ['go'] } };`);
  expect([status, files]).toEqual([2, ['good.test.ts']]);
  expect(stderr.trim().split('\n')).toEqual(
    [
      'machine counting is not deterministic',
      'machine dated is not deterministic',
      'two machines would write out/good.test.ts',
      'machine room needs an input; give it in alphabets.room.starts',
      'alphabets.typo.events must be a list of events',
    ].map((text) => expect.stringContaining(text)),
  );
});

test('only an exhaustive search calls a state unreachable, and both searches exit with 1', () => {
  const { status, stdout } = generate(
    `export const attic = createMachine({ initial: 'a', states: { a: {}, b: {} } });
    export const counter = createMachine({
      context: { n: 0 },
      initial: 'a',
      states: { a: { always: { guard: ({ context }) => context.n > 99, target: 'b' } }, b: {} },
      on: { add: { actions: assign({ n: ({ context }) => context.n + 1 }) } },
    });`,
    '--max-steps',
    '50',
  );
  expect(status).toBe(1);
  expect(stdout).toContain('attic, state b: unreachable');
  expect(stdout).toContain('counter, state b: not reached');
  expect(stdout).toContain('limit of 50 steps; raise it with --max-steps');
});
