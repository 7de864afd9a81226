/**
 * Lets SUMO's programs use files in any folder. They split a path at commas, decode `%20`, expand
 * variables and read an output with a colon as `host:port`, and their command line has no escape
 * syntax. They therefore reach such a folder through a temporary link with a plain name.
 */
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join, parse, relative, resolve } from 'node:path';
import { SumoError } from './error.ts';

/** True if SUMO takes the path literally. */
export const isPlainPath = (path: string): boolean =>
  !/[,;%:]|\$\{/.test(path.slice(parse(path).root.length));

/** The links for one SUMO process. Plain paths need none, and then nothing is created. */
export class FolderLinks {
  /** The command line, with each absolute path in a form that SUMO takes literally. */
  readonly args: readonly string[];
  readonly #linksByTarget = new Map<string, string>();
  #folder: string | undefined;

  /** Throws `SumoError` if a link cannot be created. */
  constructor(args: readonly string[]) {
    const rewrite = (list: string) => splitPaths(list).map((path) => this.#toPlainPath(path));
    this.args = args.map((arg) => (isAbsolute(arg) ? rewrite(arg).join(',') : arg));
  }

  /** Replaces the links in a message of SUMO by the folders that the user knows. */
  restorePaths(message: string): string {
    return [...this.#linksByTarget].reduce(
      (text, [target, link]) => text.split(link).join(target),
      message,
    );
  }

  /** Call this after the process has exited, because SUMO opens some files during the run. */
  remove(): void {
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
  }

  #toPlainPath(path: string): string {
    for (let folder = dirname(path); folder !== dirname(folder); folder = dirname(folder)) {
      if (isPlainPath(basename(folder))) continue;
      return join(this.#linksByTarget.get(folder) ?? this.#link(folder), relative(folder, path));
    }
    return path;
  }

  #link(target: string): string {
    const parent = [resolve(tmpdir())].find(isPlainPath) ?? '/tmp';
    try {
      this.#folder ??= mkdtempSync(join(parent, 'greenwave-links-'));
      const link = join(this.#folder, `${this.#linksByTarget.size}-folder`);
      // On Windows, a junction needs no privilege. Other systems ignore the type.
      symlinkSync(target, link, 'junction');
      this.#linksByTarget.set(target, link);
      return link;
    } catch (error) {
      this.remove();
      throw new SumoError(
        `SUMO misreads the punctuation in the name of ${target}, and no link to it can be ` +
          `created in ${parent} (${(error as NodeJS.ErrnoException).code}); rename the folder`,
      );
    }
  }
}

/** Splits a list of absolute paths at the commas that are not part of a folder's name. */
const splitPaths = (list: string): string[] => {
  const paths: string[] = [];
  for (const part of list.split(',')) {
    const last = paths.at(-1);
    const startsPath = last === undefined || (isAbsolute(part) && !existsSync(`${last},`));
    paths.push(startsPath ? part : `${paths.pop()},${part}`);
  }
  return paths;
};
