/**
 * Finds what earlier drivers have recorded about the same bulbs. A driver's own directory follows the
 * district file, the user and `--latch`, and none of those identifies the bulbs. Their output
 * files do.
 *
 * Each record therefore names its outputs, and has a copy in the directory of the wiring. The copy
 * outlasts a change of user, and the original a wiring directory in memory. Every write increments the
 * record's revision, so the newest one is known without a clock.
 *
 * Rejected alternatives: a directory for the whole host, which needs root or is open to forgery;
 * and a link to the previous directory, which another user cannot read and its own user may delete.
 */
import { existsSync } from 'node:fs';
import { access, constants, lstat, readdir, realpath, stat, statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { AnyHardware } from '../../../cabinet/hardware/hardware.ts';
import { createDirectory } from '../../../platform/durable-file.ts';
import { storeVersionSchema } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { ignoreErrors } from '../../../protocol/ignore-errors.ts';
import { recordOf, type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { UnavailableError } from '../../files/operator-error.ts';
import { stateFolder } from '../../files/state-folder.ts';
import { describeCause } from '../../files/system-errors.ts';
import { readAtStartUp } from '../../io/disk.ts';
import { DESCRIPTIONS_SUFFIX, START_EXTENSION } from './driver-descriptions.ts';

export const RECORD_EXTENSION = '.commands';
const COPY_FOLDER = '.records';
/** The `statfs` types of tmpfs and ramfs. */
const MEMORY_FILE_SYSTEMS = [0x01021994, 0x858458f6];

const recordSchema = Type.Object({
  hasRun: Type.Optional(Type.Boolean()),
  incarnations: Type.Optional(recordOf(Type.Integer({ minimum: 0 }))),
  isDark: Type.Optional(Type.Boolean()),
  storeVersion: Type.Optional(storeVersionSchema),
  /** The result of `identifyOutputs`. A driver of 0.11.0 wrote none of the last three fields. */
  outputs: Type.Optional(Type.Array(Type.String())),
  /** A digest of the settings that locate the driver's files and the default store of its node. */
  location: Type.Optional(Type.String()),
  revision: Type.Optional(Type.Integer({ minimum: 0 })),
});
const recordCheck = schemaCheck(recordSchema);

export type BulbRecord = Static<typeof recordSchema>;

export interface RealLamps {
  readonly district: District;
  readonly intersection: string;
  readonly hardware: Pick<AnyHardware, 'files' | 'folder'>;
  /** The driver's own latch directory. */
  readonly home: string;
}

export interface FoundRecord {
  readonly file: string;
  /** The id that the intersection had. */
  readonly intersection: string;
  /** The directory of the latch that belongs to the record. */
  readonly latchFolder: string;
  readonly record: BulbRecord;
  /** If true, `record` says only that the lamps have run. */
  readonly isDamaged: boolean;
  readonly isOwn: boolean;
  readonly isCopy: boolean;
  readonly modifiedMs: number;
}

/**
 * Returns two names for each output. Its path survives a reboot, and its inode and time of birth
 * survive a renamed directory. Sysfs has no time of birth, and reuses its inode numbers.
 */
export const identifyOutputs = async ({ files = [] }: RealLamps['hardware']): Promise<string[]> => {
  const identify = async (file: string) => {
    const [path, stats] = await Promise.all([realpath(file), stat(file, { bigint: true })]);
    return stats.birthtimeNs > 0n ? [path, `${stats.ino}@${stats.birthtimeNs}`] : [path];
  };
  const names = await Promise.all(files.map((file) => identify(file).catch(() => [resolve(file)])));
  return [...new Set(names.flat())];
};

/**
 * Returns the records of these bulbs, with the one that counts first. Rejects with an
 * `UnavailableError` if one may be unreadable or forged.
 */
export const findBulbRecords = async (lamps: RealLamps): Promise<FoundRecord[]> => {
  const outputs = await identifyOutputs(lamps.hardware);
  const matches: Record<Match, FoundRecord[]> = { same: [], inherited: [], renamed: [] };
  for (const place of await listPlaces(lamps)) {
    for (const found of await readRecords(place, lamps)) {
      const match = await matchRecord(found, lamps, outputs);
      if (match === undefined) continue;
      if (place.isShared) await assertTrusted(place.folder);
      matches[match].push(found);
    }
  }
  const best = [matches.same, matches.inherited, matches.renamed].find((one) => one.length > 0);
  return (best ?? []).sort(
    (a, b) =>
      revisionOf(b) - revisionOf(a) ||
      // `greenwave clear` without a driver changes only the original.
      Number(b.isOwn) - Number(a.isOwn) ||
      Number(a.isCopy) - Number(b.isCopy) ||
      b.modifiedMs - a.modifiedMs,
  );
};

export const revisionOf = (found: FoundRecord | undefined): number => found?.record.revision ?? 0;

interface Place {
  readonly folder: string;
  readonly latchFolder: string;
  readonly isCopy: boolean;
  /** True if another user may have created the directory. */
  readonly isShared: boolean;
}

const listPlaces = async ({ hardware: { folder: wiring }, home }: RealLamps): Promise<Place[]> => {
  const state = resolve(stateFolder());
  // A service may have no state directory.
  const defaults = (await readdir(state).catch(() => []))
    .filter((name) => name.endsWith(DESCRIPTIONS_SUFFIX))
    .map((name) => join(state, name.slice(0, -DESCRIPTIONS_SUFFIX.length)));
  const own = [resolve(home), ...defaults];
  // The shipped systemd unit has its latch directory beside the bulbs.
  const beside = wiring === undefined ? [] : [resolve(wiring, '..', 'latch')];
  const originals = [...new Set([...own, ...beside])].flatMap((latchFolder) =>
    [latchFolder + DESCRIPTIONS_SUFFIX, latchFolder].map((folder) => ({
      folder,
      latchFolder,
      isCopy: false,
      isShared: !own.includes(latchFolder),
    })),
  );
  if (wiring === undefined) return originals;
  const folder = resolve(wiring, COPY_FOLDER);
  return [...originals, { folder, latchFolder: folder, isCopy: true, isShared: true }];
};

const readRecords = async (place: Place, lamps: RealLamps): Promise<FoundRecord[]> => {
  const { folder, latchFolder, isCopy } = place;
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return [];
    throw new UnavailableError(
      `${folder} may hold the record of these lamps, but cannot be read: ${describeCause(error)}; ${OWNER_REMEDY}`,
    );
  });
  const records: FoundRecord[] = [];
  for (const name of names.filter((one) => one.endsWith(RECORD_EXTENSION))) {
    const file = join(folder, name);
    const text = await readAtStartUp({ kind: 'read', file });
    const intersection = ignoreErrors(() =>
      decodeURIComponent(name.slice(0, -RECORD_EXTENSION.length)),
    );
    if (text === undefined || intersection === undefined) continue;
    const value: unknown = ignoreErrors(() => JSON.parse(text));
    const record = recordCheck.isValid(value) ? value : undefined;
    records.push({
      file,
      intersection,
      latchFolder,
      record: record ?? { hasRun: true },
      isDamaged: record === undefined,
      isOwn: latchFolder === resolve(lamps.home) && intersection === lamps.intersection,
      isCopy,
      modifiedMs: (await stat(file).catch(() => undefined))?.mtimeMs ?? 0,
    });
  }
  return records;
};

