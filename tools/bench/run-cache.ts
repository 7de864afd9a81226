/** Keeps the results of simulations in a folder, so that an interrupted measurement resumes. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Calls `simulate` only if `inputs`, a text that determines its result, is new. */
export type RunCache = <T>(inputs: string, simulate: () => Promise<T>) => Promise<T>;

export const computeDigest = (text: string): string =>
  createHash('sha256').update(text).digest('hex');

export const openRunCache = (folder: string): RunCache => {
  mkdirSync(folder, { recursive: true });
  return async (inputs, simulate) => {
    const file = join(folder, `${computeDigest(inputs)}.json`);
    if (!existsSync(file)) {
      writeFileSync(`${file}.new`, JSON.stringify(await simulate()));
      renameSync(`${file}.new`, file);
    }
    return JSON.parse(readFileSync(file, 'utf8'));
  };
};
