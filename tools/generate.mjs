/**
 * `npm run generate`: runs `generate/refresh.ts` from the current source. It needs only a quick
 * bundle for that, so the build can follow once, and embed the refreshed files. This is JavaScript
 * because it runs without a build.
 */
import { isAbsolute } from 'node:path';
import { build } from 'rolldown';

await build({
  input: './tools/generate/refresh.ts',
  platform: 'node',
  external: (specifier) => !specifier.startsWith('.') && !isAbsolute(specifier),
  checks: { bundlerTimings: false },
  output: { dir: 'dist/tools/generate/bundle', cleanDir: true },
});
const { refresh } = await import('../dist/tools/generate/bundle/refresh.js');
process.exitCode = refresh(process.argv.slice(2));
