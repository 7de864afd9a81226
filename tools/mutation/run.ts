/**
 * Runs tests with one source file replaced by its mutants. Each mutant gets its own instances of
 * all modules that depend on that file. The tests run in a separate process, because a mutant may
 * hang.
 */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { startVitest } from 'vitest/node';
import { dependsOn } from '../build/source-imports.ts';
import type { MutantJob } from './suite.ts';

const SUITE = 'tools/mutation/suite.ts';

const [path = ''] = process.argv.slice(2);
const job = JSON.parse(readFileSync(path, 'utf8')) as MutantJob;

/** Extracts the mutant id from a module id. */
const parseMutantId = (id: string | undefined): string | undefined =>
  /\?mutant=(.+)$/.exec(id ?? '')?.[1];

const mutatedFiles = [
  ...new Set(Object.values(job.mutants).flatMap((mutant) => (mutant ? resolve(mutant.file) : []))),
];

/** True for a module that is loaded only once. Test helpers are not, because they may keep state. */
const isShared = (file: string): boolean =>
  !file.startsWith(resolve('test')) && !mutatedFiles.some((mutated) => dependsOn(file, mutated));

const vitest = await startVitest(
  'test',
  [SUITE],
  {
    config: false,
    watch: false,
    include: [SUITE],
    reporters: [{}],
    maxWorkers: 1,
    testTimeout: 60_000,
    isolate: false,
    pool: 'forks',
    // The cache knows a module by its id and its file, and would return another batch's mutants.
    fsModuleCache: false,
    provide: { job },
  },
  {
    plugins: [
      {
        name: 'mutants',
        enforce: 'pre',
        resolveId: (source, importer) => {
          const mutant = parseMutantId(importer);
          if (mutant === undefined || !source.startsWith('.')) return undefined;
          const file = resolve(dirname(importer ?? ''), source);
          return isShared(file) ? file : `${file}?mutant=${mutant}`;
        },
        load: (id) => {
          const mutant = parseMutantId(id);
          if (mutant === undefined) return undefined;
          const file = id.replace(/\?.*$/, '');
          const replaced = job.mutants[mutant];
          return replaced && file.endsWith(`/${replaced.file}`)
            ? replaced.source
            : readFileSync(file, 'utf8');
        },
      },
    ],
  },
);
await vitest.close();
