/**
 * Limits the signature checks that one host can cause. A check takes over 100 µs, so forged datagrams
 * could otherwise keep a slow board from reading its heartbeats.
 *
 * A host that has recently sent a valid message is exempt, because source addresses can be forged: a
 * flood in the leader's name must not get the leader's own datagrams dropped.
 */
import { TokenBucket } from './rate-limit.ts';

/** Enough for a process to introduce itself and answer a challenge, many times over. */
export const UNPROVEN_HOST_RATE = { aSecond: 50, atOnce: 200 };
export const EXEMPTION_MS = 30_000;
/** Maximum number of hosts in each table. A full table is cleared. */
const HOSTS_MAX = 2_000;

export class SignatureBudget {
  readonly #validAtMs = new Map<string, number>();
  readonly #buckets = new Map<string, TokenBucket>();

  /** Returns true if a datagram of this host may be checked. */
  take(host: string, nowMs: number): boolean {
    if (nowMs - (this.#validAtMs.get(host) ?? Number.NEGATIVE_INFINITY) < EXEMPTION_MS) return true;
    const bucket = this.#buckets.get(host) ?? new TokenBucket(UNPROVEN_HOST_RATE, nowMs);
    setBounded(this.#buckets, host, bucket);
    return bucket.take(nowMs);
  }

  /** Records that a message of this host was authentic and no replay. */
  recordValid(host: string, nowMs: number): void {
    setBounded(this.#validAtMs, host, nowMs);
  }
}

const setBounded = <T>(table: Map<string, T>, host: string, value: T): void => {
  if (table.size >= HOSTS_MAX && !table.has(host)) table.clear();
  table.set(host, value);
};