/**
 * In order of precedence: the record is that of the same bulbs; it is the driver's own, but names other
 * outputs; or nothing identifies its bulbs, and its intersection has left the district file or its
 * wiring directory is gone.
 */
type Match = 'same' | 'inherited' | 'renamed';

const matchRecord = async (
  found: FoundRecord,
  { district, intersection, hardware }: RealLamps,
  outputs: readonly string[],
): Promise<Match | undefined> => {
  const hasSameId = found.intersection === intersection;
  const recorded = found.record.outputs;
  if (recorded?.some((one) => outputs.includes(one)) || (found.isCopy && hasSameId)) return 'same';
  const otherwise = found.isOwn ? 'inherited' : undefined;
  if (recorded && recorded.length + outputs.length > 0) return otherwise;
  // Without outputs to compare, the id decides, unless the wiring directories are known to differ.
  const wiring = await readWiringFolder(found);
  const hasSameWiring = found.isCopy || wiring === (await resolveLinks(hardware.folder));
  if (wiring !== undefined && !hasSameWiring)
    return otherwise ?? (hasSameId && !existsSync(wiring) ? 'renamed' : undefined);
  if (hasSameId) return 'same';
  const isGone = !district.intersections.some(({ id }) => id === found.intersection);
  return isGone && hasSameWiring ? 'renamed' : undefined;
};

/** Returns the `DIR` of the `greenwave lamps` that wrote a record. */
const readWiringFolder = async ({ file }: FoundRecord): Promise<string | undefined> => {
  const start = file.slice(0, -RECORD_EXTENSION.length) + START_EXTENSION;
  const text = await readAtStartUp({ kind: 'read', file: start });
  const pins: unknown = ignoreErrors(() => JSON.parse(text ?? '').pins);
  return typeof pins === 'string' ? resolveLinks(pins) : undefined;
};

const resolveLinks = async (path: string | undefined): Promise<string | undefined> =>
  path && realpath(path).catch(() => resolve(path));

const OWNER_REMEDY = 'give it to the user of the lamp driver with chown -R';

/** Root and the owner of the parent directory need no forged record, because they can replace the wiring. */
const assertTrusted = async (folder: string): Promise<void> => {
  if (!process.geteuid) return;
  const [link, target, parent] = await Promise.all([
    lstat(folder),
    stat(folder),
    stat(dirname(folder)),
  ]).catch((error: unknown) => {
    throw new UnavailableError(`${folder} cannot be read: ${describeCause(error)}`);
  });
  const owners = [0, process.geteuid(), parent.uid];
  if (!owners.includes(link.uid) || !owners.includes(target.uid))
    throw new UnavailableError(`${folder} belongs to another user; ${OWNER_REMEDY}`);
  if ((target.mode & 0o022) !== 0)
    throw new UnavailableError(`other users can write to ${folder}; run chmod -R go-w on it`);
};

/**
 * Creates the directory for the copy of a record. Returns undefined if there can be none. `isDurable`
 * is false if it is in memory, and so does not last as long as pins that are elsewhere.
 */
export const openCopyFolder = async ({ folder: wiring, files = [] }: RealLamps['hardware']) => {
  if (wiring === undefined) return undefined;
  const folder = resolve(wiring, COPY_FOLDER);
  let isDurable: boolean;
  try {
    await createDirectory(folder);
    await access(folder, constants.W_OK);
    const devices = await Promise.all([folder, ...files].map(async (one) => (await stat(one)).dev));
    isDurable =
      new Set(devices).size === 1 || !MEMORY_FILE_SYSTEMS.includes((await statfs(folder)).type);
  } catch {
    return undefined;
  }
  await assertTrusted(folder);
  return { folder, isDurable };
};
