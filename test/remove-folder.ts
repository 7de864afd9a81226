/** Clean-up of temporary folders. */
import { rm } from 'node:fs/promises';

/**
 * Removes a test's temporary folder. A process that was just stopped, or one of its children, may
 * still be creating files there, so the removal is retried for up to 20 seconds. Unlike `rmSync`,
 * `rm` lists a directory again when it retries.
 */
export const removeFolder = (folder: string): Promise<void> =>
  rm(folder, { recursive: true, force: true, maxRetries: 19, retryDelay: 100 });
