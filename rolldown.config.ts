/**
 * Puts the modules of the commands into a few files, because a node would spend half of its start on
 * finding and reading two hundred. They are CommonJS, which Node.js loads faster and whose compiled
 * code can be kept in every version (`cli/code-cache/`). The library is made of the modules that the
 * compiler has written one by one before.
 *
 * Packages stay outside, so that there is one copy of each.
 */
import { rmSync } from 'node:fs';
import { defineConfig, type Plugin } from 'rolldown';

const SHARED = 'dist/bin/shared';
rmSync(SHARED, { recursive: true, force: true });

/** One character beyond Latin-1 would make V8 keep the whole file at two bytes for each. */
const oneByteText: Plugin = {
  name: 'one-byte-text',
  renderChunk: (code) => ({
    code: code.replace(/[\u0080-\uffff]/g, (one) => {
      return `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`;
    }),
    // Lines stay where they are.
    map: null,
  }),
};

const common = { platform: 'node', external: /^[^./]/ } as const;
const comments = { legal: true, annotation: false, jsdoc: false };

export default defineConfig([
  {
    ...common,
    input: { program: 'cli/program.ts', rehearsal: 'cli/rehearsal.ts' },
    plugins: [oneByteText],
    output: {
      dir: SHARED,
      format: 'cjs',
      entryFileNames: '[name].cjs',
      chunkFileNames: '[name].cjs',
      sourcemap: true,
      comments,
    },
  },
  { ...common, input: 'cli/greenwave.ts', output: { file: 'dist/bin/greenwave.js', comments } },
  // Started as a process of its own by a file beside it.
  {
    ...common,
    input: 'runtime/io/io-program.ts',
    output: { file: `${SHARED}/io-program.js`, comments },
  },
]);
