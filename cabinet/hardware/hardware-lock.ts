/**
 * Locks the bulb files of an intersection, so that two drivers never switch the same bulbs. The
 * driver's socket cannot guarantee this, because its path depends on the user and on TMPDIR. A lock
 * applies to the file itself, regardless of the path, link or mount used to reach it, and the
 * kernel releases the lock when its owner exits for any reason. (In sysfs, each network namespace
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
import { findLockOwner } from '../../platform/lock-owner.ts';
import { CabinetError, createInUseError } from '../host/address.ts';

/** Timeout for acquiring the locks. After this time the driver starts without them. */
const LOCK_TIMEOUT_MS = 10_000;
/**
 * Shell script that locks the file descriptors given as arguments. On failure, it prints the
 * descriptor and the exit code of `flock`.
 */
const LOCK_SCRIPT = 'for fd do flock -n "$fd" || { echo "$fd $?"; exit; }; done';
/** The lowest file descriptor number that follows a child process's standard streams. */
const FIRST_INHERITED_FD = 3;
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
  /** The intersections that the bulb files belong to, for use in error messages. */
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
  const warnUnlocked = (reason: string) => {
    report(
      `cannot lock the bulb files of ${served}, so a second lamp driver would not be detected: ${reason}`,
    );
  };
  try {
    const lockedPath = await openAll(paths, files);
    const result: LockResult =
      lockedPath === undefined && O_EXLOCK === 0 ? await flock(files) : { lockedPath };
    if (result.lockedPath !== undefined)
      throw await createLockConflictError(result.lockedPath, served);
    if (result.error !== undefined) warnUnlocked(result.error);
  } catch (error) {
    release();
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    warnUnlocked((error as Error).message);
  }
  return { release };
};

const createLockConflictError = async (path: string, served: string): Promise<CabinetError> => {
  const pid = await findLockOwner(path);
  if (pid !== process.pid) return createInUseError(served, path, pid);
  return new CabinetError(
    `${path} of ${served} is also used by another intersection; link each bulb to its own pin`,
  );
};

/**
 * Opens each distinct file once. On platforms where `open` also acquires the lock, returns the path
 * of the first file that was already locked.
 */
const openAll = async (
  paths: readonly string[],
  files: LockedFile[],
): Promise<string | undefined> => {
  const seen = new Set<string>();
  for (const path of paths) {
    const { dev, ino } = await stat(path, { bigint: true });
    // Two bulbs may be wired to the same pin, and the pin's file cannot be locked twice.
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

interface LockResult {
  /** The path of a file that is already locked by another process. */
  readonly lockedPath?: string | undefined;
  /** The reason why locking failed. */
  readonly error?: string;
}

/** Locks open files with the `flock` utility from util-linux or BusyBox. */
const flock = async (files: readonly LockedFile[]): Promise<LockResult> => {
  if (files.length === 0) return {};
  const descriptors = files.map((_, k) => `${FIRST_INHERITED_FD + k}`);
  const child = spawn('sh', ['-c', LOCK_SCRIPT, 'sh', ...descriptors], {
    stdio: ['ignore', 'pipe', 'pipe', ...files.map(({ fd }) => fd)],
  });
  const failed = new Promise<never>((_, reject) => child.on('error', reject));
  const timeoutController = new AbortController();
  const timeout = sleep(LOCK_TIMEOUT_MS, undefined, { signal: timeoutController.signal }).catch(
    () => undefined,
  );
  const output = Promise.all([child.stdout, child.stderr].map((out) => (out ? text(out) : '')));
  try {
    const streams = await Promise.race([output, failed, timeout]);
    if (!streams) return { error: `flock timed out after ${LOCK_TIMEOUT_MS} ms` };
    return parseFlockOutput(streams[0] ?? '', (streams[1] ?? '').trim(), files);
  } finally {
    timeoutController.abort();
    child.kill('SIGKILL');
  }
};

const parseFlockOutput = (
  stdout: string,
  stderr: string,
  files: readonly LockedFile[],
): LockResult => {
  if (stdout === '') return stderr === '' ? {} : { error: stderr };
  const [descriptor, code] = stdout.trim().split(' ');
  const { path = '' } = files[Number(descriptor) - FIRST_INHERITED_FD] ?? {};
  // If the lock is already held, flock exits with code 1 and prints nothing.
  if (code === '1' && stderr === '') return { lockedPath: path };
  if (code === '127') return { error: 'the flock command was not found; install util-linux' };
  return { error: `${path}: ${stderr || `flock exited with code ${code}`}` };
};
