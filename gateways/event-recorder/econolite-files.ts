/** Writes an event log as one file per hour, as Econolite controllers do. */
import { join } from 'node:path';
import {
  econoliteFileName,
  encodeEconoliteEvents,
  encodeEconoliteHeader,
  hourOf,
} from '../../formats/event-log/writing/econolite-bytes.ts';
import { type ForceOption, writeOutputFiles } from '../../runtime/files/output-file.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';
import type { CabinetLog } from './read-cabinet-log.ts';

/** Writes the hourly files to `folder`. The file of an hour that was incomplete is continued. */
export const writeEconolite = async (
  { device, phases, read }: CabinetLog,
  { folder, since, force }: ForceOption & { readonly folder: string; readonly since: number },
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
  writeOutputFiles(
    [...hours].map(([hour, parts]) => ({
      path: join(folder, econoliteFileName(device, hour)),
      contents: () => parts,
      kind: 'log',
    })),
    { force },
  );
};
