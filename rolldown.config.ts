/**
 * Bundles the code that would load slowly as hundreds of small modules: TypeBox, the commands and
 * the entry point `greenwave/cluster`. Rolldown runs after `tsc`, which emits the library module by
 * module. `tools/build/library-imports.ts` lists the other bundled packages; the rest stay external.
 *
 * The commands are CommonJS, which Node.js loads about 100 ms faster than ES modules. That saving is
 * noticeable because `greenwave up` starts eight processes.
 */
import { chmodSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineConfig, type InputOptions, type Plugin } from 'rolldown';
import {
  BUNDLED_PACKAGES,
  PACKAGES_FOLDER,
  REDIRECTS,
  redirectImports,
} from './tools/build/library-imports.ts';
import { writeLicences } from './tools/build/licence-file.ts';

/** Matches package names, but no relative or absolute path such as `C:\greenwave`. */
const PACKAGE = /^(?![A-Za-z]:)[^./\\]/;
/** Rolldown would warn about slow plugins whenever the host is busy. */
const checks = { bundlerTimings: false };
const common = {
  platform: 'node',
  external: (specifier: string) => PACKAGE.test(specifier) && !(specifier in REDIRECTS),
  // Prefers a package's ES modules, whose unused exports can be dropped.
  resolve: {
    conditionNames: ['module', 'import', 'node', 'default'],
    mainFields: ['module', 'main'],
  },
  checks,
} satisfies InputOptions;
const licences = writeLicences('dist/THIRD-PARTY-LICENSES.txt');
const comments = { legal: true, annotation: false, jsdoc: false };

for (const folder of ['dist/bin', PACKAGES_FOLDER])
  rmSync(folder, { recursive: true, force: true });
redirectImports();

// The two principal entry points keep their paths, because scripts import a built checkout by path.
const reExport = (file: string, entryPoint: string) =>
  writeFileSync(`dist/${file}`, `export * from './library/${entryPoint}.js';\n`);
reExport('index.js', 'greenwave');
if (existsSync('dist/library/greenwave.d.ts')) {
  reExport('index.d.ts', 'greenwave');
  reExport('cluster.d.ts', 'cluster');
}

/** Imports the separately built file `target` instead of bundling the source file `source`. */
const builtSeparately = (source: string, target: string): Plugin => ({
  name: 'built-separately',
  resolveId: (specifier, importer = '') =>
    resolve(importer, '..', specifier) === resolve(source)
      ? { id: target, external: 'absolute' }
      : null,
});

/** Makes `greenwave/cluster` import the library's packages, but make its own choice of XState. */
const clusterPackages: Plugin = {
  name: 'cluster-packages',
  resolveId: (specifier) => {
    const file = specifier === 'xstate' ? 'cluster-xstate' : REDIRECTS[specifier];
    const folder = PACKAGES_FOLDER.replace('dist', '.');
    return file ? { id: `${folder}/${file}.js`, external: 'absolute' } : null;
  },
};

/**
 * `npx` makes the command executable only when it first links it, and each build replaces the file.
 */
const executable: Plugin = {
  name: 'executable',
  writeBundle: () => chmodSync('dist/bin/greenwave.js', 0o755),
};

export default defineConfig([
  {
    input: 'protocol/typebox.ts',
    plugins: [licences],
    output: { file: 'dist/protocol/typebox.js', comments },
  },
  {
    ...common,
    input: BUNDLED_PACKAGES,
    plugins: [licences],
    output: { dir: PACKAGES_FOLDER, comments },
  },
  // In a browser, `greenwave/compiled` needs no second copy of XState.
  {
    input: 'library/compiled.ts',
    external: PACKAGE,
    checks,
    output: { file: 'dist/compiled.js', comments },
  },
  {
    ...common,
    input: 'library/cluster.ts',
    // The error classes stay those of the main entry point, so that `instanceof` works with either.
    // Only a lamp driver loads `intersection-file`.
    plugins: [
      clusterPackages,
      [
        'protocol/typebox',
        'protocol/assert',
        'runtime/files/operator-error',
        'runtime/files/intersection-file',
      ].map((module) => builtSeparately(`${module}.ts`, `./${module}.js`)),
    ],
    // The machines of the signals get a chunk of their own, which only observers load.
    output: {
      dir: 'dist',
      chunkFileNames: ({ isDynamicEntry }) => `cluster-${isDynamicEntry ? 'signals' : 'core'}.js`,
      sourcemap: true,
      comments,
    },
  },
  {
    ...common,
    input: ['cli/program.ts', 'studies/runner/study-worker.ts'],
    plugins: [licences, builtSeparately('protocol/typebox.ts', '../protocol/typebox.js')],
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
    plugins: [licences, builtSeparately('cli/program.ts', './program.cjs'), executable],
    output: { dir: 'dist/bin', comments },
  },
]);
