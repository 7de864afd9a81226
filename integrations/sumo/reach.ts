/**
 * How far a scenario reaches. It may come from a stranger, and SUMO reads and writes whatever file
 * it is told to. So a scenario may only name files in its own folder, or in one that the user gave.
 */
import { readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { SumoError } from './error.ts';
import type { XmlHandler } from './xml.ts';

/** Places that SUMO knows, and the device that keeps nothing. */
const HARMLESS = new Set(['/dev/null', 'nul', 'stdout', 'stderr', '-']);
/** SUMO sends an output to a socket if its name is that of a host with a port. */
const SOCKET = /^[^/\\]+:\d+$/;
const TIME = /^\d+(:\d+)+$/;
/** Parameters of vehicles and their types that name a file for the results of a device. */
const DEVICE_FILE = /\bdevice\.\w+\.file\b/;

export class Reach {
  /** The path of the scenario. */
  readonly file: string;
  readonly #folder: string;
  readonly #root: string;

  constructor(file: string, root: string | undefined) {
    this.file = resolve(file);
    this.#folder = targetOf(dirname(this.file));
    this.#root = root === undefined ? this.#folder : targetOf(resolve(root));
  }

  /** Whether a name in `file` leads out of what the scenario may read and write. */
  isBeyond(name: string, file: string = this.file): boolean {
    if (HARMLESS.has(name.toLowerCase())) return false;
    return leaves(this.#root, placeOf(name, file)) || (SOCKET.test(name) && !TIME.test(name));
  }

  /** What helps against names that lead out. */
  adviceFor(names: readonly string[], file: string = this.file): string {
    const socket = names.find((name) => SOCKET.test(name));
    if (socket !== undefined) return `no output may go to a host such as ${socket}; name a file`;
    let folder = this.#folder;
    const places = names.map((name) => placeOf(name, file));
    while (places.some((place) => leaves(folder, place))) folder = dirname(folder);
    const nearby = relative('', folder) || '.';
    return `if you trust it, add --reach ${nearby.length < folder.length ? nearby : folder}`;
  }

  /** The path of a file that `file` tells SUMO to read. Throws `SumoError` when it is outside. */
  pathTo(name: string, file: string = this.file): string {
    if (!this.isBeyond(name, file)) return resolve(dirname(file), name);
    throw new SumoError(
      `it names ${name}, which is outside of its folder; ${this.adviceFor([name], file)}`,
    );
  }

  /**
   * Checks the elements of a file for what they make SUMO read or write. Every file may have
   * detectors, also a network.
   */
  elementsOf(file: string): XmlHandler['open'] {
    return (name, { file: results, href, dest, output, key = '', value }, fail) => {
      const check = (path: string | undefined, from = file) => {
        if (path === undefined || !this.isBeyond(path, from)) return;
        const advice = this.adviceFor([path], from);
        fail(`<${name}> names ${path}, which is outside of its folder; ${advice}`);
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

/** Where a path leads through symbolic links, also if there is no file yet. */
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
