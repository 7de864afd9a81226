/** Checks that the generated parts of docs/ are up to date. */
import { expect, test } from 'vitest';
import { GENERATED_FILES, regenerateFile } from '../../tools/docs/docs.ts';

test.each(GENERATED_FILES)(
  '%s is up to date with the schemas and machines (npm run generate)',
  (file) => {
    expect(regenerateFile(file).isUpToDate).toBe(true);
  },
);
