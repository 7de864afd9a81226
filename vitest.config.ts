/**
 * Defines the test projects. A file's name decides its tier, which is when it runs. Its folder
 * decides what it needs, and so how many files run beside it. A project is one need in one tier,
 * such as `ci:network`. See test/README.md.
 */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { platformTags } from './test/platform-tags.ts';
import { ProgressReporter } from './test/progress-reporter.ts';
import { ResultsReporter } from './test/results-reporter.ts';
import { SkipReporter } from './test/skip-reporter.ts';

// On macOS, the temporary directory is a link, and messages name the real paths of files.
process.env['TMPDIR'] = realpathSync(tmpdir());

/** The scripts in `.ci` name a file that receives the result and the times of each test file. */
const resultsFile = process.env['GREENWAVE_TEST_RESULTS'];

/**
 * File name endings, and timeouts that only end a test that hangs. In `.ci/run`, a test at the
 * lowest priority may get no processor until the stages beside it have ended.
 */
const TIERS = [
  { tier: 'quick', ending: '!(*.ci|*.sweep).test.ts', timeoutMs: 60_000 },
  { tier: 'ci', ending: '*.ci.test.ts', timeoutMs: 1_200_000 },
  { tier: 'sweep', ending: '*.sweep.test.ts', timeoutMs: 1_200_000 },
];

/** Options for tests that only compute. */
const computing = {
  maxWorkers: 2,
  // These tests have no side effects and need no isolation. Reloading the same modules for each
  // file would take half of the total time.
  isolate: false,
  setupFiles: [],
  // Simulations allocate many short-lived objects and leave no core free for parallel garbage
  // collection. Inlining is limited because in short tests it costs more time than it saves.
  execArgv: [
    '--max-semi-space-size=64',
    '--single-threaded-gc',
    '--max-inlined-bytecode-size-cumulative=200',
  ],
  // The copies with planted faults are already JavaScript.
  server: { deps: { external: [/\/sabotage\/copy-/] } },
};

/** What tests need, and where those tests are. A file belongs to the first need that matches it. */
const NEEDS = [
  // Latencies are measured on idle cores.
  { need: 'alone', paths: ['test/alone/**'], options: { maxWorkers: 1 } },
  // A browser uses both cores at times.
  { need: 'browser', paths: ['test/visualizer/browser/**'], options: { maxWorkers: 1 } },
  // Real nodes mostly wait for lamp changes. A district on virtual hosts starts ten processes at once.
  { need: 'network', paths: ['test/network/**'], options: { maxWorkers: 3 } },
  // A rolling upgrade needs the previous release, which is built from Git history.
  { need: 'upgrade', paths: ['test/upgrade/**'], options: { maxWorkers: 1 } },
  // SUMO, compilers and commands that compute keep one core busy each.
  {
    need: 'programs',
    paths: [
      'test/{programs,e2e/command-line}/**',
      'test/formats/sumo/**/*-process.*test.ts',
      'test/studies/!(external-controller)/**/*-process.*test.ts',
    ],
    options: { maxWorkers: 2 },
  },
  // Real processes and sockets on this host. A file needs about half a core. In CI, one file of
  // `upgrade` or `sockets` runs beside them. With more at once, nodes would miss their heartbeats.
  {
    need: 'processes',
    paths: ['test/e2e/**', 'test/**/*-process.*test.ts', 'test/transport/udp-tcp!(*.ci).test.ts'],
    options: { maxWorkers: 5 },
    ciOptions: { maxWorkers: 2 },
  },
  // Real sockets, files and timers, mostly within the test's own process. The excluded files only
  // compute.
  {
    need: 'sockets',
    paths: [
      'test/cabinet/**/!(any-*|sabotage|shared-faces).ci.test.ts',
      'test/runtime/**/*.ci.test.ts',
      'test/transport/udp-tcp*.ci.test.ts',
    ],
    options: { maxWorkers: 1 },
  },
  // XState's own interpreter replaces the compiled machines.
  {
    need: 'reference',
    paths: ['test/simulation/reference/**'],
    options: { ...computing, setupFiles: ['test/by-xstate.ts'] },
  },
  // Without isolation, `vi.mock` would miss the modules that an earlier file has loaded, and would
  // stay in effect for later files.
  {
    need: 'mocks',
    paths: ['test/cli/commands/life-cycle/**', 'test/platforms.test.ts'],
    options: { ...computing, isolate: true },
  },
  { need: 'virtual', paths: ['test/**'], options: computing },
];

/** `XSTATE=oldest` runs the tests on the oldest XState that `greenwave/cluster` supports. */
const usesOldestXState = process.env['XSTATE'] === 'oldest';
const alias = [
  // Resolves the `greenwave` import in examples/project without installing the package.
  {
    find: 'greenwave',
    replacement: fileURLToPath(new URL('library/greenwave.ts', import.meta.url)),
  },
  ...(usesOldestXState ? [{ find: /^xstate(?=$|\/package)/, replacement: 'xstate-oldest' }] : []),
];

export const projects = TIERS.flatMap(({ tier, ending, timeoutMs }, tierIndex) =>
  NEEDS.map(({ need, paths, options, ciOptions }, index) => ({
    resolve: { alias },
    test: {
      ...options,
      ...(tier === 'ci' && ciOptions),
      setupFiles: [
        ...(resultsFile ? ['test/processor-time.ts'] : []),
        ...('setupFiles' in options ? options.setupFiles : ['test/process-cleanup.ts']),
      ],
      name: `${tier}:${need}`,
      include: paths.map((path) => (path.endsWith('**') ? `${path}/${ending}` : path)),
      exclude: [
        ...NEEDS.slice(0, index).flatMap((earlier) => earlier.paths),
        ...TIERS.flatMap((other) => (other.tier === tier ? [] : `**/${other.ending}`)),
      ],
      provide: { tier },
      // Transforming the source takes a fifth of a quick run. The cache is keyed by file content.
      fsModuleCache: !usesOldestXState,
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      // The default of one second is too short on a busy host.
      expect: { poll: { timeout: 30_000 } },
      // Needs run one after another, starting with the tests that only compute. So do the tiers of a
      // need, because Vitest refuses a group whose projects differ in `maxWorkers`.
      sequence: { groupOrder: (NEEDS.length - index) * TIERS.length + tierIndex },
    },
  })),
);

// Tests compare the output of commands, also after an edit that needs no new build.
process.env['GREENWAVE_BUILD_CHECKED'] = '1';

const isNpmTest = process.env['npm_lifecycle_event'] === 'test';

export default defineConfig({
  test: {
    reporters: [
      ...(isNpmTest ? ['minimal', new ProgressReporter()] : ['default']),
      new SkipReporter(),
      ...(resultsFile ? [new ResultsReporter(resultsFile)] : []),
    ],
    tags: platformTags,
    projects,
  },
});
