/** `npm run test:changed` follows imports from a changed file to the tests. */
import { expect, test } from 'vitest';
import { selectChangedTests } from './changed-tests.ts';

const sources = Object.entries({
  'a/log.ts': '',
  'a/replica.ts': "import { x } from './log.ts';",
  'test/replica.test.ts': "import { y } from '../a/replica.ts';",
  'test/replica.ci.test.ts': "import { y } from '../a/replica.ts';",
  'test/types.test.ts': "import type { Log } from '../a/log.ts';",
  'test/lazy.test.ts': "await import('../a/log.ts');",
}).map(([path, code]) => ({ path, folder: '', text: code, code, bare: code }));

test.each([
  [['a/log.ts'], ['test/replica.test.ts', 'test/replica.ci.test.ts', 'test/lazy.test.ts']],
  [['a/replica.ts'], ['test/replica.test.ts', 'test/replica.ci.test.ts']],
  [['test/types.test.ts'], ['test/types.test.ts']],
  [['README.md', 'test/deleted.test.ts'], []],
])('a change of %j runs %j', (changed, tests) => {
  expect(selectChangedTests(sources, changed)).toEqual(tests);
});
