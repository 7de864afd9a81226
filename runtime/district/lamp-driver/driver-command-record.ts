/**
 * Keeps the command record of real lamps in a file beside their last description, and a copy of it and
 * of the latch with the wiring. It continues the newest record of the same bulbs (`bulb-records.ts`).
 */
import { dirname, join, resolve } from 'node:path';
import type { CommandRecord, CommandRecordStore } from '../../../cabinet/command-record.ts';
import { latchFile } from '../../../cabinet/file-latch.ts';
import type { Latch } from '../../../cabinet/latch.ts';
import { canonicalJson, digestOf } from '../../../protocol/digest.ts';
import { readAtStartUp, submitWithTimeout } from '../../io/disk.ts';
import { latchFolder } from '../io/disk-latch.ts';
import {
  type BulbRecord,
  type FoundRecord,
  findBulbRecords,
  identifyOutputs,
  openCopyFolder,
  RECORD_EXTENSION,
  type RealLamps,
  revisionOf,
} from './bulb-records.ts';
import { locateDescription } from './driver-descriptions.ts';

export interface RecordedLamps extends RealLamps {
  /** Undefined at a shared intersection. */
  readonly node: string | undefined;
  /** True if the operator has named `home`, which then depends neither on the file nor on the user. */
  readonly isHomeFixed: boolean;
  readonly isHomeWritable: boolean;
}

export class DriverCommandRecord implements CommandRecordStore {
  /** The driver's latch, whose changes also reach the copy. */
  readonly latch: Latch;
  readonly #lamps: RecordedLamps;
  readonly #file: string;
  readonly #descriptionFile: string;
  readonly #report: (message: string) => void;
  #record: BulbRecord = {};
  #copyFolder: string | undefined;
  #isLoaded = false;

  constructor(lamps: RecordedLamps, latch: Latch, report: (message: string) => void) {
    const { home, intersection } = lamps;
    this.#lamps = withWiringFolder(lamps);
    this.#file = locateDescription(home, intersection, RECORD_EXTENSION);
    this.#descriptionFile = locateDescription(home, intersection);
    this.#report = report;
    this.latch = {
      read: latch.read,
      write: (reason) => {
        const result = latch.write(reason);
        this.#write();
        return result;
      },
    };
  }

  /** Call this after the latch has been read, and before the first description is stored. */
  async load(): Promise<void> {
    if (this.#isLoaded) return;
    const { hardware } = this.#lamps;
    const records = await findBulbRecords(this.#lamps);
    const copy = await openCopyFolder(hardware);
    const outputs = await identifyOutputs(hardware);
    const [newest] = records;
    const { record, latch } = newest ? await this.#continue(newest) : await this.#begin(copy);
    for (const { file } of records.filter(({ isDamaged }) => isDamaged))
      this.#report(`${file} is unusable, so the lamps count as having run before`);
    const reason = latch ?? this.#findStorageProblem(copy);
    if (reason !== undefined && this.latch.read() === undefined) void this.latch.write(reason);
    this.#record = {
      ...record,
      outputs,
      location: digestLocation(this.#lamps),
      revision: revisionOf(newest),
    };
    if (records.some(({ isDamaged }) => isDamaged)) this.#record.hasRun = true;
    this.#copyFolder = copy?.folder;
    this.#isLoaded = true;
    this.#write();
  }

  async #continue(found: FoundRecord): Promise<Past> {
    const record = moveRecord(found, this.#lamps);
    if (found.isOwn) return { record };
    const file = latchFile(found.latchFolder, found.intersection);
    const latch = await readAtStartUp({ kind: 'read', file });
    return { record, latch };
  }

  /** Lamps without a record are new only if an earlier driver would have left one where this one looks. */
  async #begin(copy: Copy): Promise<Past> {
    // A driver of 0.10.0 stored only its description.
    const description = await readAtStartUp({ kind: 'read', file: this.#descriptionFile });
    const { hardware, isHomeFixed } = this.#lamps;
    if (description !== undefined) return { record: { hasRun: true } };
    if (isHomeFixed || copy?.isDurable) return { record: { hasRun: false } };
    const latch = `${hardware.folder} is read-only or in memory, so an earlier fault or order of these lamps would be unknown`;
    return { record: { hasRun: true }, latch };
  }

  #findStorageProblem(copy: Copy): string | undefined {
    const { home, isHomeWritable } = this.#lamps;
    if (isHomeWritable || copy?.isDurable) return undefined;
    return `${home} cannot be written, so an earlier fault or order of these lamps would be unknown`;
  }

  read(): CommandRecord {
    return this.#record;
  }

  update(fields: CommandRecord): void {
    const next = { ...this.#record, ...fields };
    if (canonicalJson(next) === canonicalJson(this.#record)) return;
    this.#record = next;
    this.#write();
  }

  /** Each latch is written before the revision that vouches for it. */
  #write(): void {
    if (!this.#isLoaded) return;
    this.#record = { ...this.#record, revision: (this.#record.revision ?? 0) + 1 };
    const text = JSON.stringify(this.#record);
    this.#writeFile(this.#file, text);
    const [folder, { intersection }] = [this.#copyFolder, this.#lamps];
    if (folder === undefined) return;
    this.#writeFile(latchFile(folder, intersection), this.latch.read());
    this.#writeFile(join(folder, encodeURIComponent(intersection) + RECORD_EXTENSION), text);
  }

  #writeFile(file: string, text: string | undefined): void {
    submitWithTimeout({
      kind: 'writeText',
      file,
      ...(text !== undefined && { text }),
    }).catch(({ message }: Error) =>
      this.#report(`${file} cannot be written: ${message}; repair that disk`),
    );
  }
}

/** Custom hardware is wired in its program, whose directory stays when the user changes. */
const withWiringFolder = (lamps: RecordedLamps): RecordedLamps => {
  const { files = [], folder } = lamps.hardware;
  if (folder !== undefined || lamps.isHomeFixed) return lamps;
  return { ...lamps, hardware: { files, folder: dirname(resolve(process.argv[1] ?? 'program')) } };
};

type Copy = Awaited<ReturnType<typeof openCopyFolder>>;

interface Past {
  readonly record: BulbRecord;
  /** The cause of a latch that the driver's own directory may lack. */
  readonly latch?: string | undefined;
}

const digestLocation = ({ home, district, node }: RecordedLamps): string =>
  digestOf([resolve(home), latchFolder(district), node ?? null]);

/**
 * Whatever has moved a record has probably moved the node's store too, so only the store that
 * holds the orders may end them. Orders name their intersection, so no store has those of a new id.
 */
const moveRecord = (found: FoundRecord, lamps: RecordedLamps): BulbRecord => {
  const { record } = found;
  const isRenamed = found.intersection !== lamps.intersection;
  const isInPlace = record.location ? record.location === digestLocation(lamps) : found.isOwn;
  if (isInPlace && !isRenamed) return record;
  const version =
    record.storeVersion ?? (record.isDark ? { store: 'unknown', count: 1 } : undefined);
  if (!version) return record;
  const count = version.count + Number(isRenamed);
  return { ...record, storeVersion: { ...version, count, isExclusive: true } };
};
