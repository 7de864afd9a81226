/**
 * Limits the signatures that are verified for senders that have not proven their address. A
 * verification costs about fifty times as much as a MAC, and anyone can send a datagram.
 */

/** Verifications per tick of the peer exchange: for one host, and for all hosts together. */
export const VERIFICATIONS_PER_HOST_MAX = 100;
export const VERIFICATIONS_MAX = 300;

export class VerificationBudget {
  readonly #spentByHost = new Map<string, number>();
  #spent = 0;

  /** Returns true if one more datagram of this host may be verified. */
  take(host: string): boolean {
    const spent = this.#spentByHost.get(host) ?? 0;
    if (spent >= VERIFICATIONS_PER_HOST_MAX || this.#spent >= VERIFICATIONS_MAX) return false;
    this.#spentByHost.set(host, spent + 1);
    this.#spent += 1;
    return true;
  }

  reset(): void {
    this.#spentByHost.clear();
    this.#spent = 0;
  }
}
