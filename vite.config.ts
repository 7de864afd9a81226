/**
 * Builds the web UI in `visualizer/` as a static site that can be served from any path. It has two
 * pages, one for a district and one for the control centre.
 */
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';

const at = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** Preserves the licence comments of dependencies in the bundle. */
const output = { comments: { legal: true, annotation: false, jsdoc: false } };
/** Rolldown would warn about slow plugins whenever the host is busy. */
const checks = { bundlerTimings: false };

export default defineConfig({
  root: at('visualizer'),
  base: './',
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  resolve: { alias: { stream: at('visualizer/sources/import/missing-stream.ts') } },
  worker: { format: 'es', rolldownOptions: { checks, output } },
  build: {
    outDir: at('dist/page'),
    emptyOutDir: true,
    target: 'es2023',
    // No asset is inlined, so that the content security policy can forbid all inline content.
    assetsInlineLimit: 0,
    modulePreload: false,
    // The district's page has about 700 kB, and is usually served by the same host.
    chunkSizeWarningLimit: 1000,
    rolldownOptions: {
      input: [at('visualizer/index.html'), at('visualizer/centre.html')],
      checks,
      output,
    },
  },
});
