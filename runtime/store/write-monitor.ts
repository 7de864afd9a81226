/**
 * Detects a slow or hung disk by timing the writes of a store. Elections and commands wait for
 * these writes, so a slow disk otherwise looks like a fault of the network.
 *
 * A write is timed by counting timer ticks rather than by reading the clock, so that a pause of the
 * process counts as one tick. An overloaded processor can still delay a write for many ticks, so the
 * message names both causes. A resting node writes nothing, so empty batches are written while the
 * disk counts as slow, to notice its recovery.
 */
import type { Clock } from '../../actors/bus/clock.ts';
import type { Store } from '../../actors/io/storage.ts';
import { findMount } from './store-location.ts';

const TICK_MS = 50;
/** A write is slow once it has been outstanding for this long. */
const SLOW_WRITE_MS = 750;
/** The disk has recovered when a write is fast and none has been slow for this long. */
const RECOVERY_MS = 25_000;
const PROBE_INTERVAL_MS = 10_000;

export interface WriteMonitorOptions {
  readonly clock: Clock;
  /** Called when the disk becomes slow, and when it recovers. */
  onChange(state: 'slow' | 'recovered'): void;
}

/** Describes slow writes for the operator, with the disk's device if that is known. */
export const describeSlowWrites = (directory: string): string => {
  const source = findMount(directory)?.source;
  return (
    `a write to the store ${directory} takes more than ${SLOW_WRITE_MS} ms, which delays elections ` +
    `and commands; the processor is overloaded, or the disk ${source === undefined ? '' : `${source} `}is slow`
  );
};

/** Returns a store that passes everything on to `store` and times its writes. */
export const monitorWrites = (store: Store, { clock, onChange }: WriteMonitorOptions): Store => {
  let outstandingCount = 0;
  /** How long the oldest outstanding write has been in progress. */
  let elapsedMs = 0;
  let lastSlowAtMs = 0;
  let isSlow = false;
  let isEnded = false;
  let timer: unknown;

  const schedule = () => {
    clock.clearTimeout(timer);
    if (isEnded) return;
    if (outstandingCount > 0) timer = clock.setTimeout(tick, TICK_MS);
    else if (isSlow) timer = clock.setTimeout(probe, PROBE_INTERVAL_MS);
  };
  const tick = () => {
    elapsedMs += TICK_MS;
    if (elapsedMs < SLOW_WRITE_MS) return schedule();
    if (isSlow) return;
    isSlow = true;
    onChange('slow');
  };
  const finishWrite = () => {
    outstandingCount -= 1;
    if (elapsedMs >= SLOW_WRITE_MS) lastSlowAtMs = clock.now();
    if (isSlow && clock.now() - lastSlowAtMs >= RECOVERY_MS) {
      isSlow = false;
      onChange('recovered');
    }
    elapsedMs = 0;
    schedule();
  };
  const write: Store['write'] = (batch, done, onFailed) => {
    outstandingCount += 1;
    if (outstandingCount === 1) schedule();
    const onWritten = () => {
      finishWrite();
      done();
    };
    store.write(batch, onWritten, onFailed);
  };
  const probe = () => write({ puts: [], removes: [] }, () => {});
  const end = () => {
    isEnded = true;
    clock.clearTimeout(timer);
  };

  return {
    ...store,
    write,
    reset: (puts, done) => {
      end();
      store.reset(puts, done);
    },
    close: () => {
      end();
      return store.close();
    },
  };
};
