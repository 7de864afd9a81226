/**
 * Defines the test projects. A test needs either only Node.js, or the system: processes, SUMO, a
 * browser or root. Its location says which, and so how many files run beside it. See test/README.md.
 */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { normalizePath } from 'vite';
import { defineConfig } from 'vitest/config';
import { platformTags } from './test/platform-tags.ts';
import { ProgressReporter } from './test/progress-reporter.ts';
import { ResultsReporter } from './test/results-reporter.ts';
import { SkipReporter } from './test/skip-reporter.ts';

// On macOS, the temporary directory is a link, and messages name the real paths of files.
process.env['TMPDIR'] = realpathSync(tmpdir());
// Tests compare the output of commands, also after an edit that needs no new build.
process.env['GREENWAVE_BUILD_CHECKED'] = '1';

/** These scripts leave out `*.ci.test.ts`. Vitest's `--exclude` does not reach projects. */
const isQuick = ['test', 'test:core'].includes(process.env['npm_lifecycle_event'] ?? '');
/** `.ci/run` names a file that receives the result and the times of each test file. */
const resultsFile = process.env['GREENWAVE_TEST_RESULTS'];
/** `XSTATE=oldest` runs the tests on the oldest XState that `greenwave/cluster` supports. */
const usesOldestXState = process.env['XSTATE'] === 'oldest';

/** Only ends a test that hangs. In `.ci/run`, a test at the lowest priority may wait for long. */
const TIMEOUT_MS = isQuick ? 60_000 : 1_200_000;

const measuring = resultsFile ? ['test/processor-time.ts'] : [];

const node = {
  maxWorkers: 2,
  setupFiles: measuring,
  // Simulations allocate many short-lived objects and leave no core free for parallel garbage
  // collection. Inlining is limited because in short tests it costs more time than it saves.
  execArgv: [
    '--max-semi-space-size=64',
    '--single-threaded-gc',
    '--max-inlined-bytecode-size-cumulative=200',
  ],
};
/** The copies with planted faults are already JavaScript. */
const COPIES = /\/sabotage\/copy-/;
/** Node.js loads the source itself, which is faster than Vite, and runs it a tenth faster. */
const SOURCE = new RegExp(
  `^${RegExp.escape(normalizePath(import.meta.dirname))}/(?!test/|examples/|node_modules/).*\\.ts$`,
);
const system = { setupFiles: [...measuring, 'test/process-cleanup.ts'] };

/** A file belongs to the first project that includes it. The projects run in reverse order. */
const PROJECTS = [
  // Latencies are measured on idle cores, and a browser uses both cores at times.
  {
    ...system,
    name: 'system:serial',
    include: ['test/{alone,visualizer/browser}/**/*.test.ts'],
    maxWorkers: 1,
  },
  // SUMO, compilers and commands that compute keep one core busy each.
  {
    ...system,
    name: 'system:busy',
    include: [
      'test/{programs,e2e/command-line}/**/*.test.ts',
      'test/formats/sumo/**/*-process.*test.ts',
      'test/studies/!(external-controller)/**/*-process.*test.ts',
    ],
    maxWorkers: 2,
  },
  // Real nodes, sockets and timers mostly wait. With more files at once, nodes would miss their
  // heartbeats. The excluded files of the cabinet only compute.
  {
    ...system,
    name: 'system:waiting',
    include: [
      'test/{e2e,network,upgrade}/**/*.test.ts',
      'test/**/*-process.*test.ts',
      'test/transport/udp-tcp*.test.ts',
      'test/runtime/**/*.ci.test.ts',
      'test/cabinet/**/!(any-*|*sabotage|shared-faces).ci.test.ts',
    ],
    maxWorkers: isQuick ? 5 : 3,
  },
  // Without isolation, `vi.mock` would miss the modules that an earlier file has loaded, and would
  // stay in effect for later files. A test that measures the heap would have to collect theirs too.
  {
    ...node,
    name: 'node:isolated',
    include: [
      'test/{simulation/reference,cli/commands/life-cycle}/**/*.test.ts',
      'test/{platforms,protocol/cluster/features,simulation/application/*-growth.ci}.test.ts',
    ],
    server: { deps: { external: [COPIES] } },
  },
  // Reloading the same modules for each file would take half of the total time.
  {
    ...node,
    name: 'node:shared',
    include: ['test/**/*.test.ts'],
    isolate: false,
    // Only Vite knows the alias of the oldest XState.
    server: { deps: { external: usesOldestXState ? [COPIES] : [COPIES, SOURCE] } },
  },
];

const alias = [
  // Resolves the `greenwave` import in examples/project without installing the package.
  {
    find: 'greenwave',
    replacement: fileURLToPath(new URL('library/greenwave.ts', import.meta.url)),
  },
  ...(usesOldestXState ? [{ find: /^xstate(?=$|\/package)/, replacement: 'xstate-oldest' }] : []),
];

export default defineConfig({
  test: {
    reporters: [
      ...(isQuick ? ['minimal', new ProgressReporter()] : ['default']),
      new SkipReporter(),
      ...(resultsFile ? [new ResultsReporter(resultsFile)] : []),
    ],
    tags: platformTags,
    projects: PROJECTS.map((project, index) => ({
      resolve: { alias },
      test: {
        ...project,
        exclude: [
          ...PROJECTS.slice(0, index).flatMap((earlier) => earlier.include),
          ...(isQuick ? ['**/*.ci.test.ts'] : []),
        ],
        // Transforming the source takes a fifth of a quick run. The cache is keyed by file content.
        fsModuleCache: !usesOldestXState,
        testTimeout: TIMEOUT_MS,
        hookTimeout: TIMEOUT_MS,
        // The default of one second is too short on a busy host.
        expect: { poll: { timeout: 30_000 } },
        sequence: { groupOrder: PROJECTS.length - index },
      },
    })),
  },
});
