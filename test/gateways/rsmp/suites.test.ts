/** Checks that the tests generated from the RSMP statecharts are up to date. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { generateRsmpTests } from '../../../tools/generate/rsmp-tests.ts';
import { ROOT } from '../../source-text.ts';

test.each(generateRsmpTests())(
  '$file is complete and up to date (npm run generate)',
  ({ file, text, coverage }) => {
    expect(coverage.uncovered).toEqual([]);
    expect(readFileSync(join(ROOT, file), 'utf8')).toBe(text);
  },
);
