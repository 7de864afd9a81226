/** Keeps the command record of real lamps in a file beside their last description. */
import { readFile } from 'node:fs/promises';
import type { CommandRecord, CommandRecordStore } from '../../cabinet/command-record.ts';
import { storeVersionSchema } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { recordOf, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { OperatorError } from '../files/operator-error.ts';
import { readAtStartUp, submitWithTimeout } from '../io/disk.ts';
import { listDescriptionPaths, locateDescription } from './driver-descriptions.ts';

const EXTENSION = '.commands';

const recordCheck = schemaCheck(
  Type.Object({
    hasRun: Type.Optional(Type.Boolean()),
    incarnations: Type.Optional(recordOf(Type.Integer({ minimum: 0 }))),
    isDark: Type.Optional(Type.Boolean()),
    storeVersion: Type.Optional(storeVersionSchema),
  }),
);

const parseRecord = (text: string): CommandRecord => {
  const value: unknown = JSON.parse(text);
  if (recordCheck.isValid(value)) return value;
  throw new Error('it has unexpected contents');
};

/** Returns the file in which a driver has recorded a dark order. Throws if a record is unusable. */
export const findDarkRecord = async (
  latchFolders: readonly string[],
  intersection: string,
): Promise<string | undefined> => {
  const files = latchFolders.flatMap((one) => listDescriptionPaths(one, intersection, EXTENSION));
  for (const file of files) {
    try {
      if (parseRecord(await readFile(file, 'utf8')).isDark) return file;
    } catch (error) {
      if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) continue;
      throw new OperatorError(
        `${file} is unusable, so ${intersection} may be ordered dark: ${messageOf(error)}; ` +
          'run the command as the user of the lamp driver, or delete the file if nobody works on the lamps',
      );
    }
  }
  return undefined;
};

export class DriverCommandRecord implements CommandRecordStore {
  readonly #file: string;
  readonly #descriptionFile: string;
  readonly #report: (message: string) => void;
  #record: CommandRecord = {};

  constructor(folder: string, intersection: string, report: (message: string) => void) {
    this.#file = locateDescription(folder, intersection, EXTENSION);
    this.#descriptionFile = locateDescription(folder, intersection);
    this.#report = report;
  }

  /** Reads the file, or creates it. Call this before the first description is stored. */
  async load(): Promise<void> {
    try {
      const text = await readAtStartUp({ kind: 'read', file: this.#file });
      if (text !== undefined) {
        this.#record = parseRecord(text);
        return;
      }
      // A driver of 0.10.0 stored only its description.
      const description = await readAtStartUp({ kind: 'read', file: this.#descriptionFile });
      this.#record = { hasRun: description !== undefined };
      this.#write();
    } catch (error) {
      this.#record = { hasRun: true };
      const cause = messageOf(error);
      this.#report(`${this.#file} is unusable, so the lamps count as having run before: ${cause}`);
    }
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

  #write(): void {
    const reason = JSON.stringify(this.#record);
    submitWithTimeout({ kind: 'writeLatch', file: this.#file, reason }).catch(
      ({ message }: Error) =>
        this.#report(`${this.#file} cannot be written: ${message}; repair that disk`),
    );
  }
}
