/** What a lamp driver remembers across restarts about the commands that it has accepted. */
import type { StoreVersion } from '../protocol/cabinet/lamp-driver-lines.ts';

export interface CommandRecord {
  /** True once a node has sent a lamp sequence, or an order for flashing amber or dark. */
  readonly hasRun?: boolean;
  /** The newest incarnation of each node from which a command was accepted. */
  readonly incarnations?: Readonly<Record<string, number>>;
  /** True while the lamps of an intersection with one node are dark by order. */
  readonly isDark?: boolean;
  /** The last version that a node has reported of its store. */
  readonly storeVersion?: StoreVersion;
}

/** Persists the record in the background, so that the lamps never wait for the disk. */
export interface CommandRecordStore {
  read(): CommandRecord;
  /** Replaces the given fields. Writes only if that changes the record. */
  update(fields: CommandRecord): void;
}
