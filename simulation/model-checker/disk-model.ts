/**
 * Models a node's disk as a plain value. Batches are applied in order, removals before puts. After
 * a restart, the model returns the same stored state as `runtime/store/level-store.ts` and
 * `simulation/district/simulated-disk.ts`.
 */
import { type Batch, nothingStored } from '../../actors/storage.ts';
import { LOG_END, logKey } from '../../machines/consensus/log.ts';
import type { Stored } from '../../machines/stored-state.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';

export type Disk = Readonly<Record<string, unknown>>;

export const applyWrite = (disk: Disk, { puts, removes }: Batch): Disk => {
  const isKept = (key: string) => !removes.some(({ from, until }) => key >= from && key < until);
  const kept = Object.entries(disk).filter(([key]) => isKept(key));
  const put = puts.map(({ key, value }) => [key, value] as const);
  return Object.fromEntries([...kept, ...put]);
};

/** Returns the stored state that a node loads when it starts from this disk. */
export const recover = (disk: Disk): Stored => {
  const keys = Object.keys(disk)
    .filter((key) => key >= logKey(0) && key < LOG_END)
    .sort();
  const first = Number((keys[0] ?? logKey(1)).slice(logKey(0).indexOf('/') + 1));
  return {
    group: (disk['group'] as Stored['group'] | undefined) ?? nothingStored.group,
    ballot: (disk['genesis'] as Stored['ballot'] | undefined) ?? nothingStored.ballot,
    settled: (disk['settled'] as Stored['settled'] | undefined) ?? nothingStored.settled,
    contract: (disk['contract'] as Stored['contract'] | undefined) ?? nothingStored.contract,
    vote: (disk['vote'] as Stored['vote'] | undefined) ?? nothingStored.vote,
    log: {
      base: (disk['base'] as Stored['log']['base'] | undefined) ?? nothingStored.log.base,
      first,
      entries: keys.map((key) => disk[key] as Entry),
    },
  };
};
