/**
 * Restricts the files that a scenario may access. A scenario is untrusted, and SUMO reads and
 * writes any file that the scenario specifies. A scenario may therefore only reference files in its
 * own directory, or in the directory that the user passes with `--scenario-root`.
 */
import { readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { SumoError } from './error.ts';
import type { XmlHandler } from './xml.ts';

/** SUMO's special output names and the null device, which never refer to a regular file. */
const SPECIAL_OUTPUTS = new Set(['/dev/null', 'nul', 'stdout', 'stderr', '-']);
/** Matches `host:port`, which SUMO treats as a socket when it is used as an output name. */
const SOCKET = /^[^/\\]+:\d+$/;
const TIME = /^\d+(:\d+)+$/;
/** Matches the vehicle and vehicle type parameters that specify a device's output file. */
const DEVICE_FILE = /\bdevice\.\w+\.file\b/;

export class FileScope {
  /** Absolute path of the scenario's configuration file. */
  readonly file: string;
  readonly #folder: string;
  readonly #root: string;

  constructor(file: string, root: string | undefined) {
    this.file = resolve(file);
    this.#folder = resolveSymlinks(dirname(this.file));
    this.#root = root === undefined ? this.#folder : resolveSymlinks(resolve(root));
  }

  /** True if `name`, referenced in `file`, is a socket or a path outside the allowed directory. */
  isOutside(name: string, file: string = this.file): boolean {
    if (SPECIAL_OUTPUTS.has(name.toLowerCase())) return false;
    return (
      escapesRoot(this.#root, resolveReference(name, file)) ||
      (SOCKET.test(name) && !TIME.test(name))
    );
  }

  /** Returns the remedy to show for references that are outside the allowed directory. */
  suggestRemedy(names: readonly string[], file: string = this.file): string {
    const socket = names.find((name) => SOCKET.test(name));
    if (socket !== undefined)
      return `output to a network host such as ${socket} is not allowed; specify a file`;
    let folder = this.#folder;
    const paths = names.map((name) => resolveReference(name, file));
    while (paths.some((path) => escapesRoot(folder, path))) {
      if (folder === dirname(folder))
        return "files on another drive are not allowed; use the scenario's directory";
      folder = dirname(folder);
    }
    const relativeFolder = relative('', folder) || '.';
    return `if you trust the scenario, add --scenario-root ${relativeFolder.length < folder.length ? relativeFolder : folder}`;
  }

  /**
   * Resolves an input file that `file` references. Throws `SumoError` if it is outside the allowed
   * directory.
   */
  resolveInput(name: string, file: string = this.file): string {
    if (!this.isOutside(name, file)) return resolve(dirname(file), name);
    throw new SumoError(
      `the referenced file ${name} is outside the scenario's directory; ${this.suggestRemedy([name], file)}`,
    );
  }

  /**
   * Returns an XML handler that checks the file references of each element. Any file, even a
   * network, may define detectors with output files.
   */
  createElementChecker(file: string): XmlHandler['open'] {
    return (name, { file: results, href, dest, output, key = '', value }, fail) => {
      const check = (path: string | undefined, from = file) => {
        if (path === undefined || !this.isOutside(path, from)) return;
        const remedy = this.suggestRemedy([path], from);
        fail(`<${name}> references ${path}, which is outside the scenario's directory; ${remedy}`);
      };
      check(results);
      if (name === 'include') check(href);
      if (name === 'timedEvent') check(dest);
      if (name === 'calibrator') check(output);
      if (name === 'param' && key === 'file') check(value);
      if (name === 'param' && DEVICE_FILE.test(key)) check(value, this.file);
    };
  }
}

const escapesRoot = (root: string, path: string): boolean => {
  const relativePath = relative(root, path);
  return relativePath.split(sep)[0] === '..' || isAbsolute(relativePath);
};

const resolveReference = (name: string, file: string): string =>
  resolveSymlinks(resolve(dirname(file), name.replaceAll('\\', '/')));

/** Resolves the symbolic links in a path, even if the file does not exist yet. */
const resolveSymlinks = (path: string): string => {
  try {
    return realpathSync(path);
  } catch (error) {
    const folder = dirname(path);
    if (folder === path || (error as NodeJS.ErrnoException).code === 'ELOOP') return path;
    const link = tryReadLink(path);
    return link === undefined
      ? join(resolveSymlinks(folder), basename(path))
      : resolveSymlinks(resolve(folder, link));
  }
};

const tryReadLink = (path: string): string | undefined => {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
};
