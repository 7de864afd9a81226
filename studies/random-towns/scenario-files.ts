/** Finds or generates the scenarios of a traffic benchmark. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { formatReadError } from '../../runtime/files/system-errors.ts';
import type { NetworkKind } from './random-network.ts';
import { generateScenario } from './random-scenario.ts';

export interface GenerateOptions {
  readonly seed: string;
  readonly kind: NetworkKind;
  readonly count: number;
  readonly onGenerated: (name: string) => void;
}

/** Generates scenarios in a new or empty directory, and returns their paths. */
export const generateScenarios = async (
  folder: string,
  { seed, kind, count, onGenerated }: GenerateOptions,
): Promise<string[]> => {
  const entries = await readdir(folder).catch((error) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw new OperatorError(
      `${folder} cannot be used as a directory for generated scenarios; specify a new directory`,
    );
  });
  if (entries.length > 0) {
    throw new OperatorError(
      `${folder} is not empty; specify a new directory, or omit --held-out to use its scenarios`,
    );
  }
  const files: string[] = [];
  for (let k = 1; k <= count; k += 1) {
    const name = `town-${`${k}`.padStart(2, '0')}`;
    files.push(await asOperatorError(() => generateScenario(folder, seed, name, kind)));
    onGenerated(name);
  }
  return files;
};

/** Returns the sorted paths of the scenarios in a directory and its direct subdirectories. */
export const findScenarios = async (folder: string): Promise<string[]> => {
  const names = await readdir(folder).catch((error) => {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOTDIR') throw new OperatorError(`${folder} is a file, not a directory`);
    if (code === 'ENOENT') throw new OperatorError(`directory ${folder} does not exist`);
    throw new OperatorError(formatReadError(folder, error));
  });
  const paths = await Promise.all(
    names.map(async (name) => {
      const path = join(folder, name);
      // Symbolic links to directories count as directories; broken links are skipped.
      const stats = await stat(path).catch(() => undefined);
      if (!stats?.isDirectory()) return stats ? [path] : [];
      return (await readdir(path)).map((file) => join(path, file));
    }),
  );
  const files = paths
    .flat()
    .filter((file) => file.endsWith('.sumocfg'))
    .sort();
  if (files.length > 0) return files;
  throw new OperatorError(
    `${folder}: no .sumocfg file found in this directory or its direct subdirectories`,
  );
};
