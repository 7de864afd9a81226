/** Checks that the generated parts of docs/ are up to date. */
import { expect, test } from 'vitest';
import { brought, GENERATED } from '../../tools/docs/docs.ts';

test.each(GENERATED)('%s is up to date with the schemas and machines (npm run docs)', (file) => {
  expect(brought(file).isTrue).toBe(true);
});
