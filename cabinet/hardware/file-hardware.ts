/**
 * Controls bulbs through files, in the style of Linux sysfs GPIO:
 * `FOLDER/INTERSECTION/GROUP/BULB/value` contains `1` for on and `0` for off. Each `BULB` may be a
 * symbolic link to a pin, such as `/sys/class/gpio/gpio17`, so the links define the wiring. The
 * actual state is read from `BULB-sensed/value` (a feedback input at the lamp) if that link exists,
 * and otherwise from the same `value` file. If `FOLDER/INTERSECTION/watchdog` exists, its `value` is
 * the watchdog output.
 */
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname, join, sep } from 'node:path';
import type { Intersection } from '../../protocol/district/district.ts';
import { CabinetError } from '../host/address.ts';
import { allBulbsOfHead, type Bulb, EXTRA_BULBS, type ExtraBulb, switchesFor } from './bulbs.ts';
import type { AnyHardware, Hardware } from './hardware.ts';
import { assertReviewed } from './review-gate.ts';

interface BulbFiles {
  readonly group: string;
  readonly bulb: Bulb | ExtraBulb;
  readonly value: string;
  readonly sensed: string;
}

/**
 * Creates a `Hardware` that switches bulbs by writing `1` or `0` to
 * `FOLDER/INTERSECTION/GROUP/BULB/value`. If the intersection has no directory yet, the files are
 * created.
 *
 * @param folder - The root directory of the bulb files.
 * @param intersection - The intersection whose bulbs to control.
 * @returns Hardware backed by the bulb files.
 * @throws {@link CabinetError} if the intersection's directory exists but a bulb file is missing,
 * because the driver would otherwise assume that an unwired bulb is lit. Also if a linked feedback
 * pin is missing, or if a pin is linked to two places that cannot share it.
 */
export function fileHardware(folder: string, intersection: Intersection): Hardware;
/** The same hardware, typed with its extra bulbs. */
export function fileHardware<Extra extends ExtraBulb>(
  folder: string,
  intersection: Intersection,
): Hardware<Extra>;
export function fileHardware(folder: string, intersection: Intersection): AnyHardware {
  assertReviewed(intersection);
  const bulbFiles = resolveBulbFiles(folder, intersection);
  const intersectionDirectory = bulbDirectoryOf(folder, intersection);
  if (!isConfigured(intersectionDirectory)) createFiles(intersectionDirectory, bulbFiles);
  const missing = bulbFiles.filter(({ value }) => !existsSync(value));
  if (missing.length > 0) {
    const list = missing.map(({ value }) => `  ${value}`).join('\n');
    throw new CabinetError(
      `bulb files of ${intersection.id} are missing; link each bulb to its pin:\n${list}`,
    );
  }
  assertFeedbackPins(intersection, bulbFiles);
  assertSeparatePins(intersection, bulbFiles);
  const hardware = { ...createFileBackend(intersection, bulbFiles), folder };
  const watchdog = findWatchdogFile(intersectionDirectory, bulbFiles);
  if (watchdog === undefined) return hardware;
  return {
    ...hardware,
    files: [...(hardware.files ?? []), watchdog],
    setWatchdog: (isHigh) => {
      const writeError = writeValue(watchdog, isHigh);
      if (writeError !== undefined) throw new Error(writeError);
    },
  };
}

/** Returns the directory that holds the bulb files of an intersection. */
export const bulbDirectoryOf = (folder: string, { id }: Pick<Intersection, 'id'>): string =>
  join(folder, encodeFileName(id));

/** True also for a dangling link, which is what a pin that is not exported leaves. */
const isConfigured = (path: string): boolean => {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOTDIR') return false;
    throw error;
  }
};

/**
 * Returns why the pins of an intersection are not ready, which may pass: after a boot, a pin must be
 * exported, made an output and handed to the driver's user. A bulb without a link is a wiring error
 * instead, for which `fileHardware` throws.
 */
export const findUnreadyPins = (folder: string, intersection: Intersection): string | undefined => {
  const directory = bulbDirectoryOf(folder, intersection);
  const bulbs = intersection.groups.flatMap((group) =>
    allBulbsOfHead<ExtraBulb>(group).map((bulb) => join(directory, encodeFileName(group.id), bulb)),
  );
  const hasWatchdogGroup = intersection.groups.some(({ id }) => id === WATCHDOG);
  const outputs = hasWatchdogGroup ? bulbs : [...bulbs, join(directory, WATCHDOG)];
  const problems = [
    ...outputs.map((pin) => findPinProblem(join(pin, 'value'), { isOutput: true })),
    ...bulbs.map((pin) => findPinProblem(join(`${pin}-sensed`, 'value'), { isOutput: false })),
  ].filter((problem) => problem !== undefined);
  if (problems.length === 0) return undefined;
  return `pins of ${intersection.id} are not ready:\n  ${problems.join('\n  ')}`;
};

