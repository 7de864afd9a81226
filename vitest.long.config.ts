/**
 * Test projects that take too long for CI: `npm run test:seeds` and `npm run test:network:long`.
 */
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    projects: [
      { test: { name: 'seeds', include: ['test/**/hours-*.test.ts'] } },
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
