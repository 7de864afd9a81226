/** Finds the process that holds a file lock, for use in error messages. */
import { readdir, readFile, stat } from 'node:fs/promises';

/**
 * Returns the id of the process that holds an `flock` lock on the file. It scans the per-descriptor
 * lock lists in `/proc`, because `/proc/locks` names the process that took the lock, which may have
 * exited since. Returns undefined on platforms other than Linux, and for processes of other users
 * or containers, which Linux hides.
 */
export const findLockOwner = async (path: string): Promise<number | undefined> => {
  const { dev, ino } = await stat(path, { bigint: true });
  const names = await readdir('/proc').catch(() => []);
  for (const pid of names.filter((name) => /^\d+$/.test(name))) {
    const files = await readdir(`/proc/${pid}/fd`).catch(() => []);
    for (const fd of files) {
      const stats = await stat(`/proc/${pid}/fd/${fd}`, { bigint: true }).catch(() => undefined);
      if (stats?.ino !== ino || stats.dev !== dev) continue;
      const fdInfo = await readFile(`/proc/${pid}/fdinfo/${fd}`, 'utf8').catch(() => '');
      if (/^lock:.*\bFLOCK\b/m.test(fdInfo)) return Number(pid);
    }
  }
  return undefined;
};
