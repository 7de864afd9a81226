/**
 * Reads a channel from a file, such as the `value` of a sysfs GPIO pin. The file is opened for every
 * sample, so it may be replaced or appear later. Reads are synchronous, which is several times
 * cheaper; if one hangs, the node notices that the readings have stopped.
 *
 * A pin, or a file that is written only when its value changes, may stay unmodified for days. A file
 * without `maxAgeS` therefore gets an age limit once its writer has shown a heartbeat, by rewriting
 * an unchanged value.
 */
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { describeCause } from '../../../runtime/files/system-errors.ts';
import type { FileAddress } from '../wiring/wiring.ts';
import type { Channel, Failure } from './channel.ts';
import { offline, parseValue, type Source, VALUE_BYTES_MAX } from './source.ts';

/** Time for which a file may be empty or missing while another program rewrites it. */
const REWRITE_MS_MAX = 500;
/** A heartbeat is this long a run of rewrites of one value, without a longer gap than the next limit. */
const HEARTBEAT_MS_MIN = 5_000;
const HEARTBEAT_GAP_MS_MAX = 1_500;
const DEFAULT_MAX_AGE_MS = 3_000;
/** Opening a named pipe or a terminal by mistake must not block. */
const FLAGS = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY;

export const openFileSource = (channel: Channel<FileAddress>, startMs: number): Source => {
  const { path } = channel.wiring.address;
  let { maxAgeMs } = channel.wiring.address;
  const buffer = Buffer.alloc(VALUE_BYTES_MAX + 1);
  let validAtMs = startMs;
  let modified: { mtimeMs: number; seenAtMs: number } | undefined;
  let rewrites: { value: number; firstMs: number; lastMs: number } | undefined;

  /** After the first sample, age is measured on the monotonic clock, which cannot be set. */
  const measureAgeMs = (fd: number, nowMs: number): number => {
    const { mtimeMs } = fstatSync(fd);
    modified ??= { mtimeMs, seenAtMs: nowMs - Math.max(0, Date.now() - mtimeMs) };
    if (mtimeMs !== modified.mtimeMs) modified = { mtimeMs, seenAtMs: nowMs };
    return nowMs - modified.seenAtMs;
  };

  const detectHeartbeat = (value: number, writtenMs: number): void => {
    rewrites =
      rewrites?.value === value && writtenMs - rewrites.lastMs <= HEARTBEAT_GAP_MS_MAX
        ? { ...rewrites, lastMs: writtenMs }
        : { value, firstMs: writtenMs, lastMs: writtenMs };
    if (writtenMs - rewrites.firstMs >= HEARTBEAT_MS_MIN) maxAgeMs ??= DEFAULT_MAX_AGE_MS;
  };

  const read = (nowMs: number): number | Failure => {
    try {
      const fd = openSync(path, FLAGS);
      try {
        const ageMs = measureAgeMs(fd, nowMs);
        if (maxAgeMs !== undefined && ageMs > maxAgeMs)
          return offline(`not written for ${maxAgeMs / 1000} s`);
        const length = readSync(fd, buffer, 0, buffer.length, 0);
        const value = parseValue(buffer.subarray(0, length), channel);
        if (typeof value === 'number') detectHeartbeat(value, nowMs - ageMs);
        return value;
      } finally {
        closeSync(fd);
      }
    } catch (error) {
      const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
      return offline(`cannot be read: ${isMissing ? 'no such file' : describeCause(error)}`);
    }
  };

  return {
    poll: (nowMs) => {
      const value = read(nowMs);
      if (typeof value === 'number') {
        validAtMs = nowMs;
        channel.sample(value, nowMs);
      } else if (nowMs - validAtMs > REWRITE_MS_MAX) channel.fail(value, nowMs);
    },
    close: () => {},
  };
};
