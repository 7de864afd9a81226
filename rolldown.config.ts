/**
 * Bundles TypeBox and the CLI, which would otherwise load slowly as hundreds of small modules. This
 * step runs after `tsc`, which emits the library as individual modules. All other packages stay
 * external, so that an installation has only one copy of each.
 */
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineConfig, type Plugin } from 'rolldown';

const PACKAGE = /^[^./]/;
const comments = { legal: true, annotation: false, jsdoc: false };

rmSync('dist/bin', { recursive: true, force: true });

/** Makes the CLI import the same TypeBox bundle as the library. */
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
    // `io-program` runs as a child process and must be in the same directory as the code that
    // spawns it.
    input: ['cli/greenwave.ts', 'runtime/io/io-program.ts'],
    platform: 'node',
    external: PACKAGE,
    plugins: [sharedTypeBox],
    output: { dir: 'dist/bin', chunkFileNames: '[name].js', sourcemap: true, comments },
  },
]);
