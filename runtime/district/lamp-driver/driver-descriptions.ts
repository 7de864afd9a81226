/**
 * Gives a lamp driver access to its district file, and persists the description under which it last
 * showed green. The copy is replaced atomically, so after a power cut it is either the old or the new
 * description.
 *
 * The copy is in `latch.descriptions/`, which lies beside the `--latch` directory, or inside it if
 * that is a mount point. Simulated lamps have a copy of their own, so that real lamps never load a
 * description from a trial, and a trial does not count as an installation.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { DescriptionSource } from '../../../cabinet/description-loader.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { type Intersection, intersectionSchema } from '../../../protocol/district/district.ts';
import { findHazards, stopsSignals } from '../../../protocol/district/hazards.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { prepareStateFolder } from '../../files/state-folder.ts';
import { readAtStartUp, submitWithTimeout, withDiskTimeout } from '../../io/disk.ts';
import { getIoProcess } from '../../io/io-process.ts';
import type { IntersectionJob } from '../io/intersection-job.ts';
import { runIntersectionJob } from '../io/intersection-job.ts';

export interface DescriptionOptions {
  /** The directory of the latch files. */
  readonly folder: string;
  /** The path of the district file, if the driver was started from one. */
  readonly file: string | undefined;
  /** The district of that file, if the lamps are real. */
  readonly realIn: District | undefined;
  readonly report: (message: string) => void;
}

const intersectionValidator = schemaCheck(intersectionSchema);

export const DESCRIPTIONS_SUFFIX = '.descriptions';
/** Names the file with which a driver can show the fault display without its district file. */
export const START_EXTENSION = '.start';

/**
 * Prefers a directory beside the latches, so that their directory stays empty without a fault. Beside
 * a mount point is another file system, which may not be persistent, so none is created there.
 */
export const locateDescriptions = (latchFolder: string): string => {
  const beside = resolve(latchFolder) + DESCRIPTIONS_SUFFIX;
  const isUsable = existsSync(beside) || !isOnOtherDeviceThanParent(resolve(latchFolder));
  return isUsable && prepareStateFolder(beside) === undefined ? beside : latchFolder;
};

const isOnOtherDeviceThanParent = (folder: string): boolean =>
  existsSync(folder) && statSync(folder).dev !== statSync(dirname(folder)).dev;

export const locateDescription = (latchFolder: string, id: string, extension = '.description') =>
  join(locateDescriptions(latchFolder), encodeURIComponent(id) + extension);

/** Returns the file in which a driver of simulated lamps stores its description. */
export const locateSimulated = (latchFolder: string, id: string): string =>
  locateDescription(latchFolder, id, '.simulated');

const readStored = (path: string): Intersection | undefined => {
  try {
    return parseDescription(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
};

/** Returns the description that real lamps ran last. Blocks, so call it only at start-up. */
export const readInstalled = (latchFolder: string, id: string): Intersection | undefined =>
  readStored(locateDescription(latchFolder, id));

/** True if a driver has stored exactly this description. Blocks, so call it only at start-up. */
export const isStoredByDriver = (current: Intersection, latchFolder: string): boolean =>
  [
    readInstalled(latchFolder, current.id),
    readStored(locateSimulated(latchFolder, current.id)),
  ].some((stored) => stored && digestOf(stored) === digestOf(current));

interface StoredDescriptions extends DescriptionSource {
  /** Reads the last description. An unusable one is only reported. */
  load(): Promise<void>;
}

export const createDescriptions = (
  current: Intersection,
  { folder, file, realIn, report }: DescriptionOptions,
): StoredDescriptions => {
  const { id } = current;
  const installed = locateDescription(folder, id);
  const path = realIn ? installed : locateSimulated(folder, id);
  // In 0.10.0, simulated lamps used the same file as real ones.
  const read = async () =>
    (await readLast(path, current)) ?? (realIn ? undefined : readLast(installed, current));
  let last: Intersection | undefined;
  const source: StoredDescriptions = {
    load: async () => {
      last = await read().catch(({ message }: Error) => {
        report(
          `the last description of ${id} is unknown, so only the file’s clearances apply: ${message}`,
        );
        return undefined;
      });
      // Without an earlier description there is no clearance to preserve, so store this one at once.
      // It is then available after a power cut even if an override has prevented every green so far.
      if (!last) source.remember(current);
    },
    last: () => last,
    ...(realIn && {
      findHazard: (description) => findHazards(description, realIn).find(stopsSignals)?.message,
    }),
    remember: (intersection) => {
      if (last && digestOf(last) === digestOf(intersection)) return;
      last = intersection;
      submitWithTimeout({ kind: 'writeText', file: path, text: JSON.stringify(last) }).catch(
        ({ message }: Error) => report(`the description of ${id} cannot be persisted: ${message}`),
      );
    },
    ...(file !== undefined && {
      readFile: async () => {
        const known = realIn && { installed: last ?? current };
        const job: IntersectionJob = { kind: 'readIntersection', file, id, ...known };
        const reading = getIoProcess()?.submit(job) ?? runIntersectionJob(job);
        return JSON.parse((await withDiskTimeout(reading)) ?? '');
      },
    }),
  };
  return source;
};

const readLast = async (path: string, current: Intersection): Promise<Intersection | undefined> => {
  const text = await readAtStartUp({ kind: 'read', file: path });
  if (text === undefined) return undefined;
  if (text === JSON.stringify(current)) return current;
  const description = parseDescription(text);
  if (description) return description;
  throw new Error(`${path} is not a description`);
};

const parseDescription = (text: string): Intersection | undefined => {
  const value: unknown = text.startsWith('{') ? JSON.parse(text) : undefined;
  return intersectionValidator.isValid(value) ? (value as Intersection) : undefined;
};
