/**
 * Builds the web UI: `visualizer/` becomes a static site that works in any directory of a server.
 * It has two pages, one for a district and one for the control centre.
 */
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';

const at = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** Keeps the licence notices of dependencies. */
const output = { comments: { legal: true, annotation: false, jsdoc: false } };

export default defineConfig({
  root: at('visualizer'),
  base: './',
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  worker: { format: 'es', rolldownOptions: { output } },
  build: {
    outDir: at('dist/page'),
    emptyOutDir: true,
    target: 'es2023',
    // No asset is inlined, so that the content security policy can forbid all inline content.
    assetsInlineLimit: 0,
    modulePreload: false,
    rolldownOptions: { input: [at('visualizer/index.html'), at('visualizer/centre.html')], output },
  },
});
