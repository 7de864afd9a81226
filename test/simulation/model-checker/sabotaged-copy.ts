/**
 * Injects a deliberate fault into the real machines: copies the project's source, replaces one code
 * fragment, and imports the copy together with its models, model checker and simulation. The
 * machines therefore need no test hooks, and everything except that fragment is the real code.
 *
 * Directories that the fault does not modify are symlinked instead of copied.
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

/** A code fragment in a source file, and its replacement. */
export interface Sabotage {
  readonly file: string;
  /**
   * The fragment must occur exactly once, so that a source change cannot silently disable the
   * fault.
   */
  readonly replace: string;
  readonly by: string;
  /** A second replacement, for a rule that two independent checks keep. */
  readonly also?: Sabotage;
}

const COPIED = ['machines', 'actors', 'simulation', 'cabinet'];
const LINKED = ['protocol', 'transport'];
/**
 * The copies must be inside the project so that package imports resolve. Git ignores this
 * directory.
 */
const COPIES_DIRECTORY = join(ROOT, '.greenwave', 'sabotage');

/** A copy of the source. */
export interface Copy {
  /** Imports a file of the copy by its path relative to the project root. */
  readonly load: (path: string) => Promise<unknown>;
  readonly remove: () => void;
}

/** The unchanged source. */
export const original: Pick<Copy, 'load'> = { load: (path) => import(join(ROOT, path)) };

/** Copies the source and applies the replacement to the copy. */
export const copyOf = (sabotage: Sabotage): Copy => {
  mkdirSync(COPIES_DIRECTORY, { recursive: true });
  const folder = mkdtempSync(join(COPIES_DIRECTORY, 'copy-'));
  const copied = [...COPIED, ...LINKED.filter((name) => sabotage.file.startsWith(`${name}/`))];
  for (const name of copied) cpSync(join(ROOT, name), join(folder, name), { recursive: true });
  for (const name of LINKED.filter((one) => !copied.includes(one)))
    symlinkSync(join(ROOT, name), join(folder, name), 'junction');
  change(folder, copied, sabotage);
  return {
    load: (path) => import(join(folder, path)),
    remove: () => rmSync(folder, { recursive: true }),
  };
};

const change = (
  folder: string,
  copied: readonly string[],
  { file, replace, by, also }: Sabotage,
): void => {
  // Writing to a linked directory would change the real source.
  if (!copied.some((name) => file.startsWith(`${name}/`))) throw new Error(`${file} is not copied`);
  const path = join(folder, file);
  const parts = readFileSync(path, 'utf8').split(replace);
  if (parts.length !== 2) {
    throw new Error(`expected one occurrence in ${file}, found ${parts.length - 1}: ${replace}`);
  }
  writeFileSync(path, parts.join(by));
  if (also) change(folder, copied, also);
};
