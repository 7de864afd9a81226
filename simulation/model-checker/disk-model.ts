/**
 * Models a node's disk as a plain value. Batches are applied in order, removals before puts. After
 * a restart, the model returns the same stored state as `runtime/store/level-store.ts` and
 * `simulation/district/simulated-disk.ts`.
 */
import type { Batch } from '../../actors/io/storage.ts';
import { LOG_END, logKey } from '../../machines/cluster/consensus/log.ts';
import { type Stored, toStored } from '../../machines/district/input/stored-state.ts';
import type { Entry } from '../../protocol/district/log/log-commands.ts';

export type Disk = Readonly<Record<string, unknown>>;

export const applyWrite = (disk: Disk, { puts, removes }: Batch): Disk => {
  const isRetained = (key: string) =>
    !removes.some(({ from, until }) => key >= from && key < until);
  const retained = Object.entries(disk).filter(([key]) => isRetained(key));
  const added = puts.map(({ key, value }) => [key, value] as const);
  return Object.fromEntries([...retained, ...added]);
};

/** Returns the stored state that a node loads when it starts from this disk. */
export const recover = (disk: Disk): Stored => {
  const keys = Object.keys(disk)
    .filter((key) => key >= logKey(0) && key < LOG_END)
    .sort();
  const first = Number((keys[0] ?? logKey(1)).slice(logKey(0).indexOf('/') + 1));
  return toStored((key) => disk[key], {
    base: (disk['base'] as Stored['log']['base'] | undefined) ?? null,
    first,
    entries: keys.map((key) => disk[key] as Entry),
  });
};
