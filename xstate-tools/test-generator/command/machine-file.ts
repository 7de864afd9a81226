/** Finds the source file of a machine in a clone of Greenwave. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';

const findDeclaration = (name: string, declaration: string, root: string): string | undefined =>
  readdirSync(join(root, 'machines'), { recursive: true, encoding: 'utf8' })
    .filter((path) => basename(path) === `${name}.ts`)
    .map((path) => `machines/${path.replaceAll(sep, '/')}`)
    .find((path) => readFileSync(join(root, path), 'utf8').includes(declaration));

/**
 * Returns the path, relative to `root`, of the file `NAME.ts` under `machines/` that exports
 * `NAMEMachine`.
 */
export const findMachineFile = (name: string, root = resolvePackagePath('.')): string => {
  const declaration = `export const ${name}Machine`;
  const file = findDeclaration(name, declaration, root);
  if (file !== undefined) return file;
  throw new OperatorError(
    `the machine ${name} has no source file; write "${declaration}" in a file ${name}.ts under machines/`,
  );
};

/** Returns the file with the statechart, which is that of `createNAMEMachine` if there is one. */
export const findChartFile = (name: string, root = resolvePackagePath('.')): string => {
  const factory = `export const create${name.charAt(0).toUpperCase()}${name.slice(1)}Machine`;
  return findDeclaration(name, factory, root) ?? findMachineFile(name, root);
};
