/**
 * Restricts the files that a scenario may access. A scenario is untrusted, and SUMO reads and
 * writes any file that the scenario specifies. A scenario may therefore only reference files in its
 * own directory, or in the directory that the user passes with `--reach`.
 */
import { readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { SumoError } from './error.ts';
import type { XmlHandler } from './xml.ts';

/** SUMO's special output names and the null device, which never refer to a regular file. */
const HARMLESS = new Set(['/dev/null', 'nul', 'stdout', 'stderr', '-']);
/** Matches `host:port`, which SUMO treats as a socket when it is used as an output name. */
const SOCKET = /^[^/\\]+:\d+$/;
const TIME = /^\d+(:\d+)+$/;
/** Matches the vehicle and vehicle type parameters that specify a device's output file. */
const DEVICE_FILE = /\bdevice\.\w+\.file\b/;

export class Reach {
  /** Absolute path of the scenario's configuration file. */
  readonly file: string;
  readonly #folder: string;
  readonly #root: string;

  constructor(file: string, root: string | undefined) {
    this.file = resolve(file);
    this.#folder = targetOf(dirname(this.file));
    this.#root = root === undefined ? this.#folder : targetOf(resolve(root));
  }

  /** True if `name`, referenced in `file`, is a socket or a path outside the allowed directory. */
  isBeyond(name: string, file: string = this.file): boolean {
    if (HARMLESS.has(name.toLowerCase())) return false;
    return leaves(this.#root, placeOf(name, file)) || (SOCKET.test(name) && !TIME.test(name));
  }

  /** Returns the remedy to show for references that are outside the allowed directory. */
  adviceFor(names: readonly string[], file: string = this.file): string {
    const socket = names.find((name) => SOCKET.test(name));
    if (socket !== undefined)
      return `output to a network host such as ${socket} is not allowed; specify a file`;
    let folder = this.#folder;
    const places = names.map((name) => placeOf(name, file));
    while (places.some((place) => leaves(folder, place))) folder = dirname(folder);
    const nearby = relative('', folder) || '.';
    return `if you trust the scenario, add --reach ${nearby.length < folder.length ? nearby : folder}`;
  }

  /**
   * Resolves an input file that `file` references. Throws `SumoError` if it is outside the allowed
   * directory.
   */
  pathTo(name: string, file: string = this.file): string {
    if (!this.isBeyond(name, file)) return resolve(dirname(file), name);
    throw new SumoError(
      `the referenced file ${name} is outside the scenario's directory; ${this.adviceFor([name], file)}`,
    );
  }

  /**
   * Returns an XML handler that checks the file references of each element. Any file, even a
   * network, may define detectors with output files.
   */
  elementsOf(file: string): XmlHandler['open'] {
    return (name, { file: results, href, dest, output, key = '', value }, fail) => {
      const check = (path: string | undefined, from = file) => {
        if (path === undefined || !this.isBeyond(path, from)) return;
        const advice = this.adviceFor([path], from);
        fail(`<${name}> references ${path}, which is outside the scenario's directory; ${advice}`);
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

const leaves = (root: string, path: string): boolean => {
  const way = relative(root, path);
  return way.split(sep)[0] === '..' || isAbsolute(way);
};

const placeOf = (name: string, file: string): string =>
  targetOf(resolve(dirname(file), name.replaceAll('\\', '/')));

/** Resolves the symbolic links in a path, even if the file does not exist yet. */
const targetOf = (path: string): string => {
  try {
    return realpathSync(path);
  } catch (error) {
    const folder = dirname(path);
    if (folder === path || (error as NodeJS.ErrnoException).code === 'ELOOP') return path;
    const link = linkIn(path);
    return link === undefined
      ? join(targetOf(folder), basename(path))
      : targetOf(resolve(folder, link));
  }
};

const linkIn = (path: string): string | undefined => {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
};
