/**
 * Moves the files of a corrupt store into a backup directory, as they are. The data directory itself
 * stays, because it may be a mount point or a link, and may hold other files such as the latches.
 *
 * The directory is marked first (`store-mark.ts`), also if an earlier release wrote it. A power cut
 * at any point therefore leaves evidence that the cabinet may have lost an order. The files gather
 * in a draft, which the next attempt completes, so a backup is never split.
 */
import { readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { createDirectory, syncDirectory } from '../../platform/durable-file.ts';
import { isLeftover } from './kept-files.ts';
import { CONFIRMED_FILE } from './last-confirmed.ts';
import { isLevelFile } from './store-files.ts';
import { markStore } from './store-mark.ts';

export const BACKUP_DRAFT = 'corrupt-draft';
/** The first backup is the most likely to hold the district's log, so it stays with the latest. */
const BACKUPS_MAX = 3;

export const isStoreFile = (name: string): boolean =>
  isLevelFile(name) || isLeftover(name) || name === CONFIRMED_FILE;

/** Returns the backups beside the data directory and inside it, oldest first. */
const listBackups = async (folder: string) => {
  const places = [
    { parent: dirname(folder), prefix: `${basename(folder)}.corrupt-` },
    { parent: folder, prefix: 'corrupt-' },
  ];
  const backups: { path: string; number: number }[] = [];
  for (const { parent, prefix } of places) {
    for (const name of await readdir(parent).catch(() => [])) {
      const suffix = name.slice(prefix.length);
      if (name.startsWith(prefix) && /^\d+$/.test(suffix))
        backups.push({ path: join(parent, name), number: Number(suffix) });
    }
  }
  return backups.sort((a, b) => a.number - b.number);
};

/** Returns the backup directory: beside the data directory if possible, and otherwise inside it. */
export const moveCorruptStore = async (directory: string): Promise<string> => {
  const folder = resolve(directory);
  const draft = join(folder, BACKUP_DRAFT);
  await markStore(folder);
  await createDirectory(draft);
  await syncDirectory(folder);
  for (const name of (await readdir(folder)).filter(isStoreFile))
    await rename(join(folder, name), join(draft, name));
  await syncDirectory(draft);
  const earlier = await listBackups(folder);
  // The clock of a board without a battery starts in the past.
  const name = `corrupt-${Math.max(Date.now(), (earlier.at(-1)?.number ?? 0) + 1)}`;
  const moveTo = (backup: string) => rename(draft, backup).then(() => backup);
  const backup = await moveTo(`${folder}.${name}`).catch(() => moveTo(join(folder, name)));
  await syncDirectory(folder);
  for (const { path } of [...earlier, { path: backup }].slice(1, 1 - BACKUPS_MAX))
    await rm(path, { recursive: true, force: true }).catch(() => {});
  return backup;
};
