/**
 * Reads the records of a store's files through a copy, which LevelDB may change. Corruption is
 * decided from the files, or by LevelDB's own checks. An I/O error never proves it, whatever its
 * wording, which on Windows depends on the user's language.
 */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { loadLevel } from './level-module.ts';
import { type ScratchOwner, withScratchFolder } from './scratch-folder.ts';
import { CorruptError, describeStoreError, isCorruption } from './store-errors.ts';
import { isTable } from './store-files.ts';
import { isIntactTable } from './table-checksums.ts';

export type Files = ReadonlyMap<string, Buffer>;
type Records = [string, string][];

/** @throws `CorruptError`, or an error that proves nothing about the store. */
export const readRecords = async (owner: ScratchOwner, files: Files): Promise<Records> => {
  if (!files.has(String(files.get('CURRENT')).slice(0, -1)))
    throw new CorruptError('the manifest that CURRENT names is missing');
  // A crash may leave half a table that the store does not need. LevelDB misses one that it does.
  const broken = [...files].flatMap(([name, bytes]) =>
    isTable(name) && !isIntactTable(bytes) ? [name] : [],
  );
  const usable = new Map([...files].filter(([name]) => !broken.includes(name)));
  const result = await withScratchFolder(owner, (folder) => readVerifiedCopy(folder, usable));
  if (typeof result !== 'string') return result;
  const table = broken.find((name) => result.includes(name));
  throw new CorruptError(table ? `the table ${table} is incomplete or fails its checksum` : result);
};

/** The copy may be on the poor disk too, and LevelDB reports a skipped read only in its info log. */
const readVerifiedCopy = async (folder: string, files: Files): Promise<Records | string> => {
  const copy = join(folder, 'copy');
  const result = await readCopy(copy, files);
  if (typeof result === 'string') return result;
  if ((await readdir(copy)).includes('LOG')) {
    const [skipped] = /IO error.*/.exec(await readFile(join(copy, 'LOG'), 'utf8')) ?? [];
    if (skipped) throw new Error(skipped);
  }
  // On Windows, LevelDB cannot create that log under a path with letters outside ASCII.
  else if (!isDeepStrictEqual(result, await readCopy(join(folder, 'second'), files)))
    throw new Error('LevelDB has read two copies of the store differently');
  return result;
};

/** Returns the records, or the reason why LevelDB rejects the files. */
const readCopy = async (folder: string, files: Files): Promise<Records | string> => {
  await mkdir(folder);
  for (const [name, bytes] of files) await writeFile(join(folder, name), bytes);
  const Database = await loadLevel();
  const db = new Database<string, string>(folder, { createIfMissing: false });
  try {
    await db.open();
    const short = findShortTable(db.getProperty('leveldb.sstables'), files);
    return short ? `the table ${short} is shorter than it was written` : await db.iterator().all();
  } catch (error) {
    if (!isCorruption(error)) throw error;
    return describeStoreError(error).replaceAll(`${folder}/`, '');
  } finally {
    await db.close();
  }
};

/**
 * Finds a table that another one has overwritten, on which LevelDB would report an I/O error.
 *
 * @param listing A line for each table of the manifest, which begins with its number and size.
 */
const findShortTable = (listing: string, files: Files): string | undefined =>
  [...listing.matchAll(/^ (\d+):(\d+)\[/gm)]
    .map(([, number = '', size]) => ({
      name: `${number.padStart(6, '0')}.ldb`,
      size: Number(size),
    }))
    .find(({ name, size }) => (files.get(name)?.length ?? size) < size)?.name;
