/**
 * Bundles the code that would load slowly as hundreds of small modules: TypeBox, the commands and
 * the entry point `greenwave/cluster`. Rolldown runs after `tsc`, which emits the library module by
 * module. Other packages stay external, so that an installation has one copy of each.
 *
 * The commands are CommonJS, which Node.js loads about 100 ms faster than ES modules. That saving is
 * noticeable because `greenwave up` starts eight processes.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineConfig, type Plugin } from 'rolldown';

/** Matches package names, but no relative or absolute path such as `C:\greenwave`. */
const PACKAGE = /^(?![A-Za-z]:)[^./\\]/;
/** Rolldown would warn about slow plugins whenever the host is busy. */
const checks = { bundlerTimings: false };
const common = { platform: 'node', external: PACKAGE, checks } as const;
const comments = { legal: true, annotation: false, jsdoc: false };

rmSync('dist/bin', { recursive: true, force: true });

// Scripts that import a built checkout by path use the entry file of earlier releases.
mkdirSync('dist/library', { recursive: true });
writeFileSync('dist/library/greenwave.js', "export * from '../index.js';\n");

/** Imports the separately built file `target` instead of bundling the source file `source`. */
const builtSeparately = (source: string, target: string): Plugin => ({
  name: 'built-separately',
  resolveId: (specifier, importer = '') =>
    resolve(importer, '..', specifier) === resolve(source)
      ? { id: target, external: 'absolute' }
      : null,
});

export default defineConfig([
  { input: 'protocol/typebox.ts', output: { file: 'dist/protocol/typebox.js', comments } },
  {
    ...common,
    input: 'cluster.ts',
    // The error classes stay those of the main entry point, so that `instanceof` works with either.
    // Only a lamp driver loads `intersection-file`.
    plugins: [
      'protocol/typebox',
      'protocol/assert',
      'runtime/files/operator-error',
      'runtime/files/intersection-file',
    ].map((module) => builtSeparately(`${module}.ts`, `./${module}.js`)),
    output: { file: 'dist/cluster.js', sourcemap: true, comments },
  },
  {
    ...common,
    input: ['cli/program.ts', 'studies/runner/study-worker.ts'],
    plugins: [builtSeparately('protocol/typebox.ts', '../protocol/typebox.js')],
    output: {
      dir: 'dist/bin',
      format: 'cjs',
      entryFileNames: '[name].cjs',
      chunkFileNames: '[name].cjs',
      sourcemap: true,
      comments,
    },
  },
  {
    ...common,
    // `io-program` runs as a child process, and must be beside the code that starts it.
    input: ['cli/greenwave.ts', 'runtime/io/io-program.ts'],
    plugins: [builtSeparately('cli/program.ts', './program.cjs')],
    output: { dir: 'dist/bin', comments },
  },
]);
