/**
 * Bundles the commands, the entry point `greenwave/cluster`, and every package that is not among the
 * `dependencies` of `package.json`, so that users install few packages. Rolldown runs after `tsc`,
 * which emits the library module by module.
 *
 * The commands are CommonJS, which Node.js loads about 100 ms faster than ES modules. That saving is
 * noticeable because `greenwave up` starts eight processes.
 */
import { chmodSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { builtinModules, isBuiltin } from 'node:module';
import { relative, resolve } from 'node:path';
import { defineConfig, type InputOptions, type Plugin } from 'rolldown';
import { esmExternalRequirePlugin } from 'rolldown/plugins';
import manifest from './package.json' with { type: 'json' };
import { bundleTypes } from './tools/build/bundled-types.ts';
import {
  findLibraryDeclarations,
  findLibrarySources,
  ignoreOtherFiles,
} from './tools/build/library-files.ts';
import { writeLicences } from './tools/build/licence-file.ts';
import {
  BUNDLED_XSTATE,
  formatRedirect,
  PACKAGES_FOLDER,
  REDIRECTS,
  redirectImports,
} from './tools/build/xstate-imports.ts';

/** Matches package names, but no relative or absolute path such as `C:\greenwave`. */
const PACKAGE = /^(?![A-Za-z]:)[^./\\]/;
const PACKAGE_NAME = /^(@[^/]+\/)?[^/]+/;
/** Whether a user has the package. XState is installed too, but may have any version. */
const isInstalled = (specifier: string): boolean =>
  Object.hasOwn(manifest.dependencies, PACKAGE_NAME.exec(specifier)?.[0] ?? '') &&
  !(specifier in REDIRECTS);
const isBundled = (specifier: string): boolean =>
  !(isBuiltin(specifier) || isInstalled(specifier) || specifier in REDIRECTS);
/** Rolldown would warn about slow plugins whenever the host is busy. */
const checks = { bundlerTimings: false };
const common = {
  platform: 'node',
  external: isInstalled,
  // Prefers a package's ES modules, whose unused exports can be dropped.
  resolve: {
    conditionNames: ['module', 'node', 'default'],
    mainFields: ['module', 'main'],
  },
  checks,
} satisfies InputOptions;
const comments = { legal: true, annotation: false, jsdoc: false };

for (const folder of ['dist/bin', PACKAGES_FOLDER])
  rmSync(folder, { recursive: true, force: true });
const sources = findLibrarySources();
const declarations = findLibraryDeclarations();
ignoreOtherFiles([...sources.keys()], declarations);
redirectImports();
const licences = writeLicences(
  'dist/THIRD-PARTY-LICENSES.txt',
  bundleTypes(declarations, isBundled),
);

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

/** Makes `greenwave/cluster` import the library's XState files, but make its own choice. */
const clusterXState: Plugin = {
  name: 'cluster-xstate',
  resolveId: (specifier) => {
    const name = specifier === 'xstate' ? 'cluster-xstate' : REDIRECTS[specifier];
    return name ? { id: formatRedirect('dist/cluster.js', name), external: 'absolute' } : null;
  },
};

/** The modules of the library that import a bundled package, by their path in `dist`. */
const packageImporters = Object.fromEntries(
  [...sources]
    .filter(([, packages]) => packages.some(isBundled))
    .map(([file]) => [file.replace(/\.ts$/, ''), file]),
);

/** Bundles only the packages of a module of the library. Its other imports stay as `tsc` emits them. */
const packagesOnly: Plugin = {
  name: 'packages-only',
  resolveId: (specifier, importer) => {
    const file = relative('.', importer ?? '.').replaceAll('\\', '/');
    if (!sources.has(file)) return null;
    const name = REDIRECTS[specifier];
    if (name) return { id: formatRedirect(`dist/${file}`, name), external: 'absolute' };
    if (!specifier.startsWith('.') || !specifier.endsWith('.ts')) return null;
    return { id: specifier.replace(/\.ts$/, '.js'), external: 'absolute' };
  },
};

/** `createRequire(import.meta.url)` would fail in a user's CommonJS bundle. */
const importBuiltins = () => esmExternalRequirePlugin({ external: [/^node:/, ...builtinModules] });

/**
 * `npx` makes the command executable only when it first links it, and each build replaces the file.
 */
const executable: Plugin = {
  name: 'executable',
  writeBundle: () => chmodSync('dist/bin/greenwave.js', 0o755),
};

export default defineConfig([
  {
    ...common,
    input: packageImporters,
    plugins: [licences, packagesOnly, importBuiltins()],
    output: {
      dir: 'dist',
      chunkFileNames: `${relative('dist', PACKAGES_FOLDER).replaceAll('\\', '/')}/[name]-[hash].js`,
      comments,
    },
  },
  {
    ...common,
    input: BUNDLED_XSTATE,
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
      licences,
      clusterXState,
      importBuiltins(),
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
    // The programs run as child processes, and must be beside the code that starts them.
    input: ['cli/greenwave.ts', 'runtime/io/io-program.ts', 'runtime/io/district-program.ts'],
    plugins: [licences, builtSeparately('cli/program.ts', './program.cjs'), executable],
    output: { dir: 'dist/bin', comments },
  },
]);
