/** What the sources of `greenwave inputs` have in common. */
import type { Channel, Failure } from './channel.ts';

/** Interval between two samples of a channel. A pulse of 0.1 s gets five samples. */
export const SAMPLE_INTERVAL_MS = 20;
export const RECONNECT_DELAY_MS = 1000;
export const CONNECT_TIMEOUT_MS = 2000;
/** Length of the longest valid value, with generous white space. */
export const VALUE_BYTES_MAX = 64;
const COUNT_MAX = 999;

/** A source delivers samples and failures to its channels. It never throws. */
export interface Source {
  /** Called once per sampling interval, with the monotonic time. */
  poll(nowMs: number): void;
  close(): void;
}

export const offline = (reason: string): Failure => ({ fault: 'noActivity', reason });
export const erratic = (reason: string): Failure => ({ fault: 'erraticCounts', reason });

const WORDS = new Map([
  ['on', 1],
  ['off', 0],
  ['true', 1],
  ['false', 0],
]);

/**
 * Parses the content of a file or a message. Zones take counts. Other channels take on or off, and
 * loops and buttons also take a count over MQTT, where a camera's zone can serve as one.
 */
export const parseValue = (bytes: Buffer, { wiring }: Channel): number | Failure => {
  const { sensor, address } = wiring;
  const isCounted =
    sensor.kind === 'zone' || (address.kind === 'mqtt' && sensor.kind !== 'preempt');
  const text = bytes.length > VALUE_BYTES_MAX ? '' : bytes.toString().trim().toLowerCase();
  const word = sensor.kind === 'zone' ? undefined : WORDS.get(text);
  const value = word ?? (/^\d+(\.0+)?$/.test(text) ? Number(text) : Number.NaN);
  if (value <= (isCounted ? COUNT_MAX : 1)) return value;
  // The value comes from outside, and must not send control characters to a terminal.
  const shown = bytes
    .toString('latin1', 0, 20)
    .trim()
    .replace(/[^ -~]/g, '?');
  const expected = sensor.kind === 'zone' ? `a count up to ${COUNT_MAX}` : '0, 1, ON or OFF';
  return erratic(`malformed value "${shown}", expected ${expected}`);
};

const NETWORK_ERRORS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'host unreachable',
  ENETUNREACH: 'network unreachable',
  ENOTFOUND: 'host name not found',
};

export const describeNetworkError = ({ code, message }: Error & { code?: unknown }): string =>
  NETWORK_ERRORS[String(code)] ?? message;
