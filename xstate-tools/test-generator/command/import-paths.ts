/** Computes the imports of a test file, which must not depend on how the user spelled a path. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

/** Resolves symbolic links and letter case, as far as the path exists. */
export const toRealPath = (path: string): string => {
  if (existsSync(path)) return realpathSync.native(path);
  return dirname(path) === path ? path : join(toRealPath(dirname(path)), basename(path));
};

export const toImportPath = (directory: string, file: string): string => {
  // The target of a link in node_modules differs between computers.
  const target = resolve(file).split(sep).includes('node_modules') ? file : toRealPath(file);
  const path = relative(toRealPath(directory), target).replaceAll(sep, '/');
  return path.startsWith('../') || isAbsolute(path) ? path : `./${path}`;
};

/**
 * Names a TypeScript file by its `.js` extension, which Vite and every `tsconfig.json` accept,
 * unless such a file exists.
 */
export const withImportExtension = (file: string): string => {
  const compiled = file.replace(/\.(m?)tsx?$/, '.$1js');
  const rivals = [compiled, file.replace(/\.tsx$/, '.ts')].filter((rival) => rival !== file);
  return rivals.some(existsSync) ? file : compiled;
};
