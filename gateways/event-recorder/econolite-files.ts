/** Writes an event log as one file per hour, as Econolite controllers do. */
import { join } from 'node:path';
import {
  econoliteFileName,
  encodeEconoliteEvents,
  encodeEconoliteHeader,
  hourOf,
} from '../../formats/event-log/writing/econolite-bytes.ts';
import { writeOutputFile } from '../../runtime/files/output-file.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';
import type { CabinetLog } from './read-cabinet-log.ts';

/** Writes the hourly files to `folder`. An existing file for the same hour is overwritten. */
export const writeEconolite = async (
  { device, phases, read }: CabinetLog,
  { folder, since }: { readonly folder: string; readonly since: number },
): Promise<void> => {
  makeWritableFolder(folder);
  // An hour recurs if the time goes back, so no file is complete before the end of the log.
  const hours = new Map<number, Buffer[]>();
  for await (const batch of read({ since })) {
    for (const hour of new Set(batch.map(({ at }) => hourOf(at)))) {
      const parts = hours.get(hour) ?? [encodeEconoliteHeader(device, hour, phases)];
      const events = batch.filter(({ at }) => hourOf(at) === hour);
      hours.set(hour, [...parts, encodeEconoliteEvents(events, hour)]);
    }
  }
  for (const [hour, parts] of hours)
    writeOutputFile(join(folder, econoliteFileName(device, hour)), Buffer.concat(parts));
};
