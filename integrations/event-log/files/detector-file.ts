/** Reads a detector configuration file from disk. */
import type { Detector } from '../detectors.ts';
import { parseDetectors } from '../formats/detector-table.ts';
import { createLogOpener } from './log-file.ts';

/** Reads the detectors in the file at `path`. Throws `LogError` and file system errors. */
export const readDetectors = async (path: string): Promise<Detector[]> => {
  const open = await createLogOpener(path);
  return parseDetectors(await open(() => {}));
};
