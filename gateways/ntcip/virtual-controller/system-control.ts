/**
 * The control objects that a management station writes, and the backup timer that clears them
 * (NTCIP 1202, `unitBackupTime`). There is one timer for all objects and all writers.
 */
import type { ControllerDatabase } from './database.ts';

const SETS = [
  'omit',
  'pedOmit',
  'hold',
  'forceOff',
  'vehicleCall',
  'pedCall',
  'vehicleActuation',
  'pedActuation',
  'preempt',
] as const;
export type ControlSet = (typeof SETS)[number];

export class SystemControl {
  /** The value of `systemPatternControl`. */
  pattern = 0;
  backupTimeS: number;
  userDefinedBackupTimeS: number;
  /** `local` until the first write, and `backup` from a timeout until the next write. */
  mode: 'local' | 'system' | 'backup' = 'local';
  readonly #sets = new Map(SETS.map((name) => [name, new Set<number>()]));
  #silentTenths = 0;

  constructor({ backupTimeS, userDefinedBackupTimeS }: ControllerDatabase) {
    this.backupTimeS = backupTimeS;
    this.userDefinedBackupTimeS = userDefinedBackupTimeS;
  }

  has(name: ControlSet, number: number): boolean {
    return this.#sets.get(name)?.has(number) ?? false;
  }

  put(name: ControlSet, number: number, isOn: boolean): void {
    if (isOn) this.#sets.get(name)?.add(number);
    else this.#sets.get(name)?.delete(number);
  }

  restartTimer(): void {
    this.mode = 'system';
    this.#silentTenths = 0;
  }

  step(): void {
    const limitS = this.userDefinedBackupTimeS || this.backupTimeS;
    this.#silentTenths += 1;
    if (this.mode !== 'system' || limitS === 0 || this.#silentTenths < limitS * 10) return;
    this.mode = 'backup';
    this.pattern = 0;
    for (const set of this.#sets.values()) set.clear();
  }
}
