/** Reads the user's file of detectors. */
import type { Detector } from '../detectors.ts';
import { detectorsIn } from '../formats/detector-table.ts';
import { findLog } from './log-file.ts';

/** Throws errors of the file system, and `LogError`. */
export const readDetectors = async (path: string): Promise<Detector[]> => {
  const open = await findLog(path);
  return detectorsIn(await open(() => {}));
};
