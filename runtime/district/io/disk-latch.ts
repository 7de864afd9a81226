/** Where a lamp driver's fault latch is stored, and how it is written without blocking. */
import { join } from 'node:path';
import type { Latch } from '../../../cabinet/latch.ts';
import { memoryLatch } from '../../../cabinet/latch.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { stateFolder } from '../../files/state-folder.ts';
import { readAtStartUp, submitWithTimeout } from '../../io/disk.ts';

/**
 * Returns the default directory for a district's latch files, which record that an intersection is
 * locked in flashing mode. The lamp driver and operator commands derive the same path, and the
 * directory survives a reboot. Districts with different discovery addresses get different
 * directories.
 */
export const latchFolder = ({ name, discovery }: District): string =>
  join(stateFolder(), digestOf([name, discovery.address, discovery.port]));

interface DiskLatch extends Latch {
  /** Reads the file. Until this has succeeded, `read` knows only the faults of this run. */
  load(): Promise<void>;
}

/** Returns the fault latch that a file persists. */
export const createDiskLatch = (file: string): DiskLatch => {
  const memory = memoryLatch();
  return {
    load: async () => {
      const stored = await readAtStartUp({ kind: 'read', file });
      memory.write(memory.read() ?? stored);
    },
    read: memory.read,
    write: (reason) => {
      memory.write(reason);
      return submitWithTimeout({
        kind: 'writeText',
        file,
        ...(reason !== undefined && { text: reason }),
      }).then(
        () => undefined,
        ({ message }: Error) => message,
      );
    },
  };
};
