/** Finds the source file of a machine in a clone of Greenwave. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';

/**
 * Returns the path, relative to `root`, of the file `NAME.ts` under `machines/` that exports
 * `NAMEMachine`.
 */
export const findMachineFile = (name: string, root = resolvePackagePath('.')): string => {
  const declaration = `export const ${name}Machine`;
  const file = readdirSync(join(root, 'machines'), { recursive: true, encoding: 'utf8' })
    .filter((path) => basename(path) === `${name}.ts`)
    .map((path) => `machines/${path.replaceAll(sep, '/')}`)
    .find((path) => readFileSync(join(root, path), 'utf8').includes(declaration));
  if (file !== undefined) return file;
  throw new OperatorError(
    `the machine ${name} has no source file; write "${declaration}" in a file ${name}.ts under machines/`,
  );
};
