/**
 * How the page is built: `visualizer/` becomes a static site that works in any folder of a server.
 *
 * The page runs the same sources as a node: nothing of Greenwave is rewritten or left out for it. It
 * stays small because views are loaded when they are first opened, and because schemas that nobody
 * reads are left out.
 *
 * `--mode centre` adds the page of `greenwave centre`. It is built alone: parts that two pages share
 * would be files of their own, and both would grow.
 */
import { fileURLToPath } from 'node:url';
import { minify } from 'terser';
import { defineConfig } from 'vite';

const at = (path: string) => fileURLToPath(new URL(path, import.meta.url));

const TEXT = /(['"`])(?:(?!\1)[^\\]|\\.)*\1/.source;
const DESCRIPTION = new RegExp(`\\b(?:description|title):\\s*${TEXT},?`, 'g');
/** Where a function gets the description of what it makes. */
const DESCRIBED = new RegExp(
  `(\\b(?:duration|seconds|numberField|whole|nodeSchema)\\(\\s*)${TEXT.replaceAll('\\1', '\\2')}`,
  'g',
);

/**
 * Takes descriptions and titles out of schemas. They are for the published schemas and the manual,
 * and would be a fortieth of what is loaded at first.
 */
const withoutDescriptions = () => ({
  name: 'without-descriptions',
  transform: (code: string, id: string) =>
    id.includes('/protocol/')
      ? { code: code.replace(DESCRIPTION, '').replace(DESCRIBED, "$1''"), map: null }
      : undefined,
});

/** Minifies once more: Terser finds another hundredth where Vite's own minifier has been. */
const minifiedAgain = ({ hasSignals }: { hasSignals: boolean }) => ({
  name: 'minified-again',
  async generateBundle(_: unknown, files: Record<string, { type: string; code?: string }>) {
    for (const file of Object.values(files)) {
      if (file.type !== 'chunk' || file.code === undefined) continue;
      // With constants on the right, as they are written, comparisons compress better.
      const options = {
        module: true,
        ecma: 2020,
        compress: { passes: 3, lhs_constants: false, ...(!hasSignals && { pure_getters: true }) },
      } as const;
      file.code = (await minify(file.code, options)).code ?? file.code;
    }
  },
});

// Making a schema has no side effect, so schemas that nobody reads are left out.
const manualPureFunctions = [
  'Object.freeze',
  'Type',
  'extended',
  'partOf',
  'recordOf',
  'nodeSchema',
  'duration',
  'pair',
  'seconds',
  'numberField',
  'whole',
];
// Licence notices stay.
const output = { comments: { legal: true, annotation: false, jsdoc: false } };

/** The city has no signals. In views, reading a property subscribes to it: such reads must stay. */
const cityTreeshake = {
  manualPureFunctions,
  propertyReadSideEffects: false as const,
  // Modules of which nothing is used are left out with their tables.
  moduleSideEffects: false,
};

export default defineConfig(({ mode }) => ({
  root: at('visualizer'),
  base: './',
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  // What is for Node.js alone is then left out.
  define: { 'typeof process': '"undefined"' },
  plugins: [withoutDescriptions(), minifiedAgain({ hasSignals: true })],
  worker: {
    format: 'es',
    rolldownOptions: { treeshake: cityTreeshake, output },
    plugins: () => [withoutDescriptions(), minifiedAgain({ hasSignals: false })],
  },
  build: {
    outDir: at('dist/page'),
    emptyOutDir: mode !== 'centre',
    copyPublicDir: mode !== 'centre',
    target: 'es2023',
    // No file is put inline, so that the page's policy may forbid everything inline.
    assetsInlineLimit: 0,
    modulePreload: false,
    rolldownOptions: {
      input: at(mode === 'centre' ? 'visualizer/centre.html' : 'visualizer/index.html'),
      treeshake: { manualPureFunctions },
      output,
    },
  },
}));
