/**
 * Follows the district file of a running node. The file's status is polled, because file
 * notifications miss a file that is replaced by a rename or through a symbolic link.
 */
import type { Stats } from 'node:fs';
import { stat } from 'node:fs/promises';
import { intersectionOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { readDistrictInBackground } from './io/background-district.ts';

const POLL_INTERVAL_MS = 1_000;
/** A process that has run out of memory is not started again at once. */
const RETRY_DELAY_MS = 30_000;

interface WatchOptions {
  readonly node: string;
  /** The district with which the node started. */
  readonly district: District;
  /** `whole` is the new file, also with the settings that a running node keeps. */
  readonly onChange: (district: District, whole: District) => void;
  readonly onError: (message: string) => void;
}

/**
 * Calls `onChange` with the intersections, links, plans and timetable of each new version of the file.
 * All other settings stay as they were at start-up. Returns a function that stops polling.
 */
export const watchDistrictFile = (
  file: string | undefined,
  options: WatchOptions,
): (() => void) => {
  if (file === undefined) return () => {};
  let version: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let delayMs = POLL_INTERVAL_MS;
  const stopped = new AbortController();
  const poll = async () => {
    delayMs = POLL_INTERVAL_MS;
    const stats = await stat(file).catch(() => undefined);
    if (stopped.signal.aborted) return;
    // A pipe, such as a shell's process substitution, can be read only once.
    if (!stats || stats.isFile() || stats.isDirectory()) await check(stats);
    if (!stopped.signal.aborted) timer = setTimeout(poll, delayMs).unref();
  };
  const check = async (stats: Stats | undefined) => {
    const previous = version;
    version = stats?.isFile() ? `${stats.ino} ${stats.size} ${stats.ctimeMs}` : 'no file';
    // The first poll reads the file only if it may have changed while the node was starting.
    const hasChanged =
      previous === undefined
        ? !stats || stats.ctimeMs >= performance.timeOrigin
        : version !== previous;
    if (!hasChanged) return;
    const result = await readDistrictInBackground(file, stopped.signal);
    if (stopped.signal.aborted) return;
    if (!result) {
      version = 'unread';
      delayMs = RETRY_DELAY_MS;
      options.onError(`the process that reads ${file} failed; check this host's free memory`);
    } else if ('error' in result) {
      options.onError(
        `correct the district file, or ${options.node} cannot restart: ${result.error}`,
      );
    } else apply(file, result.district, options);
  };
  void poll();
  return () => {
    stopped.abort();
    clearTimeout(timer);
  };
};

const apply = (
  file: string,
  next: District,
  { node, district, onChange, onError }: WatchOptions,
): void => {
  const id = intersectionOf(district, node)?.id;
  if (intersectionOf(next, node)?.id !== id) {
    onError(`${file} no longer assigns ${id} to ${node}; restore the file, or stop the node`);
    return;
  }
  const { intersections, links, borders = [], plans, timetable } = next;
  const { timetable: _, ...settings } = district;
  onChange(
    { ...settings, intersections, links, borders, plans, ...(timetable && { timetable }) },
    next,
  );
};
