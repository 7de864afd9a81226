/** Tests the built `greenwave generate` on users' modules, and runs the files that it writes. */
import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ROOT } from '../source-text.ts';

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'greenwave-generate-'));
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/greenwave'), 'junction');
  for (const name of ['xstate', 'vitest'])
    symlinkSync(join(ROOT, 'node_modules', name), join(project, 'node_modules', name), 'junction');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(project, { recursive: true });
});

/** Omits the progress lines, whose number depends on the load of the host. */
const run = (script: string, ...args: string[]) => {
  const result = spawnSync(process.execPath, [join(ROOT, script), ...args], {
    cwd: project,
    encoding: 'utf8',
    timeout: 600_000,
  });
  return { ...result, stderr: result.stderr.replaceAll(/^\d+ s: .*\n/gm, '') };
};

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
  expect([status, files]).toEqual([2, ['good.test.ts', 'm.good.test.ts']]);
  expect(stderr.trim().split('\n')).toEqual(
    [
      'good.test.ts was not generated from this goodMachine export',
      'machine counting is not deterministic',
      'machine dated is not deterministic',
      'machine room needs an input; give it in alphabets.room.starts',
      'alphabets.typo.events must be a list of events',
    ].map((text) => expect.stringContaining(text)),
  );
});

test('a state behind a guard is not called unreachable, and uncovered states exit with 1', () => {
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

const write = (files: Readonly<Record<string, string>>) => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
};
const greenwave = (...args: string[]) =>
  run('dist/bin/greenwave.js', 'generate', ...args, '-o', 'out');
const expectTestsToPass = () => {
  const vitest = run('node_modules/vitest/vitest.mjs', 'run', '--maxWorkers', '1');
  expect(vitest.status, vitest.stdout + vitest.stderr).toBe(0);
};

test.each([
  {
    file: 'vitest.config.mjs',
    text: "export default { test: { projects: [{ resolve: { alias: { '@': import.meta.dirname + '/src' } } }] } };",
    note: /^$/,
  },
  {
    file: 'tsconfig.json',
    text: '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    note: /loaded with jiti/,
  },
])(
  'TypeScript with an alias in $file gives tests that pass on another computer',
  ({ file, text, note }) => {
    write({
      [file]: text,
      'src/step.ts': "export enum Step { Idle = 'idle' }",
      'src/note.ts': `
      import { randomUUID } from 'node:crypto';
      import { assign, createMachine } from 'xstate';
      import { Step } from '@/step';
      const createId: () => string = randomUUID;
      const formatNow = () => new Date().toLocaleString();
      export const note = createMachine({
        context: { step: Step.Idle, session: createId(), due: new Date(2020, 0, 1) },
        on: { save: { actions: assign({ id: () => createId(), at: formatNow }) } },
      });
      export const alphabets = { note: { fakeGlobals: true, masked: ['session'] } };`,
    });
    const output = join('out', 'note.test.ts');
    expect(greenwave('./src/note.ts')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`wrote ${output}`),
      stderr: expect.stringMatching(note),
    });
    write({ [output]: readFileSync(join(project, output), 'utf8').replaceAll('\n', '\r\n') });
    vi.stubEnv('TZ', 'Pacific/Auckland');
    vi.stubEnv('LC_ALL', 'de_DE.UTF-8');
    expectTestsToPass();
    expect(greenwave(join(project, 'src/note.ts'), '--check').status).toBe(0);
    expect(greenwave('./src/note.ts').stdout).toMatch(
      /┘\nno file has changed\nThe tests are in out\./,
    );
  },
);

test('the output says if Vitest would skip the tests, or a module has its own project', () => {
  write({
    'vitest.config.mjs': "export default { test: { include: ['src/**/*.test.ts'] } };",
    'src/door.mjs': "import { createMachine } from 'xstate'; export default createMachine({});",
    'ui/vite.config.mjs': 'export default {};',
    'ui/cart.mjs': "import '~/prices';",
  });
  const { stderr } = greenwave('src/door.mjs', 'ui/cart.mjs');
  expect(stderr).toContain('will not run the *.test.ts files in out (include: src/**/*.test.ts)');
  expect(stderr).toMatch(/cart\.mjs: .* run the command in .*ui$/m);
});

/** An environment for Vitest that is loaded like jsdom, which this repository does not install. */
const BROWSER_LIKE = `export default {
  name: 'browser-like',
  viteEnvironment: 'client',
  setup: (global) => {
    global.pageTitle = 'Shop';
    return { teardown() {} };
  },
};`;

test('a module is loaded in its own Vitest project, with the environment of that project', () => {
  write({
    'vitest.config.mjs': "export default { test: { projects: ['api', 'ui'] } };",
    'api/vitest.config.mjs': 'export default {};',
    'ui/vitest.config.mjs': "export default { test: { environment: './page.mjs' } };",
    'ui/page.mjs': BROWSER_LIKE,
    'ui/cart.mjs': `import { createMachine } from 'xstate';
      export default createMachine({ context: { title: pageTitle } });`,
  });
  const { status, stderr } = greenwave('ui/cart.mjs');
  expect([status, stderr]).toEqual([0, expect.stringMatching(/^Vitest will not run .*\n$/)]);
  expect(readFileSync(join(project, 'out/cart.test.ts'), 'utf8')).toContain('title = Shop');
});

test('a module that cannot load is reported with the place and the remedy', () => {
  write({ 'door.mjs': "import './title.mjs';", 'title.mjs': '\nexport default document.title;' });
  const { status, stderr } = greenwave('door.mjs');
  expect(status).toBe(2);
  expect(stderr).toMatch(/document is not defined \(at .*title\.mjs:2\)/);
  expect(stderr).toContain('needs a DOM; install vitest and jsdom');
});

test('a slow module shows progress', () => {
  write({
    'slow.mjs': `import { createMachine } from 'xstate';
      await new Promise((resolve) => setTimeout(resolve, 5500));
      export default createMachine({});`,
  });
  expect(greenwave('slow.mjs').output[2]).toMatch(/^\d+ s: loading slow\.mjs with vitest$/m);
});

test('outside a clone, the tests of a built-in machine import the package', () => {
  expect(greenwave('reload').status).toBe(0);
  expectTestsToPass();
});

test('an unsupported version of XState is named', () => {
  write({
    'old/node_modules/xstate/package.json': '{ "version": "4.38.3" }',
    'old/door.mjs': 'export const door = { __xstatenode: true };',
  });
  expect(greenwave('old/door.mjs')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('XState 4.38.3 is not supported; install XState 5.19.0'),
  });
});
