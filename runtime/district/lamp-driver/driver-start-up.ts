/**
 * Reads the files that a lamp driver needs to start. If one is unusable, a driver that has driven
 * its pins before still starts, so that the signals are not left off: it uses the description of its
 * last start, and only shows the fault display. That description is never used for a green.
 */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename, extname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  bulbDirectoryOf,
  fileHardware,
  findUnreadyPins,
} from '../../../cabinet/hardware/file-hardware.ts';
import { CabinetError } from '../../../cabinet/host/address.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { ignoreErrors } from '../../../protocol/ignore-errors.ts';
import type { ParsedFile } from '../../files/json-text.ts';
import { OperatorError, UnavailableError } from '../../files/operator-error.ts';
import { stateFolder } from '../../files/state-folder.ts';
import { submitWithTimeout } from '../../io/disk.ts';
import { readKeyring } from '../../keys/keyring.ts';
import { selectIntersections } from '../files/intersection-selection.ts';
import { readStartUpDistrict } from '../files/start-up-district.ts';
import { latchFolder } from '../io/disk-latch.ts';
import {
  isStoredByDriver,
  locateDescription,
  locateDescriptions,
  START_EXTENSION,
} from './driver-descriptions.ts';
import { selectAccepted } from './real-lamps-gate.ts';

/** Interval at which a blocked driver checks whether its files have changed. */
const POLL_INTERVAL_MS = 2_000;

/** The files of `greenwave lamps`, as its command line names them. */
export interface DriverFiles {
  /** The district file. */
  readonly file: string;
  /** The intersections to drive, or an empty list for all. */
  readonly ids: readonly string[];
  readonly keyFile?: string;
  readonly latch?: string;
  /** The directory of the bulb files, if the driver has any. */
  readonly pins?: string;
}

export interface DriverStartUp {
  readonly district: District;
  readonly intersections: readonly Intersection[];
  /** Finds positions in the district file. Absent if the driver is blocked. */
  readonly list?: ParsedFile['list'];
  /** A problem of the district file that does not prevent greens. */
  readonly fileProblem?: string;
  /** The reason why the driver may only show the fault display. */
  readonly blocked?: string;
  /** If the driver is blocked, resolves when one of the two files has changed, or late pins are ready. */
  readonly waitForChange?: (signal: AbortSignal) => Promise<void>;
}

class UnreadyPinsError extends UnavailableError {
  readonly hasPassed: () => boolean;

  constructor(message: string, hasPassed: () => boolean) {
    super(message);
    this.hasPassed = hasPassed;
  }
}

/** Reads and checks all files. Throws an `OperatorError` if one cannot be used. */
const readDriverFiles = async (files: DriverFiles): Promise<DriverStartUp> => {
  const { file, ids, latch, pins } = files;
  const read = await readStartUpDistrict(file, async (district) =>
    selectIntersections(file, district, ids).every((one) =>
      isStoredByDriver(one, latch ?? latchFolder(district)),
    ),
  );
  const intersections = selectIntersections(file, read.district, ids);
  if (files.keyFile !== undefined) readKeyring(read.district.name, files.keyFile);
  if (pins === undefined) return { ...read, intersections };
  const gate = { ...read, latch: latch ?? latchFolder(read.district) };
  const accepted = intersections.map((one) => {
    const selected = withOperatorErrors(() => selectAccepted(one, gate));
    assertWired(pins, selected.intersection);
    return selected;
  });
  const problems = [read, ...accepted].flatMap(({ fileProblem }) => fileProblem ?? []);
  return {
    ...read,
    intersections: accepted.map(({ intersection }) => intersection),
    ...(problems.length > 0 && { fileProblem: problems.join('\n') }),
  };
};

const isWired = (pins: string, intersection: Intersection): boolean =>
  existsSync(bulbDirectoryOf(pins, intersection));

const assertWired = (pins: string, intersection: Intersection): void =>
  withOperatorErrors(() => {
    const problem = findUnreadyPins(pins, intersection);
    if (problem !== undefined)
      throw new UnreadyPinsError(problem, () => findUnreadyPins(pins, intersection) === undefined);
    if (isWired(pins, intersection)) fileHardware(pins, intersection);
  });

