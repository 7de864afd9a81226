/**
 * Spares a process the compiling of its modules, which would be a third of a node's start. Node.js
 * 22 and later keep compiled code themselves. For Node.js 20 the build keeps it (`cli/rehearsal.ts`),
 * and other processes only read it, so that none waits for a disk because of it.
 *
 * The code lies within the installation. Node's own place for it is /tmp, where others could plant
 * some; whoever may write here may change the program anyway. Without it, all runs the same.
 */
import { installed } from '../../runtime/files/installation.ts';
import { keptScripts } from './kept-code.ts';
import { compileModulesBy, type ScriptOf } from './module-compiler.ts';

export const CACHE_FOLDER: string = installed('dist/code-cache');

const { enableCompileCache } = process.getBuiltinModule('node:module') as {
  readonly enableCompileCache?: (folder: string) => unknown;
};

/**
 * Applies to the CommonJS modules that are loaded from now on. `scriptOf` is not asked where Node.js
 * keeps code itself.
 */
export const useCodeCache = (scriptOf: ScriptOf = keptScripts(CACHE_FOLDER)): void => {
  if (enableCompileCache) enableCompileCache(CACHE_FOLDER);
  // Only Node's own loader notes source maps.
  else if (!process.sourceMapsEnabled) compileModulesBy(scriptOf);
};
