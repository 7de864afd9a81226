/**
 * Builds the web UI in `visualizer/` as a static site that can be served from any path. It has two
 * pages, one for a district and one for the control centre.
 */
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { writeLicences } from './tools/build/licence-file.ts';

const at = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** Preserves the licence comments of dependencies in the bundle. */
const output = { comments: { legal: true, annotation: false, jsdoc: false } };
/** Rolldown would warn about slow plugins whenever the host is busy. */
const checks = { bundlerTimings: false };
/** Vite's own `build.license` gives no address of the source, which the licence of elkjs requires. */
const licences = writeLicences(at('dist/page/THIRD-PARTY-LICENSES.txt'));

export default defineConfig({
  root: at('visualizer'),
  base: './',
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  resolve: { alias: { stream: at('visualizer/sources/import/missing-stream.ts') } },
  plugins: [licences],
  worker: { format: 'es', plugins: () => [licences], rolldownOptions: { checks, output } },
  build: {
    outDir: at('dist/page'),
    emptyOutDir: true,
    target: 'es2025',
    // No asset is inlined, so that the content security policy can forbid all inline content.
    assetsInlineLimit: 0,
    modulePreload: false,
    reportCompressedSize: false,
    // The district's page has about 1.4 MB, and is usually served by the same host.
    chunkSizeWarningLimit: 2000,
    rolldownOptions: {
      input: [at('visualizer/index.html'), at('visualizer/centre.html')],
      checks,
      // Statecharts tell XState's guards `and`, `or` and `not` apart by the names of their functions.
      output: { ...output, keepNames: true },
    },
  },
});
