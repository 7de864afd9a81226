/**
 * Bundles what would otherwise load slowly as hundreds of small modules: TypeBox, and the commands.
 * It runs after `tsc`, which emits the library module by module.
 *
 * Other packages stay external, so that an installation has one copy of each.
 */
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineConfig, type Plugin } from 'rolldown';

const PACKAGE = /^[^./]/;
const comments = { legal: true, annotation: false, jsdoc: false };

rmSync('dist/bin', { recursive: true, force: true });

/** Makes the commands import the TypeBox bundle that the library uses. */
const sharedTypeBox: Plugin = {
  name: 'shared-typebox',
  resolveId(source, importer = '') {
    if (resolve(importer, '..', source) !== resolve('protocol/typebox.ts')) return null;
    return { id: '../protocol/typebox.js', external: 'absolute' };
  },
};

export default defineConfig([
  { input: 'protocol/typebox.ts', output: { file: 'dist/protocol/typebox.js', comments } },
  {
    // `io-program` runs as a child process, and must be in the directory of the code that starts it.
    input: ['cli/greenwave.ts', 'runtime/io/io-program.ts'],
    platform: 'node',
    external: PACKAGE,
    plugins: [sharedTypeBox],
    output: { dir: 'dist/bin', chunkFileNames: '[name].js', sourcemap: true, comments },
  },
]);
