/** Finds the source files that a module loads, so that unaffected modules can be shared. */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** A static import or re-export of a relative path, except for one that only has types. */
const RELATIVE_IMPORT = /^(?:import|export)(?! type\b)[^;']*'(\.[^']+\.ts)'/gm;

const importsByFile = new Map<string, readonly string[]>();

const readImports = (file: string): readonly string[] => {
  const imports =
    importsByFile.get(file) ??
    [...readFileSync(file, 'utf8').matchAll(RELATIVE_IMPORT)].map(([, path = '']) =>
      resolve(dirname(file), path),
    );
  importsByFile.set(file, imports);
  return imports;
};

/** Returns `file` and the files that it imports directly or indirectly. All paths are absolute. */
export const listDependencies = (file: string): ReadonlySet<string> => {
  const reached = new Set([file]);
  for (const one of reached) for (const imported of readImports(one)) reached.add(imported);
  return reached;
};

export const dependsOn = (file: string, target: string): boolean =>
  listDependencies(file).has(target);
