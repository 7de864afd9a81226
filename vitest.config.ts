/**
 * Defines the test projects with their concurrency and timeouts. `npm test` runs the `virtual` and
 * `smoke` projects, excluding tests tagged `long`. `npm run test:all` runs all projects, in the order
 * of `test/run-rest.sh`.
 */
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { platformTags } from './test/platform-tags.ts';
import { SkipReporter } from './test/skip-reporter.ts';
import { SlowFirstSequencer } from './test/slow-first.ts';

/**
 * Smoke tests, included in every run. They use real sockets, lamp drivers, a whole district and a
 * browser.
 */
const smoke = [
  'test/cabinet/*-process.test.ts',
  'test/cabinet/refusals.test.ts',
  'test/transport/udp-tcp*.test.ts',
  'test/e2e/up.test.ts',
  'test/visualizer/browser/static.test.ts',
];
/**
 * Tests with real processes, which spend most of their time waiting for lamp changes and for each
 * other.
 */
const processes = [
  'test/e2e/**/*.test.ts',
  'test/{integrations/sumo,studies}/**/*-process.test.ts',
];
/**
 * Timing-sensitive tests. Each runs alone in a fresh process, because JIT state left by earlier
 * tests would distort the measured ratios.
 */
const alone = [
  'test/tools/admission-cost.test.ts',
  'test/e2e/{ad-hoc-nodes,flood,output,page}.test.ts',
];
/** Tests of the web UI. A browser uses both cores at times, so they run one at a time. */
const browser = ['test/visualizer/browser/*.test.ts'];
/** Tests that take minutes but hardly any CPU time. They run beside the long simulations. */
const waiting = ['test/e2e/{held-output,inputs/tutorial,city/corridor}.test.ts'];
/** Tests that use network namespaces as virtual hosts. */
const network = ['test/network/**/*.test.ts'];
/**
 * Simulations with additional seeds, which take hours. `npm run test:seeds` runs them with
 * `vitest.long.config.ts`.
 */
const seeds = ['test/**/hours-*.test.ts'];
/** Seeded simulations and model checks that are repeated on XState's own interpreter. */
const reference = [
  'test/simulation/stepper/interpreter-choice.test.ts',
  'test/simulation/scenarios/{run-seed,shared-seeds,scenarios}.test.ts',
  'test/simulation/model-checker/{election,electorate,event-order,genesis,lease,replica,rights,voters}.test.ts',
];
/**
 * V8 flags for simulations, which allocate many short-lived objects and leave no core free for
 * parallel garbage collection. Inlining is limited because in short tests the JIT compilation costs
 * more time than it saves.
 */
const flags = [
  '--max-semi-space-size=64',
  '--single-threaded-gc',
  '--max-inlined-bytecode-size-cumulative=200',
];
/** Timeouts that are sufficient on two heavily loaded cores. */
const limits = { testTimeout: 60_000, hookTimeout: 60_000 };

export default defineConfig({
  test: {
    reporters: ['default', new SkipReporter()],
    sequence: { sequencer: SlowFirstSequencer },
    tags: [
      ...platformTags,
      { name: 'long', description: 'skipped by `npm test`, run by `npm run test:all`' },
      { name: 'repeated', description: 'run by the `reference` project even if tagged `long`' },
    ],
    projects: [
      {
        // Resolves the `greenwave` import in examples/project when it is tested without installing
        // the package.
        resolve: {
          alias: { greenwave: fileURLToPath(new URL('index.ts', import.meta.url)) },
        },
        test: {
          ...limits,
          name: 'virtual',
          include: ['test/**/*.test.ts'],
          exclude: [...smoke, ...processes, ...alone, ...browser, ...network, ...seeds],
          // The copies with planted faults are already JavaScript.
          server: { deps: { external: [/\/sabotage\/copy-/] } },
          maxWorkers: 2,
          // These tests have no side effects and need no isolation. Reloading the same modules for
          // each file would take half of the total time.
          isolate: false,
          execArgv: flags,
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          ...limits,
          name: 'reference',
          include: reference,
          setupFiles: 'test/by-xstate.ts',
          maxWorkers: 2,
          isolate: false,
          execArgv: flags,
          sequence: { groupOrder: 5 },
        },
      },
      {
        test: {
          ...limits,
          name: 'smoke',
          include: smoke,
          // Three workers fit on two cores because these tests mostly wait for lamp changes.
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          ...limits,
          name: 'processes',
          // Some tests run several compilers or simulations in turn, beside two other files.
          testTimeout: 180_000,
          include: processes,
          exclude: [...smoke, ...alone, ...waiting],
          // These tests can run in parallel, because their processes mostly wait for lamp changes.
          maxWorkers: 3,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...limits,
          name: 'alone',
          include: alone,
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
        },
      },
      {
        test: {
          ...limits,
          name: 'browser',
          include: browser,
          exclude: smoke,
          maxWorkers: 1,
          sequence: { groupOrder: 6 },
        },
      },
      {
        test: {
          ...limits,
          name: 'waiting',
          include: waiting,
          maxWorkers: 3,
          sequence: { groupOrder: 7 },
        },
      },
      {
        test: {
          ...limits,
          name: 'network',
          include: network,
          // Three workers fit on two cores because the virtual hosts mostly wait for lamp changes.
          maxWorkers: 3,
          provide: { rounds: { four: 2, shared: 2 } },
          sequence: { groupOrder: 4 },
        },
      },
    ],
  },
});