/** Writes nothing, because another driver may still be switching the pin. */
const findPinProblem = (value: string, { isOutput }: { isOutput: boolean }): string | undefined => {
  try {
    readFirstByte(value);
    if (!isOutput) return undefined;
    accessSync(value, constants.W_OK);
    const direction = join(dirname(value), 'direction');
    const isInput = existsSync(direction) && readFileSync(direction, 'utf8').trim() === 'in';
    return isInput ? `${value} is not an output yet` : undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOTDIR' || code === 'EISDIR' || code === 'ELOOP') return undefined;
    if (code !== 'ENOENT') return `${value} cannot be used (${code})`;
    return isLinkToNothing(value) ? `${value} is missing; export its pin` : undefined;
  }
};

const readFirstByte = (path: string): void => {
  const fd = openSync(path, 'r');
  try {
    readSync(fd, Buffer.alloc(1));
  } finally {
    closeSync(fd);
  }
};

/** True if a path that does not exist ends in a dangling link, or in a link to an empty pin. */
const isLinkToNothing = (path: string): boolean => {
  if (lstatSync(dirname(path), { throwIfNoEntry: false })?.isSymbolicLink()) return true;
  let existing = path;
  while (!isConfigured(existing)) existing = dirname(existing);
  return !existsSync(existing);
};

const assertFeedbackPins = ({ id }: Intersection, bulbFiles: readonly BulbFiles[]): void => {
  const missing = bulbFiles.filter(({ sensed }) => !existsSync(sensed));
  if (missing.length === 0) return;
  const list = missing.map(({ sensed }) => `  ${sensed}`).join('\n');
  throw new CabinetError(`feedback inputs of ${id} are missing; export their pins:\n${list}`);
};

/** Only compatible signal groups may share a pin, and no feedback input may be an output. */
const assertSeparatePins = ({ conflicts }: Intersection, bulbFiles: readonly BulbFiles[]): void => {
  const links = bulbFiles.flatMap(({ group, value, sensed }) =>
    [...new Set([value, sensed])].map((path) => ({
      group,
      path,
      pin: realpathSync(path),
      isOutput: path === value,
    })),
  );
  const areCompatible = (a: string, b: string) =>
    a !== b && !conflicts.some((pair) => pair.includes(a) && pair.includes(b));
  for (const [k, { group, path, pin, isOutput }] of links.entries()) {
    const clash = links
      .slice(0, k)
      .find(
        (other) =>
          other.pin === pin && (other.isOutput !== isOutput || !areCompatible(other.group, group)),
      );
    if (clash)
      throw new CabinetError(
        `${clash.path} and ${path} are the same pin; link each to its own pin`,
      );
  }
};

/** Lists the bulbs that switch no pin, and the links that are ignored. Call it after `fileHardware`. */
export const findWiringWarnings = (folder: string, intersection: Intersection): string[] => {
  const bulbFiles = resolveBulbFiles(folder, intersection);
  const directory = bulbDirectoryOf(folder, intersection);
  const inside = realpathSync(directory) + sep;
  const plain = bulbFiles.filter(({ value }) => realpathSync(value).startsWith(inside));
  const subject =
    plain.length === bulbFiles.length
      ? 'any bulb'
      : plain.map(({ group, bulb }) => `${group} ${bulb}`).join(', ');
  const pins = bulbFiles.flatMap(({ value, sensed }) => [dirname(value), dirname(sensed)]);
  const groups = new Set(pins.map((pin) => dirname(pin)));
  const known = new Set([...pins, ...groups, join(directory, WATCHDOG)]);
  const ignored = [directory, ...groups]
    .flatMap((parent) => readdirSync(parent).map((name) => join(parent, name)))
    .filter((path) => !known.has(path) && lstatSync(path).isSymbolicLink());
  return [
    ...(plain.length > 0
      ? [`${directory} has no link to a pin for ${subject}; plain files switch no relay`]
      : []),
    ...ignored.map(
      (path) => `${path} is not a bulb, a feedback input or the watchdog; check its name`,
    ),
  ];
};

