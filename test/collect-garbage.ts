/** Forces a garbage collection, for tests that check what stays in memory. */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export const collectGarbage = async (): Promise<void> => {
  // A weak reference holds its target until the current task ends.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
};
