/** The `greenwave` command that tests start. */
import { resolvePackagePath } from '../runtime/files/installation.ts';

/** The command that users get. It needs a build, so only tests of the bundle itself name it. */
export const BUNDLED_PROGRAM = resolvePackagePath('dist/bin/greenwave.js');

/** The source, unless `GREENWAVE_TEST_BUNDLE` selects the bundle, which starts faster. */
export const PROGRAM = process.env['GREENWAVE_TEST_BUNDLE']
  ? BUNDLED_PROGRAM
  : resolvePackagePath('cli/greenwave.ts');

// The variable reaches every child program. With a full cache, Node.js strips no types at all.
if (PROGRAM !== BUNDLED_PROGRAM)
  process.env['NODE_COMPILE_CACHE'] ??= resolvePackagePath('node_modules/.cache/greenwave/code');
