/**
 * Bundles the package from the source, with every package that is not among the `dependencies` of
 * `package.json`, so that users install few packages. `build.ts` runs it.
 *
 * A module can be bound to only one XState, so the library, `greenwave/cluster`, the browser's entry
 * points and the commands are separate bundles.
 */
import { cpSync, readFileSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { basename } from 'node:path';
import type { BuildOptions, Plugin } from 'rolldown';
import { esmExternalRequirePlugin } from 'rolldown/plugins';
import { dts } from 'rolldown-plugin-dts';
import { writeLicences } from './licence-file.ts';
import { BUNDLED_XSTATE, chooseXState, SAME_MINOR_VERSION } from './xstate-choice.ts';

/** The entry points of `package.json` other than `greenwave/cluster`, by their name in `dist`. */
const LIBRARY = {
  index: 'library/greenwave.ts',
  compiled: 'library/compiled.ts',
  generate: 'library/generate.ts',
  'generate-setup': 'library/generate-setup.ts',
  inspect: 'library/inspect.ts',
  sumo: 'library/sumo.ts',
  synchro: 'library/synchro.ts',
  'event-log': 'library/event-log.ts',
};
const CLUSTER = { cluster: 'library/cluster.ts' };

/** The programs that are started by their path. `resolveProgram` finds them in `dist/bin`. */
const PROGRAMS = [
  'runtime/district/io/district-program.ts',
  'runtime/district/io/io-program.ts',
  'runtime/district/io/search-program.ts',
  'xstate-tools/test-generator/command/module-job.ts',
  'xstate-tools/test-generator/command/vitest-program.ts',
];

/**
 * `greenwave/cluster` takes these modules from the library, so that `instanceof` works with the
 * error classes of either entry point, and TypeBox is loaded once.
 */
const SHARED = ['protocol/assert.ts', 'protocol/typebox.ts', 'runtime/files/operator-error.ts'];

const nameEntries = (files: readonly string[], folder = '') =>
  Object.fromEntries(files.map((file) => [folder + basename(file, '.ts'), file]));

/** Imports the source files from another bundle, which has entries for them in `folder`. */
const importFrom = (folder: string, files: readonly string[], extension = 'js'): Plugin => ({
  name: 'other-bundle',
  resolveId: {
    filter: { id: files.map((file) => new RegExp(`/${RegExp.escape(basename(file))}$`)) },
    async handler(specifier, importer) {
      const id = (await this.resolve(specifier, importer))?.id.replaceAll('\\', '/');
      if (!files.some((file) => id?.endsWith(`/${file}`))) return null;
      return { id: `${folder}/${basename(specifier, '.ts')}.${extension}`, external: 'absolute' };
    },
  },
});

/** `createRequire(import.meta.url)` would fail in a user's CommonJS bundle. */
const importBuiltins = () => esmExternalRequirePlugin({ external: [/^node:/, ...builtinModules] });

const matchPackages = (names: readonly string[]) => new RegExp(`^(${names.join('|')})($|/)`);
const installed = Object.keys(JSON.parse(readFileSync('package.json', 'utf8')).dependencies);
const licences = writeLicences('dist/THIRD-PARTY-LICENSES.txt');
const common = {
  platform: 'node',
  external: matchPackages(installed.filter((name) => name !== 'xstate')),
  // Prefers a package's ES modules, whose unused exports can be dropped.
  resolve: { conditionNames: ['module', 'node', 'default'], mainFields: ['module', 'main'] },
  // Rolldown would warn about slow plugins whenever the host is busy.
  checks: { bundlerTimings: false },
} satisfies BuildOptions;
const comments = { legal: true, annotation: false, jsdoc: false };

/** Where `tsc` emits a declaration file for each module. */
export const EMITTED_TYPES = 'dist/emitted-types';

/**
 * Copies the declarations of TypeBox. They cannot be bundled, because the bundler gives its
 * namespaces the names of its type parameters.
 */
const copyTypeBoxTypes: Plugin = {
  name: 'typebox-types',
  renderChunk: (code) =>
    code.replace(/(?<=from |import\()"typebox(\/\w+)?"/g, '"./typebox-types$1/index.mjs"'),
  writeBundle: () =>
    cpSync('node_modules/typebox/build', 'dist/typebox-types', {
      recursive: true,
      filter: (path) => !/\.mjs$|build[\\/](compile|format|value)$/.test(path),
    }),
};

/** The declarations of the entry points, with those of the bundled packages that they name. */
export const declarations = {
  ...common,
  input: Object.fromEntries(
    Object.entries({ ...LIBRARY, ...CLUSTER }).map(([name, file]) => [
      name,
      `${EMITTED_TYPES}/${file.replace(/ts$/, 'd.ts')}`,
    ]),
  ),
  external: matchPackages([...installed, 'typebox']),
  // The inputs are declarations already, so the generator never runs.
  plugins: [licences, dts({ dtsOnly: true, generator: 'oxc', tsconfig: false }), copyTypeBoxTypes],
  // The inferred type of a machine has the type arguments of this build's XState. With an earlier
  // XState, it becomes `any`, instead of failing a project that does not set `skipLibCheck`.
  output: { dir: 'dist', postBanner: '// @ts-nocheck' },
} satisfies BuildOptions;

export const bundles = [
  {
    ...common,
    input: {
      ...LIBRARY,
      ...nameEntries(SHARED),
      ...nameEntries(PROGRAMS, 'bin/'),
      [BUNDLED_XSTATE]: 'xstate',
    },
    plugins: [licences, chooseXState(SAME_MINOR_VERSION), importBuiltins()],
    output: { dir: 'dist', comments },
  },
  {
    ...common,
    input: CLUSTER,
    plugins: [
      licences,
      chooseXState(/^5\.(19|[2-9]\d|\d{3})\./),
      importFrom('.', SHARED),
      importBuiltins(),
    ],
    output: { dir: 'dist', chunkFileNames: 'cluster-[name]-[hash].js', comments },
  },
  // A browser needs no second copy of XState.
  {
    input: { compiled: 'library/compiled.ts', inspect: 'library/inspect-browser.ts' },
    external: matchPackages(installed),
    checks: common.checks,
    output: { dir: 'dist/browser', comments },
  },
  // As ES modules, a command would take 10 to 20 % longer to start, and up to 10 MB more memory.
  {
    ...common,
    input: ['cli/program.ts', 'studies/runner/study-worker.ts'],
    plugins: [licences, importFrom('..', ['protocol/typebox.ts'])],
    output: {
      dir: 'dist/bin',
      format: 'cjs',
      entryFileNames: '[name].cjs',
      chunkFileNames: '[name].cjs',
      comments,
    },
  },
  {
    ...common,
    input: 'cli/greenwave.ts',
    plugins: [importFrom('.', ['cli/program.ts'], 'cjs')],
    output: { dir: 'dist/bin', comments },
  },
] satisfies BuildOptions[];