/** The name of the watchdog output in an intersection's directory. */
const WATCHDOG = 'watchdog';

/** Returns the `value` file of the watchdog output, or undefined if none is wired. */
const findWatchdogFile = (
  directory: string,
  bulbFiles: readonly BulbFiles[],
): string | undefined => {
  const value = join(directory, WATCHDOG, 'value');
  if (!existsSync(value)) {
    if (!isConfigured(dirname(value)) || bulbFiles.some(({ group }) => group === WATCHDOG))
      return undefined;
    throw new CabinetError(`${value} is missing; export the watchdog's pin, or remove the link`);
  }
  const pin = realpathSync(value);
  const shared = bulbFiles.find((bulb) =>
    [bulb.value, bulb.sensed].some((path) => realpathSync(path) === pin),
  );
  if (!shared) return value;
  throw new CabinetError(
    `${value} is also the pin of ${shared.group} ${shared.bulb}; link the watchdog to its own pin`,
  );
};

const createFileBackend = (
  { groups }: Intersection,
  bulbFiles: readonly BulbFiles[],
): AnyHardware => {
  /** The last state written to each bulb. A failed write is retried on the next call. */
  const switched = new Map<BulbFiles, boolean>();
  return {
    extraBulbs: EXTRA_BULBS,
    files: bulbFiles.map(({ value }) => value),
    light: (requested) => {
      const errors: string[] = [];
      for (const { group, bulb, isOn, isGo } of switchesFor(groups, requested)) {
        const entry = bulbFiles.find(
          (candidate) => candidate.group === group && candidate.bulb === bulb,
        );
        if (!entry || switched.get(entry) === isOn) continue;
        if (isGo && errors.length > 0) break;
        switched.delete(entry);
        const writeError = writeValue(entry.value, isOn);
        if (writeError === undefined) switched.set(entry, isOn);
        else
          errors.push(`${group} ${bulb} cannot be switched ${isOn ? 'on' : 'off'}: ${writeError}`);
      }
      if (errors.length > 0) throw new Error(errors.join('; '));
    },
    sense: () =>
      Object.fromEntries(
        groups.map(({ id }) => {
          const own = bulbFiles.filter(({ group }) => group === id);
          return [id, own.filter(({ sensed }) => readValue(sensed)).map(({ bulb }) => bulb)];
        }),
      ),
  };
};

const resolveBulbFiles = (folder: string, { id, groups }: Intersection): BulbFiles[] =>
  groups.flatMap((group) =>
    allBulbsOfHead<ExtraBulb>(group).map((bulb) => {
      const groupDirectory = join(folder, encodeFileName(id), encodeFileName(group.id));
      const value = join(groupDirectory, bulb, 'value');
      const sensed = join(groupDirectory, `${bulb}-sensed`, 'value');
      return {
        group: group.id,
        bulb,
        value,
        sensed: isConfigured(dirname(sensed)) ? sensed : value,
      };
    }),
  );

const createFiles = (directory: string, bulbFiles: readonly BulbFiles[]): void => {
  for (const { value } of bulbFiles) {
    mkdirSync(dirname(value), { recursive: true });
    try {
      writeFileSync(value, '0\n', { flag: 'wx' });
    } catch (error) {
      // Another driver created the file concurrently and may have switched the bulb on, so do not
      // overwrite it.
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') continue;
      // Half a directory would count as a wiring error at every later start.
      rmSync(directory, { recursive: true, force: true });
      throw error;
    }
  }
};

/** Encodes an id as a safe file name: it contains no slash and is neither `.` nor `..`. */
const encodeFileName = (id: string): string =>
  encodeURIComponent(id).replace(/^\.+$/, (dots) => `%${dots}`);

/**
 * Overwrites the value in place, so that readers never see an empty file. Returns an error message
 * on failure.
 */
const writeValue = (path: string, isOn: boolean): string | undefined => {
  try {
    const fd = openSync(path, 'r+');
    try {
      writeSync(fd, isOn ? '1\n' : '0\n', 0);
    } finally {
      closeSync(fd);
    }
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
};

const readValue = (path: string): boolean => {
  const text = readFileSync(path, 'utf8').trim();
  if (text !== '0' && text !== '1')
    throw new Error(`${path} contains "${text.slice(0, 20)}", expected 0 or 1`);
  return text === '1';
};