const withOperatorErrors = <T>(check: () => T): T => {
  try {
    return check();
  } catch (error) {
    throw error instanceof CabinetError ? new OperatorError(error.message) : error;
  }
};

/**
 * Reads the files, or returns the last start on these pins if one is unusable. Parsing blocks, so no
 * lamp may be flashing meanwhile. Throws an `UnavailableError` if the pins are not ready for either.
 */
export const prepareDriver = async (files: DriverFiles): Promise<DriverStartUp> => {
  const version = await readVersion(files);
  try {
    return await readDriverFiles(files);
  } catch (error) {
    const district = error instanceof OperatorError ? findLastStart(files) : undefined;
    if (!district) throw error;
    const blocked = `the lamp driver shows only the fault display until this is corrected: ${(error as Error).message}`;
    const hasPassed = () => error instanceof UnreadyPinsError && error.hasPassed();
    const waitForChange = async (signal: AbortSignal) => {
      do await sleep(POLL_INTERVAL_MS, undefined, { signal }).catch(() => {});
      while (!signal.aborted && !hasPassed() && (await readVersion(files)) === version);
    };
    return { district, intersections: district.intersections, blocked, waitForChange };
  }
};

/** Returns a text that changes with the contents, the mode or the owner of either file. */
const readVersion = async ({ file, keyFile = file }: DriverFiles): Promise<string> => {
  const stats = await Promise.all([file, keyFile].map((path) => stat(path).catch(() => undefined)));
  return stats.map((one) => one?.isFile() && `${one.ino} ${one.size} ${one.ctimeMs}`).join();
};

/** Stores what `prepareDriver` needs to drive the pins of an intersection without its files. */
export const rememberStart = async (
  { pins, latch }: DriverFiles,
  district: District,
  intersection: Intersection,
): Promise<void> => {
  if (pins === undefined) return;
  const { name, discovery } = district;
  const file = locateDescription(latch ?? latchFolder(district), intersection.id, START_EXTENSION);
  const reason = JSON.stringify({ pins: resolve(pins), name, discovery, intersection });
  // The driver has reported an unusable directory already.
  await submitWithTimeout({ kind: 'writeText', file, text: reason }).catch(() => {});
};

/** Returns a district with the selected intersections as they last started on these pins. */
const findLastStart = ({ ids, latch, pins }: DriverFiles): District | undefined => {
  if (pins === undefined) return undefined;
  // The default directory of the latches is named after the district, which is unknown here.
  const folders = latch === undefined ? listFolder(stateFolder()) : [locateDescriptions(latch)];
  const starts = folders
    .flatMap(listFolder)
    .flatMap((path) => ignoreErrors(() => readStart(path, pins, latch)) ?? [])
    .filter(({ intersection }) => ids.length === 0 || ids.includes(intersection.id))
    .sort((a, b) => b.storedMs - a.storedMs);
  const newest = starts.filter(
    (start) => start === starts.find((one) => one.intersection.id === start.intersection.id),
  );
  const [first] = newest;
  return first && { ...first.district, intersections: newest.map((one) => one.intersection) };
};

/** Returns the start that a file records for these pins. Throws if it is damaged or does not fit. */
const readStart = (path: string, pins: string, latch: string | undefined) => {
  const read = () => JSON.parse(readFileSync(path, 'utf8'));
  let start: Record<string, unknown>;
  if (extname(path) === START_EXTENSION) start = read();
  else if (latch !== undefined && isDescriptionWithoutStart(path))
    start = { pins: resolve(pins), name: 'unknown', intersection: read() };
  else return undefined;
  const { pins: storedPins, intersection: stored, ...identity } = start;
  const result = checkDistrict({ ...identity, intersections: [stored] });
  if (storedPins !== resolve(pins) || !('district' in result)) return undefined;
  const { district } = result;
  const [intersection] = district.intersections;
  if (!intersection || !isWired(pins, intersection)) return undefined;
  assertWired(pins, intersection);
  return { district, intersection, storedMs: statSync(path).mtimeMs };
};

/** The state directories of early releases have only the description. */
const isDescriptionWithoutStart = (path: string): boolean =>
  extname(path) === '.description' &&
  !existsSync(join(path, '..', basename(path, '.description') + START_EXTENSION));

const listFolder = (folder: string): string[] =>
  ignoreErrors(() => readdirSync(folder).map((name) => join(folder, name))) ?? [];
