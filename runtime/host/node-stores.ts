/** Opens the store of each incarnation, times its writes, and keeps the key files beside it. */
import type { Clock } from '../../actors/bus/clock.ts';
import { createStoreOpener, type OpenStore } from '../incarnations.ts';
import type { Keyring } from '../keys/authentication/keyring.ts';
import type { FindUnknown } from '../store/newer-release.ts';
import { pinKeyRecords, pinOperatorKey } from '../store/operator-key-pin.ts';
import { hasStore } from '../store/store-files.ts';
import { checkStoreLocation } from '../store/store-location.ts';
import { describeSlowWrites, monitorWrites } from '../store/write-monitor.ts';
import type { NodeReporter } from './node-reporter.ts';

interface Options {
  readonly data: string | undefined;
  readonly keyring: Keyring | undefined;
  readonly clock: Clock;
  readonly reporter: NodeReporter;
  readonly openStore?: OpenStore | undefined;
  readonly findUnknown?: FindUnknown;
}

export const createNodeStores = (options: Options) => {
  const { data, keyring, clock, reporter } = options;
  const { report } = reporter;
  const openStore = options.openStore ?? createStoreOpener(data, report, options.findUnknown);
  let unpinRecords: (() => void) | undefined;
  const open: OpenStore = async (previous, repaired) => {
    const store = await openStore(previous, repaired);
    if (data === undefined) return store;
    // `greenwave recover` checks its key against these files. A store may appear after the start.
    if (!unpinRecords && hasStore(data)) {
      pinOperatorKey(data, keyring, report);
      unpinRecords = pinKeyRecords(data, keyring, report);
    }
    if (store.isVolatile || store.isSubstitute) return store;
    const onChange = (state: 'slow' | 'recovered') => {
      // After a failure, writes never complete, and the more specific alarm is already active.
      if (reporter.isActive('storeFailed')) return;
      if (state === 'slow') report(describeSlowWrites(data), 'storeSlow');
      else reporter.setAlarm('storeSlow', undefined);
    };
    const isEphemeral = checkStoreLocation(data) !== undefined;
    return monitorWrites({ ...store, ...(isEphemeral && { isEphemeral }) }, { clock, onChange });
  };
  return { open, close: () => unpinRecords?.() };
};
