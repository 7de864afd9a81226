/** Sets V8 flags for a command that reads a large file, of which little is alive at a time. */
import { setFlagsFromString } from 'node:v8';

/**
 * Objects start in the young generation, and the old one is collected early. Such small collections
 * are cheaper on one thread. This saves up to 50 MB for event logs.
 */
const V8_FLAGS = [
  '--no-allocation-site-pretenuring',
  '--heap-growing-percent=30',
  '--no-parallel-scavenge',
];

export const keepHeapSmall = (): void => {
  for (const flag of V8_FLAGS) setFlagsFromString(flag);
};
