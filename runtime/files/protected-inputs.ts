/** The files that the running command reads, which `output-file.ts` lets no output replace. */
import { identifyFile } from './file-identity.ts';

let inputs: ReadonlySet<string> = new Set();

export const protectInputs = (paths: readonly string[]): void => {
  inputs = new Set(paths.map(identifyFile));
};

export const isProtectedInput = (path: string): boolean => inputs.has(identifyFile(path));
