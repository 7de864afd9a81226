/**
 * Locks the bulb files of an intersection, so that two drivers never switch the same bulbs. The
 * driver's socket cannot guarantee this, because its path depends on the user and on TMPDIR. A lock
 * applies to the file itself, regardless of the path, link or mount used to reach it, and the
 * kernel releases the lock when its holder exits for any reason. (In sysfs, each network namespace
 * has its own files, so containers must mount the host's `/sys`.)
 *
 * Node.js has no `flock` API. However, the lock belongs to the open file description, which a child
 * process can share: the `flock` utility takes the lock and exits, and the lock remains as long as
 * this process keeps the file open. Node.js opens files with close-on-exec, so later child
 * processes do not inherit them.
 */
import { spawn } from 'node:child_process';
import { close, constants, open } from 'node:fs';
import { stat } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { CabinetError, takenError } from './address.ts';
import { lockHolder } from './lock-holder.ts';

/** Timeout for acquiring the locks. After this time the driver starts without them. */
const LOCK_MS_MAX = 10_000;
/**
 * Shell script that locks the file descriptors given as arguments. On failure, it prints the
 * descriptor and the exit code of `flock`.
 */
const LOCK_ALL = 'for fd do flock -n "$fd" || { echo "$fd $?"; exit; }; done';
/** The first file descriptor of a child process after its standard streams. */
const FIRST_SHARED = 3;
/**
 * The `open` flag that takes an exclusive lock (`fcntl.h` on macOS and the BSDs), or 0 on other
 * platforms.
 */
const O_EXLOCK = ['darwin', 'freebsd', 'openbsd', 'netbsd'].includes(process.platform) ? 0x20 : 0;
/** Opening a device file must not block or make the device the controlling terminal. */
const FLAGS = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY | O_EXLOCK;

const openFile = promisify(open);

interface LockedFile {
  readonly path: string;
  readonly fd: number;
}

export interface HardwareLock {
  /** Releases the locks. */
  release(): void;
}

export interface LockOptions {
  /** The intersections that the files belong to, for use in messages. */
  readonly served: string;
  /** Called with a warning if the files cannot be locked. The driver still runs. */
  readonly report: (message: string) => void;
}

/** Locks the bulb files. Throws a `CabinetError` if one of them is already locked. */
export const lockHardware = async (
  paths: readonly string[],
  { served, report }: LockOptions,
): Promise<HardwareLock> => {
  const files: LockedFile[] = [];
  const release = () => {
    for (const { fd } of files.splice(0)) close(fd);
  };
  const unlocked = (why: string) => {
    report(
      `cannot lock the bulb files of ${served}, so a second lamp driver would not be detected: ${why}`,
    );
  };
  try {
    const taken = await openAll(paths, files);
    const found: Locking = taken === undefined && O_EXLOCK === 0 ? await flock(files) : { taken };
    if (found.taken !== undefined) throw await takenBy(found.taken, served);
    if (found.trouble !== undefined) unlocked(found.trouble);
  } catch (error) {
    release();
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    unlocked((error as Error).message);
  }
  return { release };
};

const takenBy = async (path: string, served: string): Promise<CabinetError> => {
  const pid = await lockHolder(path);
  if (pid !== process.pid) return takenError(served, path, pid);
  return new CabinetError(
    `${path} of ${served} is also used by another intersection; link each bulb to its own pin`,
  );
};

/**
 * Opens each distinct file once. On platforms where `open` takes the lock, returns the path of the
 * first file that is already locked.
 */
const openAll = async (
  paths: readonly string[],
  files: LockedFile[],
): Promise<string | undefined> => {
  const seen = new Set<string>();
  for (const path of paths) {
    const { dev, ino } = await stat(path, { bigint: true });
    // Two bulbs may be wired to one pin, which cannot be locked twice.
    if (seen.has(`${dev} ${ino}`)) continue;
    seen.add(`${dev} ${ino}`);
    try {
      files.push({ path, fd: await openFile(path, FLAGS) });
    } catch (error) {
      if (O_EXLOCK !== 0 && (error as NodeJS.ErrnoException).code === 'EAGAIN') return path;
      throw error;
    }
  }
  return undefined;
};

interface Locking {
  /** The path of a file that is already locked by another process. */
  readonly taken?: string | undefined;
  /** The reason why locking failed. */
  readonly trouble?: string;
}

/** Locks open files with the `flock` utility from util-linux or BusyBox. */
const flock = async (files: readonly LockedFile[]): Promise<Locking> => {
  if (files.length === 0) return {};
  const numbers = files.map((_, k) => `${FIRST_SHARED + k}`);
  const child = spawn('sh', ['-c', LOCK_ALL, 'sh', ...numbers], {
    stdio: ['ignore', 'pipe', 'pipe', ...files.map(({ fd }) => fd)],
  });
  const failed = new Promise<never>((_, reject) => child.on('error', reject));
  const late = new AbortController();
  const limit = sleep(LOCK_MS_MAX, undefined, { signal: late.signal }).catch(() => undefined);
  const output = Promise.all([child.stdout, child.stderr].map((out) => (out ? text(out) : '')));
  try {
    const said = await Promise.race([output, failed, limit]);
    if (!said) return { trouble: `flock timed out after ${LOCK_MS_MAX} ms` };
    return resultOf(said[0] ?? '', (said[1] ?? '').trim(), files);
  } finally {
    late.abort();
    child.kill('SIGKILL');
  }
};

const resultOf = (result: string, complaint: string, files: readonly LockedFile[]): Locking => {
  if (result === '') return complaint === '' ? {} : { trouble: complaint };
  const [number, code] = result.trim().split(' ');
  const { path = '' } = files[Number(number) - FIRST_SHARED] ?? {};
  // If the lock is already held, flock exits with code 1 and prints nothing.
  if (code === '1' && complaint === '') return { taken: path };
  if (code === '127') return { trouble: 'the flock command was not found; install util-linux' };
  return { trouble: `${path}: ${complaint || `flock exited with code ${code}`}` };
};
