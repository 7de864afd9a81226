/**
 * Puts a deliberate fault into the real machines: copies the project's source, changes one place in
 * it, and imports the copy together with its models, model checker and simulated city. The machines
 * therefore need no test hooks, and everything but that one place is the real code.
 *
 * Folders that no fault changes are linked instead of copied.
 */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../source-text.ts';

/** One place in the source and its replacement. */
export interface Sabotage {
  readonly file: string;
  /** Must occur exactly once, so that a change of the source cannot silently disable the fault. */
  readonly replace: string;
  readonly by: string;
}

const COPIED = ['machines', 'actors', 'simulation', 'cabinet'];
const LINKED = ['protocol', 'transport'];
/** Inside the project, because packages are resolved from there. Git ignores it. */
const WORKSHOP = join(ROOT, '.greenwave', 'sabotage');

/** A copy of the source. */
export interface Copy {
  /** Imports a file of the copy by its path from the root. */
  readonly load: (path: string) => Promise<unknown>;
  readonly remove: () => void;
}

/** The unchanged source. */
export const original: Pick<Copy, 'load'> = { load: (path) => import(join(ROOT, path)) };

/** Copies the source with one place changed. */
export const copyOf = (sabotage: Sabotage): Copy => {
  mkdirSync(WORKSHOP, { recursive: true });
  const folder = mkdtempSync(join(WORKSHOP, 'copy-'));
  for (const name of COPIED) cpSync(join(ROOT, name), join(folder, name), { recursive: true });
  for (const name of LINKED) symlinkSync(join(ROOT, name), join(folder, name));
  change(folder, sabotage);
  return {
    load: (path) => import(join(folder, path)),
    remove: () => rmSync(folder, { recursive: true }),
  };
};

const change = (folder: string, { file, replace, by }: Sabotage): void => {
  const path = join(folder, file);
  const parts = readFileSync(path, 'utf8').split(replace);
  if (parts.length !== 2) {
    throw new Error(`${file} has ${parts.length - 1} places like this one: ${replace}`);
  }
  writeFileSync(path, parts.join(by));
};
