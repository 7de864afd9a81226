/**
 * Reads a channel from a file, such as the `value` of a sysfs GPIO pin. The file is opened for every
 * sample, so it may be replaced or appear later. Reads are synchronous, which is several times
 * cheaper; if one hangs, the node notices that the readings have stopped.
 */
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { describeCause } from '../../../runtime/files/system-errors.ts';
import type { FileAddress } from '../wiring/wiring.ts';
import type { Channel, Failure } from './channel.ts';
import { offline, parseValue, type Source, VALUE_BYTES_MAX } from './source.ts';

/** Time for which a file may be empty or missing while another program rewrites it. */
const REWRITE_MS_MAX = 500;
/** Opening a named pipe or a terminal by mistake must not block. */
const FLAGS = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY;

export const openFileSource = (channel: Channel<FileAddress>, startMs: number): Source => {
  const { path, maxAgeMs } = channel.wiring.address;
  const buffer = Buffer.alloc(VALUE_BYTES_MAX + 1);
  let validAtMs = startMs;
  let modified: { mtimeMs: number; seenAtMs: number } | undefined;

  /** After the first sample, age is measured on the monotonic clock, which cannot be set. */
  const measureAgeMs = (fd: number, nowMs: number): number => {
    const { mtimeMs } = fstatSync(fd);
    modified ??= { mtimeMs, seenAtMs: nowMs - Math.max(0, Date.now() - mtimeMs) };
    if (mtimeMs !== modified.mtimeMs) modified = { mtimeMs, seenAtMs: nowMs };
    return nowMs - modified.seenAtMs;
  };

  const read = (nowMs: number): number | Failure => {
    try {
      const fd = openSync(path, FLAGS);
      try {
        if (maxAgeMs !== undefined && measureAgeMs(fd, nowMs) > maxAgeMs)
          return offline(`not written for ${maxAgeMs / 1000} s`);
        return parseValue(buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, 0)), channel);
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
