/**
 * Test projects that take too long for CI: `npm run test:seeds` and `npm run test:network:long`.
 */
import { defineConfig } from 'vitest/config';
import { importsOf, readFolder } from './test/source-text.ts';
import config from './vitest.config.ts';

const sampled = readFolder('test')
  .flatMap(importsOf)
  .filter(({ to }) => to === 'test/breadth.ts')
  .map(({ from }) => from);

export default defineConfig({
  test: {
    tags: config.test?.tags ?? [],
    projects: [
      {
        test: {
          name: 'seeds',
          include: ['test/**/hours-*.test.ts', ...sampled],
          env: { GREENWAVE_TEST_BREADTH: 'full' },
          testTimeout: 60_000,
        },
      },
      {
        test: {
          name: 'network',
          include: ['test/network/**/*.test.ts'],
          maxWorkers: 3,
          provide: { rounds: { four: 20, shared: 20, own: 4 } },
        },
      },
    ],
  },
});
