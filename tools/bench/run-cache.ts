/** Keeps the results of simulations in a folder, so that an interrupted measurement resumes. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findSumo } from '../../formats/sumo/io/executables.ts';

/** Calls `simulate` only if `inputs`, a text that determines its result, is new. */
export type RunCache = <T>(inputs: string, simulate: () => Promise<T>) => Promise<T>;

export const computeDigest = (text: string): string =>
  createHash('sha256').update(text).digest('hex');

export const openRunCache = (folder: string): RunCache => {
  mkdirSync(folder, { recursive: true });
  return async (inputs, simulate) => {
    const file = join(folder, `${computeDigest(inputs)}.json`);
    if (!existsSync(file)) {
      // Several processes may share the folder.
      const partial = `${file}.${process.pid}`;
      writeFileSync(partial, JSON.stringify(await simulate()));
      renameSync(partial, file);
    }
    return JSON.parse(readFileSync(file, 'utf8'));
  };
};

/** Opens the cache of the installed version of SUMO within a working folder. */
export const openSumoCache = (work: string): { sumo: string; memoise: RunCache } => {
  const text = execFileSync(findSumo('sumo', process.env), ['--version'], { encoding: 'utf8' });
  const sumo = /\d+\.\d+\.\d+/.exec(text)?.[0] ?? 'unknown';
  return { sumo, memoise: openRunCache(join(work, `runs-sumo-${sumo}`)) };
};
