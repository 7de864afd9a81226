/**
 * Which tests run together, how many at once, and how long each may take.
 *
 * `npm test` runs the projects `virtual` and `smoke` without the tests that are tagged `long`.
 * `npm run test:all` runs everything.
 */
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

/** Real sockets, lamp drivers, a whole district and a browser: the few that every run includes. */
const smoke = [
  'test/cabinet/*-process.test.ts',
  'test/cabinet/refusals.test.ts',
  'test/transport/udp-tcp*.test.ts',
  'test/e2e/up.test.ts',
  'test/visualizer/browser/static.test.ts',
];
/** Real processes, which mostly wait for lamps and for each other. */
const processes = ['test/e2e/**/*.test.ts', 'test/integrations/sumo/**/*-process.test.ts'];
/**
 * Tests that measure time: each has both cores and a process to itself. Code that other tests ran
 * before is compiled otherwise, and then costs another share.
 */
const alone = [
  'test/tools/admission-cost.test.ts',
  'test/e2e/{flood,output,page}.test.ts',
  'test/visualizer/browser/*.test.ts',
];
/** Tests on hosts that are network namespaces. */
const network = ['test/network/**/*.test.ts'];
/** Hours of further seeds, which `npm run test:seeds` runs (`vitest.long.config.ts`). */
const seeds = ['test/**/hours-*.test.ts'];
/** Seeds and searches that are repeated with XState's own interpreter. */
const reference = [
  'test/simulation/stepper/interpreter-choice.test.ts',
  'test/simulation/scenarios/{run-seed,shared-seeds,scenarios}.test.ts',
  'test/simulation/model-checker/{election,electorate,event-order,genesis,lease,replica,rights,voters}.test.ts',
];
/**
 * Simulated cities make much short-lived garbage, and no core is free to help with it. V8 would
 * spend more on optimising code than short tests win by it.
 */
const flags = [
  '--max-semi-space-size=64',
  '--single-threaded-gc',
  '--max-inlined-bytecode-size-cumulative=200',
];
/** Bounds that two busy cores keep. */
const limits = { testTimeout: 60_000, hookTimeout: 60_000 };

export default defineConfig({
  test: {
    tags: [
      { name: 'long', description: 'left out by `npm test`, run by `npm run test:all`' },
      { name: 'repeated', description: 'run by the project `reference` although it is long' },
    ],
    projects: [
      {
        // What examples/project imports, where it is looked at without being packed and installed.
        resolve: {
          alias: { greenwave: fileURLToPath(new URL('index.ts', import.meta.url)) },
        },
        test: {
          ...limits,
          name: 'virtual',
          include: ['test/**/*.test.ts'],
          exclude: [...smoke, ...processes, ...alone, ...network, ...seeds],
          maxWorkers: 2,
          // These tests are pure, and loading the same modules for each file would take half the time.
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
          // These processes mostly wait for lamps.
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          ...limits,
          name: 'processes',
          include: processes,
          exclude: [...smoke, ...alone],
          maxWorkers: 2,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...limits,
          name: 'alone',
          include: alone,
          exclude: smoke,
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
        },
      },
      {
        test: {
          ...limits,
          name: 'network',
          include: network,
          // These hosts mostly wait for lamps.
          maxWorkers: 3,
          provide: { rounds: { four: 2, shared: 2 } },
          sequence: { groupOrder: 4 },
        },
      },
    ],
  },
});
