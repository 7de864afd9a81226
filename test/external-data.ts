/**
 * Locates other people's data, which is not part of the repository. test/README.md lists the sets.
 * A test must be skipped if its data does not exist.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { ROOT } from './source-text.ts';

const folder = process.env['GREENWAVE_TEST_DATA'];

/**
 * Returns the location of a file or folder in `GREENWAVE_TEST_DATA`. Without that variable, the
 * location does not exist. With it, missing data is an error, so that no test is skipped unnoticed.
 */
export const externalData = (path: string): string => {
  const location = resolve(ROOT, folder || 'GREENWAVE_TEST_DATA', path);
  if (folder && !existsSync(location)) {
    throw new Error(`GREENWAVE_TEST_DATA is set, but ${location} is missing: see test/README.md`);
  }
  return location;
};
